import { UnservedTally } from './unserved-tally.js';

test('refusals are reported for a service that has left or has a route, and not for a made-up name', () => {
  const tally = new UnservedTally();
  tally.update([
    { service: 'left', status: 'LEFT' },
    { service: 'closed', status: 'HEALTHY' },
  ]);
  for (const nowMs of [0, 5000])
    for (const name of ['left', 'closed', 'typo', 'routed']) tally.refused(name, name === 'routed', nowMs);
  expect(tally.reports(6000)).toMatchObject([
    { to: 'muster://left', n: 2, failures: { streak: 2, streakMs: 6000, lastMs: 1000 } },
    { to: 'muster://routed' },
  ]);
  tally.update([{ service: 'left', status: 'JOINING' }]);
  expect(tally.reports(7000)).toMatchObject([{ to: 'muster://routed' }]);
  expect(tally.reports(200_000)).toEqual([]);
});
