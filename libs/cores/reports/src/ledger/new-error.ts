/**
 * This file follows the errors of a series that are not usual ones. Usual errors go on after a repair, so on a quiet
 * route only the absence of the new ones shows soon that a loss is over.
 */
import { sumTallies, type Tally } from '../learning/chance.js';

const NO_WORK: Tally = { count: 0, failed: 0 };

export class NewError {
  /** Counts the work of the steps since a member last reported a new error. */
  since: Tally = NO_WORK;
  private isInStep = true;

  note(): void {
    this.isInStep = true;
    this.since = NO_WORK;
  }

  endStep(step: Tally): void {
    if (!this.isInStep) this.since = sumTallies([this.since, step]);
    this.isInStep = false;
  }
}
