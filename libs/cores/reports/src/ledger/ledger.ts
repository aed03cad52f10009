/**
 * This file is the ledger of one route, handler, job or target: the work that has arrived, and what has become of it.
 * It has an account for failures, and `good-work.ts` keeps the one for refusals and notices work that stays away.
 */
import { type Figures, countFailuresOrStreak, sumBy, WINDOW_MS } from './window.js';
import { computeMisfit, computeTallyShare, fallsShort, isFarBelow } from '../learning/chance.js';
import { FAILURES_MIN, HANDFUL, LAST_FAILURE_MS, PERIOD, RETRIES, WIDESPREAD } from '../policy/index.js';
import { isInTotals, isJob, isRequest, isTarget } from './routes.js';
import { FailedWork, type FailureRules, type Period, type StoredFailures } from './failed-work.js';
import { CallOutcomes } from './flows/call-outcomes.js';
import { type Company, GoodWork } from './good-work.js';
import { HurtClients, type Losers, type UsualClients } from './hurt-clients.js';
import type { Clients } from './loss.js';
import type { Steadiness } from './steadiness.js';
import { type Evidence, findLeast, MANY_FAILURES } from './table.js';
import { type AnswerCounts, type Answers, createAnswers } from './usual-answers.js';

export interface StoredLedger {
  readonly failures: StoredFailures;
  readonly answers?: AnswerCounts | undefined;
  /** This field is optional, because releases up to 1.4 neither write nor read it. */
  readonly steadiness?: Steadiness | undefined;
  /** These fields are optional, because releases up to 1.5 neither write nor read them. */
  readonly visitSize?: number | undefined;
  readonly clients?: Readonly<Record<'failed' | 'refused', UsualClients>> | undefined;
}

/** Counts work or calls that have ended. `count` is the total, which includes all the other fields. */
export type Ended = Readonly<Record<'count' | 'failed' | 'unknown' | 'redirected' | 'refused', number>>;

/** Each report keeps this share of an earlier, higher number of served clients, which a new process has yet to meet. */
const SERVED_KEPT = 0.99;
const OF_FEW_CLIENTS = findLeast('rejected', 'few-clients');

export class Ledger implements FailureRules {
  readonly failures: FailedWork;
  /** The field is undefined for jobs and for outgoing calls, which are neither redirected nor refused. */
  readonly goodWork: GoodWork | undefined;
  /** Only the ledger of a target has this. */
  readonly calls: CallOutcomes | undefined;
  /** This is the status code of the refusal that any member has reported most recently. */
  refusal: number | undefined;
  /** The failures of a handler may be the retries of one record, so only those of requests meet the earlier rows. */
  private readonly isOfRequests: boolean;
  /**
   * These counts are whole numbers in an object of their own shape, which V8 stores in less memory. `unknown` is a part
   * of `succeeded`, because work whose outcome was not seen must never look like good work that has gone missing.
   */
  private readonly step = { succeeded: 0, unknown: 0, failed: 0, redirected: 0, refused: 0 };

  constructor(
    private readonly name: string,
    stored?: StoredLedger,
  ) {
    const { failures, answers, steadiness, clients, visitSize } = stored ?? {};
    this.failures = new FailedWork('failed', failures);
    this.calls = isTarget(name) ? new CallOutcomes(this.failures) : undefined;
    this.isOfRequests = isRequest(name);
    const hasAnswers = !isJob(name) && !isTarget(name);
    this.goodWork = hasAnswers
      ? new GoodWork(answers && { ...answers }, steadiness && { ...steadiness }, visitSize)
      : undefined;
    if (clients !== undefined) this.countClients(clients);
  }

  get stored(): StoredLedger {
    const { usual, steadiness, clients: refused } = this.goodWork ?? {};
    const failed = this.failures.clients;
    return {
      failures: this.failures.stored,
      answers: usual && { ...usual.counts },
      steadiness: steadiness && { ...steadiness },
      visitSize: usual?.visits.variance === 1 ? undefined : usual?.visits.variance,
      clients: failed && refused && { failed: { ...failed.usual }, refused: { ...refused.usual } },
    };
  }

  get goodPerMs(): number {
    return this.isOfRequests ? (this.goodWork?.expectGood(1) ?? 0) : 0;
  }

