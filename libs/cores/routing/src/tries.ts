/**
 * The attempts of one request: which member to try next, whether to retry after a failure, and whether to abandon a
 * slow member. Pure.
 *
 * Each member is tried at most once. A request that was at a member when it stalled or crashed may be the cause, so it
 * is resent only once, and not at all while an event loop that it may have blocked stays blocked. The caller reports each outcome to the router.
 */
import type { Affinity } from './affinity.js';
import { type Tier, TIERS } from './candidate.js';
import type { Random } from './config.js';
import type { Doubt } from './pending-attempts.js';
import type { RetryBudget } from './retry-budget.js';
import { type FailedAttempt, type RetryPolicy, retryVerdict } from './retry-rule.js';
import type { Router } from './router.js';
import type { Choice, ChooseRequest } from './router-types.js';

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
  readonly route?: ChooseRequest['route'];
  /** Members that must not get this request. */
  readonly excluded?: ReadonlySet<string> | undefined;
  /** `excluded` and more: the first try leaves them out, as long as another member is routable. */
  readonly avoided?: ReadonlySet<string> | undefined;
  /** Called when the budget refuses a retry. */
  readonly onDenied?: () => void;
}

export type Moment = Pick<ChooseRequest, 'nowMs' | 'isViewStale'>;
/** `viewAgeMs` is the time since the view was last confirmed. */
export type AgedMoment = Moment & { readonly viewAgeMs: number };
export type Chosen = Extract<Choice, { kind: 'member' }>;

/** Maximum number of members that one request is sent to. */
const SENT_MAX = 4;
/** Maximum number of members tried, including those that the request never reached. */
const TRIES_MAX = 16;
/**
 * While the view is younger than this, the cluster suspects a member whose main loop stands still. One that it does not
 * suspect is merely slow, and keeps the requests that it has. Milliseconds.
 */
const VIEW_CURRENT_MS = 2500;
/** An agent samples its event loop, so a block may have begun this much later than it reports. Milliseconds. */
const BLOCK_TOLERANCE_MS = 250;
/** These statuses are never retried, because a retry would search for a member that wrongly lets the caller in. */
const ACCESS_DENIED = new Set([401, 403]);

export class Tries {
  private readonly tried = new Set<string>();
  /** Members that the request never reached. Count. */
  private unreached = 0;
  private current: { readonly tier: Tier; readonly sinceMs: number } | null = null;
  /** The request was resent after a member took it and gave no answer. */
  private hasUsedResend = false;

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

  /** To be reported with each outcome. */
  get route(): string | undefined {
    return this.options.route;
  }

  /** Whether another member has had the request before the current attempt. Read it when the attempt begins. */
  get isResent(): boolean {
    return this.tried.size - this.unreached > 1;
  }

  /** Null when nobody is left that is worth a try. */
  next(moment: Moment): Chosen | null {
    const chosen = this.findMember(moment);
    if (chosen === null) return null;
    this.tried.add(chosen.nodeId);
    this.current = { tier: chosen.tier, sinceMs: moment.nowMs };
    return chosen;
  }

  /** Whether to retry after an attempt that brought no answer. Charges the budget if the retry adds load. */
  mayGoOn(failed: FailedAttempt, nowMs: number): boolean {
    if (!failed.wasSent) this.unreached += 1;
    else if (this.hasUsedResend) return false;
    if (!this.takeRetry(failed, nowMs)) return false;
    this.hasUsedResend ||= failed.wasSent;
    return true;
  }

  /** Whether to drop an answer and try another member. Never while most requests fail. Charges the budget. */
  mayRepeat(status: number, isBodyUsed: boolean, moment: Moment): boolean {
    const { policy, router } = this.options;
    if (policy?.retryOn?.includes(status) !== true || ACCESS_DENIED.has(status) || router.isFailing) return false;
    const answered = { wasSent: true, isBodyUsed };
    return this.hasAlternative(answered, 'routable', moment) && this.takeRetry(answered, moment.nowMs);
  }

  /**
   * Whether to abandon a waiting attempt because of a doubt about its member: a retry must be safe, and a member of
   * tier `worst` or better must be left. Charges the budget like `mayGoOn`.
   */
  mayCallOff(waiting: FailedAttempt, doubt: Doubt, worst: Tier, moment: AgedMoment): boolean {
    if (waiting.wasSent && (this.isMerelySlow(doubt, moment) || this.mayHaveBlocked(doubt, moment))) return false;
    return this.hasAlternative(waiting, worst, moment) && this.mayGoOn(waiting, moment.nowMs);
  }

  private isMerelySlow({ isFault }: Doubt, { viewAgeMs }: AgedMoment): boolean {
    return isFault && viewAgeMs < VIEW_CURRENT_MS && this.current !== null && !isLivenessInDoubt(this.current.tier);
  }

  /** The report takes time to arrive, which makes the block look younger, and so errs towards not resending. */
  private mayHaveBlocked({ eventLoopBlockedMs }: Doubt, { nowMs }: Moment): boolean {
    if (eventLoopBlockedMs === undefined || this.current === null) return false;
    return nowMs - this.current.sinceMs > eventLoopBlockedMs - BLOCK_TOLERANCE_MS;
  }

  private hasAlternative(attempt: FailedAttempt, worst: Tier, moment: Moment): boolean {
    if (retryVerdict(this.options.method, attempt, this.options.policy) === 'never') return false;
    const next = this.findMember(moment);
    return next !== null && TIERS.indexOf(next.tier) <= TIERS.indexOf(worst);
  }

  private takeRetry(attempt: FailedAttempt, nowMs: number): boolean {
    const verdict = retryVerdict(this.options.method, attempt, this.options.policy);
    if (verdict !== 'budget') return verdict === 'free';
    if (this.options.budget.takeRetry(nowMs)) return true;
    this.options.onDenied?.();
    return false;
  }

  private findMember(moment: Moment): Chosen | null {
    if (this.tried.size >= TRIES_MAX || this.tried.size - this.unreached >= SENT_MAX) return null;
    const { router, random, zone, route, excluded, avoided, affinity = null, isLasting = false } = this.options;
    const { nowMs, isViewStale } = moment;
    const isRetry = this.tried.size > 0;
    if (avoided !== undefined && !isRetry) {
      const first = router.choose({ nowMs, isViewStale, zone, route, tried: avoided, affinity, isLasting }, random);
      if (first.kind === 'member' && first.tier === 'routable') return first;
    }
    const tried = excluded === undefined ? this.tried : isRetry ? new Set([...excluded, ...this.tried]) : excluded;
    const choice = router.choose({ nowMs, isViewStale, zone, route, tried, isRetry, affinity, isLasting }, random);
    return choice.kind === 'member' ? choice : null;
  }
}

/** Whether the cluster itself has no sign of life from members of this tier. */
const isLivenessInDoubt = (tier: Tier): boolean => tier === 'braked' || tier === 'suspect' || tier === 'down';
