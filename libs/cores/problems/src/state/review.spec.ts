import type { Problem } from '@muster/contracts';
import { EMPTY_PROBLEM_STATE } from './problem-state.js';
import { review } from './review.js';

const findingOf = (fault: string, openedAtUnixMs: number): Problem => ({
  key: 'service/billing',
  kind: 'failing',
  severity: 'warning',
  fault,
  title: `billing: ${fault}`,
  reason: '',
  advice: '',
  nodeIds: ['billing-1'],
  memberCount: 1,
  openedAtUnixMs,
});

test.each([
  ['down', 'down', 'put'],
  ['oom-killed', 'down', 'put'],
  ['pod-evicted', 'down', 'put'],
  ['down', 'oom-killed', 'put'],
  ['schema', 'down', 'close'],
])(
  'after %s and then a bug, %s makes the edit %s: only faults that take turns are one problem',
  (first, third, kind) => {
    const state = {
      ...EMPTY_PROBLEM_STATE,
      closed: [{ ...findingOf(first, 1000), closedAtUnixMs: 2000 }],
      open: [{ ...findingOf('bug', 3000), closedAtUnixMs: 4000 }],
    };
    const findings = {
      found: [findingOf(third, 5000)],
      unknown: new Set<string>(),
      covering: new Map<string, string>(),
    };

    const { edits } = review(state, findings, [], { nowUnixMs: 5000, closeAfterMs: 60_000, receivers: [] });

    expect(edits).toMatchObject([{ kind, problem: { openedAtUnixMs: 3000 } }]);
  },
);

describe('a problem whose service is hit by a fault of its database', () => {
  const context = { nowUnixMs: 200_000, closeAfterMs: 60_000, receivers: [] };
  const database = { ...findingOf('unavailable', 5000), key: 'dependency/db:5432' };
  const ongoing = findingOf('schema', 1000);
  const over = { ...ongoing, closedAtUnixMs: 4000 };

  function listEdits(problem: Problem): unknown[] {
    const covering = new Map([[problem.key, database.key]]);
    const state = { ...EMPTY_PROBLEM_STATE, open: [problem] };
    const { edits } = review(state, { found: [database], unknown: new Set(), covering }, [], context);
    return edits.filter((edit) => 'problem' in edit && edit.problem.key === problem.key);
  }

  test('closes as resolved if it was over before', () => {
    expect(listEdits(over)).toEqual([{ kind: 'close', problem: over }]);
  });

  test.each([
    ['it is not over', ongoing],
    ['it was the same fault', { ...over, fault: 'unavailable' }],
    ['its own fault is unknown', { ...over, fault: undefined }],
  ])('is merged if %s', (_, problem) => {
    expect(listEdits(problem)).toMatchObject([{ kind: 'put', problem: { partOf: database.key } }]);
  });
});

describe('a bug that begins while the problem of an outage is open', () => {
  const withFault = (faultKind: 'unreachable' | 'bug', sinceUnixMs: number): Problem => ({
    ...findingOf(faultKind, sinceUnixMs),
    faultKind,
    symptoms: [{ id: faultKind, title: faultKind }],
  });
  const outage = withFault('unreachable', 1000);

  function listEdits(previous: Problem): readonly unknown[] {
    const findings = { found: [withFault('bug', 30_000)], unknown: new Set<string>(), covering: new Map() };
    const context = { nowUnixMs: 90_000, closeAfterMs: 30_000, receivers: [] };
    return review({ ...EMPTY_PROBLEM_STATE, open: [outage] }, findings, [previous], context).edits;
  }

  test('is a problem with its own start if the outage is over', () => {
    expect(listEdits({ ...outage, faultKind: 'recovering' })).toMatchObject([
      { kind: 'close', problem: { openedAtUnixMs: 1000, closedAtUnixMs: 29_999 } },
      { kind: 'put', problem: { openedAtUnixMs: 30_000, faultKind: 'bug' } },
    ]);
  });

  test('continues that problem if the outage has lasted until now', () => {
    expect(listEdits(outage)).toMatchObject([{ kind: 'put', problem: { openedAtUnixMs: 1000 } }]);
  });
});