  /** True if any loss is held or open, so that an evaluation must look at this series. */
  get isUnusual(): boolean {
    return (this.failures.held?.failed ?? 0) > 0 || (this.goodWork?.rejection ?? this.goodWork?.unused) !== undefined;
  }

  /**
   * Counts the work that has ended well since the last step was judged. Rejections that seem to replace good work count
   * too, so that routes which lose work together do not take each other's loss for a dip in the traffic.
   */
  get demandInStep(): number {
    const { goodWork } = this;
    if (goodWork === undefined) return 0;
    const step = { ...createAnswers(), ...this.step };
    return goodWork.usual.countGood(step) + (goodWork.rejection ? goodWork.usual.countRejected(step) : 0);
  }

  weigh(held: Period, failures: FailedWork): Evidence | undefined {
    const isNew = this.isOfRequests && failures.hasNewError && failures.isFailingWithin(LAST_FAILURE_MS.from);
    return isNew && this.weighReplacement(held) > 0 ? 'replaced' : undefined;
  }

  /**
   * A client's retries come in addition to the usual successes, and end within minutes. Those of one record hold up the
   * records behind it, so only their end shows them. A queue retries for as long as jobs fail, and a scheduled job
   * repeats its work with each run.
   */
  mayBeRetries(work: Period): boolean {
    const { name } = this;
    if (this.goodWork === undefined) return isJob(name);
    const [hasLasted, evidence] = [work.ms >= RETRIES.lastingMs, this.weighReplacement(work)];
    if (!this.isOfRequests) return !hasLasted || (!isInTotals(name) && evidence <= 0);
    const { evidence: needed, msMax } = WIDESPREAD.retries;
    return work.ms < msMax && evidence < (hasLasted ? -needed : needed);
  }

  /**
   * Says who is hurt by the failures that members report at present. A single client is taken for a proxy once hardly
   * anybody else has been served for minutes. A single record holds up those behind it.
   */
  findClients(reports: readonly Figures[]): Clients | undefined {
    const { count = sumBy(reports, ({ n }) => n), failed = 0, ms = 0 } = this.failures.held ?? {};
    const clients = this.failures.clients?.describe(
      sumBy(reports, ({ failures }) => countFailuresOrStreak(failures)),
      count,
    );
    const isAlone =
      ms >= OF_FEW_CLIENTS.ms && this.goodWork?.usual.haveVisitsVanished(count - failed, this.goodPerMs * ms);
    return clients && (isAlone || !this.isOfRequests) ? { ...clients, ofMany: undefined } : clients;
  }

  /**
   * True if a few failures come in addition to the usual number of successes, as the retries of one client do. This is
   * the only sign of those where clients cannot be told apart. Unless the failures are brief (`isBrief`), the route must
   * also be getting far more requests than it usually gets. `serviceMs` is the time for which the service has had work.
   */
  isOnTop(reports: readonly Figures[], isBrief: boolean, serviceMs: number): boolean {
    const { goodWork } = this;
    // Only the time before the failures shows what is usual.
    if (goodWork === undefined || serviceMs - (this.failures.held?.ms ?? 0) < RETRIES.historyMs) return false;
    // A rare route is first seen late. The time before that counts too, as a time in which it had no work.
    const { usual } = goodWork;
    const goodPerMs = usual.countGood(usual.counts) / Math.max(usual.counts.ms, RETRIES.historyMs);
    const count = sumBy(reports, ({ n }) => n);
    const failed = sumBy(reports, ({ failures }) => failures?.failed);
    const expected = goodPerMs * WINDOW_MS;
    const isOfMany = Math.max(expected, failed) > RETRIES.countMax || (this.findClients(reports)?.hurt ?? 0) >= HANDFUL;
    if (expected === 0 || isOfMany || this.failures.isWidespread || this.hasLastingFailures()) return false;

    const looksLikeRetries = isBrief || isFarBelow(expected, Math.max(HANDFUL, count));
    const hasUsualSuccesses = !fallsShort(count - failed, expected);
    const expectedDuringStreak = count > failed ? 0 : goodPerMs * findShortestStreakMs(reports, goodWork.quietMs);
    return looksLikeRetries && hasUsualSuccesses && !fallsShort(0, expectedDuringStreak);
  }

