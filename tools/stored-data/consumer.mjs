/**
 * The consumer's database, in a folder of the embedded engine and as a dump of a server: rows of each kind, a topic
 * that was made anew, a partition that was assigned and not read.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findServer } from '@muster/test-servers';
import { until } from '@muster/testing';

const TABLES = ['bus_position', 'cluster_event', 'consumer_migration', 'log_record', 'member_state'];
const STATEMENT_MS_MAX = 30_000;
const quiet = { debug() {}, info() {}, warn() {}, error() {} };

export async function writeConsumer({ load, folder }, records) {
  const parts = {
    ...(await load('apps/consumer/dist/database/database.js')),
    ...(await load('apps/consumer/dist/sink/batch-writer.js')),
    ...(await load('apps/consumer/dist/sink/position-store.js')),
    ...(await load('apps/consumer/dist/sink/sink-metrics.js')),
    ...(await load('apps/consumer/dist/sink/log-table.js')),
    ...(await load('apps/consumer/dist/sink/event-table.js')),
    ...(await load('node_modules/prom-client/index.js')),
  };
  mkdirSync(join(folder, 'consumer'));
  const embedded = await filled(parts, `pglite://${join(folder, 'consumer', 'pglite')}`, records);
  const server = await findServer('postgres', { env: process.env, onProgress: () => {} });
  if (!server.found) throw new Error(`no PostgreSQL: ${server.reasons.join('; ')}`);
  try {
    const onServer = await filled(parts, server.url, records);
    const dump = execFileSync('pg_dump', ['--inserts', '--no-owner', '--no-acl', server.url], { encoding: 'utf8' });
    // Strip psql's meta-commands, so that other clients can load the dump.
    writeFileSync(join(folder, 'consumer.sql'), dump.replaceAll(/^\\(un)?restrict \w+$/gm, ''));
    if (JSON.stringify(onServer) !== JSON.stringify(embedded)) throw new Error('the databases hold different rows');
    return { consumer: embedded };
  } finally {
    await server.stop();
  }
}

async function filled(parts, url, records) {
  const database = new parts.Database({ url, poolMax: 2, statementTimeoutMs: STATEMENT_MS_MAX, schema: null }, quiet);
  const query = (sql) => database.use((connection) => connection.query(sql));
  database.start();
  await until(`${url} is open`, () => database.state().state === 'up');
  const positions = new parts.PositionStore(database, 'muster-consumer', { prefix: '' });
  const metrics = new parts.SinkMetrics(new parts.Registry(), quiet);
  const at = (topic, partition) => ({ topic, partition });
  await positions.assign([at('logs.records', 0), at('logs.records', 11), at('cluster.events', 0)]);
  const write = async (table, topic, values) => {
    const facts = { operation: () => {}, statementMsMax: STATEMENT_MS_MAX };
    await new parts.BatchWriter({ database, positions, table, metrics, ...facts }).write(batchOf(topic, values));
  };
  const logs = records['logs.records'];
  await write(parts.LOG_TABLE, 'logs.records', logs.slice(4));
  // Its offsets begin again: the topic was made anew.
  await write(parts.LOG_TABLE, 'logs.records', logs.slice(0, 4));
  await write(parts.EVENT_TABLE, 'cluster.events', records['cluster.events']);
  for (const table of ['bus_position', 'member_state'])
    await query(`UPDATE ${table} SET updated_at = '2026-11-21T14:10:25.125Z'`);
  const rows = {};
  for (const table of TABLES) rows[table] = await query(`SELECT * FROM ${table} ORDER BY 1, 2, 3`);
  // Drop the old write-ahead log, which would make up most of the archive.
  await query('SET wal_recycle = off');
  await query('SELECT pg_switch_wal()');
  await query('CHECKPOINT');
  await database.stop();
  return rows;
}

function batchOf(topic, values) {
  return {
    topic,
    partition: 0,
    records: values.map((record, offset) => ({ ...record, offset: BigInt(offset), timestampUnixMs: 0 })),
    highWatermark: BigInt(values.length),
    isStale: () => false,
    heartbeat: () => Promise.resolve(),
    deadLetter: (_record, reason) => Promise.reject(new Error(reason)),
  };
}
