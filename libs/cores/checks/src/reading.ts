/** The combined result of all checks of one member. */
import type { CheckOutcome, CheckResult } from '@muster/contracts';

export interface CheckReading {
  /**
   * `answers`: at least one check shows that the program runs, however badly. `unknown`: there is no result yet, or
   * it is new and may still be starting. The others are as in the outcome of a check.
   */
  readonly contact: 'answers' | 'unknown' | 'refused' | 'stalled' | 'silent';
  /** Which check found that, and how. Both are empty if the contact is `answers` or `unknown`. */
  readonly check: string;
  readonly detail: string;
  /** Since when it has not answered; the time of the reading if it answers. Milliseconds. */
  readonly sinceMs: number;
  /** The checks that have a result. */
  readonly checks: CheckResult[];
  /** Every check has a result, and none fails. */
  readonly isReady: boolean;
}

export const NO_READING: CheckReading = {
  contact: 'unknown',
  check: '',
  detail: '',
  sinceMs: 0,
  checks: [],
  isReady: false,
};

export const isGood = ({ result }: CheckOutcome): boolean => result === 'passing' || result === 'warning';
export const isAnswer = (outcome: CheckOutcome): boolean => isGood(outcome) || outcome.result === 'failing';

/** Neither an answer nor a refusal came, so the network may be at fault. */
export const isUnanswered = ({ contact }: CheckReading): boolean => contact === 'silent' || contact === 'stalled';
