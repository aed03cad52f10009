import type { MemberStatus } from '@muster/contracts';
import fc from 'fast-check';
import type { StoredChange } from './member-spans.js';
import { memberHistory, membersAt, serviceHistory, servicesHistory, type StoredHistory } from './reports.js';

const MINUTE = 60_000;
type Step = readonly [minute: number, to: MemberStatus, more?: Partial<StoredChange>];

const life = (nodeId: string, ...steps: readonly Step[]): StoredChange[] =>
  steps.map(([minute, to, more], at) => ({
    atUnixMs: minute * MINUTE,
    nodeId,
    service: 'billing',
    zone: 'a',
    from: steps[at - 1]?.[1] ?? null,
    to,
    marks: [],
    reason: `${to} at ${minute}`,
    source: 'first',
    incarnation: 1,
    index: at + 1,
    ordinal: 0,
    isSnapshot: false,
    ...more,
  }));
const minutes = (from: number, to: number) => ({ fromUnixMs: from * MINUTE, toUnixMs: to * MINUTE });
const term = (from: number, to: number, source = 'first') => ({ ...minutes(from, to), source });
const query = (from = 0, to = 100) => ({ ...minutes(from, to), stepCount: 7, limit: 100 });
const stored = (changes: StoredChange[], more: Partial<StoredHistory> = {}): StoredHistory => ({
  changes,
  terms: [term(0, 100)],
  keptFromUnixMs: 0,
  nowUnixMs: 100 * MINUTE,
  ...more,
});
const figures = ({ upMs, downMs, offMs, unknownMs, failureCount }: ReturnType<typeof memberHistory>): string =>
  Object.entries({ up: upMs, down: downMs, off: offMs, unknown: unknownMs, failures: failureCount * MINUTE })
    .flatMap(([name, ms]) => (ms === 0 ? [] : [`${name} ${ms / MINUTE}`]))
    .join(', ');
const UP: Step = [0, 'HEALTHY'];

describe('who takes requests', () => {
  const DRAINED: Step = [40, 'HEALTHY', { marks: ['draining'] }];
  const STAGING = { standing: { excluded: { cause: 'environment', detail: 'it names staging' } } };
  const REMOVED = { from: null, isSnapshot: true, isRemoved: true };
  // oxfmt-ignore
  test.each<[string, Step[], Step[], string, string]>([
    ['an excluded member hides no outage', [[0, 'HEALTHY', STAGING]], [UP, [30, 'DOWN']], 'up 30, down 70, failures 1', 'off 100'],
    ['drained members go on serving if all are', [UP, DRAINED], [UP, [60, 'HEALTHY', { marks: ['draining'] }]], 'up 100', 'up 80, off 20'],
    ['nobody falls back on a drained worker', [UP, [40, 'HEALTHY', { marks: ['draining'], standing: { httpUrl: null } }]], [], 'up 40, down 60, failures 1', 'up 40, off 60'],
    ['an outage ends when its member is forgotten', [UP, [10, 'DOWN'], [30, 'DOWN', { isRemoved: true }]], [UP, [5, 'LEFT']], 'up 10, down 20, off 70, failures 1', 'up 10, down 20, off 70, failures 1'],
    ['an outage ends when its member is removed without an event', [UP, [10, 'DOWN'], [30, 'LEFT', REMOVED]], [], 'up 10, down 20, off 70, failures 1', 'up 10, down 20, off 70, failures 1'],
    ['a service stays down while another dead member is listed', [UP, [10, 'DOWN'], [30, 'LEFT', REMOVED]], [UP, [10, 'DOWN']], 'up 10, down 90, failures 1', 'up 10, down 20, off 70, failures 1'],
    ['the outage of a replaced member ends', [UP, [10, 'DOWN'], [30, 'DOWN', { standing: { isReplaced: true } }]], [[20, 'JOINING']], 'up 90, down 10, failures 1', 'up 10, down 20, off 70, failures 1'],
  ])('%s', (_name, first, second, ofService, ofFirst) => {
    const history = stored([...life('a', ...first), ...life('b', ...second)]);
    expect(figures(serviceHistory('billing', history, query()))).toBe(ofService);
    expect(figures(memberHistory('a', history, query()))).toBe(ofFirst);
  });
});

