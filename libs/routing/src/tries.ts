/**
 * The attempts of one request: which member to try next, whether to retry after a failure, and whether to abandon a
 * slow member. Pure.
 *
 * Each member is tried at most once. The caller reports each outcome to the router.
 */
import { type Tier, TIERS } from './candidate.js';
import type { Random } from './config.js';
import type { RetryBudget } from './retry-budget.js';
import { type FailedAttempt, retryVerdict } from './retry-rule.js';
import type { Choice, ChooseRequest, Router } from './router.js';

export interface TriesOptions {
  readonly router: Pick<Router, 'choose'>;
  readonly budget: RetryBudget;
  readonly random: Random;
  /** In capitals: it tells whether the request may be sent twice. */
  readonly method: string;
  /** Zone of the caller; null: no preference. */
  readonly zone: string | null;
}

export type Moment = Pick<ChooseRequest, 'nowMs' | 'isViewStale'>;
export type Chosen = Extract<Choice, { kind: 'member' }>;

/** Maximum number of members that one request is sent to. */
const SENT_MAX = 4;
/** Maximum number of members tried, including those that the request never reached. */
const TRIES_MAX = 16;

export class Tries {
  private readonly tried = new Set<string>();
  /** Members that the request never reached. Count. */
  private unreached = 0;

  constructor(
    private readonly options: TriesOptions,
    nowMs: number,
  ) {
    options.budget.request(nowMs);
  }

  /** Members that were tried. Count. */
  get count(): number {
    return this.tried.size;
  }

  /** Null when nobody is left that is worth a try. */
  next(moment: Moment): Chosen | null {
    const chosen = this.look(moment);
    if (chosen !== null) this.tried.add(chosen.nodeId);
    return chosen;
  }

  /** Whether to retry after a failure. Charges the budget if the retry adds load. */
  mayGoOn(failed: FailedAttempt, nowMs: number): boolean {
    const verdict = retryVerdict(this.options.method, failed);
    if (!failed.wasSent) this.unreached += 1;
    return verdict === 'free' || (verdict === 'budget' && this.options.budget.takeRetry(nowMs));
  }

  /**
   * Whether to abandon a waiting attempt: a retry must be safe, and a member of tier `worst` or better must be left.
   * Charges the budget like `mayGoOn`.
   */
  mayLeave(waiting: FailedAttempt, worst: Tier, moment: Moment): boolean {
    if (retryVerdict(this.options.method, waiting) === 'never') return false;
    const next = this.look(moment);
    if (next === null || TIERS.indexOf(next.tier) > TIERS.indexOf(worst)) return false;
    return this.mayGoOn(waiting, moment.nowMs);
  }

  private look(moment: Moment): Chosen | null {
    if (this.tried.size >= TRIES_MAX || this.tried.size - this.unreached >= SENT_MAX) return null;
    const { router, random, zone } = this.options;
    const choice = router.choose({ ...moment, zone, tried: this.tried }, random);
    return choice.kind === 'member' ? choice : null;
  }
}
