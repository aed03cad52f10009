/**
 * Shrunk sequences that once broke a property, and what receivers should hear of them.
 *
 * @slow
 */
import { playSequence, type Run } from './play.js';
import { findViolations } from './properties.js';
import type { Action, Scene, Step } from './sequence.js';
import { formatViolation } from './simulate-sequence.js';

const listViolations = (run: Run): string[] => findViolations(run).map(formatViolation);

const last = (thenSeconds: number, action: Action): Step => ({ ...action, thenSeconds });
const bug = (share: number, place = 'parse_checkout'): Action => ({ kind: 'bug', route: 'checkout', place, share });
const REPAIR_DATABASE: Action = { kind: 'repair', part: 'database' };

function play(seed: number, scene: Partial<Scene>, ...steps: Step[]): Run {
  return playSequence({ seed, isEverySecond: false, memberCount: 2, perSecond: 10, usualShare: 0, ...scene, steps });
}

const listMessages = ({ receivers: [webhook] }: Run): string[] =>
  (webhook?.heard ?? []).map((heard) => `${heard.webhook?.change} ${heard.shown?.severity ?? 'problem'} ${heard.key}`);

const listTitles = ({ problems }: Run): string[] => [...new Set(problems.flat().map(({ title }) => title))];

describe('earlier trouble', () => {
  test('of a small rise does not hide a burst', () => {
    const run = play(1, {}, last(300, bug(0.07)), last(60, bug(0.25)));
    const pages = run.receivers[0]?.heard.filter(({ isPage }) => isPage).map(({ second }) => second - 300);
    expect(pages).toHaveLength(1);
    expect(pages?.[0]).toBeGreaterThan(0);
    expect(pages?.[0]).toBeLessThanOrEqual(20);
    expect(listViolations(run)).toEqual([]);
  });

  test('of a database is not blamed for a later bug', () => {
    const outage = last(130, { kind: 'database', condition: 'read-only' });
    const run = play(235, { perSecond: 50 }, outage, last(45, REPAIR_DATABASE), last(200, bug(0.25)));
    expect(listTitles(run).filter((title) => title.startsWith('More queries'))).toEqual([]);
    expect(listViolations(run)).toEqual([]);
  });

  test('of a database that is no longer called does not explain refusals', () => {
    const outage = last(25, { kind: 'database', condition: 'frozen' });
    const run = play(54, {}, outage, last(60, { kind: 'refusal', status: 403 }));
    expect(listMessages(run)).toEqual(['opened critical dependency/db:5432', 'opened critical service/shop']);
  });

  test.each([253, 254, 255, 256, 257, 258, 259, 260, 261, 262])(
    'is not blamed on the next version, with seed %i',
    (seed) => {
      const run = play(seed, {}, last(10, REPAIR_DATABASE), last(60, bug(0.07)), last(300, { kind: 'release' }));
      expect(listTitles(run).filter((title) => title.includes('version'))).toEqual([]);
      expect(listTitles(run)).toContainEqual(expect.stringContaining('POST /checkout'));
      expect(listMessages(run).filter((text) => text.startsWith('opened'))).toEqual(['opened warning service/shop']);
    },
  );
});

describe('a steady share of failures', () => {
  test.each([
    [36, { perSecond: 10 }],
    [64, { perSecond: 10 }],
    [260, { perSecond: 50, memberCount: 4 }],
  ])('of a new version is never called over, with seed %i', (seed, scene) => {
    const run = play(seed, scene, last(300, { kind: 'bad-version', share: 0.08 }));
    expect(listMessages(run)).toEqual(['opened warning service/shop']);
    expect(run.problems.flat().filter(({ closedAtUnixMs }) => closedAtUnixMs !== undefined)).toEqual([]);
  });

  test('is sent once beside the usual errors', () => {
    const run = play(4, { usualShare: 0.002 }, last(300, bug(0.07)));
    expect(listMessages(run)).toEqual(['opened warning service/shop']);
  });

  test('is not blamed on the member that has had the last few', () => {
    const run = play(4, { usualShare: 0.002 }, last(300, bug(0.07)));
    const laterTitles = listTitles({ ...run, problems: run.problems.slice(30) });
    expect(laterTitles).toEqual(['shop: POST /checkout is failing more often than usual']);
  });

  test('is over soon after its repair', () => {
    const run = play(1, { perSecond: 2 }, last(60, bug(0.5)), last(30, { kind: 'repair', part: 'checkout' }));
    expect(run.problems.at(-1)).toMatchObject([{ closedAtUnixMs: expect.any(Number) }]);
  });
});
