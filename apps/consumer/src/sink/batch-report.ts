/** What a batch adds to the figures of the consumer and of its database. */
import { classOfPgOutage, type OwnWork } from '@muster/agent';
import { AppError } from '@muster/service-host';
import type { Outage } from '../database/database.js';

export interface BatchTimes {
  readonly topic: string;
  readonly ms: number;
  readonly decodeMs: number;
  /** Undefined if it failed before that. */
  readonly storeMs: number | undefined;
}

/** Undefined for the embedded database, and where the host in the URL may be a part of the password or is not used. */
export function databaseTargetOf(databaseUrl: string): string | undefined {
  const url = URL.parse(databaseUrl);
  if (url === null || !url.protocol.startsWith('postgres') || !/^[\w.:[\]-]+$/.test(url.hostname)) return undefined;
  if (/@|[?&](?:host|port)=/.test(url.pathname + url.search + url.hash)) return undefined;
  return `postgres://${url.hostname.toLowerCase()}:${url.port || 5432}`;
}

/** An `AppError` refuses what the server has answered, such as its encoding. */
const causeOf = ({ error, waitedMs }: Outage): OwnWork['cause'] => ({
  class: error instanceof AppError ? 'remote' : classOfPgOutage(error),
  error,
  waitedMs,
});

/** `outage`: why the database is down, if it is. */
export const workOf = (
  ok: boolean,
  { topic, ms, decodeMs, storeMs }: BatchTimes,
  to: string | undefined,
  outage: Outage | undefined,
): OwnWork => ({
  name: `handler of topic ${topic}`,
  ok,
  ms,
  busyMs: decodeMs,
  call: to === undefined || storeMs === undefined ? undefined : { to, ms: storeMs },
  cause: ok || outage === undefined ? undefined : causeOf(outage),
});
