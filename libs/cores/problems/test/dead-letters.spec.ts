/** @slow */
import fc from 'fast-check';
import { PipelineWorld, type Step } from '../testing/pipeline-world.js';

const PAY = 'handler Payments.pay';
const RETRY = 'handler Payments.retry';
const BUG = { source: 'log', name: 'TypeError', at: 'pay (pay.ts:12)' };
const TITLE = 'payments is failing on records of placed, and passing them to parked';
const titles = ({ open }: PipelineWorld) => open.map(({ severity, title }) => `${severity}: ${title}`);
const park = (share: number, error: NonNullable<Step['passesOn']>['error'] = BUG): Partial<Step> => ({
  passesOn: { topic: 'parked', share, error },
});

function start(step: Partial<Step> = {}, hasContext = true, memberCount = 1, seed = 1): PipelineWorld {
  const payments = { [PAY]: { rate: 5, topic: 'placed', sends: { paid: 1 }, ...step } };
  const world = new PipelineWorld({ payments }, memberCount, seed);
  world.hasContext = hasContext;
  world.run(300, 5);
  return world;
}

describe.each([true, false])('with context %s', (hasContext) => {
  test('a third of the records as dead letters pages once, names handler, error and topic, and ends with the repair', () => {
    const world = start({}, hasContext, 2);
    world.areErrorsLate = true;
    world.change('payments', PAY, park(1 / 3));
    world.run(60);
    expect(titles(world)).toEqual([`critical: ${TITLE}`]);
    expect(world.open[0]?.reason).toMatch(/handler Payments\.pay .*usually under 1%.*TypeError.*no member read parked/);
    world.run(1800, 5);
    expect(world.sent).toEqual(['opened service/payments']);
    world.change('payments', PAY, park(0));
    world.run(900, 5);
    expect(world.sent).toEqual(['opened service/payments', 'closed service/payments']);
  });

  test('dead letters for all records are one problem, although the usual topic dries up', () => {
    const world = start({}, hasContext);
    world.change('payments', PAY, park(1));
    world.run(300);
    expect(titles(world)).toEqual([`critical: ${TITLE}`]);
    expect(world.open[0]?.symptoms).toHaveLength(1);
  });

  test('a topic for retries is a warning while its handler succeeds, also after failed writes, and pages when that fails', () => {
    const world = start({}, hasContext);
    const write = { source: 'call', name: 'DatabaseError', operation: 'INSERT payments', isWrite: true };
    world.change('payments', PAY, park(1, write));
    world.change('payments', RETRY, { rate: 5, topic: 'parked', sends: { paid: 1 } });
    world.run(300);
    expect(
      world.messages.flatMap(({ notifications }) => notifications.map(({ problem }) => problem.severity)),
    ).not.toContain('critical');
    expect(titles(world)).toEqual([`warning: ${TITLE}`]);
    world.change('payments', RETRY, { passesOn: { topic: 'given-up', share: 1, error: write } });
    world.run(90);
    expect(world.open).toMatchObject([{ severity: 'critical' }]);
  });

  test('a handler that begins to log an error, and still sends its result, has no dead letters', () => {
    const world = start({}, hasContext);
    world.change('payments', PAY, { passesOn: { topic: 'paid', share: 1 / 3, error: BUG } });
    world.run(900, 5);
    expect(world.sent).toEqual([]);
  });

  test('a handler that has always logged an error for every record has no dead letters', () => {
    const world = start({ passesOn: { topic: 'paid', share: 1, error: BUG } }, hasContext);
    world.run(1800, 5);
    expect(world.sent).toEqual([]);
  });
});

test('a topic for retries is a warning while its consumer still waits before the first record', () => {
  const world = start();
  const topics = [{ topic: 'parked', held: [0], partitionCount: 1, handled: 0 }];
  world.results['payments'] = { assignments: [{ group: 'retries', sessionMs: 30_000, topics }] };
  world.change('payments', PAY, park(1 / 2));
  world.run(120);
  expect(titles(world)).toEqual([`warning: ${TITLE}`]);
});

test('a few dead letters are a warning after some minutes', () => {
  const world = start();
  world.change('payments', PAY, park(0.04));
  world.run(420, 5);
  expect(titles(world)).toEqual([`warning: ${TITLE}`]);
});

test('a few dead letters that go on are closed as accepted, and not as repaired', () => {
  const world = start();
  world.change('payments', PAY, park(0.06));
  world.run(4500, 5);
  expect(world.sent).toEqual(['opened service/payments', 'closed service/payments']);
  expect(world.state.closed[0]?.timeline?.at(-1)?.kind).toBe('accepted');
});

test('dead letters that have always been there send nothing, also when they end', () => {
  const world = start(park(0.05));
  world.run(3600, 5);
  world.change('payments', PAY, park(0));
  world.run(900, 5);
  expect(world.sent).toEqual([]);
});

test('dead letters are judged against what a coordinator had learned before its restart', () => {
  const before = start(park(0.03));
  const world = new PipelineWorld({
    payments: { [PAY]: { rate: 5, topic: 'placed', sends: { paid: 1 }, ...park(0.5) } },
  });
  for (const stored of before.reports.baselines.stored(before.nowUnixMs))
    world.take({ kind: 'baselines', nowMs: world.nowUnixMs, stored: JSON.parse(JSON.stringify(stored)) });
  world.run(60);
  expect(titles(world)).toEqual([`critical: ${TITLE}`]);
  expect(world.open[0]?.reason).toMatch(/usually [2-4]%/);
});

test('for any handler, the usual dead letters are silent, and a quarter more are sent with their true share', () => {
  const handlers = fc.record({
    rate: fc.constantFrom(1, 3, 10, 30),
    usual: fc.constantFrom(0, 0, 0.01, 0.05),
    added: fc.constantFrom(0.25, 0.5, 0.9),
    hasContext: fc.boolean(),
    memberCount: fc.integer({ min: 1, max: 3 }),
    seed: fc.integer({ min: 1, max: 1e6 }),
  });
  fc.assert(
    fc.property(handlers, ({ rate, usual, added, hasContext, memberCount, seed }) => {
      const world = start({ rate, ...park(usual) }, hasContext, memberCount, seed);
      world.run(900, 5);
      expect(world.sent).toEqual([]);
      world.change('payments', PAY, park(usual + added));
      world.run(90 + 300 / rate, 5);
      expect(world.sent[0]).toBe('opened service/payments');
      expect(world.open).toMatchObject([{ title: TITLE }]);
      const percent = Number(/^(\d+)%/.exec(world.open[0]?.impact ?? '')?.[1]);
      expect(Math.abs(percent - 100 * (usual + added))).toBeLessThan(10 + 5 / rate);
    }),
    { numRuns: Number(process.env['MUSTER_RUNS'] ?? 20) },
  );
}, 600_000);
