/** How one route, handler, job or target ends, or all requests of a service. */
import { type Figures, sumOf, WINDOW_MS } from '../failing.js';
import { HANDFUL, MANY_FAILURES, RETRIES } from '../policy.js';
import { isJob, isTarget } from '../routes.js';
import { fallsShort, isFarBelow } from './chance.js';
import { Answers, type Counts, noCounts } from './answers.js';
import { FailureShare, type FailureState } from './failure-share.js';

export interface StoredOutcomes {
  readonly failures: FailureState;
  readonly answers?: Counts | undefined;
}

/** `count` includes the others. */
export type Ended = Readonly<Record<'count' | 'failed' | 'redirected' | 'refused', number>>;

/** The rules change their state in place, and a stored one may also lie in a recording. */
export const copyOf = (state: FailureState): FailureState => ({ ...state, held: [...state.held] });

export class Outcomes {
  readonly failures: FailureShare;
  /** Only for requests and messages. */
  readonly answers: Answers | undefined;
  /** The statuses that its members have last reported. */
  redirect: number | undefined;
  refusal: number | undefined;
  private step = noCounts();

  constructor(name: string, stored?: StoredOutcomes) {
    this.failures = new FailureShare(stored && copyOf(stored.failures));
    this.answers = isJob(name) || isTarget(name) ? undefined : new Answers(stored?.answers && { ...stored.answers });
  }

  get stored(): StoredOutcomes {
    return { failures: copyOf(this.failures.state), answers: this.answers && { ...this.answers.usual } };
  }

  /**
   * Whether the few failures of the members' last seconds come on top of the usual successes, as one client's retries do.
   * Unless they are brief, they must be far more than the route usually gets.
   */
  isOnTop(all: readonly Figures[], isBrief: boolean): boolean {
    const { answers } = this;
    if (answers === undefined || answers.usual.ms < RETRIES.historyMs) return false;
    const [count, failed] = [sumOf(all, ({ n }) => n), sumOf(all, ({ failures }) => failures?.failed)];
    const expected = answers.expectedIn(WINDOW_MS);
    // Failures that last lower the successes that are expected.
    // On a quiet route, each of some separate bursts makes a period high, so the present share must have lasted too.
    const lastingShare = Math.min(this.failures.rise?.latestShare ?? 0, this.failures.estimateShare() ?? 0);
    const isLasting = lastingShare >= MANY_FAILURES.from.share;
    if (expected === 0 || Math.max(expected, failed) > RETRIES.countMax || isLasting) return false;
    const streaksMs = all.flatMap(({ failures }) =>
      failures ? Math.min(failures.streakMs, answers.quietMs) - failures.lastMs : [],
    );
    return (
      (isBrief || isFarBelow(expected, Math.max(HANDFUL, count))) &&
      !fallsShort(count - failed, expected) &&
      !fallsShort(0, count > failed ? 0 : answers.expectedIn(Math.min(...streaksMs)))
    );
  }

  take({ count, failed, redirected, refused }: Ended): void {
    const { step } = this;
    step.succeeded += Math.max(0, count - failed - redirected - refused);
    step.failed += failed;
    step.redirected += redirected;
    step.refused += refused;
  }

  /** Judges what it has taken in the last `ms`. Returns whether a rise of failures has become the usual. */
  advance(ms: number, stray: number): boolean {
    const { step } = this;
    this.step = noCounts();
    step.ms = ms;
    step.stray = stray;
    this.answers?.advance(step);
    // A scanner's refusals would thin out the failures.
    return this.failures.advance(step.succeeded + step.redirected + step.failed, step.failed, ms);
  }
}
