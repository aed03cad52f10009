/** The addresses of pages that other pages link to. */
import type { CallTarget } from '@muster/contracts';

export const memberLink = (nodeId: string): string => `/members/${encodeURIComponent(nodeId)}`;
export const serviceLink = (name: string): string => `/services/${encodeURIComponent(name)}`;
/** Without the time of its opening, the link leads to the latest problem of that key. */
export const problemLink = (key: string, openedAtUnixMs?: number): string =>
  `/problem${queryOf({ key, opened: openedAtUnixMs?.toString() })}`;

/** Group names may hold any character, so they travel in the query. */
export const groupLink = (group: string, kafka: string | null = null): string =>
  `/group${queryOf({ name: group, kafka })}`;

export interface LogsPlace {
  readonly nodeId?: string | undefined;
  readonly service?: string | undefined;
  /** Shows the records around this time instead of the newest. Milliseconds since 1970. */
  readonly aroundUnixMs?: number | undefined;
}

export const logsLink = ({ nodeId, service, aroundUnixMs }: LogsPlace): string =>
  `/logs${queryOf({ member: nodeId, service, around: aroundUnixMs === undefined ? null : new Date(aroundUnixMs).toISOString() })}`;

function queryOf(values: Readonly<Record<string, string | null | undefined>>): string {
  const given = Object.entries(values).filter((entry): entry is [string, string] => typeof entry[1] === 'string');
  return given.length === 0 ? '' : `?${new URLSearchParams(given)}`;
}

/** For `service/NAME` or `dependency/ADDRESS`. An address may be the path of a socket, so it travels in the query. */
export function subjectLink(key: string, query = ''): string {
  const [name, rest] = [key.slice(key.indexOf('/') + 1), Object.fromEntries(new URLSearchParams(query))];
  return key.startsWith('service/')
    ? serviceLink(name) + queryOf(rest)
    : `/dependency${queryOf({ address: name, ...rest })}`;
}

export const targetLink = ({ key, state, externalOf }: CallTarget): string =>
  state === 'failing' && externalOf === undefined && !key.startsWith('service/') ? problemLink(key) : subjectLink(key);
