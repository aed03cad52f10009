/** Summaries and turns make searches cheaper, and change no answer. */
import type { LogRecord } from '@muster/contracts';
import fc from 'fast-check';
import { Conversion } from '../src/blocks/conversion.js';
import type { Database } from '../src/database/database.js';
import type { LogFilter } from '../src/query/filters.js';
import { LogReader } from '../src/query/log-reader.js';
import { countMatches, newestMatches } from '../src/query/log-search.js';
import { type InSnapshot, inTurns, type Run } from '../src/query/turns.js';
import { DATABASE_KINDS, newDatabase, type TestDatabase } from '../testing/databases.js';
import { emptyLogs, makeUnconverted, packRecent, recordsOf, store } from '../testing/log-fixture.js';
import { explained, rowsRead } from '../testing/plans.js';
import { countOf, openDatabase, rowsOf } from '../testing/sink-fixture.js';

const WORDS = [
  'paid',
  'Face',
  '4711',
  '0',
  'c0ffee',
  '12a\u212A',
  'İ7',
  'ΟΔΟΣ',
  'cafe\u0301',
  '5%_',
  '"\\\0',
  'constructor',
];
const NAMES = ['status', 'constructor', 'a"b'];
const VALUES = [200, '200', 1e21, null, 'null', true, '', '{}', 'K\u00F6ln', 'Ko\u0308ln', 'paid\n"'];

const anyMessage = fc.array(fc.constantFrom(...WORDS, ' ', ' ', '-'), { minLength: 1, maxLength: 5 });
const anyAttributes = fc.dictionary(fc.constantFrom(...NAMES), fc.constantFrom(...VALUES), { maxKeys: 2 });

/** Each service becomes a block of 24 records, which repeat a few messages and attributes. */
function drawBlocks(count: number): LogRecord[] {
  const kinds = fc.sample(fc.tuple(anyMessage, anyAttributes), 3 * count);
  return recordsOf(24 * count, (n) => {
    const block = Math.floor(n / 24);
    const [words, attributes] = kinds[3 * block + (n % 24 === 0 ? 2 : n % 2)]!;
    return { service: `s${block}`, timeUnixMs: n, message: words.join(''), attributes };
  });
}

describe.each(DATABASE_KINDS)('on %s', (kind) => {
  let target: TestDatabase;
  let database: Database;
  beforeAll(async () => {
    target = await newDatabase(kind);
    database = await openDatabase(target.url);
  });
  beforeEach(() => emptyLogs(database));
  afterAll(async () => {
    await database.stop();
    await target.drop();
  });

  test('counts and pages are the same with summaries as without', async () => {
    const records = drawBlocks(80);
    await store(database, records);
    await packRecent(database);
    const parts = fc
      .sample(fc.tuple(fc.constantFrom(...records), fc.nat(4), fc.integer({ min: 1, max: 6 })), 30)
      .map(([{ message }, from, length]) => message.slice(from, from + length).toUpperCase() || message);
    const filters: LogFilter[] = [
      ...[...parts, 'paid', 'ak', 'fee', 'οδος', 'caf\u00E9'].map((q) => ({ q })),
      ...VALUES.map((value, at) => ({ attribute: [{ name: NAMES[at % NAMES.length]!, value: String(value) }] })),
      { q: 'paid', from: new Date(100), to: new Date(1000) },
      { q: 'paid', attribute: [{ name: 'status', value: '200' }] },
    ];
    const answer = async (): Promise<unknown[]> => {
      const [reader, answers] = [new LogReader(database), [] as unknown[]];
      for (const filter of filters) {
        const { items } = await reader.logs({ ...filter, limit: 7 });
        answers.push([filter, await reader.count(filter), items.map(({ id }) => id)]);
      }
      return answers;
    };
    const withSummaries = await answer();
    expect(await countOf(database, `log_block WHERE summary ? 'templates'`)).toBeGreaterThan(40);
    await rowsOf(database, 'UPDATE log_block SET summary = NULL');
    expect(withSummaries).toEqual(await answer());
  });

  test.each([
    ['{"inner": {"status": 200}}', 0],
    ['[{"status": 200}]', 0],
    ['{"status": 200.0}', 0],
    ['{"list": [1], "status": 200}', 8],
  ])('attributes that SQL stored as %s are counted as rows are', async (json, expected) => {
    await store(database, recordsOf(8));
    await rowsOf(database, `UPDATE log_record SET attributes = '${json}'`);
    await packRecent(database);
    expect(await new LogReader(database).count({ attribute: [{ name: 'status', value: '200' }] })).toBe(expected);
  });

  test('a count of what is common opens no block, and an absent phrase only the first batch', async () => {
    const facts = (n: number): Partial<LogRecord> => ({
      service: `s${n % 50}`,
      message: n < 300 ? `payment ${n} captured from card` : `read ${n} from index`,
      attributes: { status: 200 },
    });
    await store(database, recordsOf(600, facts));
    await packRecent(database);
    const { found, nodes } = await explained(database, { q: 'captured from index' });
    expect([found, rowsRead(nodes, /^log_block_data/)]).toEqual([0, 8]);
    await rowsOf(database, 'DELETE FROM log_block_data');
    const reader = new LogReader(database);
    expect(await reader.count({ q: 'Captured' })).toBe(300);
    expect(await reader.count({ attribute: [{ name: 'status', value: '200' }] })).toBe(600);
  });

  test.each([1, 2, 3])('a search in turns finds each record once, if all are packed after turn %i', async (turn) => {
    const inSnapshot: InSnapshot = (work) =>
      database.use((manager) => work(([sql, values]) => manager.query(sql, values)), { transaction: 'snapshot' });
    const whilePacking = async <T>(work: (run: Run) => Promise<T>): Promise<T> => {
      await emptyLogs(database);
      for (const move of [packRecent, makeUnconverted, () => undefined]) {
        await store(database, recordsOf(5));
        await move(database);
      }
      await rowsOf(database, `SELECT setval('log_view_written_unix_seconds', 1)`);
      let turnCount = 0;
      const packingBetween: InSnapshot = async (part) => {
        if (turnCount++ === turn) await Promise.all([packRecent(database), new Conversion(database).step()]);
        return inSnapshot(part);
      };
      return inTurns(packingBetween, work, 0);
    };
    const logStore = { layout: database.layout, takesTurns: true };
    for (const search of [{}, { q: 'hello' }]) {
      expect(await whilePacking((run) => countMatches(run, search, logStore))).toBe(15);
      expect(await whilePacking((run) => newestMatches(run, search, 100, logStore))).toHaveLength(15);
    }
    expect(await countOf(database, 'log_block')).toBe(3);
  });
});
