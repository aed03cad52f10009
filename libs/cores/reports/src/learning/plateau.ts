/**
 * This file measures the current share of failures over a plateau, which is the time since that share last changed. A
 * fixed window cannot do this: ten seconds have gaps and clusters by chance, and a longer window mixes the present with
 * trouble that is over. So after each step, the plateau looks for a change of the share, and drops the steps before it.
 */
import { WINDOW_MS } from '../failing.js';
import { PERIOD, RISE, SHARE_CHANGED_FROM } from '../policy.js';
import { compareShares, findChange, sumTallies } from './chance.js';

/** A period counts the requests or calls that ended in `ms` milliseconds, and how many of them failed. */
export type Period = Record<'count' | 'failed' | 'ms', number>;

/**
 * A plateau keeps at most this many steps. Beyond that, the two neighbouring steps with the most
 * similar shares are merged.
 */
const STEPS_MAX = 16;

export const createPeriod = (): Period => ({ count: 0, failed: 0, ms: 0 });

const addPeriods = (base: Period, added: Period, weight = 1): Period => ({
  count: base.count + weight * added.count,
  failed: base.failed + weight * added.failed,
  ms: base.ms + weight * added.ms,
});

export function sumPeriods(periods: readonly Period[]): Period {
  const { count, failed } = sumTallies(periods);
  return { count, failed, ms: periods.reduce((totalMs, { ms }) => totalMs + ms, 0) };
}

export const computeTallyShare = ({ count, failed }: Omit<Period, 'ms'>): number => (count === 0 ? 0 : failed / count);

export class Plateau {
  total = createPeriod();
  /**
   * The oldest step comes first. Consecutive steps without failures are merged, so a route that never fails
   * has only one step.
   */
  private readonly steps: Period[] = [this.total];
  /**
   * After the share of failures has fallen, this much time at the start of the plateau is ignored. Members report at
   * different times, so those first seconds still contain failures from before the fall.
   */
  private ignoredStartMs = 0;

  advance(step: Period): void {
    const { steps } = this;
    this.append(step);
    if (step.count === 0) return;
    if (steps.length === 1) return this.forgetOldest();
    const beforeChange = steps.splice(0, findChange(steps, SHARE_CHANGED_FROM));
    if (beforeChange.length > 0) {
      const hasFallen = computeTallyShare(sumTallies(beforeChange)) > computeTallyShare(sumTallies(steps));
      this.ignoredStartMs = hasFallen ? WINDOW_MS : 0;
    }
    if (steps.length > STEPS_MAX) this.mergeMostSimilar();
    this.total = this.sumSteps();
    this.forgetOldest();
  }

  /**
   * Among all stretches of time that end now, returns the stretch whose failures exceed the given share of its requests
   * by the largest number (a CUSUM test). The result is empty if no such stretch exceeds that share.
   */
  findExcess(share: number): Period {
    const countExcess = ({ count, failed }: Period): number => failed - share * count;
    let worst = createPeriod();
    let stretch = createPeriod();
    for (const step of this.steps.toReversed()) {
      stretch = addPeriods(stretch, step);
      const reachesIgnoredStart = this.ignoredStartMs > 0 && this.total.ms - stretch.ms < this.ignoredStartMs;
      if (reachesIgnoredStart) break;
      if (countExcess(stretch) > countExcess(worst)) worst = stretch;
    }
    return worst;
  }

  /**
   * Leaves out the first step if it is no longer than `stepMsMax`, and the later steps hold enough work. The share may
   * have changed in the middle of that step, so it understates a rise.
   */
  sumAfterOnset(stepMsMax: number): Period {
    const [first = createPeriod(), ...later] = this.steps;
    const afterOnset = sumPeriods(later);
    return first.ms <= stepMsMax && afterOnset.count >= PERIOD.count ? afterOnset : this.total;
  }

  /** A single step is its own total, which saves memory for each series that never fails. */
  private sumSteps(): Period {
    return this.steps.length === 1 ? (this.steps[0] as Period) : sumPeriods(this.steps);
  }

  private append(step: Period): void {
    const { steps } = this;
    const last = steps.at(-1) ?? createPeriod();
    const canMerge = step.count === 0 || last.failed + step.failed === 0 || last.ms === 0;
    if (canMerge) steps[steps.length - 1] = addPeriods(last, step);
    else steps.push(step);
    this.total = this.sumSteps();
  }

  private mergeMostSimilar(): void {
    const { steps } = this;
    const differences = steps.slice(1).map((next, index) => compareShares(steps[index] as Period, next));
    const index = differences.indexOf(Math.min(...differences));
    steps.splice(index, 2, addPeriods(steps[index] as Period, steps[index + 1] as Period));
  }

  /**
   * Drops the oldest steps beyond the length of ten periods (`RISE.of`), so that the measured share of failures
   * follows a slow drift.
   */
  private forgetOldest(): void {
    const { steps, total } = this;
    const [oldest = createPeriod()] = steps;
    const surplusShare = Math.min(
      (total.count - RISE.of * PERIOD.count) / oldest.count,
      (total.ms - RISE.of * PERIOD.ms) / oldest.ms,
    );
    const isTooLong = surplusShare > 0;
    if (!isTooLong) return;
    this.ignoredStartMs = 0;
    if (surplusShare >= 1) steps.shift();
    else steps[0] = addPeriods(oldest, oldest, -surplusShare);
    this.total = this.sumSteps();
  }
}
