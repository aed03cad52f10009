import type { Problem } from '@muster/contracts';
import { edited, EMPTY_PROBLEM_STATE } from '../state/problem-state.js';
import { addToTimeline, TIMELINE_MAX } from '../state/timeline.js';
import { noteMute } from './timeline-notes.js';

const problem = { key: 'dependency/db:5432', aliases: ['dependency/pg:5432'], openedAtUnixMs: 0 } as Problem;
const state = { ...EMPTY_PROBLEM_STATE, open: [problem] };
const mute = { key: 'dependency/pg:5432', forMs: 60_000, reason: 'muted by ada: failover' };
const signature = { by: 'ada', atUnixMs: 15 };

test('a mute under another name of the cause is noted once, however often it is asked for', () => {
  const noted = edited(state, noteMute(state, mute, signature));
  expect(noted.open[0]?.timeline).toEqual([
    { atUnixMs: 15, kind: 'operator', text: expect.stringMatching(/^Muted by ada: failover/) },
  ]);
  expect(noteMute(noted, mute, signature)).toEqual([]);
});

test('nothing is noted for another key, for a problem that is over, or for the end of a mute that never was', () => {
  const over = { ...state, open: [{ ...problem, closedAtUnixMs: 9 }] };
  expect([
    noteMute(state, { ...mute, key: 'service/web' }, signature),
    noteMute(over, mute, signature),
    noteMute(state, { ...mute, forMs: 0 }, signature),
  ]).toEqual([[], [], []]);
});

test('a timeline that overflows keeps what operators did, and its latest entries', () => {
  const entries = Array.from({ length: 100 }, (_, atUnixMs) => ({
    atUnixMs,
    kind: atUnixMs === 15 ? 'operator' : 'changed',
    text: '',
  }));
  const times = entries
    .reduce((sum, entry) => addToTimeline(sum, [entry]), problem)
    .timeline?.map(({ atUnixMs }) => atUnixMs);
  expect([times?.length, times?.includes(15), times?.at(-1)]).toEqual([TIMELINE_MAX, true, 99]);
});
