import { UnservedTally } from './unserved-tally.js';

test('refusals are reported for a service that has left or has a route, and not for a made-up name', () => {
  const tally = new UnservedTally();
  tally.update([
    { nodeId: 'a', service: 'left', status: 'LEFT', marks: [] },
    { nodeId: 'b', service: 'left', status: 'HEALTHY', marks: [], excluded: { cause: 'environment' } },
    { nodeId: 'c', service: 'closed', status: 'HEALTHY', marks: [] },
  ]);
  for (const nowMs of [0, 5000])
    for (const name of ['left', 'closed', 'typo', 'routed']) tally.refused(name, name === 'routed', nowMs);
  expect(tally.reports(6000)).toMatchObject([
    { to: 'muster://left', n: 2, failures: { streak: 2, streakMs: 6000, lastMs: 1000 } },
    { to: 'muster://routed' },
  ]);
  tally.update([{ nodeId: 'a', service: 'left', status: 'JOINING', marks: [] }]);
  expect(tally.reports(7000)).toMatchObject([{ to: 'muster://routed' }]);
  expect(tally.reports(200_000)).toEqual([]);
});

test('a burst that has left the window counts only in the streak', () => {
  const tally = new UnservedTally();
  for (let count = 0; count < 1000; count++) tally.refused('routed', true, count);
  for (const nowMs of [58_000, 59_000, 59_500]) tally.refused('routed', true, nowMs);
  expect(tally.reports(60_000)).toMatchObject([{ n: 3, failures: { failed: 3, streak: 1003 } }]);
});