  take({ count, failed, unknown, redirected, refused }: Ended): void {
    const { step } = this;
    step.succeeded += Math.max(0, count - failed - redirected - refused);
    step.unknown += unknown;
    step.failed += failed;
    step.redirected += redirected;
    step.refused += refused;
  }

  noteServed(clientCount: number): void {
    for (const clients of this.countClients()) clients.served = Math.max(clientCount, SERVED_KEPT * clients.served);
  }

  /** `whole` is the ledger of the service. `hasRoute` is false for requests that have reached no route. */
  noteLosers(outcome: string, losers: Losers, whole: Ledger, hasRoute = true): void {
    const [failed, refused] = this.countClients();
    if (failed && refused) failed.whole = refused.whole = whole.failures.clients;
    if (outcome === 'failed') failed?.note(losers);
    else if (outcome === 'refused' && hasRoute) refused?.note(losers);
    else if (!hasRoute || !this.goodWork?.usual.redirectsAreGood) refused?.noteWithoutWeight(losers);
  }

  /** Judges the work that was counted in the last step. Returns true if some trouble has just been accepted as usual. */
  advance(ofStep: Pick<Answers, 'ms' | 'stray' | 'onOwnPath' | 'ofService'>, company?: Company): boolean {
    const { ms, stray, onOwnPath, ofService } = ofStep;
    const { succeeded, unknown, redirected, refused, failed } = this.step;
    const step = { ms, succeeded, redirected, refused, failed, stray, ofService, onOwnPath };
    this.step.succeeded = this.step.unknown = this.step.redirected = this.step.refused = this.step.failed = 0;
    const isAccepted = this.goodWork?.advance(step, company) === true;
    // Refused requests are not counted here, because those of a scanner would lower the share of failures.
    const count = succeeded + redirected + failed - (unknown > 0 && this.awaitsRecovery(failed) ? unknown : 0);
    const areFailuresAccepted = this.failures.advance({ count, failed, ms }, this);
    this.calls?.advance(count, failed);
    return areFailuresAccepted || isAccepted;
  }

  /**
   * True if most work has failed, and this step has no failure. Unknown outcomes are then left out, because they prove
   * no recovery. At all other times they count, or they would raise the share of failures.
   */
  private awaitsRecovery(failedInStep: number): boolean {
    const { isOpen, held } = this.failures;
    return failedInStep === 0 && isOpen && held !== undefined && computeTallyShare(held) >= 1 / 2;
  }

  /** Clients are counted only once a member tells them apart, so that the work before does not look free of losers. */
  private countClients(stored?: StoredLedger['clients']): (HurtClients<Period> | HurtClients<Answers>)[] {
    const { failures, goodWork } = this;
    if (goodWork === undefined) return [];
    failures.clients ??= new HurtClients(stored && { ...stored.failed });
    goodWork.clients ??= new HurtClients(stored && { ...stored.refused });
    return [failures.clients, goodWork.clients];
  }

  /** Returns a log-likelihood ratio, which is positive if the usual rate fits all work better than the successes alone. */
  private weighReplacement({ count, failed, ms }: Period): number {
    const usualGood = this.goodWork?.expectGood(ms) ?? 0;
    const all = count * (1 - this.failures.usualShare);
    return usualGood === 0 ? 0 : computeMisfit(count - failed, usualGood) - computeMisfit(all, usualGood);
  }

  /** Failures that have lasted have lowered the expected number of successes, so those would wrongly look usual. */
  private hasLastingFailures(): boolean {
    const { sinceChange } = this.failures;
    const hasLasted = sinceChange.ms >= FAILURES_MIN * PERIOD.ms && sinceChange.count >= FAILURES_MIN * PERIOD.count;
    return hasLasted && computeTallyShare(sinceChange) >= MANY_FAILURES.share;
  }
}

/** Returns the length of the shortest run of failures on any member, counting only the time since the last success. */
function findShortestStreakMs(reports: readonly Figures[], sinceSuccessMs: number): number {
  const streaksMs = reports.flatMap(({ failures }) =>
    failures ? Math.min(failures.streakMs, sinceSuccessMs) - failures.lastMs : [],
  );
  return Math.min(...streaksMs);
}
