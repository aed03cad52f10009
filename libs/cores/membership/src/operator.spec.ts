import { applying, command, joinFrom, action, rules, said, T0 } from '../testing/fixtures.js';
import type { Command, MemberCommand, OperatorCommand } from './command.js';
import { describeRejection } from './rejection.js';

/** Node `a`, HEALTHY, and what came of everything that it is told. */
function serving() {
  const { membership, apply } = applying();
  apply(command('join'));
  apply(command('admit'));
  const report = (it: Command): string => said(apply(it));
  const actions = (...kinds: OperatorCommand['kind'][]): string[] => kinds.map((kind) => report(action(kind)));
  const marks = (): readonly string[] | undefined => membership.member('a')?.record.marks;
  const words = (it: Command): string => {
    const outcome = apply(it);
    return outcome.kind === 'rejected' ? describeRejection(outcome.rejection) : 'taken';
  };
  return { membership, apply, report, actions, marks, words };
}

test('cordon and drain mark a member, sorted, and leave its status alone; uncordon takes both back', () => {
  const { actions, marks } = serving();
  expect(actions('drain', 'cordon')).toEqual(['HEALTHY', 'HEALTHY']);
  expect(marks()).toEqual(['cordoned', 'draining']);
  expect(actions('uncordon')).toEqual(['HEALTHY']);
  expect(marks()).toEqual([]);
});

test.each([{ mark: 'cordon' as const }, { mark: 'drain' as const }])('uncordon alone ends $mark', ({ mark }) => {
  const { actions, marks } = serving();
  actions(mark, 'uncordon');
  expect(marks()).toEqual([]);
});

test.each([
  { first: 'cordon', again: 'a is cordoned already' },
  { first: 'drain', again: 'a is draining already' },
  { first: 'evict', again: 'a is evicted already' },
  { first: 'uncordon', again: 'a is neither cordoned nor draining already' },
] as const)('to $first twice changes nothing the second time, and is said so', ({ first, again }) => {
  const { membership, report, words } = serving();
  report(action(first));
  const before = membership.member('a');
  expect(words(action(first))).toBe(again);
  expect(membership.member('a')).toBe(before);
});

test('the change says why in the words of the operator, and the record keeps the reason of its status', () => {
  const { apply } = serving();
  expect(apply(action('cordon'))).toMatchObject({
    change: {
      kind: 'updated',
      reasonFacts: { kind: 'operator', action: 'cordon', by: 'ada', comment: 'new kernel' },
      atUnixMs: T0,
      member: { marks: ['cordoned'], reason: 'admit', status: 'HEALTHY', index: 3, term: 1 },
    },
  });
});

test('an order is about the member as it is: no beat makes it stale, another incarnation does when it was named', () => {
  const { report, membership } = serving();
  expect(report(action('cordon', { incarnation: 4 }))).toBe('stale-incarnation');
  expect(report(action('cordon', { incarnation: 5 }))).toBe('HEALTHY');
  expect(membership.member('a')?.seq).toBe(20);
  expect(report(action('drain', { nodeId: 'stranger' }))).toBe('unknown-member');
});

test('a cordon survives a restart of the node, draining ends with the process', () => {
  const { actions, report, marks } = serving();
  actions('cordon', 'drain');
  expect(report(command('join', { incarnation: 6, seq: 1 }))).toBe('JOINING');
  expect(marks()).toEqual(['cordoned']);
  report(command('admit', { incarnation: 6, seq: 2 }));
  expect(marks()).toEqual(['cordoned']);
});

test('marks of operators outlive failure and return of the same process', () => {
  const { actions, report, marks } = serving();
  actions('cordon', 'drain');
  for (const kind of ['suspect', 'down'] as const) report(command(kind));
  expect(report(command('join', { seq: 21 }))).toBe('JOINING');
  expect(marks()).toEqual(['cordoned', 'draining']);
});

test('damped and cordoned are marks of their own: neither ends the other', () => {
  const { actions, report, marks } = serving();
  actions('cordon');
  for (const kind of ['suspect', 'clear', 'suspect'] as const) report(command(kind));
  expect(marks()).toEqual(['cordoned', 'damped']);
  actions('uncordon');
  expect(marks()).toEqual(['damped']);
  actions('drain');
  report(command('clear', { atUnixMs: T0 + 600_000 }));
  expect(marks()).toEqual(['draining']);
});

test('a node that is gone can be cordoned, so that its next boot does not serve, but not drained', () => {
  const { report, actions, words } = serving();
  report(command('down'));
  expect(actions('cordon')).toEqual(['DOWN']);
  expect(words(action('drain'))).toBe('drain does not apply to a, which is DOWN');
  report(command('left'));
  expect(actions('uncordon', 'drain')).toEqual(['LEFT', 'wrong-status']);
});

test('a member that is leaving is not drained: it does so by itself', () => {
  const { report, actions } = serving();
  report(command('leave'));
  expect(actions('drain')).toEqual(['wrong-status']);
});

