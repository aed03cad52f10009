import { edited, EMPTY_PROBLEM_STATE, type ProblemEdit, type StoredSilence } from '@muster/problems';
import { toRecordedTick, upgradeLine } from '../recordings.js';
import { upgradeProblemEdit, upgradeProblemState } from './read.js';
import type { ReleasedProblemState } from './released-shapes.js';
import { toReleasedEdit, toReleasedState } from './write.js';

const KEY = 'service/shop';
const mute = { key: KEY, untilUnixMs: 9, reason: '' };
const note = { id: 'a1', kind: 'expected', by: 'ada', reason: '', createdAtUnixMs: 1, key: KEY } as const;
const silence: StoredSilence = { ...note, symptom: { id: 'bug-route', legacyId: 'line', title: 'It fails' } };
const period = { key: KEY, severity: 'warning', title: 'It fails', openedAtUnixMs: 1, closedAtUnixMs: 2 } as const;
const page = { page: 3, past: [{ ...period, wasSent: true }] };
const additions: ProblemEdit[] = [
  { kind: 'mute', mute },
  { kind: 'silence', silence },
  { kind: 'history', page },
  { kind: 'erasure', erasure: { key: null, atUnixMs: 5 } },
  { kind: 'erasure', erasure: { key: KEY, atUnixMs: 6 } },
];
const removals: ProblemEdit[] = [
  { kind: 'unmute', key: KEY },
  { kind: 'unsilence', id: 'a1' },
  { kind: 'drop-history', page: 3 },
  { kind: 'drop-erasure', key: null },
  { kind: 'drop-erasure', key: KEY },
];
const state = edited(EMPTY_PROBLEM_STATE, additions);

test('silences and past problems are written into the list of mutes, as release 2.0 reads them', () => {
  expect(toReleasedState(state).mutes.slice(0, 3)).toEqual([
    mute,
    {
      key: 'silence/a1',
      silence: { ...note, symptom: { id: 'line', title: 'It fails' }, stableSymptomId: 'bug-route' },
    },
    { key: 'history/3', ...page },
  ]);
});

test('a state is the same after it was written for release 2.0, and needs no second upgrade', () => {
  expect(upgradeProblemState(toReleasedState(state))).toEqual(state);
  expect(upgradeProblemState(state)).toBe(state);
});

test.each([...additions, ...removals])(
  'the edit $kind has a form that release 2.0 applies, and is read back',
  (edit) => {
    const released = toReleasedEdit(edit);
    expect(['mute', 'unmute']).toContain(released.kind);
    expect([upgradeProblemEdit(released), upgradeProblemEdit(edit)]).toEqual([edit, edit]);
  },
);

test('each removal empties its list', () => expect(edited(state, removals)).toEqual(EMPTY_PROBLEM_STATE));

test('an old problem is redacted, and a crash that it has only in words becomes a field', () => {
  const affected = [{ key: 'service/web', name: 'web', through: KEY, evidence: '', effect: '2 members crashed' }];
  const problem = { ...period, kind: 'failing', reason: 'No jane.', advice: '', memberCount: 1 } as const;
  const stored: ReleasedProblemState = {
    open: [],
    closed: [{ ...problem, nodeIds: [], affected }],
    mutes: [],
    told: [],
  };
  expect(upgradeProblemState(stored, (text) => text.replace('jane', '…')).closed).toMatchObject([
    { reason: 'No ….', crashedKeys: ['service/web'] },
  ]);
});

test('the extent of release 1.2 is dropped, and an adopted severity counts as sent for all who are affected', () => {
  const entry = { ...period, receiver: 'webhook', atUnixMs: 1 };
  const size = { memberCount: 1, downCount: 0, failedShare: 0, hasCause: true };
  const extent = { ...size, affected: { 'service/web': 'warning' } } as const;
  const told = [extent, { ...extent, symptoms: [], adoptedSeverity: 'critical' as const }].map((stored) => ({
    ...entry,
    extent: stored,
  }));
  expect(upgradeProblemState({ open: [], closed: [], mutes: [], told }).told).toEqual([
    entry,
    { ...entry, extent: { ...size, faults: [], symptoms: [], affected: { 'service/web': 'critical' } } },
  ]);
});

test('a recorded tick lists its silences among the mutes, and only if they have changed', () => {
  const unchanged = {
    kind: 'tick',
    nowMs: 1,
    nowUnixMs: 1,
    facts: {},
    memberCount: 0,
    members: [],
    verdicts: [],
  } as const;
  const changed = { ...unchanged, facts: { silencing: { mutes: [mute], silences: [silence] } }, stored: state };
  expect(toRecordedTick(changed).facts).toEqual({ mutes: toReleasedState(state).mutes.slice(0, 2) });
  for (const tick of [unchanged, changed]) expect(upgradeLine(toRecordedTick(tick))).toEqual(tick);
});
