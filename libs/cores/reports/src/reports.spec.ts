import type { Beat, Ending, Reason } from '@muster/contracts';
import { happened, reasonFields } from '@muster/explain';
import type { Command } from '@muster/membership';
import { Reports } from './index.js';

const who = { nodeId: 'a', service: 'shop', incarnation: 1 };
const buildBeat = (more: object = {}) =>
  ({
    ...who,
    state: 'running',
    tags: {},
    seq: 1,
    intervalMs: 1000,
    mainLagMs: 0,
    vitals: { memory: 0.5 },
    ...more,
  }) as Beat;
const explainReason = (reports: Reports, more: object = {}): Reason =>
  (
    reports.explained({
      ...who,
      kind: 'down',
      failure: 'crashed',
      reason: { kind: 'crashed', seenBy: [], hasHungUp: false, silenceMs: 0 },
      ...more,
    } as unknown as Command) as { reason: Reason }
  ).reason;

test.each<[object, Ending | null, string]>([
  [{}, null, 'its process has ended'],
  [
    {},
    { cause: 'exception', error: 'TypeError: no\u001B rate', frames: 'tax.ts:41' },
    'it crashed with an uncaught TypeError: no rate, at tax.ts:41',
  ],
  [{}, { cause: 'exit', code: 2, stderr: 'no disk' }, 'it exited with code 2, after writing: no disk'],
  [
    { nearLimits: [{ resource: 'heap', used: 95 << 20, limit: 100 << 20 }] },
    null,
    'it probably ran out of heap: it last used 95% of its heap limit of 100 MiB',
  ],
  [{ vitals: { memory: 0.99 } }, null, 'the kernel may have killed it (OOM): its memory was last 99% full'],
  [{ mainLagMs: 5000, blockedAt: 'spin (a.js:3)' }, null, 'its event loop was blocked at spin (a.js:3)'],
])('after the heartbeat %j and the ending %j, history says: %s', (beat, ending, line) => {
  const reports = new Reports();
  reports.takeBeat(buildBeat(beat), 0);
  if (ending !== null) reports.takeExit({ ...who, isAtStart: false, ...ending }, 0);
  expect(happened({ from: 'HEALTHY', to: 'DOWN', ...reasonFields(explainReason(reports)) })).toBe(line);
});

test('last words are cut to fit a record, explain a quick restart, and are not reused for the next process', () => {
  const reports = new Reports();
  reports.takeBeat(buildBeat(), 0);
  reports.takeExit(
    { ...who, isAtStart: false, cause: 'exception', error: 'e'.repeat(256), frames: 'f'.repeat(400) },
    0,
  );
  expect(reasonFields(explainReason(reports)).reason).toHaveLength(512);
  reports.takeBeat(buildBeat({ incarnation: 2 }), 1);
  expect(
    explainReason(reports, {
      kind: 'join',
      incarnation: 2,
      reason: { kind: 'restarted-unannounced', was: 'HEALTHY' },
    }),
  ).toMatchObject({ exit: { kind: 'exception' } });
  expect(explainReason(reports, { incarnation: 2 })).not.toHaveProperty('exit');
});

test('crashes are remembered for at most 1,000 nodes, and are forgotten after a while', () => {
  const reports = new Reports();
  for (let index = 0; index < 3000; index++)
    reports.takeExit({ ...who, nodeId: `n${index}`, isAtStart: true, cause: 'exit' }, index);
  expect([3000, 400_000].map((nowMs) => reports.view(nowMs).crashes.length)).toEqual([1000, 0]);
});

test.each([
  [null, undefined],
  [
    { cause: 'exit', code: 2 },
    { kind: 'exit', code: 2 },
  ],
])('a process that has ignored a stop, and ends with the report %j, has the last words %j', (ending, words) => {
  const reports = new Reports();
  reports.takeBeat(buildBeat({ hasIgnoredStop: true, vitals: { memory: 0.99 } }), 0);
  if (ending !== null) reports.takeExit({ ...who, isAtStart: false, ...ending }, 0);
  reports.takeBeat(buildBeat({ incarnation: 2 }), 1);
  expect(reports.view(1).findEarlierLastWords('a')).toEqual(words);
});

test('a process that left in order near its heap limit did not run out of heap', () => {
  const reports = new Reports();
  reports.takeBeat(buildBeat({ state: 'left', nearLimits: [{ resource: 'heap', used: 95, limit: 100 }] }), 0);
  reports.takeBeat(buildBeat({ incarnation: 2 }), 1);
  expect(reports.view(1).findEarlierLastWords('a')).toBeUndefined();
});

test('crashes at start are counted apart from the crashes before them', () => {
  const reports = new Reports();
  for (const incarnation of [1, 2, 3])
    reports.takeExit({ ...who, incarnation, cause: 'exit', isAtStart: incarnation === 3 }, 0);
  expect(reports.view(0).crashes).toMatchObject([{ count: 1, isAtStart: true }]);
});

test('a version that a process names only after it has joined is a rollout too', () => {
  const reports = new Reports();
  reports.takeBeat(buildBeat({ nodeId: 'b', tags: { version: 'old' }, seq: 9000 }), 0);
  reports.takeBeat(buildBeat({ tags: {}, seq: 1 }), 0);
  reports.takeBeat(buildBeat({ tags: { version: 'new' }, seq: 2 }), 1000);
  expect(reports.view(1000).findDeployments('shop')?.rollout).toMatchObject({ version: 'new', previous: 'old' });
});

test('a coordinator that starts during a rollout sees which version is the new one, whatever the clocks say', () => {
  const reports = new Reports();
  reports.takeBeat(buildBeat({ tags: { version: 'new' }, seq: 61, sentUnixMs: 0 }), 0);
  reports.takeBeat(buildBeat({ nodeId: 'b', tags: { version: 'old' }, seq: 9000, sentUnixMs: 9e12 }), 0);
  expect(reports.view(0).findDeployments('shop')?.rollout).toEqual({
    version: 'new',
    previous: 'old',
    agoMs: 60_000,
    isRollback: false,
    rollbackTarget: 'old',
    blame: null,
  });
});

test('an orderly restart counts as a deployment, but a start after a crash does not', () => {
  const reports = new Reports();
  for (const incarnation of [1, 2]) reports.takeBeat(buildBeat({ incarnation }), 0);
  expect(reports.view(0).findDeployments('shop')?.restartAgoMs).toBe(Infinity);
  reports.takeBeat(buildBeat({ incarnation: 2, seq: 2, state: 'left' }), 0);
  reports.takeBeat(buildBeat({ incarnation: 3 }), 1000);
  expect(reports.view(5000).findDeployments('shop')).toEqual({ rollout: null, restartAgoMs: 4000 });
});

test.each([
  ['keeps the figures of a process that has counted requests', 12, { count: 12, failed: 0 }],
  ['ends the figures of a process that has only made calls', 0, undefined],
])('a heartbeat without results %s', (_, count, kept) => {
  const reports = new Reports();
  reports.takeBeat(buildBeat({ results: { count, failed: 0 } }), 0);
  reports.takeBeat(buildBeat({ seq: 2 }), 1000);
  expect(reports.resultsOf(who, 1000)).toEqual(kept);
  expect(reports.resultsOf(who, 60_000)).toBeUndefined();
});
