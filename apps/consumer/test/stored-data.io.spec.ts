/** This release reads all data of earlier releases, and resumes at their positions. */
import { readFileSync } from 'node:fs';
import { encodeLog, EVENTS_TOPIC, type LogRecord, LOGS_TOPIC } from '@muster/contracts';
import { expectedOf, storedFile, until } from '@muster/testing';
import { Conversion } from '../src/blocks/conversion.js';
import { reindex } from '../src/blocks/reindexing.js';
import type { Database } from '../src/database/database.js';
import { LogReader } from '../src/query/log-reader.js';
import { LOG_TABLE } from '../src/sink/log-table.js';
import { batchOf, logRecord } from '../testing/batches.js';
import { DATABASE_KINDS, newOnServer, onServer, storedDatabase, type TestDatabase } from '../testing/databases.js';
import { pagedIds, store } from '../testing/log-fixture.js';
import { countOf, openDatabase, replica, rowsOf } from '../testing/sink-fixture.js';

type Row = Readonly<Record<string, unknown>>;

const FORMAT = 1;
const GROUP = 'muster-consumer';
const expected = expectedOf<Readonly<Record<string, readonly Row[]>>>(FORMAT, 'consumer');

describe.each(DATABASE_KINDS)('the database of the first release on %s', (kind) => {
  let target: TestDatabase;
  let database: Database;
  beforeAll(async () => {
    target = await storedDatabase(kind);
    database = await openDatabase(target.url);
  });
  afterAll(async () => {
    await database.stop();
    await target.drop();
  });

  test.each(Object.keys(expected))('%s has each row with each value', async (table) => {
    const before = expected[table] ?? [];
    const rows = JSON.parse(JSON.stringify(await rowsOf(database, `SELECT * FROM ${table} ORDER BY 1, 2, 3`))) as Row[];
    // Columns and migrations may have come since; none may be gone or be another.
    const known = rows
      .slice(0, before.length)
      .map((row, at) => Object.fromEntries(Object.keys(before[at] ?? {}).map((name) => [name, row[name]])));
    expect(known).toEqual(before);
  });

  test('readers find all of it', async () => {
    const reader = new LogReader(database);
    const { items: logs } = await reader.logs({ limit: 1000 });
    expect(logs.map(({ id }) => id).toSorted()).toEqual(expected['log_record']?.map(({ id }) => id));
    const { items: events } = await reader.events({ limit: 1000 });
    const byId = (a: Row, b: Row): number => (String(a['id']) < String(b['id']) ? -1 : 1);
    expect(events.toSorted(byId)).toEqual(expected['cluster_event']?.map(({ event }) => event as Row).toSorted(byId));
  });

  test('the next assignment begins where the last one ended, and what is stored then comes once', async () => {
    const { positions, writer } = replica(database, LOG_TABLE, GROUP);
    const partitions = expected['bus_position'] ?? [];
    const assigned = await positions.assign(
      partitions.map((row) => ({ topic: String(row['topic']), partition: Number(row['topic_partition']) })),
    );
    const next = partitions.filter((row) => row['next_offset'] !== null);
    expect(assigned).toEqual(
      new Map(
        next.map((row) => [
          `${String(row['topic'])}/${String(row['topic_partition'])}`,
          BigInt(String(row['next_offset'])),
        ]),
      ),
    );
    expect(assigned.has(`${EVENTS_TOPIC.name}/0`)).toBe(true);
    const first = Number(assigned.get(`${LOGS_TOPIC.name}/0`));
    const again = { id: String(expected['log_record']?.[0]?.['id']) } satisfies Partial<LogRecord>;
    const values = [encodeLog(logRecord(again)), encodeLog(logRecord({ message: 'stored later' }))];
    await writer.write(batchOf({ first, values }));
    const { items } = await new LogReader(database).logs({ limit: 1000, q: 'stored later' });
    expect(items).toHaveLength(1);
    expect(await new LogReader(database).count({})).toBe((expected['log_record']?.length ?? 0) + 1);
  });

  test('its log records are converted once the old release is quiet, with each value, across restarts', async () => {
    const all = (): Promise<Row[]> => rowsOf(database, 'SELECT * FROM log_record ORDER BY id');
    const step = (): Promise<boolean> => new Conversion(database, 1000).step();
    const longQuiet = `SELECT setval('log_view_written_unix_seconds', 1)`;
    const before = await all();
    expect(await step()).toBe(false);
    await rowsOf(database, `${longQuiet}; INSERT INTO log_record SELECT * FROM log_record ON CONFLICT DO NOTHING`);
    expect(await step()).toBe(false);
    await rowsOf(database, longQuiet);
    while (await step()) expect(await all()).toEqual(before);
    await until('its space is free', async () => {
      await step();
      return (await countOf(database, `pg_relation_size('log_unconverted') AS bytes WHERE bytes = 0`)) === 1;
    });
    expect([await all(), await countOf(database, 'log_id')]).toEqual([before, before.length]);
  });
});

