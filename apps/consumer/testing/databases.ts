/**
 * Databases for tests: embedded ones always, a real server where DATABASE_URL names one; each test file gets its own.
 *
 * A prepared embedded folder is kept in the temp folder of the machine and copied: preparing takes seconds of CPU.
 */
import { cpSync, existsSync, mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ownDatabase } from '@muster/test-servers';
import { storedFile, unpackStored } from '@muster/testing';
import pg from 'pg';
import { openEngine } from '../src/database/pglite/open-engine.js';

export interface TestDatabase {
  readonly url: string;
  drop(): Promise<void>;
}

export const DATABASE_KINDS: readonly ('pglite' | 'postgres')[] =
  process.env['DATABASE_URL'] === undefined ? ['pglite'] : ['pglite', 'postgres'];

const PREPARED = join(tmpdir(), 'muster-test-pglite-0.5.16');

export function newDatabase(kind: 'pglite' | 'postgres'): Promise<TestDatabase> {
  return kind === 'pglite' ? newEmbedded() : newOnServer(process.env['DATABASE_URL'] ?? '');
}

export async function newEmbedded(): Promise<TestDatabase> {
  const folder = mkdtempSync(join(tmpdir(), 'muster-consumer-'));
  if (!existsSync(PREPARED)) {
    const fresh = join(folder, 'fresh');
    await (await openEngine(fresh)).close();
    // Two test files may prepare at once: the second finds the name taken.
    try {
      renameSync(fresh, PREPARED);
    } catch (error) {
      if (!existsSync(PREPARED)) throw error;
    }
  }
  cpSync(PREPARED, join(folder, 'pglite'), { recursive: true });
  return {
    url: `pglite://${join(folder, 'pglite')}`,
    drop: async () => rmSync(folder, { recursive: true, force: true }),
  };
}

/** A database as an earlier release left it; `set` names its folder in the test data. `sql`: what its user then ran. */
export async function storedDatabase(
  kind: 'pglite' | 'postgres',
  set: number | string = 1,
  sql = '',
): Promise<TestDatabase> {
  let target: TestDatabase;
  if (kind === 'postgres')
    target = await newOnServer(
      process.env['DATABASE_URL'] ?? '',
      readFileSync(storedFile(set, 'consumer.sql'), 'utf8'),
    );
  else {
    const folder = mkdtempSync(join(tmpdir(), 'muster-stored-'));
    unpackStored(set, 'consumer', folder);
    target = {
      url: `pglite://${join(folder, 'consumer', 'pglite')}`,
      drop: async () => rmSync(folder, { recursive: true, force: true }),
    };
  }
  if (sql !== '') await asUser(target.url, sql);
  return target;
}

/** Runs SQL without a consumer. An embedded database must be closed. */
export async function asUser(url: string, sql: string): Promise<void> {
  if (!url.startsWith('pglite://')) return onServer(url, sql);
  const engine = await openEngine(url.slice('pglite://'.length));
  try {
    await engine.pglite.exec(sql);
  } finally {
    await engine.close();
  }
}

/** `sql`: what to begin with, such as a dump. */
export async function newOnServer(serverUrl: string, sql = ''): Promise<TestDatabase> {
  const database = await ownDatabase(serverUrl);
  if (sql !== '') await onServer(database.url, sql);
  return database;
}

export async function onServer(url: string, sql: string): Promise<void> {
  const client = new pg.Client({ connectionString: url });
  await client.connect();
  try {
    await client.query(sql);
  } finally {
    await client.end();
  }
}
