/** This file records how each kind of work has done on one release, and compares that with another release. */
import type { Beat, Results } from '@muster/contracts';
import { compareShares, computeTallyShare, type Tally } from '../learning/chance.js';
import { computeKeptShare } from '../learning/fading-sum.js';
import { WINDOW_MS } from '../ledger/window.js';
import { CLEAR_SHARE, CONFIRMS_FROM, HANDFUL, OPENING_MS, ORDINARY_SHARE, PERIOD } from '../policy/index.js';
import { computeAgeMs } from './starts.js';
import { ALL_ROUTES } from './version-test.js';

/** A release is `worse` only if the same work did well on the old release, and badly on this one from its start. */
export type Comparison = 'worse' | 'not-worse' | 'unknown';

export interface Work {
  /** A route, handler or job, the URL of a call, or `ALL_ROUTES`. For `unhandled`, the URL of a message pattern. */
  readonly name: string;
  /** `unstarted` stands for a crash at the start, of which any finished work clears a release. */
  readonly outcome: 'failed' | 'rejected' | 'unhandled' | 'unstarted';
  /** True for timeouts. They are counted a window after their start, so the first successes alone clear nothing. */
  readonly isCountedLate?: boolean | undefined;
  /** True if untroubled members of the old release still serve. The present then decides, and not the start. */
  readonly isSideBySide?: boolean;
}

/** Says what a heartbeat adds to the previous heartbeat of the same process. */
export interface News {
  readonly previousResults: Results | undefined;
  readonly isFirstBeat: boolean;
  readonly increments: readonly Increment[];
}

interface Increment extends Record<'untimed' | 'failed' | 'unknown' | 'redirected' | 'refused', number> {
  readonly name: string;
  readonly isTarget: boolean;
  readonly totals: { readonly n: number };
}

type Counts = Record<'count' | 'failed' | 'rejected', number>;

type Read = (counts: Counts) => Tally;
type Mark = Counts & { ageMs: number };

interface History {
  readonly firstAtMs: number;
  lastAtMs: number;
  readonly total: Counts;
  readonly recent: Counts;
  /** The last handful. A fault that began seconds before a release ended shows only here. */
  readonly last: Counts;
  /** The latest time at which such work was waiting, and so may have been about to fail. */
  waitingAtMs: number;
  /** The totals at the end of the opening, and then each time that they had doubled. */
  readonly marks: [Mark, ...Mark[]];
}

const HISTORIES_MAX = 400;
const NO_RESULTS: Results = { count: 0, failed: 0 };

const createCounts = (): Counts => ({ count: 0, failed: 0, rejected: 0 });
const countKnown = ({ count, unknown = 0 }: Results): number => count - unknown;
const countRejected = ({ refused = 0, redirected = 0 }: Results): number => refused + redirected;
const isClearlyAbove = (tally: Tally, other: Tally): boolean =>
  computeTallyShare(tally) >= 1.5 * computeTallyShare(other) && compareShares(tally, other) >= CONFIRMS_FROM;
const isFarAbove = (tally: Tally, other: Tally): boolean =>
  CLEAR_SHARE * computeTallyShare(tally) >= computeTallyShare(other) && isClearlyAbove(tally, other);

export class ReleaseRecord {
  private readonly histories = new Map<string, History>();
  private heardAtMs = -Infinity;
  /** The latest time in which no member of the release was heard. */
  private gap = { fromMs: -Infinity, untilMs: -Infinity };
  /** The digests of the message patterns that it handles. It is empty if there are none, or it does not tell. */
  subscriptions = '';

  /** This is the share of all requests to the release that have failed. */
  get failedShare(): number {
    return computeTallyShare(this.histories.get(ALL_ROUTES)?.total ?? createCounts());
  }

  take(beat: Beat, { previousResults: previous = NO_RESULTS, increments }: News, nowMs: number): void {
    const { results = previous } = beat;
    if (this.heardAtMs > -Infinity && nowMs - this.heardAtMs > OPENING_MS + beat.intervalMs)
      this.gap = { fromMs: this.heardAtMs, untilMs: nowMs };
    // Work that is first reported just after a gap may have begun at any time within it.
    const firstAtMs = nowMs - this.gap.untilMs <= OPENING_MS ? this.gap.fromMs : nowMs - beat.intervalMs;
    const add = (name: string, count: number, failed: number, rejected: number): void => {
      const history = count > 0 && (this.histories.get(name) ?? this.begin(name, firstAtMs));
      if (history) addToHistory(history, { count, failed, rejected }, nowMs);
    };
    this.subscriptions = results.subscriptions ?? this.subscriptions;
    const rejected = countRejected(results) - countRejected(previous);
    // Unknown outcomes are left out, because a release whose failures were not seen is no better than the next one.
    add(ALL_ROUTES, countKnown(results) - countKnown(previous), results.failed - previous.failed, rejected);
    for (const { name, isTarget, totals, untimed, failed, unknown, redirected, refused } of increments)
      if (!isTarget) add(name, totals.n + untimed - unknown, failed, redirected + refused);
    this.heardAtMs = nowMs;
    for (const name of results.waiting?.flatMap(({ route, via }) => [route, via ?? route, ALL_ROUTES]) ?? []) {
      const history = this.histories.get(name);
      if (history) history.waitingAtMs = nowMs;
    }
    // Messages have no histograms, so calls are counted from their windows, of which each heartbeat renews a part.
    const part = Math.min(1, beat.intervalMs / Math.min(WINDOW_MS, computeAgeMs(beat)));
    for (const { to, n, failures, overdue = 0 } of results.calls ?? [])
      add(to, part * (n + overdue), part * ((failures?.failed ?? 0) + overdue), 0);
  }

