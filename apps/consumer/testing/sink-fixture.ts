/** A database with the sink on it, and several writers that share its group, as replicas would. */
import type { Logger } from '@muster/contracts';
import { until } from '@muster/testing';
import { Registry } from 'prom-client';
import { Database, type DatabaseState } from '../src/database/database.js';
import { queryRows } from '../src/database/query-rows.js';
import { BatchWriter } from '../src/sink/batch-writer.js';
import { PositionStore } from '../src/sink/position-store.js';
import { SinkMetrics } from '../src/sink/sink-metrics.js';
import type { SinkTable } from '../src/sink/sink-table.js';

export const quiet: Logger = {
  debug: () => undefined,
  info: () => undefined,
  warn: () => undefined,
  error: () => undefined,
};

export const SETTINGS = { poolMax: 4, statementTimeoutMs: 10_000, schema: null };

export async function openDatabase(url: string): Promise<Database> {
  const database = new Database({ ...SETTINGS, url }, quiet);
  database.start();
  await until(`${url} is open: ${database.state().detail}`, () => database.state().state === 'up');
  return database;
}

/** Waits until opening the database has failed, and returns its state. */
export async function unopened(url: string): Promise<DatabaseState> {
  const database = new Database({ ...SETTINGS, url }, quiet);
  database.start();
  await until(`${url} is found to be unusable`, () => database.state().state === 'down');
  const state = database.state();
  await database.stop();
  return state;
}

export interface Replica {
  readonly positions: PositionStore;
  readonly writer: BatchWriter;
  readonly metrics: SinkMetrics;
}

/** As one consumer process: it remembers its own epochs. */
export function replica(database: Database, table: SinkTable, group = 'test', prefix = ''): Replica {
  const positions = new PositionStore(database, group, { prefix });
  const metrics = new SinkMetrics(new Registry(), quiet);
  return {
    positions,
    metrics,
    writer: new BatchWriter({
      database,
      positions,
      table,
      metrics,
      operation: () => undefined,
      statementMsMax: SETTINGS.statementTimeoutMs,
    }),
  };
}

export function rowsOf<Row>(database: Database, sql: string): Promise<Row[]> {
  return database.use((manager) => queryRows<Row>(manager, sql, []));
}

export async function countOf(database: Database, table: string): Promise<number> {
  const [row] = await rowsOf<{ count: number }>(database, `SELECT count(*)::int AS count FROM ${table}`);
  return row?.count ?? -1;
}
