import type { MemberMark, OperatorResult } from '@muster/contracts';
import { type Attempt, describePresent, type Marked, undoStepsOf } from './attempts.js';

const member = (marks: MemberMark[], status: Marked['status'] = 'HEALTHY'): Marked => ({
  nodeId: 'a',
  index: 1,
  status,
  marks,
});
const done = (changed: boolean): Attempt['outcome'] => ({ kind: 'done', value: { changed } as OperatorResult });

test.each<[Attempt['action'], MemberMark[], MemberMark[], string]>([
  ['drain', [], ['draining'], 'uncordon'],
  ['drain', ['cordoned'], ['cordoned', 'draining'], 'uncordon cordoned'],
  ['cordon', ['draining'], ['cordoned', 'draining'], 'uncordon draining'],
  // Somebody else has cordoned it since.
  ['drain', [], ['cordoned', 'draining'], 'uncordon cordoned'],
  ['drain', [], [], ''],
  ['drain', ['draining'], ['draining'], ''],
  ['uncordon', ['cordoned', 'draining'], [], 'cordon, drain'],
  ['uncordon', ['draining'], ['cordoned'], ''],
  ['uncordon', ['cordoned', 'draining'], ['cordoned'], 'drain'],
  ['evict', [], [], ''],
])('%s of a member with %j that now has %j is undone by "%s"', (action, before, now, steps) => {
  const found = undoStepsOf({ before: member(before), action, outcome: done(true) }, member(now));
  expect(found.map((step) => Object.values(step).join(' ')).join(', ')).toBe(steps);
});

test('an action that was refused, whose outcome is unknown, or that somebody else was quicker with, has no undo', () => {
  for (const outcome of [done(false), { kind: 'refused', message: '' }, { kind: 'unknown', message: '' }] as const)
    expect(undoStepsOf({ before: member([]), action: 'cordon', outcome }, member(['cordoned']))).toEqual([]);
});

test('the result names every member with its present state', () =>
  expect(
    describePresent(
      [
        ['a', member(['draining'])],
        ['b', member([], 'DOWN')],
        ['c', member(['draining'])],
        ['d', undefined],
      ],
      new Set(),
    ),
  ).toBe('a and c are drained. b is down. d is no longer listed.'));

test('the result says so if a drained member still takes requests', () => {
  const drained = member(['draining']);
  expect(describePresent([['a', drained]], new Set([drained.nodeId]))).toBe(
    'a is drained, but takes requests because no other member can.',
  );
});
