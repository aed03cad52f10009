/**
 * The work since its share of failures last changed. A window of ten seconds has gaps and clusters by chance, and a
 * longer one mixes the present with what is over. A plateau is as long as the evidence allows (change-point detection).
 */
import { WINDOW_MS } from '../failing.js';
import { PERIOD, RISE, SHARE_CHANGED_FROM } from '../policy.js';
import { compareShares, findChange } from './chance.js';

export type Period = Record<'count' | 'failed' | 'ms', number>;

/** A change is looked for among so many steps. Beyond that, the two neighbours that are most alike are joined. */
const STEPS_MAX = 16;

export const noPeriod = (): Period => ({ count: 0, failed: 0, ms: 0 });

const add = (base: Period, period: Period, times = 1): Period => ({
  count: base.count + times * period.count,
  failed: base.failed + times * period.failed,
  ms: base.ms + times * period.ms,
});

export const totalOf = (all: readonly Period[]): Period =>
  all.reduce((total, period) => add(total, period), noPeriod());
export const failedShareOf = ({ count, failed }: Omit<Period, 'ms'>): number => (count === 0 ? 0 : failed / count);

export class Plateau {
  total = noPeriod();
  /** The oldest first. Steps without a failure are joined, so work that never fails has only one. */
  private readonly steps: Period[] = [];
  /** Members report at different times, so the first seconds after a fall still hold failures from before it. */
  private mixedMs = 0;

  advance(step: Period): void {
    const { steps } = this;
    const last = steps.at(-1);
    if (last !== undefined && (step.count === 0 || last.failed + step.failed === 0))
      steps[steps.length - 1] = add(last, step);
    else steps.push(step);
    this.total = add(this.total, step);
    if (step.count === 0) return;
    const before = steps.splice(0, findChange(steps, SHARE_CHANGED_FROM));
    if (before.length > 0)
      this.mixedMs = failedShareOf(totalOf(before)) > failedShareOf(totalOf(steps)) ? WINDOW_MS : 0;
    if (steps.length > STEPS_MAX) this.joinMostAlike();
    this.total = totalOf(steps);
    this.forgetOldest();
  }

  /** Returns the latest work that has the most failures beyond that share. It is empty if there are none (CUSUM). */
  findExcess(share: number): Period {
    const excessOf = ({ count, failed }: Period): number => failed - share * count;
    let [largest, latest] = [noPeriod(), noPeriod()];
    for (const step of this.steps.toReversed()) {
      latest = add(latest, step);
      if (this.mixedMs > 0 && this.total.ms - latest.ms < this.mixedMs) break;
      if (excessOf(latest) > excessOf(largest)) largest = latest;
    }
    return largest;
  }

  private joinMostAlike(): void {
    const { steps } = this;
    const ratios = steps.slice(1).map((step, at) => compareShares(steps[at] as Period, step));
    const at = ratios.indexOf(Math.min(...ratios));
    steps.splice(at, 2, add(steps[at] as Period, steps[at + 1] as Period));
  }

  /** A plateau is no longer than the periods of a rise, so that it follows a share that drifts. */
  private forgetOldest(): void {
    const { steps, total } = this;
    const [oldest = noPeriod()] = steps;
    const spare = Math.min(
      (total.count - RISE.of * PERIOD.count) / oldest.count,
      (total.ms - RISE.of * PERIOD.ms) / oldest.ms,
    );
    if (!(spare > 0)) return;
    this.mixedMs = 0;
    if (spare >= 1) steps.shift();
    else steps[0] = add(oldest, oldest, -spare);
    this.total = totalOf(steps);
  }
}
