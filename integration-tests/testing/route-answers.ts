/** Asks every route that a running service says it has, as nobody and in each role. */
import { request } from 'node:http';
import { TOKEN_ROLES, tokenOf } from './guarded-cluster.js';

export interface Route {
  readonly method: string;
  readonly path: string;
  readonly allow: string;
  readonly bodyBytesMax: number;
  readonly upgrade?: string;
}
export type Headers = Readonly<Record<string, string>>;

export const bearer = (role: string): Headers => ({ authorization: `Bearer ${tokenOf(role)}` });

export const isRead = ({ method }: Route): boolean => method === 'GET' || method === 'HEAD';

/** The default body is no JSON, so that an allowed request changes nothing. A number only announces so many bytes. */
export function statusOf(
  url: string,
  route: Route,
  headers: Headers,
  body: string | number = '{',
  localAddress?: string,
): Promise<number> {
  const path = route.path.replaceAll(/:\w+/g, 'x').replace('*', 'count');
  const length = typeof body === 'number' ? body : body.length;
  const more = {
    ...(isRead(route) ? {} : { 'content-type': 'application/json', 'content-length': String(length) }),
    ...(route.upgrade === undefined ? {} : { connection: 'Upgrade', upgrade: route.upgrade }),
  };
  return new Promise((resolve, reject) => {
    const options = {
      method: route.method,
      headers: { ...headers, ...more },
      agent: false,
      localAddress,
      signal: AbortSignal.timeout(30_000),
    };
    const sent = request(url + path, options).on('error', reject);
    for (const event of ['response', 'upgrade'] as const)
      sent.on(event, ({ statusCode = 0, socket }) => {
        resolve(statusCode);
        socket.destroy();
      });
    if (typeof body === 'number') sent.flushHeaders();
    else sent.end(isRead(route) ? undefined : body);
  });
}

export async function routesOf(url: string): Promise<readonly Route[]> {
  const answer = await fetch(`${url}/docs-json`);
  if (!answer.ok) throw new Error(`${url}/docs-json answers ${answer.status}`);
  return ((await answer.json()) as { 'x-muster-routes': readonly Route[] })['x-muster-routes'];
}

/** Headers and body of an answer; of a stream, its first piece. */
async function answerOf(url: string, { method, path }: Route, headers: Headers): Promise<string> {
  const target = url + path.replaceAll(/:\w+/g, 'web-1').replace('*', 'count');
  const query = path.endsWith('/events') ? '?since=0' : '';
  const answer = await fetch(target + query, {
    method,
    redirect: 'manual',
    signal: AbortSignal.timeout(30_000),
    ...(method === 'GET' ? { headers } : { headers: { ...headers, 'content-type': 'application/json' }, body: '{' }),
  });
  let text = JSON.stringify([...answer.headers]);
  for await (const piece of answer.body?.pipeThrough(new TextDecoderStream()) ?? []) {
    text += piece;
    if (answer.headers.get('content-type')?.includes('event-stream') === true) break;
  }
  return text;
}

/** `PATH ROLE` for each answer that matches. */
export async function routesThatShow(url: string, pattern: RegExp): Promise<string[]> {
  const routes = (await routesOf(url)).filter(
    ({ upgrade, method }) => upgrade === undefined && !['HEAD', 'TRACE'].includes(method),
  );
  const shown: string[] = [];
  for (const route of routes) {
    const roles = ['stranger', ...TOKEN_ROLES];
    const answers = await Promise.all(roles.map((role) => answerOf(url, route, bearer(role))));
    shown.push(...roles.filter((_, at) => pattern.test(answers[at] ?? '')).map((role) => `${route.path} ${role}`));
  }
  return shown;
}
