/** Files of the embedded database as a failing disk may leave them. */
import { closeSync, existsSync, openSync, readdirSync, writeSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type Logger, LOGS_TOPIC } from '@muster/contracts';
import { eventually, until } from '@muster/testing';
import { Database } from '../src/database/database.js';
import { judge } from '../src/database/pglite/damage.js';
import { openEngine } from '../src/database/pglite/open-engine.js';
import { LOG_TABLE } from '../src/sink/log-table.js';
import { batchOf, logs } from '../testing/batches.js';
import { newEmbedded, type TestDatabase } from '../testing/databases.js';
import { countOf, openDatabase, quiet, replica, rowsOf, SETTINGS } from '../testing/sink-fixture.js';

const RECORDS = 300;
const PAGES = 2;
const PAGE_BYTES = 8192;
const LOG_BYTES = 16 * 1024 * 1024;
/** A busy machine takes long to make a database. */
const PREPARED_MS_MAX = 150_000;

function overwrite(file: string, bytes: number, value: number): void {
  const handle = openSync(file, 'r+');
  writeSync(handle, Buffer.alloc(bytes, value));
  closeSync(handle);
}

describe('the embedded database', () => {
  let target: TestDatabase;
  let folder: string;
  let table: string;
  beforeEach(async () => {
    target = await newEmbedded();
    folder = target.url.slice('pglite://'.length);
    const database = await openDatabase(target.url);
    const { positions, writer } = replica(database, LOG_TABLE);
    await positions.assign([{ topic: LOGS_TOPIC.name, partition: 0 }]);
    await writer.write(batchOf({ values: logs(RECORDS) }));
    const [row] = await rowsOf<{ path: string }>(database, `SELECT pg_relation_filepath('log_recent') AS path`);
    table = join(folder, row?.path ?? '');
    await database.stop();
  }, 150_000);
  afterEach(() => target.drop());

  const keptFolders = (): string[] => readdirSync(dirname(folder)).filter((name) => name.includes('.damaged-'));

  test('that cannot be opened is kept aside, and that is told with the reason', async () => {
    const [log = ''] = readdirSync(join(folder, 'pg_wal')).filter((name) => /^[0-9A-F]{24}$/.test(name));
    overwrite(join(folder, 'pg_wal', log), LOG_BYTES, 0);
    // Making the new one takes seconds of CPU, and is seen in the next test.
    const stop = new AbortController();
    const told: object[] = [];
    const onDamaged = (facts: object): void => {
      told.push(facts);
      stop.abort();
    };
    await expect(openEngine(folder, { signal: stop.signal, onDamaged })).rejects.toThrow(/prepared|abort/i);
    const [kept = ''] = keptFolders();
    const keptIn = join(dirname(folder), kept);
    expect(told).toEqual([{ reason: expect.stringMatching(/checkpoint record/), keptIn }]);
    expect(existsSync(join(keptIn, 'PG_VERSION'))).toBe(true);
  });

  test('in which a damaged page is found while it is used is kept aside, and a new one takes its place', async () => {
    overwrite(table, PAGES * PAGE_BYTES, 0x5a);
    const told: object[] = [];
    const logger: Logger = { ...quiet, warn: (facts) => told.push(facts) };
    const database = new Database({ ...SETTINGS, url: target.url }, logger);
    database.start();
    await until('it is up', () => database.state().state === 'up');
    await expect(rowsOf(database, 'SELECT message FROM log_record')).rejects.toMatchObject({ code: 'XX001' });
    await eventually(
      'a new one is there',
      () => countOf(database, 'log_record').catch(() => -1),
      (count) => count === 0,
      PREPARED_MS_MAX,
    );
    expect(keptFolders()).toHaveLength(1);
    expect(told).toContainEqual(expect.objectContaining({ reason: expect.stringMatching(/invalid page/) }));
    await database.stop();
  }, 200_000);
});

test.each([
  {
    name: 'a log that cannot be read',
    log: 'x [42] PANIC:  could not locate a valid checkpoint record at 0/16EF920\n',
    isDamaged: true,
  },
  {
    name: 'a full disk',
    log: 'x FATAL:  could not write to file "pg_wal/xlogtemp.42": No space left on device\n',
    isDamaged: false,
  },
  {
    name: 'another release of the engine',
    log: 'x FATAL:  database files are incompatible with server\nx DETAIL:  The data directory was initialized by PostgreSQL version 14, which is not compatible with this version 18.6.\n',
    isDamaged: false,
  },
  { name: 'no last word', log: 'x LOG:  database system was interrupted\n', isDamaged: false },
])('$name is damage: $isDamaged', ({ log, isDamaged }) => {
  expect(judge(log).isDamaged).toBe(isDamaged);
});
