import { PerformanceHistory, performanceOf, TimeSeries } from '@muster/charts';
import { performanceSchema } from '@muster/contracts';
import { ScheduledWorld, stopSchedule } from '../testing/scheduled-world.js';
import { CRASH } from '../testing/world.js';

const KEY = 'job/billing/Invoices.send';

test('a job that stops is one warning with its times, which only a run resolves', () => {
  const world = stopSchedule();
  expect(world.open).toMatchObject([{ key: KEY, service: 'billing', severity: 'warning', fault: 'job' }]);
  expect(world.open[0]?.reason).toMatch(/last ran at 2023-11-14 22:15:20 UTC.*next run by 2023-11-14 22:15:30 UTC/);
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
  world.set('billing-1', 'HEALTHY', undefined, { incarnation: 9 });
  world.run(300);
  expect(world.sent).toEqual(['opened service/billing', 'closed service/billing']);
});

test('a missed job stays open, and apart, while its service is down', () => {
  const world = stopSchedule();
  world.set('billing-1', 'DOWN', CRASH);
  world.run(600);
  expect(world.sent).toEqual([`opened ${KEY}`, 'opened service/billing']);
});

test("the figures of the service list the job as it is now, and those of a past range don't", () => {
  const { nowUnixMs, reports, members } = stopSchedule();
  const view = reports.view(nowUnixMs);
  const facts = {
    history: new PerformanceHistory(new TimeSeries({ compress: () => new Uint8Array(), decompress: String })),
    members: [...members.values()],
    reports: view,
    nowUnixMs,
  };
  function listJobs(untilUnixMs: number): unknown {
    const query = performanceOf({ key: 'service/billing', fromUnixMs: nowUnixMs - 600_000, untilUnixMs }, facts);
    for (;;) {
      const { done, value } = query.next();
      if (done) return performanceSchema.parse(value).jobs;
    }
  }
  expect(listJobs(nowUnixMs)).toMatchObject([
    { name: 'job Invoices.send', schedule: 'declared', isMissed: true, expectedAtUnixMs: nowUnixMs - 70_000 },
  ]);
  expect(listJobs(nowUnixMs - 300_000)).toBeUndefined();
});
