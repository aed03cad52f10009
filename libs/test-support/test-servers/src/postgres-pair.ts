/**
 * A primary and a replica that follows it, for tests of a failover: kill the one, promote the other.
 *
 * Replication is asynchronous, as most run it: what the primary committed last may be missing in the replica.
 */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import pg from 'pg';
import { TestProcess } from '@muster/testing';
import { becomesTrue } from './deadline.js';
import { initialise, type PostgresPlace, postgresPlace, type ServedPostgres, servePostgres } from './local-postgres.js';

const COPY_WITHIN_MS = 60_000;
const CUT_WITHIN_MS = 60_000;
const PROMOTED_WITHIN_MS = 60_000;

export class PostgresPair {
  private constructor(
    private readonly place: PostgresPlace,
    private readonly served: { primary: ServedPostgres; replica: ServedPostgres },
  ) {}

  /** Rejects with the reason if it cannot start. */
  static async start(env: Readonly<Record<string, string | undefined>> = process.env): Promise<PostgresPair> {
    const place = there(await postgresPlace(env));
    try {
      const failure = await initialise(place);
      if (failure !== null) throw new Error(failure);
      const primary = there(await servePostgres(place, 'data'));
      const copy = new TestProcess(
        join(place.programs, 'pg_basebackup'),
        ['-d', primary.url, '-D', join(place.folder, 'replica'), '-R', '-X', 'stream', '--checkpoint=fast'],
        place.options,
      );
      if (!(await copy.succeeds(COPY_WITHIN_MS))) throw new Error(`pg_basebackup failed: ${copy.report()}`);
      return new PostgresPair(place, { primary, replica: there(await servePostgres(place, 'replica')) });
    } catch (error) {
      await rm(place.folder, { recursive: true, force: true });
      throw error;
    }
  }

  get primaryUrl(): string {
    return this.served.primary.url;
  }

  get replicaUrl(): string {
    return this.served.replica.url;
  }

  /** Later commits no longer reach the replica. */
  async cutReplication(): Promise<void> {
    await ask(this.replicaUrl, `ALTER SYSTEM SET primary_conninfo = ''`);
    await ask(this.replicaUrl, 'SELECT pg_reload_conf()');
    const isCut = (): Promise<boolean> =>
      ask(this.replicaUrl, 'SELECT 1 FROM pg_stat_wal_receiver').then((rows) => rows.length === 0);
    if (!(await becomesTrue(isCut, CUT_WITHIN_MS))) throw new Error('the replica went on receiving');
  }

  /** Commits that were not yet replicated are lost. */
  async killPrimary(): Promise<void> {
    await this.served.primary.process.stop('SIGKILL', 5_000);
  }

  /** Resolves when the replica takes writes. */
  async promote(): Promise<void> {
    await ask(this.replicaUrl, 'SELECT pg_promote(false)');
    const isPrimary = (): Promise<boolean> =>
      ask<{ is: boolean }>(this.replicaUrl, 'SELECT NOT pg_is_in_recovery() AS is').then(([row]) => row?.is === true);
    if (!(await becomesTrue(isPrimary, PROMOTED_WITHIN_MS))) throw new Error('the replica was not promoted in time');
  }

  async stop(): Promise<void> {
    await Promise.all([
      this.served.primary.process.stop('SIGINT', 5_000),
      this.served.replica.process.stop('SIGINT', 5_000),
    ]);
    await rm(this.place.folder, { recursive: true, force: true });
  }
}

export function there<T extends object>(answer: T | { readonly reason: string }): T {
  if ('reason' in answer) throw new Error(String(answer.reason));
  return answer as T;
}

export async function ask<Row>(url: string, sql: string): Promise<Row[]> {
  const client = new pg.Client({ connectionString: url });
  client.on('error', () => undefined);
  await client.connect();
  try {
    return (await client.query(sql)).rows as Row[];
  } finally {
    await client.end().catch(() => undefined);
  }
}
