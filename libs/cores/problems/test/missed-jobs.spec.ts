import { ScheduledWorld, stopSchedule } from '../testing/scheduled-world.js';
import { CRASH } from '../testing/world.js';

const KEY = 'job/billing/Invoices.send';

test('a job that stops is one warning with its times, which only a run resolves', () => {
  const world = stopSchedule();
  expect(world.open).toMatchObject([{ key: KEY, service: 'billing', severity: 'warning', fault: 'job' }]);
  expect(world.open[0]?.reason).toMatch(/last ran at 2023-11-14 22:15:20 UTC.*due at 2023-11-14 22:15:30 UTC/);
  world.elect();
  world.run(3 * 3600, 40);
  expect(world.sent).toEqual([`opened ${KEY}`]);
  world.isStopped = false;
  world.run(120);
  expect(world.sent).toEqual([`opened ${KEY}`, `closed ${KEY}`]);
});

test('a job that stops again two hours later is not silenced as recurring', () => {
  const world = stopSchedule();
  world.isStopped = false;
  world.run(2 * 3600, 40);
  world.isStopped = true;
  world.run(80);
  expect(world.sent).toEqual([`opened ${KEY}`, `closed ${KEY}`, `opened ${KEY}`]);
});

test('a service that is down is that problem alone', () => {
  const world = new ScheduledWorld();
  world.isStopped = true;
  world.set('billing-1', 'DOWN', CRASH);
  world.run(600);
  world.isStopped = false;
  world.set('billing-1', 'HEALTHY', '', { incarnation: 9 });
  world.run(300);
  expect(world.sent).toEqual(['opened service/billing', 'closed service/billing']);
});

test('a missed job stays open, and apart, while its service is down', () => {
  const world = stopSchedule();
  world.set('billing-1', 'DOWN', CRASH);
  world.run(600);
  expect(world.sent).toEqual([`opened ${KEY}`, 'opened service/billing']);
});
