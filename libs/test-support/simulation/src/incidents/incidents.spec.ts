/** @slow */
import { firstMessageOfRollout, simulateRollout } from './rollouts.js';
import { simulateIncident } from './simulate-incident.js';

// Each of these has shown a wrong rule: ordinary errors beside a cut connection, a cycle, the end of an incident.
test.each([49, 124, 181, 360, 429])('the fault of seed %i is named, and no other cause is', (seed) => {
  expect(simulateIncident(seed, 1)).toMatchObject({ isNamed: true, isWrong: false, isEachReported: true });
});

test.each([64, 154, 479])('both faults of seed %i are told', (seed) => {
  expect(simulateIncident(seed, 2)).toMatchObject({ isEachReported: true });
});

// A burst of errors comes shortly before the rollouts 1, 4 and 9.
test.each([1, 2, 3, 4, 9])('rollout %i is blamed for a bug, and not for cold starts and a sick member', (seed) => {
  expect([simulateRollout(seed, 0.3), simulateRollout(seed, 0)]).toEqual([expect.any(Number), null]);
});

// By chance, one member is noticed first. In the last, the other has no failure in its window.
test.each([2, 6, 9, 270, 532])(
  'the first message of rollout %i names the new members that fail 8 %%, and no other',
  (seed) => {
    expect(firstMessageOfRollout(seed, [0.08, 0.08])).toMatchObject({
      title: 'billing: POST /invoices returns 500 on the new version 2',
      reason: expect.stringContaining('They share version 2'),
    });
    expect(firstMessageOfRollout(seed, [0.08, 0])?.nodeIds).toEqual(['new-0']);
  },
);
