import type { Window } from '../score/harm.js';
import type { Message } from '../score/messages.js';
import { type FaultScore, type PlayedFault, scoreRow } from './score-row.js';
import { countScores } from './summary.js';

const KEYS = { database: ['dependency/db:1'], web: ['service/web'] };
const WELL: Window = { requests: 400, failed: 0, slow: 0, p50Ms: 10, p90Ms: 20, jobsPerSecond: 1, crashes: 0 };

const createFault = (name: string, fromSeconds: number, untilSeconds: number): PlayedFault => ({
  name,
  truth: { calmUntilUnixMs: 0, beganUnixMs: 1000 * fromSeconds, repairedUnixMs: 1000 * untilSeconds, keys: KEYS },
  before: WELL,
  during: { ...WELL, failed: 400 },
  invalid: null,
});
const [EARLIER, STOPPED] = [createFault('earlier', 10, 60), createFault('stopped', 100, 160)];

const PAGE = {
  key: 'dependency/db:1',
  cause: { kind: 'dependency' },
  title: 'db:1 refuses connections',
  reason: '',
  severity: 'critical',
  change: 'opened',
  openedAtUnixMs: 101_000,
};
const OLD_PAGE = { ...PAGE, openedAtUnixMs: 11_000 };
const OTHER_PAGE = { ...OLD_PAGE, title: 'db:1 refuses the login' };
const WARNING = { ...PAGE, severity: 'warning' };
const RETURNS = { returns: { count: 1, pauseMs: 30_000 } };

const sendAt = (seconds: number, ...problems: object[]): Message =>
  ({ atUnixMs: seconds * 1000, text: '', problems }) as Message;

/** From calm, the database has another port. */
const PAGED_FROM_CALM = [sendAt(106, { ...PAGE, title: 'db:2 refuses connections' })];

function scoreSecond(messages: Message[], fromCalm = PAGED_FROM_CALM, fault = STOPPED): FaultScore {
  const calm = { cause: { parties: ['database'], enough: [] }, observed: STOPPED, messages: fromCalm };
  return scoreRow([EARLIER, fault], messages, () => calm)[1]!;
}

test('a fault is judged by the messages between its start and its repair', () => {
  const messages = [sendAt(16, { ...OLD_PAGE, key: 'service/web' }), sendAt(108, WARNING), sendAt(112, PAGE)];
  expect(scoreSecond(messages)).toEqual({
    name: 'stopped',
    inRow: { verdict: 'right', title: PAGE.title, seconds: 8, pagedSeconds: 12, severity: 'right' },
    fromCalm: { verdict: 'right', title: 'db:2 refuses connections', seconds: 6, pagedSeconds: 6, severity: 'right' },
    comparison: 'as from calm',
    joinedWith: null,
  });
});

test.each([
  ['a closing', sendAt(110, { ...OTHER_PAGE, change: 'closed' })],
  ['an improvement', sendAt(110, { ...OTHER_PAGE, change: 'reminder', improved: true, severity: 'warning' })],
  ['a reminder', sendAt(110, { ...OTHER_PAGE, change: 'reminder' })],
  ['the late opening of a problem that is over', sendAt(102, { ...PAGE, closedAtUnixMs: 99_000 })],
  ['a page after the repair', sendAt(161, PAGE)],
])('%s does not report a fault', (_, message) => {
  const score = scoreSecond([sendAt(16, OTHER_PAGE), message]);
  expect(score).toMatchObject({ comparison: 'silent', inRow: { verdict: 'silent' } });
});

test('a worsening of the earlier problem reports a fault', () => {
  const messages = [sendAt(16, OTHER_PAGE), sendAt(107, { ...OLD_PAGE, change: 'worsened' })];
  expect(scoreSecond(messages).comparison).toBe('as from calm');
});

test('a warning lacks a page only if the fault pages from calm', () => {
  const messages = [sendAt(106, WARNING)];
  expect(scoreSecond(messages).comparison).toBe('no page');
  expect(scoreSecond(messages, messages).comparison).toBe('as from calm');
});

test('a fault that is silent from calm too is no loss', () => {
  expect(scoreSecond([], [])).toMatchObject({ comparison: 'as from calm', inRow: { verdict: 'silent' } });
});

test('a page is late if it comes over 30 s later than from calm', () => {
  expect(scoreSecond([sendAt(136, PAGE)]).comparison).toBe('as from calm');
  expect(scoreSecond([sendAt(137, PAGE)]).comparison).toBe('late page');
});

test('an open page for the same fault is counted apart, and is no report', () => {
  const score = scoreSecond([sendAt(16, OLD_PAGE), sendAt(200, { ...OLD_PAGE, change: 'closed' })]);
  expect(score).toMatchObject({ comparison: 'page still open', inRow: { verdict: 'silent' } });
});

test.each([
  ['a page for another fault of that server', [sendAt(16, OTHER_PAGE)]],
  ['a page that blames another party', [sendAt(16, { ...OLD_PAGE, key: 'service/web' })]],
  ['a warning', [sendAt(16, { ...OLD_PAGE, severity: 'warning' })]],
  ['a page that is closed before the fault', [sendAt(16, OLD_PAGE), sendAt(95, { ...OLD_PAGE, change: 'closed' })]],
  ['a page that is closed during the fault', [sendAt(16, OLD_PAGE), sendAt(105, { ...OLD_PAGE, change: 'closed' })]],
])('%s does not excuse silence', (_, messages) => {
  expect(scoreSecond(messages).comparison).toBe('silent');
});

test('a fault that opens as a return is joined with the earlier fault', () => {
  expect(scoreSecond([sendAt(16, OTHER_PAGE), sendAt(106, { ...PAGE, ...RETURNS })]).joinedWith).toBe('earlier');
});

test('a fault that silently resumes a problem is joined, as the closing shows', () => {
  const closing = { ...OTHER_PAGE, ...RETURNS, change: 'closed', timeline: [{ kind: 'returned', atUnixMs: 101_000 }] };
  expect(scoreSecond([sendAt(16, OTHER_PAGE), sendAt(250, closing)]).joinedWith).toBe('earlier');
});

test('a fault that comes and goes by itself is joined with nothing', () => {
  const update = { ...PAGE, ...RETURNS, change: 'worsened', timeline: [{ kind: 'returned', atUnixMs: 130_000 }] };
  expect(scoreSecond([sendAt(16, OTHER_PAGE), sendAt(106, PAGE), sendAt(135, update)]).joinedWith).toBeNull();
});

test('a fault that did not do its harm is in no figure but its own', () => {
  const invalid = scoreSecond([], PAGED_FROM_CALM, { ...STOPPED, invalid: 'the fault caused no failures' });
  expect(countScores('shop', [invalid, scoreSecond([])])).toEqual(
    expect.arrayContaining([
      expect.objectContaining({ metric: 'does not count', value: 1, n: 2 }),
      expect.objectContaining({ metric: 'silent, though reported from calm', value: 1, n: 1 }),
    ]),
  );
});
