import type { Problem } from '@muster/contracts';
import { edited, EMPTY_PROBLEM_STATE } from './problem-state.js';
import { erasure, redacted } from './quoted-texts.js';

const problem = (name: string, openedAtUnixMs: number): Problem => ({
  key: `service/${name}`,
  kind: 'failing',
  severity: 'warning',
  title: `${name} fails GET /jane/orders`,
  reason: 'No user jane.',
  advice: 'Look at http://web:80/health, or run: muster why web-1',
  earlier: 'It failed GET /jane',
  nodeIds: ['web-1'],
  memberCount: 1,
  openedAtUnixMs,
  timeline: [{ atUnixMs: 1, kind: 'opened', text: 'It: POST /jane returns 500' }],
  affected: [
    { key: 'service/a', name: 'a', through: '', evidence: '', effect: 'GET /jane, PUT /jane wait', detail: 'jane' },
  ],
});
const redact = (text: string): string => text.replaceAll(/jane|health/g, '…');
const state = {
  ...EMPTY_PROBLEM_STATE,
  open: [problem('mail', 5), problem('web', 4)],
  closed: [problem('mail', 3), problem('web', 2), problem('shop', 1)],
};

test('errors and paths are redacted in every field, and advice is left alone', () => {
  const before = problem('web', 1);
  expect(JSON.stringify(redacted(before, redact))).toBe(JSON.stringify(before).replaceAll('jane', '…'));
});

test('a node id that looks like data is kept', () => {
  const before = { ...problem('web', 1), nodeIds: ['jane-1'], reason: 'jane-1: No user jane.' };
  expect(redacted(before, redact).reason).toBe('jane-1: No user ….');
});

test('erasing one key keeps the other problems, and the order of the closed ones', () => {
  const { edits, erasedCount } = erasure(state, 'service/web', 9);
  const erased = (openedAtUnixMs: number): unknown =>
    expect.objectContaining({ openedAtUnixMs, title: 'web fails GET /…', reason: 'An operator has erased this text.' });
  expect(erasedCount).toBe(2);
  expect(edited(state, edits)).toEqual({
    ...state,
    open: state.open.with(1, erased(4) as Problem),
    closed: state.closed.with(1, erased(2) as Problem),
    erasures: [{ key: 'service/web', atUnixMs: 9 }],
  });
});

test('erasing all leaves nothing quoted, and an unknown key edits nothing', () => {
  const after = edited(state, erasure(state, null, 9).edits);
  expect([...after.open, ...after.closed].map(({ openedAtUnixMs }) => openedAtUnixMs)).toEqual([5, 4, 3, 2, 1]);
  expect(JSON.stringify(after)).not.toContain('jane');
  expect(erasure(state, 'service/none', 9)).toEqual({ edits: [], erasedCount: 0 });
});
