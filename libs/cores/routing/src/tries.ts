/**
 * The attempts of one request: which member to try next, whether to retry after a failure, and whether to abandon a
 * slow member. Pure.
 *
 * Each member is tried at most once. The caller reports each outcome to the router.
 */
import type { Affinity } from './affinity.js';
import { type Tier, TIERS } from './candidate.js';
import type { Random } from './config.js';
import type { RetryBudget } from './retry-budget.js';
import { type FailedAttempt, type RetryPolicy, retryVerdict } from './retry-rule.js';
import type { Choice, ChooseRequest, Router } from './router.js';

export interface TriesOptions {
  readonly router: Pick<Router, 'choose' | 'isFailing'>;
  readonly budget: RetryBudget;
  readonly random: Random;
  /** In capitals: it tells whether the request may be sent twice. */
  readonly method: string;
  /** Zone of the caller; null: no preference. */
  readonly zone: string | null;
  readonly policy?: RetryPolicy | undefined;
  readonly affinity?: Affinity | null;
  readonly isLasting?: boolean;
  /** Members that must not get this request. */
  readonly excluded?: ReadonlySet<string> | undefined;
  /** `excluded` and more: the first try leaves them out, as long as another member is routable. */
  readonly avoided?: ReadonlySet<string> | undefined;
  /** Called when the budget refuses a retry. */
  readonly onDenied?: () => void;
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

  /** Whether another member has had the request before the current attempt. Read it when the attempt begins. */
  get isResent(): boolean {
    return this.tried.size - this.unreached > 1;
  }

  /** Null when nobody is left that is worth a try. */
  next(moment: Moment): Chosen | null {
    const chosen = this.findMember(moment);
    if (chosen !== null) this.tried.add(chosen.nodeId);
    return chosen;
  }

  /** Whether to retry after a failure. Charges the budget if the retry adds load. */
  mayGoOn(failed: FailedAttempt, nowMs: number): boolean {
    const verdict = retryVerdict(this.options.method, failed, this.options.policy);
    if (!failed.wasSent) this.unreached += 1;
    if (verdict !== 'budget') return verdict === 'free';
    if (this.options.budget.takeRetry(nowMs)) return true;
    this.options.onDenied?.();
    return false;
  }

  /** Whether to drop an answer and try another member. Never while most requests fail. Charges the budget. */
  mayRepeat(status: number, isBodyUsed: boolean, moment: Moment): boolean {
    const { policy, router } = this.options;
    if (policy?.retryOn?.includes(status) !== true || router.isFailing) return false;
    return this.mayLeave({ wasSent: true, isBodyUsed }, 'routable', moment);
  }

  /**
   * Whether to abandon a waiting attempt: a retry must be safe, and a member of tier `worst` or better must be left.
   * Charges the budget like `mayGoOn`.
   */
  mayLeave(waiting: FailedAttempt, worst: Tier, moment: Moment): boolean {
    if (retryVerdict(this.options.method, waiting, this.options.policy) === 'never') return false;
    const next = this.findMember(moment);
    if (next === null || TIERS.indexOf(next.tier) > TIERS.indexOf(worst)) return false;
    return this.mayGoOn(waiting, moment.nowMs);
  }

  private findMember(moment: Moment): Chosen | null {
    if (this.tried.size >= TRIES_MAX || this.tried.size - this.unreached >= SENT_MAX) return null;
    const { router, random, zone, excluded, avoided, affinity = null, isLasting = false } = this.options;
    const { nowMs, isViewStale } = moment;
    const isRetry = this.tried.size > 0;
    if (avoided !== undefined && !isRetry) {
      const first = router.choose({ nowMs, isViewStale, zone, tried: avoided, affinity, isLasting }, random);
      if (first.kind === 'member' && first.tier === 'routable') return first;
    }
    const tried = excluded === undefined ? this.tried : isRetry ? new Set([...excluded, ...this.tried]) : excluded;
    const choice = router.choose({ nowMs, isViewStale, zone, tried, isRetry, affinity, isLasting }, random);
    return choice.kind === 'member' ? choice : null;
  }
}