describe('a member', () => {
  // oxfmt-ignore
  test.each<[string, Step[], string]>([
    ['is off before it joins', [[40, 'JOINING'], [50, 'DEGRADED']], 'up 60, off 40'],
    ['fails once from suspicion to recovery', [UP, [10, 'SUSPECT'], [11, 'DOWN'], [20, 'JOINING']], 'up 90, down 10, failures 1'],
    ['does not fail by shutting down', [UP, [10, 'LEAVING'], [20, 'JOINING', { incarnation: 2 }]], 'up 90, off 10'],
    ['does not fail again by being restored as DOWN', [[40, 'DOWN']], 'down 60, off 40'],
    ['is off while drained', [UP, [70, 'HEALTHY', { marks: ['draining'] }]], 'up 70, off 30'],
    ['is down while damped', [UP, [70, 'JOINING', { marks: ['damped'] }]], 'up 70, down 30, failures 1'],
    ['fails by a sudden restart', [UP, [10, 'JOINING', { incarnation: 2 }]], 'up 100, failures 1'],
    ['stays down until it joins anew', [UP, [10, 'DOWN'], [20, 'JOINING', { from: null }]], 'up 90, down 10, failures 1'],
    ['is unknown where a change is missing', [UP, [30, 'JOINING', { from: 'DOWN' }]], 'up 70, unknown 30'],
    ['is unknown where a restart is missing', [UP, [30, 'DEGRADED', { incarnation: 2 }]], 'up 70, unknown 30'],
    ['is unknown before a snapshot', [[30, 'HEALTHY', { isSnapshot: true }]], 'up 70, unknown 30'],
    ['follows the log when a clock goes back', [UP, [20, 'SUSPECT'], [19, 'HEALTHY']], 'up 100, failures 1'],
    ['recovers after a change dated years ahead', [UP, [9e6, 'SUSPECT'], [19, 'HEALTHY']], 'up 100, failures 1'],
  ])('%s', (_, steps, expected) => {
    expect(figures(memberHistory('a', stored([...life('a', ...steps), ...life('peer', UP)]), query()))).toBe(expected);
  });

  test('has means over the outages of the period, and lists them with their causes', () => {
    const changes = life('a', UP, [5, 'DOWN'], [20, 'JOINING'], [40, 'DOWN'], [44, 'JOINING'], [96, 'SUSPECT']);
    expect(memberHistory('a', stored(changes), { ...query(10), limit: 2 })).toMatchObject({
      availability: 0.8,
      failureCount: 2,
      betweenFailuresMs: 36 * MINUTE,
      recoveryMs: 4 * MINUTE,
      outageCount: 3,
      outages: [
        { ...minutes(96, 100), next: null },
        { ...minutes(40, 44), next: 'up', cause: { reason: 'DOWN at 40' } },
      ],
      changeCount: 4,
      changes: [{ to: 'SUSPECT' }, { to: 'JOINING' }],
    });
  });
});

test.each<[string, Partial<StoredHistory>, string]>([
  ['an election leaves no gap', { terms: [term(0, 50), term(51, 99)] }, 'up 100'],
  ['time without coordinators is unknown', { terms: [term(0, 20), term(80, 100)] }, 'up 40, unknown 60'],
  ['time after the last confirmation is unknown', { terms: [term(0, 90)] }, 'up 90, unknown 10'],
  ['expired time is unknown', { keptFromUnixMs: 25 * MINUTE }, 'up 75, unknown 25'],
  ['a new group does not inherit members', { terms: [term(0, 50), term(50, 100, 'second')] }, 'up 50, off 50'],
])('%s', (_, more, expected) => {
  expect(figures(memberHistory('a', stored(life('a', UP), more), query()))).toBe(expected);
});

