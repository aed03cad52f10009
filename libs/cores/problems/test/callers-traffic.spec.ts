/** A caller gets more traffic, and waits for a service that has paged for a bug. */
import { TimedWorld } from '../testing/timed-world.js';

const ORDERS = 'http://orders:80';
const FIRST_PAGE = 'orders: GET /b is failing';
const FAILURES = { failed: 15, streak: 15, streakMs: 9000, lastMs: 0, code: 'TypeError', class: 'bug' };

/** Returns the titles of the problems that have opened. `cpuMs` is what each request of the callee takes in the end. */
function play(cpuMs: number): string[] {
  const world = new TimedWorld();
  const call = (perSecond: number, ms: number, poolMs: number) =>
    (world.programs['web'] = { perSecond, piece: () => ({ calls: [{ to: ORDERS, n: 1, ms, poolMs }] }) });
  world.start('orders', 2);
  world.start('web', 1);
  world.programs['orders'] = { perSecond: 0.7, piece: () => ({ idleMs: 8 }) };
  call(3, 12, 0);
  world.run(90);

  const results = { routes: [{ route: 'GET /b', n: 15, failures: FAILURES }] };
  world.programs['orders'] = { perSecond: 0.7, piece: () => ({ idleMs: 8, cpuMs }), results };
  world.run(60);
  expect(world.open.map(({ key, severity }) => `${key} ${severity}`)).toEqual(['service/orders critical']);

  call(60, 40, 2000);
  world.run(90);
  return world.messages
    .flatMap(({ notifications }) => notifications)
    .filter(({ change }) => change === 'opened')
    .map(({ problem }) => problem.title);
}

test('the wait belongs to that service if it is slow', () => {
  expect(play(300)).toEqual([FIRST_PAGE]);
});

test('the traffic is a second cause if that service is as quick as usual', () => {
  expect(play(2)).toEqual([FIRST_PAGE, 'web is slow: more traffic than usual']);
});
