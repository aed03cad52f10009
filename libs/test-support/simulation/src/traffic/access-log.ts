/** Reads an access log that is reduced to the columns `seconds`, `client`, `method`, `route`, `resource` and `status`. */

export interface LoggedRequest {
  readonly client: number;
  /** The method and the pattern, such as `GET /orders/*`. A request for an unknown path has none. */
  readonly route: string | undefined;
  readonly resource: number;
  readonly status: number;
}

/** Holds the requests of each second. */
export type Seconds = readonly (readonly LoggedRequest[])[];

const COLUMNS = ['seconds', 'client', 'method', 'route', 'resource', 'status'] as const;
const NO_ROUTE = '-';
/** nginx logs this status if the client has left. An agent does not count such a request. */
const CLIENT_LEFT = 499;
/** A year at real speed. A longer log probably has Unix times in its first column. */
const SECONDS_MAX = 366 * 86_400;

/** `speed` compresses the time. Throws an error that names the first line which cannot be read. */
export function parseAccessLog(text: string, speed: number): Seconds {
  const [header = '', ...lines] = text.trimEnd().split(/\r?\n/);
  const names = header.split('\t');
  const missing = COLUMNS.find((column) => !names.includes(column));
  if (missing !== undefined)
    throw new Error(`the first line lacks the column ${missing}: tabs separate ${COLUMNS.join(', ')}`);
  const places = COLUMNS.map((column) => names.indexOf(column));
  const seconds: LoggedRequest[][] = [];
  for (const [at, line] of lines.entries()) {
    const cells = line.split('\t');
    const [time, client, method, route, resource, status] = places.map((place) => cells[place] || undefined);
    const request = { client: Number(client), resource: Number(resource), status: Number(status) };
    const isTime = Number(time) >= 0 && Number(time) <= SECONDS_MAX;
    if (!isTime || route === undefined || Object.values(request).some(Number.isNaN))
      throw new Error(
        `line ${at + 2} needs a route, the seconds since the first request, and numbers for client, resource and status`,
      );
    if (request.status === CLIENT_LEFT) continue;
    const second = Math.floor(Number(time) / speed);
    (seconds[second] ??= []).push({ ...request, route: route === NO_ROUTE ? undefined : `${method} ${route}` });
  }
  return Array.from(seconds, (requests) => requests ?? []);
}
