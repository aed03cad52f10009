/** Packing changes where records are, and nothing that a reader or a writer sees. */
import { createHash } from 'node:crypto';
import { until } from '@muster/testing';
import { Conversion } from '../src/blocks/conversion.js';
import { pack, RECENT, UNCONVERTED } from '../src/blocks/pack.js';
import { Packer } from '../src/blocks/packer.js';
import { dropEmptyPartitions, ensurePartition, weekOf } from '../src/blocks/partitions.js';
import { RECORD_BYTES_MIN } from '../src/blocks/slices.js';
import type { Database } from '../src/database/database.js';
import { LogReader } from '../src/query/log-reader.js';
import { newestMatches } from '../src/query/log-search.js';
import type { Search } from '../src/query/log-statements.js';
import { logTable } from '../src/sink/log-table.js';
import { matcherOf } from '../src/tail/tail-rules.js';
import { DATABASE_KINDS, newDatabase, onServer, type TestDatabase } from '../testing/databases.js';
import { emptyLogs, makeUnconverted, packRecent, pagedIds, recordsOf, store } from '../testing/log-fixture.js';
import { explained, rowsRead } from '../testing/plans.js';
import { countOf, openDatabase, rowsOf } from '../testing/sink-fixture.js';

const DAY_MS = 86_400_000;
const ROUND_BYTES = 100 * RECORD_BYTES_MIN;

