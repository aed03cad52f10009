/** Cuts the results of a route into rounds that are long enough to give a rate and a mean time. */

export interface Round {
  readonly beganMs: number;
  readonly endMs: number;
  /** Requests that awaited their answer at the end. */
  readonly open: number;
  /** Requests that arrived, refused ones too. */
  readonly asked: number;
  readonly answered: number;
  /** Requests that were given up or timed out. */
  readonly lost: number;
  /** Answers per millisecond. */
  readonly rate: number;
  /** Mean time to an answer; 0 without one. Milliseconds. */
  readonly meanMs: number;
  /** Mean age of the lost requests; 0 without one. Milliseconds. */
  readonly lostAfterMs: number;
}

const ROUND_MS_MIN = 250;
/** Fewer results give too rough a rate. */
const RESULTS_MIN = 30;
/** A round with fewer results ends after this time, because a hung route yields none. Milliseconds. */
const SPARSE_ROUND_MS = 2000;

/** Hardly any request got an answer. */
export const isBarren = ({ answered, lost }: Round): boolean => lost >= 20 * answered;

const createSums = () => ({ asked: 0, answered: 0, answeredMs: 0, lost: 0, lostMs: 0 });

export class Rounds {
  private sums = createSums();
  private latestMeanMs = 0;

  constructor(private beganMs: number) {}

  asked(): void {
    this.sums.asked += 1;
  }

  answered(tookMs: number): void {
    this.sums.answered += 1;
    this.sums.answeredMs += tookMs;
  }

  lost(tookMs: number): void {
    this.sums.lost += 1;
    this.sums.lostMs += tookMs;
  }

  /**
   * Ends the round if it is due, and otherwise returns null. `isLimited`: a round then lasts at least as long as an
   * answer takes, because a change of the limit shows no sooner.
   */
  close(open: number, isLimited: boolean, nowMs: number): Round | null {
    const { beganMs } = this;
    const { asked, answered, answeredMs, lost, lostMs } = this.sums;
    const tookMs = nowMs - beganMs;
    if (tookMs < (answered + lost < RESULTS_MIN ? SPARSE_ROUND_MS : ROUND_MS_MIN)) return null;
    const meanMs = answeredMs / Math.max(1, answered);
    if (answered > 0) this.latestMeanMs = meanMs;
    if (isLimited && tookMs < this.latestMeanMs) return null;
    [this.beganMs, this.sums] = [nowMs, createSums()];
    const lostAfterMs = lostMs / Math.max(1, lost);
    return { beganMs, endMs: nowMs, open, asked, answered, lost, rate: answered / tookMs, meanMs, lostAfterMs };
  }
}
