/**
 * This file keeps the work of a series since its share of lost work last changed. A fixed window cannot give the present
 * share: ten seconds have gaps and clusters by chance, and a longer window mixes the present with trouble that is over.
 */
import { WINDOW_MS } from './window.js';
import { compareShares, computeTallyShare, findChange, sumTallies, type Tally } from '../learning/chance.js';
import { addFading } from '../learning/fading-sum.js';
import { PLATEAU } from '../policy/index.js';

/** A step counts the work that has ended in `ms` milliseconds. All its fields add up. */
export type Step = Record<'ms', number>;

/** Beyond this number, the two older neighbours with the most similar shares are merged. */
const STEPS_MAX = 16;

export function sumSteps<S extends Step>([first, ...others]: readonly S[]): S {
  const sum = { ...(first as S) };
  for (const step of others) addFading(sum, step);
  return sum;
}

export class Plateau<S extends Step> {
  /** The oldest step comes first. Steps without a loss are merged, so a series that loses nothing has only one. */
  private steps: S[];
  /** Members report in turns, so the steps that begin within this time still hold work from before the change. */
  private mixedMs = 0;

  /** In the result of `tally`, `failed` counts the work that is lost. */
  constructor(
    first: S,
    private readonly account: { tally(step: S): Tally },
  ) {
    this.steps = [{ ...first }];
  }

  get total(): Readonly<S> {
    return this.steps.length === 1 ? (this.steps[0] as S) : sumSteps(this.steps);
  }

  /** True after a fall, until work is lost in a step that cannot hold work from before that fall. */
  get isAftermath(): boolean {
    if (this.mixedMs < WINDOW_MS) return false;
    let startMs = 0;
    return this.steps.every(
      (step) => (startMs += step.ms) - step.ms < WINDOW_MS || this.account.tally(step).failed === 0,
    );
  }

  /** Says in which direction the share has changed, if a log-likelihood ratio of `ratioMin` shows a change. */
  add(step: S, ratioMin: number): 'rise' | 'fall' | undefined {
    const { steps, account } = this;
    const last = steps.at(-1) as S;
    const { count, failed } = account.tally(step);
    if (count === 0 || last.ms === 0 || failed + account.tally(last).failed === 0) addFading(last, step);
    else steps.push({ ...step });
    if (count === 0) return undefined;
    const change = steps.length > 1 ? this.dropBeforeChange(ratioMin) : undefined;
    if (steps.length > STEPS_MAX) this.mergeMostSimilar();
    this.forgetOldest();
    return change;
  }

  /** Returns the latest steps that cover at least `ms` milliseconds and `count` pieces of work, or else all steps. */
  sumLatest(ms: number, count: number): S {
    const [last, ...earlier] = this.steps.toReversed();
    const sum = { ...(last as S) };
    let startMs = this.total.ms - sum.ms;
    for (const step of earlier) {
      const summed = this.account.tally(sum).count;
      startMs -= step.ms;
      if ((sum.ms >= ms && summed >= count) || (startMs < this.mixedMs && summed >= PLATEAU.least)) break;
      addFading(sum, step);
    }
    return sum;
  }

  restart(first: S): void {
    this.steps = [{ ...first }];
    this.mixedMs = 0;
  }

  private dropBeforeChange(ratioMin: number): 'rise' | 'fall' | undefined {
    const tallies = this.steps.map((step) => this.account.tally(step));
    const before = tallies.splice(0, findChange(tallies, ratioMin));
    if (before.length === 0) return undefined;
    this.steps.splice(0, before.length);
    const hasFallen = computeTallyShare(sumTallies(before)) > computeTallyShare(sumTallies(tallies));
    this.mixedMs = hasFallen ? WINDOW_MS : 1;
    return hasFallen ? 'fall' : 'rise';
  }

  /** The latest steps stay apart, because a change is found soonest among them. */
  private mergeMostSimilar(): void {
    const { steps, account } = this;
    const older = steps.slice(1, -STEPS_MAX / 4).map((step) => account.tally(step));
    const differences = older.slice(1).map((next, index) => compareShares(older[index] as Tally, next));
    const index = 1 + differences.indexOf(Math.min(...differences));
    steps.splice(index, 2, sumSteps(steps.slice(index, index + 2)));
  }

  /** Drops the oldest work beyond the longest plateau, so that the share follows a slow drift. */
  private forgetOldest(): void {
    const { steps, total, account } = this;
    const oldest = steps[0] as S;
    const surplusShare = Math.min(
      (account.tally(total).count - PLATEAU.count) / account.tally(oldest).count,
      (total.ms - PLATEAU.ms) / oldest.ms,
    );
    if (!(surplusShare > 0)) return;
    this.mixedMs = 0;
    if (surplusShare >= 1) steps.shift();
    else addFading(oldest, oldest, -surplusShare);
  }
}
