/** @slow */
import { Reports } from '@muster/reports';
import { AnsweringWorld } from '../testing/answering-world.js';
import { PipelineWorld, type Step } from '../testing/pipeline-world.js';

const DB = 'postgres://db:5432';
const HANDLER = 'handler of topic deductions';
const CONSTRAINT = {
  source: 'call',
  name: 'DatabaseError',
  code: '23514',
  message: 'new row for relation "products" violates check constraint "stock_limit"',
  via: DB,
  operation: 'UPDATE products',
  isWrite: true,
};
const TEMPLATE = { source: 'thrown', name: 'Error', message: 'Failed to lookup view', at: 'show (pages.js:9)' };
const LINE = { source: 'log', name: '', message: 'could not deduct' };
const titles = ({ open }: PipelineWorld) => open.map(({ severity, title }) => `${severity}: ${title}`);

function calm(steps: Record<string, Step>, seconds = 45, memberCount = 1, seed = 1): PipelineWorld {
  const world = new PipelineWorld({ stock: steps }, memberCount, seed);
  world.run(seconds, seconds > 200 ? 5 : 1);
  return world;
}

test('a write that now always fails pages although the handler goes on, until it works again', () => {
  const world = calm({ [HANDLER]: { rate: 4 }, 'UPDATE products': { rate: 4, to: DB } });
  world.change('stock', HANDLER, { errors: [CONSTRAINT, LINE].map((error) => ({ ...error, share: 1 })) });
  world.change('stock', 'UPDATE products', { errors: [{ ...CONSTRAINT, share: 1 }] });
  world.run(30);
  expect(world.sent).toEqual(['opened service/stock']);
  expect(titles(world)).toEqual(['critical: stock is losing database writes: UPDATE products is failing']);
  expect(world.open[0]).toMatchObject({
    fault: 'writes-lost',
    reason: expect.stringContaining('"stock_limit" (23514)'),
  });
  expect(world.open[0]?.symptoms).toHaveLength(1);
  world.run(1800, 5);
  for (const name of [HANDLER, 'UPDATE products']) world.change('stock', name, { errors: [] });
  world.run(60);
  expect(world.sent).toEqual(['opened service/stock', 'closed service/stock']);
});

test('a failing write is found although only a tenth of the work makes it', () => {
  const world = calm({ [HANDLER]: { rate: 10 }, 'UPDATE products': { rate: 1, to: DB } });
  world.change('stock', HANDLER, { errors: [{ ...CONSTRAINT, share: 0.1 }] });
  world.change('stock', 'UPDATE products', { errors: [{ ...CONSTRAINT, share: 1 }] });
  world.run(35);
  expect(titles(world)).toEqual(['critical: stock is losing database writes: UPDATE products is failing']);
});

test('an error page with the status 200 is a warning that names route and error', () => {
  const world = calm({ 'GET /receipt': { rate: 2 }, 'GET /': { rate: 20 } });
  world.change('stock', 'GET /receipt', { errors: [{ ...TEMPLATE, share: 1 }] });
  world.run(30);
  expect(titles(world)).toEqual(['warning: stock is catching a new error in GET /receipt']);
  expect(world.open[0]?.reason).toContain('Failed to lookup view, at show (pages.js:9).');
});

test('the first seconds of a fault are not learned as usual', () => {
  const world = calm({ [HANDLER]: { rate: 8 } });
  for (const [share, seconds] of [
    [0.3, 5],
    [1, 30],
  ] as const) {
    world.change('stock', HANDLER, { errors: [{ ...LINE, share }] });
    world.run(seconds);
  }
  expect(world.open[0]?.reason).toContain('Before, that hardly ever happened.');
});

test('an error on one of four members is reported for that member', () => {
  const world = calm({ [HANDLER]: { rate: 8 } }, 60, 4);
  world.change('stock', HANDLER, {
    errors: [{ source: 'file', name: 'Error', code: 'ENOSPC', share: 1, onlyOn: 'stock-3' }],
  });
  world.run(30);
  expect(world.open).toMatchObject([{ nodeIds: ['stock-3'], reason: expect.stringContaining('ENOSPC') }]);
});

