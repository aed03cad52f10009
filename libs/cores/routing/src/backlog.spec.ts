import type { Candidate } from './candidate.js';
import { Router } from './router.js';
import { seeded } from '../testing/traffic.js';

const member = (nodeId: string, facts: Partial<Candidate> = {}): Candidate => ({
  nodeId,
  incarnation: 1,
  status: 'HEALTHY',
  healthScore: 100,
  zone: 'near',
  marks: [],
  ...facts,
});

/** The share of 200 choices that go to `other`, while `preferred` has 20 requests open and `other` two. */
function shareOfOther(other: Candidate, latenciesMs: { preferred: number; other: number }): number {
  const router = new Router();
  router.update([member('preferred'), other]);
  for (const [nodeId, openCount] of [
    ['preferred', 20],
    ['other', 2],
  ] as const) {
    for (let count = 0; count < openCount; count++) router.started(nodeId, 0);
    for (let count = 0; count < 8; count++)
      router.responded({ nodeId, incarnation: 1, nowMs: 5000, latencyMs: latenciesMs[nodeId] });
  }
  const random = seeded(1);
  const choices = Array.from({ length: 200 }, () =>
    router.choose({ nowMs: 5000, zone: 'near', tried: new Set(), isViewStale: false }, random),
  );
  return choices.filter((choice) => choice.kind === 'member' && choice.nodeId === 'other').length / 200;
}

describe.each([
  ['in another zone', member('other', { zone: 'far' })],
  ['of little weight', member('other', { status: 'JOINING', healthScore: 25 })],
])('a member %s', (_, other) => {
  test('relieves one at which requests queue', () => {
    expect(shareOfOther(other, { preferred: 1500, other: 1000 })).toBe(1);
  });

  test.each([
    ['both are equally slow', { preferred: 1000, other: 1000 }],
    ['the wait is short', { preferred: 150, other: 100 }],
  ])('gets no more requests if %s', (__, latenciesMs) => {
    expect(shareOfOther(other, latenciesMs)).toBe(0);
  });
});