test.each([20, 30])(
  'a failure that is the last sighting before unknown time counts once, in a period up to %d or 100',
  (end) => {
    const all = stored(life('a', UP, [20, 'DOWN'], [90, 'JOINING']), { terms: [term(0, 20), term(80, 100)] });
    expect(figures(memberHistory('a', all, query()))).toBe('up 30, down 10, unknown 60, failures 1');
    expect(memberHistory('a', all, query(0, end)).failureCount).toBe(Number(end > 20));
  },
);

test('without known time there is no figure and no list', () => {
  const nothing = stored(life('a', UP), { terms: [] });
  expect(memberHistory('a', nothing, query()).availability).toBeNull();
  expect(membersAt(nothing, MINUTE)).toEqual({ atUnixMs: MINUTE, isKnown: false, members: [] });
});

describe('a service', () => {
  // oxfmt-ignore
  test.each<[string, Step[], Step[], string]>([
    ['is up while any member is', [UP, [10, 'DOWN']], [UP], 'up 100'],
    ['has no outage in a seamless handover', [UP, [10, 'LEFT']], [[10, 'JOINING']], 'up 100'],
    ['is down between a shutdown and the next start', [UP, [10, 'LEFT']], [[15, 'JOINING']], 'up 95, down 5, failures 1'],
    ['is unknown while an unknown member may be up', [UP, [10, 'DOWN']], [[30, 'HEALTHY', { from: 'DEGRADED' }]], 'up 80, unknown 20'],
    ['loses a member that moves to another', [UP, [60, 'JOINING', { service: 'shop' }]], [], 'up 60, down 40, failures 1'],
  ])('%s', (_, a, b, expected) => {
    expect(figures(serviceHistory('billing', stored([...life('a', ...a), ...life('b', ...b)]), query()))).toBe(expected);
  });

  test('lists the worst members first, and none that went long before the period', () => {
    const changes = [
      life('well', UP),
      life('left', UP, [1, 'LEFT']),
      life('old', UP, [1, 'DOWN']),
      life('worst', UP, [2050, 'DOWN']),
    ];
    const all = stored(changes.flat(), { terms: [term(0, 3000)], nowUnixMs: 3000 * MINUTE });
    expect(serviceHistory('billing', all, query(2000, 2100)).members.map(({ name }) => name)).toEqual([
      'worst',
      'well',
    ]);
    expect(servicesHistory(all, query(2000, 2100)).services).toMatchObject([
      { availability: 1, memberFailureCount: 1 },
    ]);
  });
});

test('any history agrees with a count minute by minute, and its parts add up', () => {
  const step = fc.tuple(fc.nat(99), fc.constantFrom<MemberStatus>('HEALTHY', 'SUSPECT', 'DOWN', 'LEFT'));
  const lives = fc.array(
    fc.array(step).map((steps) => steps.toSorted(([one], [other]) => one - other)),
    { maxLength: 4 },
  );
  fc.assert(
    fc.property(lives, fc.integer({ min: 1, max: 99 }), (members, cut) => {
      const changes = members.flatMap((steps, at) => life(`n${at}`, ...steps)).toReversed();
      const all = stored(changes, { terms: [term(0, 40), term(50, 100)] });
      const upAt = (minute: number): number =>
        minute >= 40 && minute < 50
          ? 0
          : members.filter((steps) => steps.findLast(([at]) => at <= minute)?.[1] === 'HEALTHY').length;
      const upMinutes = Array.from({ length: 100 }, (_, minute) => upAt(minute)).filter(Boolean).length;
      const of = (from: number, to: number) => serviceHistory('billing', all, query(from, to));
      const whole = of(0, 100);
      expect(whole).toMatchObject({ upMs: upMinutes * MINUTE, unknownMs: 10 * MINUTE });
      expect(whole.steps.flatMap((one) => Object.values(one)).reduce((sum, ms) => sum + ms)).toBe(100 * MINUTE);
      for (const field of ['downMs', 'failureCount'] as const)
        expect(of(0, cut)[field] + of(cut, 100)[field]).toBe(whole[field]);
      expect(membersAt(all, cut * MINUTE).members.filter(({ condition }) => condition === 'up')).toHaveLength(
        upAt(cut),
      );
    }),
  );
});
