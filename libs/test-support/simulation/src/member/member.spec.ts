import type { Results } from '@muster/contracts';
import { ClientSketch } from '@muster/counting';
import { SeededRandom } from '../seeded-random.js';
import {
  type Clients,
  computeVisitedMean,
  createGroup,
  createVisitors,
  IDLE_PER_SECOND,
  type View,
} from './clients.js';
import { Member } from './member.js';
import type { Failure, Work } from './work.js';

const TIMEOUT: Failure = { class: 'timeout', code: 'timeout' };
const FAILED: Work = { name: 'GET /a', answer: { class: 'bug', code: '500' }, ms: 5 };
const VISITORS = createVisitors('users', 10);

function play(work: Work, clients: Clients, view: View = 'each'): Results {
  const member = new Member({ service: 'shop', nodeId: 'shop-1', tags: {}, startedAt: 0, view });
  const step = { from: 0, until: 30 };
  member.receive(work, 300, step, clients);
  return member.play(step, new SeededRandom(1)).results!;
}

const countHurt = ({ hurt: [first] = [] }: Results): number => ClientSketch.decode(first?.sketch ?? '').count;

test('a long step reports its last seconds, and the whole streak', () => {
  const [route] = play(FAILED, VISITORS).routes ?? [];
  expect(Math.abs(route!.n - 90)).toBeLessThan(20);
  expect(route!.failures).toMatchObject({ failed: route!.n, streak: 300 });
});

test('work that waits for a call is under way until its end, and then fails on that call', () => {
  const calls = [{ to: 'postgres://db:5432', ms: 5000, failure: TIMEOUT }];
  const results = play({ name: 'GET /a', answer: TIMEOUT, ms: 5000, calls }, VISITORS);
  expect(results.failed).toBeLessThan(275);
  expect(results.calls?.[0]?.slow).toBeGreaterThan(25);
  expect(results).toMatchObject({ waiting: [{ via: calls[0]!.to }], routes: [{ failures: { via: calls[0]!.to } }] });
});

test('a loss hurts many visitors, each several times, unless a member cannot tell them apart', () => {
  expect(countHurt(play(FAILED, VISITORS))).toBeGreaterThan(40);
  expect(countHurt(play(FAILED, VISITORS))).toBeLessThan(100);
  expect(countHurt(play(FAILED, createGroup('retries', 1)))).toBe(1);
  expect(countHurt(play(FAILED, VISITORS, 'proxy'))).toBe(1);
  expect(play(FAILED, VISITORS, 'none').hurt).toBeUndefined();
});

test('a route with little traffic is idle in most minutes, and keeps its mean rate', () => {
  const means = Array.from({ length: 5000 }, (_, at) =>
    computeVisitedMean('GET /a', IDLE_PER_SECOND, { from: 60 * at, until: 60 * at + 60 }),
  );
  expect(means.filter((mean) => mean === 0).length).toBeGreaterThan(0.8 * means.length);
  expect(means.reduce((sum, mean) => sum + mean) / (60 * means.length * IDLE_PER_SECOND)).toBeCloseTo(1, 0.5);
});
