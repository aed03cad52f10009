/**
 * Routing by results in virtual time: a member that fails or is slow loses its traffic, and no other does.
 *
 * @slow
 */
import { serviceDay } from '../testing/service-day.js';
import { type Script, Traffic } from '../testing/traffic.js';

const SEEDS = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10];
const WELL = { status: 200, latencyMs: 5 };
const FAILED = { status: 500, latencyMs: 1 };
const firstIs = (answer: () => typeof WELL, well = WELL): Script => ({
  perSecond: 100,
  answer: (member) => (member === 0 ? answer() : well),
});
const named = ({ router, nowMs }: Traffic): string[] => router.findings(nowMs).map((one) => `${one.nodeId} ${one.why}`);
function warm(members: number, seed: number): Traffic {
  const traffic = new Traffic(members, seed);
  traffic.run(
    5000,
    firstIs(() => WELL),
  );
  return traffic;
}

test.each(SEEDS)('one of four that answers 500 is named within 2 s, and costs 0.5 %% at most (seed %d)', (seed) => {
  const traffic = warm(4, seed);
  const first = traffic.run(
    2000,
    firstIs(() => FAILED),
  );
  expect(traffic.router.findings(traffic.nowMs)).toMatchObject([
    { nodeId: '0', why: 'errors', status: 500, peers: { members: 3, failed: 0 } },
  ]);
  expect(
    first.failed +
      traffic.run(
        28_000,
        firstIs(() => FAILED),
      ).failed,
  ).toBeLessThanOrEqual(15);
});

test.each(SEEDS)('one of four that fails a third costs 1 %% at most, and stays named (seed %d)', (seed) => {
  const traffic = warm(4, seed);
  const script = firstIs(() => (traffic.unit() < 1 / 3 ? FAILED : WELL));
  expect(traffic.run(30_000, script).failed).toBeLessThanOrEqual(30);
  expect(named(traffic)).toEqual(['0 errors']);
});

test.each(SEEDS)('one of two that fails at once does not win against a slow one, and comes back (seed %d)', (seed) => {
  const traffic = new Traffic(2, seed);
  expect(
    traffic.run(
      30_000,
      firstIs(() => FAILED, { status: 200, latencyMs: 100 }),
    ).failed,
  ).toBeLessThan(45);
  traffic.run(
    35_000,
    firstIs(() => WELL),
  );
  expect(named(traffic)).toEqual([]);
  expect(
    traffic.run(
      10_000,
      firstIs(() => WELL),
    ).requests[0],
  ).toBeGreaterThan(300);
});

test.each(SEEDS)('one that needs 400 ms instead of 5 is named, gets few requests, and comes back (seed %d)', (seed) => {
  const traffic = warm(4, seed);
  expect(
    traffic.run(
      30_000,
      firstIs(() => ({ status: 200, latencyMs: 400 })),
    ).requests[0],
  ).toBeLessThanOrEqual(10);
  expect(traffic.router.findings(traffic.nowMs)).toMatchObject([
    { why: 'slow', latencyMs: 400, peers: { latencyMs: 5 } },
  ]);
  traffic.run(
    35_000,
    firstIs(() => WELL),
  );
  expect(named(traffic)).toEqual([]);
});

test.each(SEEDS)('a slower member that gets requests only while both fail is not taken out (seed %d)', (seed) => {
  const traffic = new Traffic(2, seed);
  const ejected = new Set<string>();
  traffic.onFindings = () => traffic.router.ejected(traffic.nowMs).forEach((nodeId) => ejected.add(nodeId));
  const answerWell = (member: number) => ({ status: 200, latencyMs: member === 0 ? 2 : 30 });
  traffic.run(3000, { perSecond: 300, answer: answerWell });
  traffic.run(30_000, { perSecond: 300, answer: (member, nowMs) => (nowMs % 150 < 50 ? FAILED : answerWell(member)) });
  expect([...ejected]).toEqual([]);
});

test.each(SEEDS)('one of two that always fails is taken out beside a peer that fails a third (seed %d)', (seed) => {
  const traffic = new Traffic(2, seed);
  const answer = (member: number) => (member === 0 || traffic.unit() < 0.3 ? FAILED : WELL);
  expect(traffic.run(30_000, { perSecond: 100, answer }).requests[0]).toBeLessThan(100);
  expect(named(traffic)).toEqual(['0 errors']);
});

test('when all fail, all are named and all get requests; when all refuse, none is named', () => {
  const traffic = warm(3, 1);
  traffic.run(5000, { perSecond: 100, answer: () => ({ status: 404, latencyMs: 5 }) });
  expect(named(traffic)).toEqual([]);
  const { requests } = traffic.run(10_000, { perSecond: 100, answer: () => FAILED });
  expect(Math.min(...requests)).toBeGreaterThan(200);
  expect(named(traffic).toSorted()).toEqual(['0 errors', '1 errors', '2 errors']);
  traffic.run(
    2000,
    firstIs(() => WELL),
  );
  expect(named(traffic)).toEqual([]);
});

test('on a sticky route a member that fails many callers loses them', () => {
  const traffic = new Traffic(3, 1);
  const caller = (): string => `caller-${Math.floor(traffic.unit() * 100)}`;
  expect(traffic.run(30_000, { ...firstIs(() => FAILED), caller }).failed).toBeLessThan(50);
});

test.each([1, 2, 3, 20])(
  'no member is taken out wrongly in a day with bursts, bad callers and outages (seed %d)',
  (seed) => {
    expect(serviceDay(seed).wrong).toBeNull();
  },
);