describe.each(DATABASE_KINDS)('on %s', (kind) => {
  let target: TestDatabase;
  let database: Database;
  const all = (): Promise<{ message: string }[]> => rowsOf(database, 'SELECT * FROM log_record ORDER BY id');
  /** Also for the next week, which may begin during the test. */
  const makePartitions = async (): Promise<void> => {
    for (const days of [0, 7])
      await database.use((manager) => ensurePartition(manager, weekOf(new Date(Date.now() + days * DAY_MS))), {
        transaction: 'write',
      });
  };
  beforeAll(async () => {
    target = await newDatabase(kind);
    database = await openDatabase(target.url);
  });
  afterAll(async () => {
    await database.stop();
    await target.drop();
  });

  describe('packing', () => {
    beforeEach(() => emptyLogs(database));

    test('keeps each value, and finds text as the database compares it', async () => {
      const messages = [
        'NULL',
        '{"a",\\}\n',
        'İstanbul 300 \u212Aelvin',
        'ÄRGER',
        'ΟΔΟΣ',
        '磁盘已满 🙂',
        'x'.repeat(32_768),
      ];
      const times = [0, 1_760_000_000_123, Date.UTC(9999, 11, 31, 23, 59, 59, 999)];
      const attributes = { text: '"\\u0000', tiny: 1e-30, none: null };
      await store(
        database,
        recordsOf(42, (n) => ({ service: `s${n}`, message: messages[n % 7]!, timeUnixMs: times[n % 3]!, attributes })),
      );
      const before = await all();
      await packRecent(database);
      expect([await countOf(database, 'log_recent'), await all()]).toEqual([0, before]);
      const reader = new LogReader(database);
      expect((await reader.logs({ limit: 1 })).items).toMatchObject([{ time: '9999-12-31T23:59:59.999Z', attributes }]);
      for (const q of ['null', 'ist', 'i', '0 KEL', 'RGE', 'ärger', 'är', 'οδ', '盘', '🙂', 'XXXX', '\u0307'])
        expect([q, await reader.count({ q })]).toEqual([
          q,
          await countOf(database, `log_record WHERE message ILIKE '%${q}%'`),
        ]);
    });

    test.each([
      [
        'base64',
        300,
        (n: number) => createHash('shake256', { outputLength: 1500 }).update(String(n)).digest('base64'),
        1,
      ],
      [
        'base64',
        700,
        (n: number) => createHash('shake256', { outputLength: 1500 }).update(String(n)).digest('base64'),
        1,
      ],
      ['stack traces', 300, (n: number) => `at step${n} (/app/layer.js:${n})\n`.repeat(100).slice(0, 2000), 24],
    ])('%s in %i long lines is found by any part, in rows and in blocks', async (_, count, makeLine, blockCount) => {
      await makePartitions();
      await store(
        database,
        recordsOf(count, (n) => ({ message: makeLine(n), service: 'hooks', level: 'info', timeUnixMs: n })),
      );
      for (const isPacked of [false, true]) {
        if (isPacked) await packRecent(database);
        for (const n of [0, 123, count - 1]) {
          const { items } = await new LogReader(database).logs({ q: makeLine(n).slice(1000, 1060), limit: 10 });
          expect(items.map(({ message }) => message)).toEqual([makeLine(n)]);
        }
      }
      expect(await countOf(database, 'log_block')).toBe(blockCount);
    });

    test('accents match composed or not, and each sigma the others: in rows, in blocks and in a tail', async () => {
      const groups = [
        ['caf\u00E9 au', 'CAFE\u0301 au'],
        ['한글', '한글'.normalize('NFD')],
        ['οδοΣ', 'οδος', 'οδοσ'],
        ['cafe au'],
      ];
      const records = groups
        .flat()
        .flatMap((message, n) => recordsOf(1, () => ({ message, service: `s${n}`, timeUnixMs: 100 - n })));
      await store(database, records);
      for (const isPacked of [false, true]) {
        if (isPacked) await packRecent(database);
        for (const group of groups)
          for (const q of group) {
            const { items } = await new LogReader(database).logs({ q, limit: 10 });
            for (const found of [items, records.filter(matcherOf({ q }))])
              expect(found.map(({ message }) => message)).toEqual(group);
          }
      }
    });

    test.each([
      ['recent', () => Promise.resolve()],
      ['packed', packRecent],
      ['of format 1', makeUnconverted],
    ])('an id that is %s is not stored again with another time, and can be deleted by SQL', async (_, move) => {
      const records = recordsOf(3);
      await store(database, records);
      await move(database);
      const later = records.map((record) => ({ ...record, id: record.id.toUpperCase(), timeUnixMs: 400 * DAY_MS }));
      expect(await store(database, [...later, ...recordsOf(1)])).toBe(1);
      await rowsOf(database, 'INSERT INTO log_record SELECT * FROM log_record ON CONFLICT DO NOTHING');
      expect(await all()).toHaveLength(4);
      await rowsOf(database, `DELETE FROM log_record WHERE id IN ('${records[0]?.id}', '${records[1]?.id}')`);
      expect([(await all()).length, await new LogReader(database).count({})]).toEqual([2, 2]);
      expect(await store(database, later)).toBe(2);
    });

    test.each([
      ['recent', () => Promise.resolve()],
      ['packed', packRecent],
      ['of format 1', makeUnconverted],
    ])('a record that is %s can be changed by SQL, except for its id', async (_, move) => {
      const records = recordsOf(4, (n) => ({ message: n < 2 ? 'secret' : 'plain' }));
      await store(database, records);
      await move(database);
      const change = { message: 'redacted', attributes: { by: 'sql' }, time: new Date(1) };
      const expected = (await all()).map((row) => (row.message === 'secret' ? { ...row, ...change } : row));
      await rowsOf(
        database,
        `UPDATE log_record SET message = 'redacted', attributes = '{"by":"sql"}', time = to_timestamp(0.0014) WHERE message = 'secret'`,
      );
      await expect(rowsOf(database, 'UPDATE log_record SET id = gen_random_uuid()')).rejects.toThrow(
        'cannot be changed',
      );
      await packRecent(database);
      expect([await store(database, records), await all()]).toEqual([0, expected]);
      expect(await pagedIds(database, { q: 'redacted' }, 1)).toHaveLength(2);
    });

    test('EXPLAIN shows that each of many partitions looks up only its own blocks', async () => {
      for (let week = 0; week < 8; week++) {
        await store(database, recordsOf(1));
        await rowsOf(database, `UPDATE log_recent SET stored_at = to_timestamp(${(week * 7 * DAY_MS) / 1000})`);
        await packRecent(database);
      }
      const { found, nodes } = await explained(database, {}, 10);
      const reads = nodes.filter((node) => node['Relation Name']?.startsWith('log_block_data'));
      expect([found, reads.length]).toEqual([8, 8]);
      expect(Math.min(...reads.map((node) => node['Shared Hit Blocks']))).toBeLessThan(8);
    });

    test('a large batch becomes blocks at once, unless it has a duplicate', async () => {
      await makePartitions();
      const records = recordsOf(310, (n) => ({
        level: n % 31 === 0 ? 'warn' : 'info',
        timeUnixMs: 1000 - n,
        message: `no.\0${n}`,
      }));
      const counts = (): Promise<number[]> =>
        Promise.all(['log_block', 'log_recent'].map((table) => countOf(database, table)));
      expect([await store(database, records), await counts()]).toEqual([310, [3, 10]]);
      expect(await rowsOf(database, 'SELECT id, time, topic_offset::int FROM log_record ORDER BY time DESC')).toEqual(
        records.map(({ id, timeUnixMs }, n) => ({ id, time: new Date(timeUnixMs), topic_offset: n })),
      );
      expect(await pagedIds(database, { q: '\u0000299' }, 10)).toEqual([records[299]?.id]);
      const more = recordsOf(100);
      expect([await store(database, [...more, more[0]!]), await counts()]).toEqual([100, [3, 110]]);
    });

    test.each([RECENT, UNCONVERTED])('a round on $name that ends before its commit changes nothing', async (table) => {
      await store(database, recordsOf(10));
      if (table === UNCONVERTED) await makeUnconverted(database);
      const broken = database.use(
        async (manager) => {
          if ((await pack(manager, { table, bytesMin: 1, bytesMax: ROUND_BYTES })) !== null) throw new Error('ended');
        },
        { transaction: 'write' },
      );
      await expect(broken).rejects.toThrow('ended');
      expect([await countOf(database, table.name), await countOf(database, 'log_record')]).toEqual([10, 10]);
    });

    if (kind === 'postgres') {
      test('a role needs rights on the view alone to write through it', async () => {
        await store(
          database,
          recordsOf(2, (n) => ({ message: `no. ${n}` })),
        );
        await packRecent(database);
        await rowsOf(
          database,
          `GRANT ALL ON log_record TO pg_monitor; SET LOCAL ROLE pg_monitor;
           INSERT INTO log_record SELECT * FROM log_record;
           DELETE FROM log_record WHERE message = 'no. 0'; UPDATE log_record SET message = 'redacted'`,
        );
        expect(await all()).toMatchObject([{ message: 'redacted' }]);
      });

      test.each([
        [`UPDATE log_record SET source = 'other'`, `UPDATE log_record SET message = 'redacted'`, false],
        [`DELETE FROM log_record WHERE message = 'no. 1'`, `DELETE FROM log_record WHERE message = 'no. 0'`, true],
      ])('%s fails aloud if it loses a race', async (second, first, isPackedAgain) => {
        await store(
          database,
          recordsOf(2, (n) => ({ message: `no. ${n}`, timeUnixMs: n })),
        );
        await packRecent(database);
        const waiting = `pg_stat_activity WHERE datname = current_database() AND wait_event = 'transactionid'`;
        let outcome: Promise<unknown> | undefined;
        await database.use(
          async (manager) => {
            await manager.query(`SET LOCAL idle_in_transaction_session_timeout = 0; ${first}`);
            if (isPackedAgain) await pack(manager, { table: RECENT, bytesMin: 1, bytesMax: ROUND_BYTES });
            outcome = onServer(target.url, second).catch((error: unknown) => error);
            await until('the second statement waits', async () => (await countOf(database, waiting)) > 0);
          },
          { transaction: 'write', withinMs: 150_000 },
        );
        expect(await outcome).toMatchObject({ code: '40001' });
      });

      // Without tracking, a session looks like that of another role.
      test.each(['on', 'off'])(
        'a search across the end of the conversion misses nothing, tracking %s',
        async (tracking) => {
          await store(database, recordsOf(10));
          await makeUnconverted(database);
          await rowsOf(database, `SELECT setval('log_view_written_unix_seconds', 1)`);
          const conversion = new Conversion(database);
          const seen = await database.use(
            async (manager) => {
              await manager.query(
                `SET LOCAL idle_in_transaction_session_timeout = 0; SET LOCAL track_activities = ${tracking}`,
              );
              expect([await conversion.step(), await conversion.step()]).toEqual([true, false]);
              return manager.query('SELECT id FROM log_record');
            },
            { transaction: 'snapshot', withinMs: 150_000 },
          );
          expect(seen).toHaveLength(10);
        },
      );

      test('a partition that SQL has emptied stays until earlier searches have ended', async () => {
        await store(database, recordsOf(3));
        await packRecent(database);
        const seen = await database.use(
          async (manager) => {
            await manager.query('SET LOCAL idle_in_transaction_session_timeout = 0');
            await rowsOf(database, `UPDATE log_record SET message = 'redacted'`);
            await dropEmptyPartitions(database);
            return newestMatches(([sql, parameters]) => manager.query(sql, parameters), {}, 10);
          },
          { transaction: 'snapshot', withinMs: 150_000 },
        );
        expect(seen).toHaveLength(3);
      });

      test('no block is written while a partition is being added', async () => {
        await database.use(
          async (manager) => {
            await ensurePartition(manager, '2001-01-01');
            const writing = rowsOf(database, 'SELECT; LOCK TABLE log_block_data IN ROW EXCLUSIVE MODE NOWAIT');
            await expect(writing).rejects.toMatchObject({ code: '55P03' });
          },
          { transaction: 'write' },
        );
      });
    }

    test('counts stay exact while two consumers convert, pack and store the same records', async () => {
      const old = recordsOf(400, (n) => ({ service: 'old', timeUnixMs: Date.now() + (n >> 3) }));
      await store(database, old);
      await makeUnconverted(database);
      await rowsOf(database, `SELECT setval('log_view_written_unix_seconds', 1)`);
      await makePartitions();
      const batches = Array.from({ length: 8 }, (_, n) => [...recordsOf(50), ...old.slice(50 * n, 50 * (n + (n % 2)))]);
      const failures: unknown[] = [];
      const counts = new Set<number>();
      const consume = async (): Promise<void> => {
        const packer = new Packer(database, (error) => void failures.push(error), ROUND_BYTES);
        const conversion = new Conversion(database, ROUND_BYTES);
        const table = logTable({ admit: (bytes) => packer.admit(bytes), onFuture: () => undefined });
        for (const batch of batches) {
          const [count] = await Promise.all([
            new LogReader(database).count({ service: 'old' }),
            store(database, batch, table),
            conversion.step(),
          ]);
          counts.add(count);
        }
        await packer.packWhatIsDue();
      };
      await Promise.all([consume(), consume()]);
      expect([failures, [...counts], await countOf(database, 'log_record')]).toEqual([[], [400], 800]);
      expect(await countOf(database, 'log_recent')).toBeLessThan(400);
    });
  });

  test('a page of a common service reads few of the recent rows, and one of a rare service finds the oldest', async () => {
    await emptyLogs(database);
    await store(
      database,
      recordsOf(1500, (n) => ({ timeUnixMs: n, service: n < 3 ? 'archive' : `shop-${n % 2}` })),
    );
    const [common, rare] = [
      await explained(database, { service: 'shop-1' }),
      await explained(database, { service: 'archive' }),
    ];
    expect([await countOf(database, 'log_recent'), common.found, rare.found]).toEqual([1500, 5, 3]);
    expect(rowsRead(common.nodes, /^log_recent$/)).toBeLessThan(300);
  });

  describe('among 800 blocks', () => {
    const rare = { service: 'archive', level: 'fatal', message: 'zone QX of order 4711' } as const;
    const records = recordsOf(800, (n) => ({
      timeUnixMs: n * DAY_MS,
      message: 'order 4710 of 1711',
      ...(n < 3 ? rare : {}),
    }));
    beforeAll(async () => {
      await emptyLogs(database);
      await store(database, records);
      await packRecent(database);
    });

    test.each<[Search, number]>([
      [{}, 5],
      [{ to: new Date(300 * DAY_MS) }, 5],
      [{ cursor: { timeUnixMs: 300 * DAY_MS, id: '00000000-0000-0000-0000-000000000000' } }, 5],
      [{ service: 'orders', q: 'order' }, 5],
      [{ service: 'archive' }, 3],
      [{ level: ['error', 'fatal'] }, 3],
      [{ q: 'x' }, 3],
      [{ q: 'qx' }, 3],
      [{ q: '4711' }, 3],
      [{ q: 'zq' }, 0],
      [{ q: '1711', level: ['fatal'] }, 0],
    ])('EXPLAIN shows that %j reads few of them', async (search, expected) => {
      const { found, nodes } = await explained(database, search);
      expect(found).toBe(expected);
      expect(nodes.map((node) => node['Node Type'])).not.toContain('Seq Scan');
      expect(rowsRead(nodes, /^log_block_data/)).toBeLessThanOrEqual(8);
      expect(Math.max(...nodes.map((node) => rowsRead([node], /^log_block$/)))).toBeLessThanOrEqual(512);
    });

    test('a page that needs 100 blocks takes two reads, and few blocks more', async () => {
      const { found, nodes } = await explained(database, { q: 'order' }, 100);
      const reads = nodes.filter((node) => node['Relation Name']?.startsWith('log_block_data'));
      expect([found, reads.length]).toEqual([100, 2]);
      expect(rowsRead(reads, /^log_block_data/)).toBeLessThan(120);
    });

    test.each([{}, { q: 'order' }])('pages of %j reach each block once', async (filter) => {
      expect(await pagedIds(database, filter, 700)).toEqual(records.map(({ id }) => id).toReversed());
    });

    test('the terms are stored apart, so that a page lists many blocks', async () => {
      const [row] = await rowsOf<{ pages: number }>(
        database,
        `SELECT count(DISTINCT (ctid::text::point)[0])::int AS pages FROM log_block`,
      );
      expect(row?.pages).toBeLessThan(800 / 50);
    });

    test('a search that outlasts the statement timeout ends with advice, and the database stays up', async () => {
      const impatient = {
        statementTimeoutMs: 0,
        layout: database.layout,
        state: () => database.state(),
        asQuery: <T>(query: () => Promise<T>) => database.asQuery(query),
        use: database.use.bind(database),
      } as Database;
      await expect(new LogReader(impatient).count({ q: 'order' })).rejects.toMatchObject({
        code: 'QUERY_TIMEOUT',
        message: expect.stringContaining('narrow it by from and to'),
      });
      expect(database.state().state).toBe('up');
    });
  });
});
