/** This file learns how much work one route, handler or service usually gets, and how that work is answered. */
import { computeTallyShare, hasVanished, type Tally } from '../learning/chance.js';
import { computeKeptShare } from '../learning/fading-sum.js';
import { HALF_LIFE_MS, LATELY, PERIOD } from '../policy/index.js';
import { Visits } from './visits.js';

/**
 * Counts how requests or messages were answered in `ms` milliseconds. An error reply counts as refused. `stray` counts
 * the requests that reached no route: the service's 404s for unknown paths, and what a middleware has answered on this
 * route's path.
 */
export type AnswerCounts = Record<'ms' | 'succeeded' | 'redirected' | 'refused' | 'failed' | 'stray', number>;

/**
 * `ofService` counts the work of the whole service that has ended well in the same time. `onOwnPath` counts the strays
 * whose paths begin like that of the route.
 */
export type Answers = AnswerCounts & Record<'ofService' | 'onOwnPath', number>;

const createCounts = (): AnswerCounts => ({ ms: 0, succeeded: 0, redirected: 0, refused: 0, failed: 0, stray: 0 });

export const createAnswers = (): Answers => ({
  ms: 0,
  succeeded: 0,
  redirected: 0,
  refused: 0,
  failed: 0,
  stray: 0,
  ofService: 0,
  onOwnPath: 0,
});

/** This is `addFading` with the fields written out, because it runs for every series in every step. */
function addCounts(sum: AnswerCounts, added: AnswerCounts, keptShare: number): void {
  sum.ms = keptShare * sum.ms + added.ms;
  sum.succeeded = keptShare * sum.succeeded + added.succeeded;
  sum.redirected = keptShare * sum.redirected + added.redirected;
  sum.refused = keptShare * sum.refused + added.refused;
  sum.failed = keptShare * sum.failed + added.failed;
  sum.stray = keptShare * sum.stray + added.stray;
}

function addAnswers(sum: Answers, added: Answers, keptShare = 1): void {
  addCounts(sum, added, keptShare);
  sum.ofService = keptShare * sum.ofService + added.ofService;
  sum.onOwnPath = keptShare * sum.onOwnPath + added.onOwnPath;
}

export const countEnded = ({ succeeded, redirected, refused, failed }: AnswerCounts): number =>
  succeeded + redirected + refused + failed;

export const tallyRefusals = (counts: AnswerCounts): Tally => ({ count: countEnded(counts), failed: counts.refused });

export class UsualAnswers {
  /** These counts fade faster than the usual ones. They follow a burst, and forget a scanner soon after it has left. */
  readonly lately = createAnswers();
  /** This much work is not rejected in each millisecond between bursts. It falls at once, and rises slowly. */
  calmRate = Infinity;

  constructor(
    readonly counts = createCounts(),
    readonly visits = new Visits(),
  ) {}

  get isLearned(): boolean {
    return this.counts.ms >= PERIOD.ms;
  }

  /** Lists the sums that cover enough time to be compared with. */
  get references(): AnswerCounts[] {
    return this.lately.ms >= LATELY.leastMs ? [this.counts, this.lately] : [this.counts];
  }

  /** Redirects are good work on a route that usually redirects, such as a form or a short link. */
  get redirectsAreGood(): boolean {
    return this.counts.redirected > this.counts.succeeded;
  }

  countGood({ succeeded, redirected }: AnswerCounts): number {
    return succeeded + (this.redirectsAreGood ? redirected : 0);
  }

  countRejected(counts: AnswerCounts): number {
    return counts.succeeded + counts.redirected + counts.refused - this.countGood(counts);
  }

  tallyRejections(counts: AnswerCounts): Tally {
    return { count: countEnded(counts), failed: this.countRejected(counts) };
  }

  /** The lower of the usual and the latest share counts, so that a scanner that has left hides no loss. */
  findUsualShare(tally = (counts: AnswerCounts): Tally => this.tallyRejections(counts)): number {
    return Math.min(...this.references.map((counts) => computeTallyShare(tally(counts))));
  }

  /** Returns how much work usually ends well in `ms` milliseconds, or 0 while too little has been learned. */
  expectGood(ms: number): number {
    return this.isLearned ? (this.countGood(this.counts) * ms) / this.counts.ms : 0;
  }

  /** Returns the lower of the numbers that the usual and the latest rate of something give for `ms` milliseconds. */
  expectAtLeast(count: (counts: AnswerCounts) => number, ms: number): number {
    if (!this.isLearned) return 0;
    const { counts, lately } = this;
    const latestRate = lately.ms >= LATELY.leastMs ? count(lately) / lately.ms : Infinity;
    return Math.min(count(counts) / counts.ms, latestRate) * ms;
  }

  /** True if so few visits have come that chance cannot explain it. */
  haveVisitsVanished(count: number, expected: number): boolean {
    return hasVanished(count / this.visits.size, expected / this.visits.size);
  }

  learn(answers: Answers): void {
    const { counts, lately } = this;
    const usualKept = computeKeptShare(answers.ms, HALF_LIFE_MS.load);
    // A quiet series keeps its latest counts for longer, because a few requests give a rate only by chance.
    const isMeasured = countEnded(lately) >= LATELY.count;
    addAnswers(lately, answers, isMeasured ? computeKeptShare(answers.ms, LATELY.halfLifeMs) : usualKept);
    addCounts(counts, answers, usualKept);
    if (lately.ms < PERIOD.ms) return;
    // Two standard deviations are added, so that the rate does not follow the lowest count that chance has given.
    const served = countEnded(lately) - this.countRejected(lately);
    const risen = this.calmRate / computeKeptShare(answers.ms, LATELY.doublingMs);
    this.calmRate = Math.min(risen, (served + 2 * Math.sqrt(served) + 1) / lately.ms);
  }

  /** Makes these answers the usual ones at once. */
  restart(answers: Answers): void {
    addAnswers(this.lately, answers, 0);
    addCounts(this.counts, answers, 0);
    this.calmRate = Infinity;
  }
}