describe('an evicted incarnation', () => {
  test('is DOWN at once, by order, whatever it was', () => {
    const { apply } = serving();
    expect(apply(action('evict', { reason: { kind: 'text', text: 'bad disk (by ada)' } }))).toMatchObject({
      change: {
        kind: 'transition',
        from: 'HEALTHY',
        silenceMs: null,
        failure: 'evicted',
        member: { status: 'DOWN', reason: 'bad disk (by ada)', changedAtUnixMs: T0 },
      },
    });
  });

  test.each([
    { by: 'order', it: action('evict') },
    { by: 'verdict', it: command('down', { failure: 'evicted' }) },
  ])('by $by is final: no beat refutes it, no last word changes it', ({ it }) => {
    const { report, words } = serving();
    report(it);
    expect(words(command('join', { seq: 999 }))).toBe(
      'incarnation 5 of a was evicted: only a restart of it joins again',
    );
    const worse: MemberCommand['kind'][] = ['suspect', 'clear', 'admit', 'grade', 'down', 'describe', 'leave'];
    expect(worse.map((kind) => report(command(kind)))).toEqual(worse.map(() => 'wrong-status'));
    expect(report(command('left'))).toBe('evicted');
  });

  test('does not stand in the way of the next boot, which must show that it is stable', () => {
    const { membership, report, actions } = serving();
    actions('evict');
    expect(report(command('join', { incarnation: 6, seq: 1 }))).toBe('JOINING');
    expect(membership.member('a')).toMatchObject({
      isEvicted: false,
      admission: { periodMs: rules.stabilisationMs },
      failuresUnixMs: [],
    });
    expect(report(command('suspect', { incarnation: 6, seq: 1 }))).toBe('SUSPECT');
  });

  test('may have been DOWN before: from then on it cannot come back, and is DOWN since when it was', () => {
    const { apply, report } = serving();
    report(command('down'));
    expect(apply(action('evict', { atUnixMs: T0 + 5000 }))).toMatchObject({
      change: {
        kind: 'updated',
        member: {
          status: 'DOWN',
          changedAtUnixMs: T0,
          reasonFacts: { kind: 'operator', action: 'evict', by: 'ada', comment: 'new kernel' },
        },
      },
    });
    expect(report(command('join', { seq: 21 }))).toBe('evicted');
  });

  test('that has left by its own word is gone already', () => {
    const { report, words } = serving();
    report(command('left'));
    expect(words(action('evict'))).toBe('a is gone by its own word already');
  });

  test('is not counted as a failure of its node', () => {
    const { membership, actions } = serving();
    actions('evict');
    expect(membership.member('a')?.failuresUnixMs).toEqual([]);
    expect(membership.damping('a', T0).penalty).toBe(0);
  });

  test('is forgotten like all the dead', () => {
    const { report, actions } = serving();
    actions('evict');
    expect(report(command('reap', { atUnixMs: T0 + rules.reapAfterMs }))).toBe('removed');
  });
});

test('an order in an old term is refused like everything else', () => {
  const { membership } = serving();
  expect(said(membership.apply({ index: 9, term: 2, command: action('evict') }))).toBe('stale-term');
});

test('cordoned, a node joins under its mark from another zone too', () => {
  const { report, actions, membership } = serving();
  actions('cordon');
  report(joinFrom('west', { incarnation: 6 }));
  expect(membership.member('a')?.record).toMatchObject({ zone: 'west', marks: ['cordoned'], status: 'JOINING' });
});

/** The same from version 2 of the agreed state on. */
function servingLater() {
  const it = serving();
  it.membership.raise(2);
  return it;
}

test.each(['down', 'left'] as const)(
  'who is gone (%s) is forgotten by order: told with who wanted it and why, then as removed, and another boot is a new member',
  (end) => {
    const { membership, apply, report, actions } = servingLater();
    actions('cordon');
    report(command(end));
    expect(apply(action('forget'))).toMatchObject({
      kind: 'changed',
      change: {
        kind: 'updated',
        ordinal: 0,
        reasonFacts: { kind: 'operator', action: 'forget', by: 'ada', comment: 'new kernel' },
        isRemoved: true,
        member: { nodeId: 'a' },
      },
      also: [{ kind: 'removed', ordinal: 1, nodeId: 'a' }],
    });
    expect(membership.member('a')).toBeUndefined();
    expect(report(action('forget'))).toBe('unknown-member');
    expect(report(command('join', { incarnation: 6, seq: 1 }))).toBe('JOINING');
    expect(membership.member('a')?.record.marks).toEqual([]);
  },
);

test('who is there is not forgotten, whatever is thought of it, nor another boot than the one that was meant', () => {
  const { report, words } = servingLater();
  expect(words(action('forget'))).toBe('forget does not apply to a, which is HEALTHY');
  for (const kind of ['suspect', 'clear', 'leave'] as const) {
    report(command(kind));
    expect(report(action('forget'))).toBe('wrong-status');
  }
  report(command('down'));
  expect(report(action('forget', { incarnation: 4 }))).toBe('stale-incarnation');
});

test('nobody is forgotten by order before version 2 of the agreed state', () => {
  const { membership, report } = serving();
  report(command('down'));
  expect(report(action('forget'))).toBe('not-yet');
  expect(membership.member('a')).toBeDefined();
});

test('a note is an event about a member of any status, and changes nothing else', () => {
  const { membership, apply, report } = serving();
  const note = {
    kind: 'note',
    nodeId: 'a',
    term: 1,
    atUnixMs: T0,
    reason: { kind: 'text', text: 'it was removed' } as const,
  } as const;
  apply(command('down'));
  expect(report(note)).toBe('not-yet');
  membership.raise(3);
  const before = membership.member('a')!;
  expect(apply(note)).toMatchObject({ change: { kind: 'updated', reason: 'it was removed' } });
  expect(membership.member('a')).toEqual({ ...before, record: { ...before.record, index: membership.index } });
  expect(report({ ...note, nodeId: 'b' })).toBe('unknown-member');
});