test.each(
  ['831d973a', '28d27d14', '41f285a8', 'd11fb2c7', '6da033b6', '6ed1d30e', 'a5598281', '97d81d15'].flatMap((commit) =>
    DATABASE_KINDS.map((kind) => [commit, kind] as const),
  ),
)('the database of commit %s on %s has each row, finds it, and takes new ones', async (commit, kind) => {
  const target = await storedDatabase(kind, commit);
  const database = await openDatabase(target.url);
  for (const [table, before] of Object.entries(expectedOf<typeof expected>(commit, 'consumer'))) {
    const rows = JSON.parse(JSON.stringify(await rowsOf(database, `SELECT * FROM ${table} ORDER BY 1, 2, 3`))) as Row[];
    // Migrations may have come since.
    expect(table === 'consumer_migration' ? rows.slice(0, before.length) : rows).toMatchObject(before);
  }
  const records = await rowsOf<LogRecord>(database, 'SELECT * FROM log_record');
  // Only commit 831d973a wrote blocks without the terms of ids.
  for (const unindexed of [commit === '831d973a' ? await countOf(database, 'log_block') : 0, 0]) {
    expect(await countOf(database, 'log_block WHERE id_terms IS NULL')).toBe(unindexed);
    for (const { id, source, attributes } of records) {
      const attribute = Object.entries(attributes).map(([name, value]) => ({ name, value: String(value) }));
      expect(await pagedIds(database, { source, attribute }, 100)).toContain(id);
      expect(await countOf(database, `log_record_by_id('${id}')`)).toBe(1);
    }
    await reindex(database);
  }
  expect(await store(database, [logRecord()])).toBe(1);
  await database.stop();
  await target.drop();
});

if (DATABASE_KINDS.includes('postgres')) {
  test.each([2, 3])(
    'a dump of format %d has each log record with each value, finds it by its text, and takes new ones',
    async (format) => {
      const target = await newOnServer(
        process.env['DATABASE_URL'] ?? '',
        readFileSync(storedFile(format, 'consumer.sql'), 'utf8'),
      );
      const database = await openDatabase(target.url);
      const rows = await rowsOf<LogRecord>(database, 'SELECT * FROM log_record ORDER BY id');
      expect(JSON.parse(JSON.stringify(rows))).toEqual(expected['log_record']);
      for (const { id, service, level, message } of rows)
        expect(await pagedIds(database, { service, level: [level], q: message.slice(0, 200) }, 100)).toContain(id);
      expect(await store(database, [logRecord(), ...rows.map(({ id }) => logRecord({ id }))])).toBe(1);
      await database.stop();
      await target.drop();
    },
  );

  test('views, grants and the comment on the log table of the first release apply to the records stored later', async () => {
    const target = await storedDatabase('postgres');
    await onServer(
      target.url,
      `CREATE VIEW greeting AS SELECT * FROM log_record WHERE service = 'greeter';
       GRANT SELECT ON log_record TO pg_monitor; COMMENT ON TABLE log_record IS 'ours'`,
    );
    const database = await openDatabase(target.url);
    await store(database, [logRecord({ service: 'greeter' })]);
    const facts = `SELECT count(*)::int, has_table_privilege('pg_monitor', 'log_record', 'SELECT') AS may_read,
      obj_description('log_record'::regclass) AS comment FROM greeting`;
    expect(await rowsOf(database, facts)).toEqual([{ count: 1, may_read: true, comment: 'ours' }]);
    await database.stop();
    await target.drop();
  });
}
