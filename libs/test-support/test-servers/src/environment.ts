/** A server named by the environment. It is probed first, so that a stale variable does not look like a bug. */
import { type PlaceAnswer, SERVER_ENV, type SearchOptions, type ServerKind } from './found-server.js';
import { whyNotServing } from './serving.js';

const ANSWER_WITHIN_MS = 10_000;

export async function fromEnvironment(kind: ServerKind, options: SearchOptions): Promise<PlaceAnswer> {
  const name = SERVER_ENV[kind];
  const url = options.env[name];
  if (url === undefined || url === '') return { reason: `${name} is not set` };
  const why = await whyNotServing(kind, url, ANSWER_WITHIN_MS);
  if (why !== null) return { reason: `${name}=${withoutPassword(url)}: ${why}` };
  return { url, detail: `${name}=${withoutPassword(url)}`, stop: async () => {} };
}

const withoutPassword = (url: string): string => url.replace(/(\/\/[^:@/]*):[^@/]*@/, '$1:…@');