test('an error that comes with a release names it, and stays one problem through the next rollout', () => {
  const world = calm({ [HANDLER]: { rate: 4 } }, 120, 2);
  world.deploy('stock', '1.1.0');
  world.change('stock', HANDLER, { errors: [{ ...LINE, share: 1 }] });
  world.run(35);
  expect(titles(world)).toEqual([
    `warning: stock is logging a new error in the handler for topic deductions on the new version 1.1.0`,
  ]);
  world.deploy('stock', '1.1.1');
  world.run(120);
  expect(world.sent).toEqual(['opened service/stock']);
});

test('a second fault with the same error is reported like the first', () => {
  const world = calm({ [HANDLER]: { rate: 4 } });
  for (const share of [1, 0, 1]) {
    world.change('stock', HANDLER, { errors: [{ ...CONSTRAINT, share }] });
    world.run(900, 5);
  }
  expect(world.sent).toEqual(['opened service/stock', 'closed service/stock', 'opened service/stock']);
});

test.each([
  [LINE, 0],
  [CONSTRAINT, 1],
])('after a day, %j leaves %i problems', (error, count) => {
  const world = calm({ [HANDLER]: { rate: 1 } });
  world.change('stock', HANDLER, { errors: [{ ...error, share: 1 }] });
  world.run(25 * 3600, 20);
  expect(world.open).toHaveLength(count);
});

test('if the database is down and the handler goes on, the one problem is the database, and it pages', () => {
  const world = calm({ [HANDLER]: { rate: 4 } });
  const refused = { source: 'call', name: 'Error', code: 'ECONNREFUSED', via: DB, isWrite: true, isCallFailure: true };
  const failures = { failed: 40, streak: 40, streakMs: 9000, lastMs: 0, code: 'ECONNREFUSED', class: 'connect' };
  world.results['stock'] = { calls: [{ to: DB, n: 40, ms: 1, failures }] };
  world.change('stock', HANDLER, { errors: [refused, LINE].map((error) => ({ ...error, share: 1 })) });
  world.run(60);
  expect(world.open).toMatchObject([
    {
      key: 'dependency/db:5432',
      severity: 'critical',
      affected: [{ effect: expect.stringContaining('writes are lost') }],
    },
  ]);
  world.results['stock'] = { calls: [{ to: DB, n: 40, ms: 1 }] };
  world.change('stock', HANDLER, { errors: [] });
  world.run(90);
  expect(world.sent.join()).not.toContain('service/stock');
  expect(world.open).toEqual([]);
});

test('what was learned survives a restart of the coordinator', () => {
  const world = calm({ [HANDLER]: { rate: 4 } });
  const stored = JSON.parse(JSON.stringify([...world.reports.baselines.stored(0)][0]));
  const { baselines } = new Reports();
  baselines.restore(stored, 0);
  const { errors } = baselines.services.get('stock')!;
  const counts = [{ of: HANDLER, n: 20, errors: [{ ...CONSTRAINT, n: 20 }] }];
  for (const upMs of [5000, 10_000, 15_000, 20_000]) errors.take('stock-1', { upMs, spanMs: 5000, counts }, upMs);
  expect(errors.listCaught(20_000)).toMatchObject([{ isEstablished: true }]);
});

