/**
 * This file keeps the answers of a series since its share of rejections last changed. Figures from before a change
 * would understate a loss that has just begun or grown, and overstate one that is being repaired.
 */
import { findChange } from '../learning/chance.js';
import { addFading } from '../learning/fading-sum.js';
import { SHARE_COUNT } from '../policy.js';
import { tallyRejections } from './replacement.js';
import { type Answers, countEnded, createAnswers, sumAnswers, type UsualAnswers } from './usual-answers.js';

/** Beyond this number, the two smallest neighbours are merged, so that old steps become coarse. */
const STEPS_MAX = 12;

export class Stretch {
  total = createAnswers();
  private readonly steps: Answers[] = [];
  /** The step in which the share has changed may also hold answers from before the change. */
  private mixed: Answers | undefined;

  constructor(private readonly usual: UsualAnswers) {}

  /** Returns true if the share has changed, by a log-likelihood ratio of at least `ratioMin`. */
  add(answers: Answers, ratioMin: number): boolean {
    const { steps, usual } = this;
    const last = steps.at(-1);
    if (last !== undefined && countEnded(answers) === 0) addFading(last, answers);
    else steps.push({ ...answers });
    const tallies = steps.map((step) => tallyRejections(step, usual));
    const before = steps.splice(0, findChange(tallies, ratioMin));
    if (before.length > 0) this.mixed = steps[0];
    if (steps.length > STEPS_MAX) this.mergeSmallest();
    this.total = sumAnswers(steps);
    return before.length > 0;
  }

  /** Returns the latest steps that cover at least `ms` milliseconds and `count` pieces of work, or else all steps. */
  sumLatest(ms: number, count: number): Answers {
    const sum = createAnswers();
    for (const step of this.steps.toReversed()) {
      if (sum.ms >= ms && countEnded(sum) >= count) break;
      if (step !== this.mixed || countEnded(sum) < SHARE_COUNT.least) addFading(sum, step);
    }
    return sum;
  }

  private mergeSmallest(): void {
    const { steps } = this;
    // The latest steps stay apart, because a change is found soonest among them.
    const sizes = steps.slice(0, -STEPS_MAX / 2).map((step, at) => step.ms + (steps[at + 1]?.ms ?? 0));
    const at = sizes.indexOf(Math.min(...sizes));
    steps.splice(at, 2, sumAnswers(steps.slice(at, at + 2)));
  }
}
