/** The documented SQL functions answer as the view does, and read little. */
import { randomUUID } from 'node:crypto';
import type { Database } from '../src/database/database.js';
import { DATABASE_KINDS, newDatabase, type TestDatabase } from '../testing/databases.js';
import { makeUnconverted, makeUnindexed, packRecent, recordsOf, store } from '../testing/log-fixture.js';
import { planOf } from '../testing/plans.js';
import { openDatabase, rowsOf } from '../testing/sink-fixture.js';

const HOUR_MS = 3_600_000;
const hour = (count: number): string => `to_timestamp(${count * 3600})`;

describe.each(DATABASE_KINDS)('on %s', (kind) => {
  let target: TestDatabase;
  let database: Database;
  /** Three records share each hour. Most are in 500 blocks, among which lie recent rows and rows of format 1. */
  const records = recordsOf(3000, (n) => ({
    timeUnixMs: Math.floor(n / 3) * HOUR_MS,
    service: `s${n % 7}`,
    level: n % 5 === 0 ? 'warn' : 'info',
    attributes: { n },
  }));
  beforeAll(async () => {
    target = await newDatabase(kind);
    database = await openDatabase(target.url);
    await store(
      database,
      records.filter((_, n) => n % 50 === 0),
    );
    await makeUnconverted(database);
    await store(
      database,
      records.filter((_, n) => n % 50 > 1),
    );
    await packRecent(database);
    await store(database, records);
    await store(
      database,
      recordsOf(3000, (n) => ({ service: 'busy', timeUnixMs: n, message: 'x'.repeat(200) + n, level: 'debug' })).concat(
        records[0]!,
      ),
    );
  });
  afterAll(async () => {
    await database.stop();
    await target.drop();
  });

  test.each([
    [`'s1', max_rows => 20`, `service = 's1'`, 20],
    [`'s2', ${hour(100)}, ${hour(171)}`, `service = 's2' AND time >= ${hour(100)} AND time < ${hour(171)}`, null],
    [`'s2', until => ${hour(500)}, max_rows => 1`, `service = 's2' AND time < ${hour(500)}`, 1],
    [`since => ${hour(990)}, max_rows => 100`, `time >= ${hour(990)}`, 100],
    ['max_rows => 50', 'true', 50],
    ['max_rows => 0', 'true', 0],
    ['', 'true', null],
    [`'none'`, 'false', null],
  ])('log_records(%s) is the view, newest first', async (given, condition, limit) => {
    expect(await rowsOf(database, `SELECT * FROM log_records(${given})`)).toEqual(
      await rowsOf(database, `SELECT * FROM log_record WHERE ${condition} ORDER BY time DESC, id DESC LIMIT ${limit}`),
    );
  });

  test.each([
    ['log_records', `'s1', max_rows => 5`],
    ['log_records', `'busy', max_rows => 20`],
    ['log_records', `'s1', ${hour(100)}, ${hour(110)}`],
    ['log_record_by_id', `'${records[777]?.id}'`],
    ['log_record_by_id', `'${randomUUID()}'`],
  ])('%s reads at most 40 buffers', async (name, given) => {
    const buffers = await database.use((session) =>
      session.transaction(async (manager) => {
        // The first call also reads the catalogue. So would one in a later transaction, after an automatic ANALYZE.
        await manager.query(`SELECT * FROM ${name}(${given})`);
        return (await planOf(manager, `SELECT * FROM ${name}(${given})`, []))[0];
      }),
    );
    expect(buffers!['Shared Hit Blocks'] + buffers!['Shared Read Blocks']).toBeLessThanOrEqual(40);
  });

  test('they serve the roles that may read the view, and no others', async () => {
    const asRole = (sql: string): Promise<unknown> =>
      database.use(
        async (manager) => {
          await manager.query('SET LOCAL ROLE pg_monitor');
          return manager.query(`SELECT id FROM ${sql}`);
        },
        { transaction: 'write' },
      );
    const calls = ['log_records(max_rows => 1)', `log_record_by_id('${records[2]?.id}')`];
    for (const call of calls) await expect(asRole(call)).rejects.toThrow('permission denied for view log_record');
    await rowsOf(database, 'GRANT SELECT ON log_record TO pg_monitor');
    for (const call of calls) expect(await asRole(call)).toHaveLength(1);
  });

  test('log_record_by_id finds each record, also in blocks of an earlier release', async () => {
    const some = 'SELECT * FROM log_record WHERE (attributes -> $$n$$)::int BETWEEN 100 AND 105 ORDER BY id';
    const found = `SELECT found.* FROM (${some}) AS wanted, log_record_by_id(wanted.id) AS found ORDER BY id`;
    const expected = await rowsOf(database, some);
    expect([expected.length, await rowsOf(database, found)]).toEqual([6, expected]);
    await makeUnindexed(database);
    expect(await rowsOf(database, found)).toEqual(expected);
  });
});
