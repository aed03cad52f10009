/**
 * This file follows the errors of a series that are not usual ones. Usual errors go on after a repair, so on a quiet
 * route only the absence of the new ones shows soon that a loss is over.
 */
import type { Beat } from '@muster/contracts';
import { releaseIn } from '@muster/membership';
import { sumTallies, type Tally } from '../learning/chance.js';

type Tags = Beat['tags'];

const NO_WORK: Tally = { count: 0, failed: 0 };

export class NewError {
  /** Counts the work of the steps since a member last reported a new error. */
  since: Tally = NO_WORK;
  private isInStep = true;

  /** `tags` are those of the members that have reported new errors. They become undefined if their releases differ. */
  constructor(public tags: Tags | undefined) {}

  note(tags: Tags | undefined): void {
    if (!isSameRelease(this.tags, tags)) this.tags = undefined;
    this.isInStep = true;
    this.since = NO_WORK;
  }

  endStep(step: Tally): void {
    if (!this.isInStep) this.since = sumTallies([this.since, step]);
    this.isInStep = false;
  }
}

const isSameRelease = (tags: Tags | undefined, other: Tags | undefined): boolean =>
  tags !== undefined &&
  other !== undefined &&
  tags['version'] === other['version'] &&
  releaseIn(tags) === releaseIn(other);
