import { callReportSchema, topOperationsSchema } from '@muster/contracts';
import { Histograms } from '@muster/counting';
import { statementsIn } from '../integrations/statements.js';
import { CallDetails } from './call-details.js';
import { CallTable } from './call-table.js';
import { followContext, routesBy, within } from './context.js';
import { failureOf } from './failure.js';
import { beginHandover, drivers, withHolders } from './pools.js';
import { Work } from './work.js';

let nowMs: number;
let table: CallTable;
let details: CallDetails;
const withStatement = statementsIn('postgres', ({ isClosed }: { isClosed?: boolean }) => !isClosed);
const workOn = (name: string) => Object.assign(new Work(nowMs), { name });
const query = (sql: string, connection = {}, work = workOn('GET /a')) =>
  within(work, () => withStatement(table.begin('postgres', 'db:5432'), connection, sql)!);
const report = () => callReportSchema.parse(details.addTo(table.report(), nowMs)[0]);
const top = () => topOperationsSchema.optional().parse(details.takeOperations((nowMs += 10_000)))?.targets[0]?.top;

function answer(call: ReturnType<typeof query>, ms = 2): void {
  nowMs += ms;
  call.succeeded();
}

afterAll(followContext());
afterEach(() => void delete process.env['MUSTER_DISABLE_HOOKS']);
beforeEach(() => {
  nowMs = 0;
  table = new CallTable({ nowMs: () => nowMs, hasMessages: true, isWanted: () => true });
  details = new CallDetails(
    () => table.all(),
    routesBy(({ name }) => name),
    0,
  );
});

test('an operation that turns slow still reports its earlier usual time, and the route of its slowest call', () => {
  answer(query('select from orders'));
  for (let interval = 0; interval < 2; interval++) {
    top();
    answer(query('select from orders', {}, workOn('GET /b')), 900);
    answer(query('select from orders'));
  }
  expect(top()).toEqual([{ of: 'SELECT orders', n: 2, ms: 902, usualMs: 2, route: 'GET /b' }]);
  expect(top()).toBeUndefined();
});

test('an ordinary error counts for its operation, and not against the server', () => {
  table
    .begin('postgres', 'db:5432', { failureOf: () => undefined })
    .named('INSERT orders')
    .failed(new Error('duplicate'));
  expect(report().failures).toBeUndefined();
  expect(top()).toMatchObject([{ n: 1, failed: 1 }]);
});

test('100,000 tables lose no call, and give up their room once they are idle', () => {
  const letters = (at: number) => String(at).replaceAll(/\d/g, (digit) => 'abcdefghij'[Number(digit)]!);
  for (let at = 0; at < 100_000; at++) answer(table.begin('postgres', 'db:5432').named(`SELECT ${letters(at)}`));
  expect(top()?.map(({ n }) => n)).toEqual([1, 1, 1, 1, 1, 1, 1, 1, 99_992]);
  top();
  answer(query('select from orders'));
  expect(top()).toMatchObject([{ of: 'SELECT orders' }]);
});

test('a waiting query counts as overtaken only once a clearly later one has been answered', () => {
  query('select from remarks');
  nowMs += 1;
  answer(query('select from orders'));
  nowMs += 2000;
  expect(report().troubled).toEqual([
    { of: 'SELECT remarks', waiting: 1, overtaken: 0, failed: 0, ms: 2003, route: 'GET /a' },
  ]);
  answer(query('select from orders'));
  expect(report().troubled).toMatchObject([{ overtaken: 1 }]);
});

test.each(['commit', 'closed connection'])('an old transaction is reported until its %s', (end) => {
  const connection = { isClosed: false };
  for (const sql of ['begin', 'select from remarks for update']) answer(query(sql, connection));
  expect(report().transactions).toBeUndefined();
  nowMs += 3000;
  expect(report().transactions).toEqual([{ route: 'GET /a', ms: 3004, operations: ['SELECT remarks FOR UPDATE'] }]);
  if (end === 'commit') answer(query(end, connection));
  else connection.isClosed = true;
  expect(report().transactions).toBeUndefined();
});

test('the report of an exhausted pool says which routes hold its connections', () => {
  const pool = ['GET /a', 'POST /b', 'POST /b'].map((route) => {
    const [connection, work] = [{}, workOn(route)];
    within(work, () => table.begin('postgres', 'db:5432', { kind: 'checkout' })).succeeded(connection);
    answer(query('begin', connection, work));
    if (route === 'POST /b') work.end();
    return connection;
  });
  withHolders(table.begin('postgres', 'db:5432', { kind: 'pool' }), pool, (all) => all);
  nowMs += 1000;
  expect(report().holders).toEqual([
    { route: 'POST /b', n: 2, of: 3, ms: 1004, idle: 2, ended: 2 },
    { route: 'GET /a', n: 1, of: 3, ms: 1006, idle: 1, ended: 0 },
  ]);
});

describe('a connection that its pool has ready', () => {
  const [pool, connection] = [{}, {}];
  const handOver = (work: Work) => within(work, () => beginHandover(pool, (error) => failureOf(error, 'local'))!);
  beforeAll(() => void drivers.push(() => ({ scheme: 'postgres', address: 'db:5432' })));
  afterAll(() => void drivers.pop());
  afterEach(() => void (CallTable.current = null));
  beforeEach(() => {
    CallTable.current = table;
    handOver(workOn('GET /first')).succeeded(connection);
  });

  test('is no call, and still has its holder', () => {
    const work = workOn('GET /b');
    handOver(work).succeeded(connection);
    expect([table.all(), work.uses]).toEqual([[], []]);
    withHolders(table.begin('postgres', 'db:5432', { kind: 'pool' }), [connection], (all) => all);
    nowMs += 1000;
    expect(report().holders).toMatchObject([{ route: 'GET /b', n: 1, of: 1 }]);
  });

  test('becomes a failed call of its work if the pool fails after all', () => {
    const work = workOn('GET /b');
    handOver(work).failed(new Error('Cannot use a pool after calling end on the pool'));
    expect(report().local?.failures).toMatchObject({ failed: 1, class: 'local' });
    expect(work.uses.map(({ failure }) => failure?.class)).toEqual(['local']);
  });
});

test('with the hook for operations switched off, no name of a table leaves the process', () => {
  process.env['MUSTER_DISABLE_HOOKS'] = 'operations';
  answer(query('begin; update remarks set a = 1'));
  query('select from remarks');
  expect(top()).toBeUndefined();
  expect(JSON.stringify(report())).not.toContain('remarks');
});

test('the busiest route is the one whose code runs, not one that waits meanwhile', () => {
  const histograms = new Histograms({ countMax: 9, others: '', everyMs: 0 });
  const [victim, busy] = [workOn('GET /a'), workOn('GET /b')];
  const waiting = query('select 1', {}, victim);
  answer(query('select 1', {}, busy));
  nowMs += 900;
  answer(waiting, 0);
  for (const work of [victim, busy]) {
    work.measure(nowMs);
    histograms.of(work.name).addWork(work, nowMs, false, true);
  }
  expect(histograms.takeBusiest(nowMs, 0)).toMatchObject({ route: 'GET /b', n: 1, ms: 900 });
  expect(histograms.takeBusiest(nowMs + 5000, 0)).toBeUndefined();
});