describe.each([1, 2, 3, 4, 5])('with the seed %i, nothing is sent for', (seed) => {
  const WRONG_PASSWORD = { source: 'log', name: 'LoginError' };

  test.each([0.05, 0.2, 0.45, 1])('an error that has always hit a share of %d', (share) => {
    for (const rate of [0.2, 5])
      expect(calm({ 'POST /login': { rate, errors: [{ ...WRONG_PASSWORD, share }] } }, 3600, 2, seed).sent).toEqual([]);
  });

  test.each([0, 0.05])('a bot beside good logins, of which usually %d are wrong', (share) => {
    const world = calm({ 'POST /login': { rate: 2, errors: [{ ...WRONG_PASSWORD, share }] } }, 120, 1, seed);
    world.change('stock', 'POST /login', { rate: 20, errors: [{ ...WRONG_PASSWORD, share: 0.9 }] });
    world.run(1800, 5);
    expect(world.sent).toEqual([]);
  });

  test('errors during ten seconds', () => {
    const world = calm({ [HANDLER]: { rate: 20 } }, 45 + seed, 1, seed);
    for (const [share, seconds] of [
      [1, 10],
      [0, 60],
    ] as const) {
      world.change('stock', HANDLER, { errors: [{ ...CONSTRAINT, share }] });
      world.run(seconds);
    }
    expect(world.sent).toEqual([]);
  });
});

test('a failing write is not called lost if the requests that make it fail too', () => {
  const world = new AnsweringWorld({ stock: { 'GET /': { 200: 60 }, 'POST /items': { 200: 6 } } });
  let errors: (typeof CONSTRAINT & { n: number })[] = [];
  world.moreResults = (second) => {
    const counts = [{ of: 'UPDATE products', to: DB, n: 10, errors }];
    return second % 5 === 0 ? { errors: { upMs: 1000 * second, spanMs: 5000, counts } } : {};
  };
  world.run(60);
  errors = [{ ...CONSTRAINT, n: 10 }];
  world.change('stock', { 'POST /items': { 200: 12, 500: 4, failure: { class: 'other', error: 'Error: no' } } });
  world.run(28);
  expect(world.open).toMatchObject([{ severity: 'warning', impact: '5% of requests to stock are failing.' }]);
});

describe('a message about refusals', () => {
  function refuse(errorsPerReport: number): string | undefined {
    const world = new AnsweringWorld({ shop: { 'GET /orders': { 200: 5 } } });
    world.run(60);
    world.change('shop', { 'GET /orders': { 401: 5 } });
    const refused = { n: errorsPerReport, status: 401 };
    const errors = [
      { source: 'thrown', name: 'UnauthorizedException', n: 0, refused },
      { source: 'log', name: 'TokenExpiredError', message: 'jwt expired', n: 0, refused },
    ];
    world.moreResults = (second) => ({
      errors: { upMs: 5000 * Math.floor(second / 5), spanMs: 5000, counts: [{ of: 'GET /orders', n: 0, errors }] },
    });
    world.run(25);
    return world.open[0]?.reason;
  }

  test('names the error behind them', () => {
    expect(refuse(25)).toContain('Error: TokenExpiredError: jwt expired.');
  });

  test('names no error that explains only a few of them', () => {
    expect(refuse(1)).toMatch(/were rejected\.(?!.*error)/i);
  });
});

describe('the figures of a caught error', () => {
  /** Lets the error hit these shares of the work in turn, for one report each, and returns what the problem says. */
  function readFigures(shares: readonly number[]): { seconds: number; share: number } {
    const world = calm({ [HANDLER]: { rate: 100 } });
    for (const share of shares) {
      world.change('stock', HANDLER, { errors: [{ ...LINE, share }] });
      world.run(5);
    }
    const figures = /last (\d+) s.* for ([\d,]+) of ([\d,]+)/.exec(world.open[0]?.reason ?? '') ?? [];
    const [, seconds = NaN, hit = NaN, count = NaN] = figures.map((text) => Number(text.replaceAll(',', '')));
    return { seconds, share: hit / count };
  }

  test.each([
    [0.2, 21],
    [0.6, 23],
    [1, 25],
  ])('leave out the work before the onset, if the first report has the share %d', (first, seconds) => {
    expect(readFigures([first, 1, 1, 1, 1])).toEqual({ seconds, share: 1 });
  });

  test('keep the work that has gone well since the onset', () => {
    expect(readFigures([0.7, 0.7, 0.7, 0.7, 0.7]).share).toBeCloseTo(0.7, 1);
  });
});