  /** The result is `unknown` if either release lacks a record of this work, or if chance explains the figures. */
  compare(old: ReleaseRecord, work: Work): Comparison {
    const { name, outcome } = work;
    if (outcome === 'unhandled') return this.hasDropped(name, old) ? 'worse' : 'unknown';
    const [history, oldHistory] = [this.histories.get(name), old.histories.get(name)];
    if (history === undefined) return 'unknown';
    if (outcome === 'unstarted') return 'not-worse';
    const read = (counts: Counts): Tally => ({ count: counts.count, failed: counts[outcome] });
    const byPresent = compareAtPresent(history, oldHistory, work, read);
    if (byPresent !== undefined) return byPresent;
    if (oldHistory === undefined) return 'unknown';

    const comparison = compareStartWithEnd(history, oldHistory, old.histories.get(ALL_ROUTES), read);
    // Work is counted when it ends, so nobody knows how the work has done that the old release left unfinished.
    const isUnfinished = outcome === 'failed' && old.heardAtMs - oldHistory.waitingAtMs <= OPENING_MS;
    return comparison === 'worse' && isUnfinished ? 'unknown' : comparison;
  }

  private hasDropped(url: string, old: ReleaseRecord): boolean {
    const digest = url.replace(/^.*\//, '');
    return this.subscriptions !== '' && old.subscriptions.includes(digest) && !this.subscriptions.includes(digest);
  }

  private begin(name: string, firstAtMs: number): History | undefined {
    if (this.histories.size >= HISTORIES_MAX) return undefined;
    const history: History = {
      firstAtMs,
      lastAtMs: firstAtMs,
      total: createCounts(),
      recent: createCounts(),
      last: createCounts(),
      waitingAtMs: -Infinity,
      marks: [{ ...createCounts(), ageMs: 0 }],
    };
    this.histories.set(name, history);
    return history;
  }
}

/** This is `addFading` with the fields written out, because it runs for every route and call of every heartbeat. */
function addCounts(sum: Counts, { count, failed, rejected }: Counts, keptShare: number): void {
  sum.count = keptShare * sum.count + count;
  sum.failed = keptShare * sum.failed + failed;
  sum.rejected = keptShare * sum.rejected + rejected;
}

function addToHistory(history: History, counts: Counts, nowMs: number): void {
  const { total, recent, last, marks } = history;
  // Rare work fades by its count and not by time, so that enough of it is left to compare.
  const keptShare = Math.max(computeKeptShare(nowMs - history.lastAtMs, WINDOW_MS / 2), PERIOD.count / recent.count);
  addCounts(recent, counts, Math.min(1, keptShare));
  addCounts(last, counts, Math.min(1, HANDFUL / last.count));
  addCounts(total, counts, 1);
  history.lastAtMs = nowMs;
  const mark = marks.at(-1)!;
  const isStillWell = marks.length > 1 && mark.failed + mark.rejected === total.failed + total.rejected;
  const ageMs = nowMs - history.firstAtMs;
  if (isStillWell || ageMs <= OPENING_MS) {
    addCounts(mark, total, 0);
    mark.ageMs = ageMs;
  } else if (marks.length === 1 || total.count >= 2 * mark.count) marks.push({ ...total, ageMs });
}

/** Returns undefined unless the old release still does better, or the new one has done well for a while. */
function compareAtPresent(history: History, old: History | undefined, work: Work, read: Read): Comparison | undefined {
  const isOldWorking = work.isSideBySide && old !== undefined && history.lastAtMs - old.lastAtMs <= OPENING_MS;
  const wellMark = findWellMark(history, read, work.isCountedLate ? OPENING_MS + WINDOW_MS : -Infinity);
  // Trouble that has only just begun may not have reached the figures of the old release yet.
  const hasJustBegun = history.lastAtMs - history.firstAtMs - (wellMark?.ageMs ?? -Infinity) <= OPENING_MS;
  if (isOldWorking && !hasJustBegun && isFarAbove(read(history.recent), read(old.recent))) return 'worse';
  return wellMark && (isOldWorking ? 'unknown' : 'not-worse');
}

/** Returns the last mark above that age until which the work did far better than since. */
function findWellMark({ marks, total }: History, read: Read, leastAgeMs: number): Mark | undefined {
  const all = read(total);
  return marks.findLast((mark) => {
    const { count, failed } = read(mark);
    return (
      mark.ageMs > leastAgeMs &&
      isFarAbove({ count: all.count - count, failed: all.failed - failed }, { count, failed })
    );
  });
}

function compareStartWithEnd(history: History, old: History, ofAll: History | undefined, read: Read): Comparison {
  const [total, oldEnd] = [read(history.total), read(old.recent)];
  const oldTotal = read(old.total);
  const measureRise = (tally: Tally): number => computeTallyShare(tally) - computeTallyShare(oldTotal);
  if (isClearlyAbove(oldEnd, oldTotal) && measureRise(oldEnd) >= CLEAR_SHARE * measureRise(total)) return 'not-worse';
  const didOldEndWell = measureRise(oldEnd) < ORDINARY_SHARE * measureRise(total) && isClearlyAbove(total, oldEnd);
  const oldLast = read(old.last);
  if (oldLast.failed > 1 && measureRise(oldLast) >= CLEAR_SHARE * measureRise(total)) return 'unknown';
  // The last histogram of a route may be seconds old, whereas every heartbeat has the totals.
  if (ofAll && isClearlyAbove(read(ofAll.recent), read(ofAll.total))) return 'unknown';
  return didOldEndWell && isClearlyAbove(read(history.marks[0]), oldTotal) ? 'worse' : 'unknown';
}
