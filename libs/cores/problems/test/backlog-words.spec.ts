import type { GroupBacklog } from '@muster/contracts';
import { TimedWorld } from '../testing/timed-world.js';
import { groupIn, World } from '../testing/world.js';

const WAIT = 'Records on partition 2 of placed wait for at least 64 s for orders-1, in the consumer group billing.';

test.each<[string, Partial<GroupBacklog>, string, string]>([
  [
    'a hot partition',
    { hot: { records: 1500, others: 40 } },
    'got 1,500 records, and all others together got 40',
    'over more keys',
  ],
  ['a partition of one member', { hot: { records: 1500 } }, 'No other member', 'why orders-1 is slower'],
  [
    'a growing backlog',
    { growth: { forMs: 180_000, records: 900, handled: 1800 } },
    'In 3 min it received 2,700 records, and processed 1,800',
    'add consumers',
  ],
])('the message about %s names the group, the topic and the wait', (_, more, evidence, advice) => {
  const world = new TimedWorld(true, 1);
  world.start('orders', 1);
  world.programs['orders'] = { perSecond: 10, piece: () => ({ route: 'handler Orders.take', idleMs: 5 }) };
  world.run(30);
  const backlog = { nodeId: 'orders-1', topic: 'placed', partition: 2, waitSeconds: 64, isExcessive: true, ...more };
  const group = groupIn('falling-behind', { kafka: null, group: 'billing', members: ['orders-1'], backlog });
  world.facts = { ...world.facts, groups: [group] };
  world.run(10);
  const [problem] = world.open;
  expect(problem?.title).toBe(`orders is falling behind${more.hot ? ': partition 2 of placed is hot' : ''}`);
  expect(problem?.reason).toContain(WAIT);
  expect(problem?.reason).toContain(evidence);
  expect(problem?.advice).toContain(advice);
});

test('the lag of a service that times no work, as with a port, is reported without figures of work', () => {
  const world = new World();
  const place = { topic: 'placed', partition: 2 };
  const backlogs = [{ ...place, group: 'billing', waitMs: 64_000, records: 900, forMs: 64_000 }];
  world.report(world.add('orders', 1), { results: { count: 0, failed: 0, backlogs } });
  const backlog = { ...place, nodeId: 'orders-1', waitSeconds: 64, isExcessive: true };
  const group = groupIn('falling-behind', { kafka: null, group: 'billing', members: ['orders-1'], backlog });
  world.facts = { ...world.facts, groups: [group] };
  world.run(10);
  expect(world.open).toMatchObject([{ severity: 'warning', reason: `${WAIT} The cause is unknown.` }]);
});
