/** One check of one member: when it is due, and which of its results count. */
import type { Check, CheckOutcome } from '@muster/contracts';
import { isAnswer, isGood } from './reading.js';
import { SecondOpinion } from './second-opinion.js';

/** A check that is new, or has just lost contact, runs this often for `HURRY_FOR_MS`. Milliseconds. */
const HURRY_MS = 1000;
const HURRY_FOR_MS = 60_000;
/** Refusals in a row that count. The first is repeated at once, because a server may be reopening its port. */
const REFUSALS_MIN = 2;

export class CheckState {
  /** The latest result here that counts; null before the first. */
  outcome: CheckOutcome | null = null;
  outcomeAtMs = 0;
  /** Set while its runs time out. */
  secondOpinion: SecondOpinion | null = null;
  /** When it has to run, or to report, next. Infinity while it runs. */
  dueMs: number;
  private startedMs = 0;
  private hurriesUntilMs: number;
  private hasPassed = false;
  /** The latest results that were all good, or all bad. */
  private streak = { isGood: false, count: 0, refusals: 0 };

  /** `phase`, 0..1, spreads checks that begin together over their interval. `isNew`: it has never been in service. */
  constructor(
    readonly check: Check,
    private phase: number,
    isNew: boolean,
    nowMs: number,
  ) {
    this.dueMs = nowMs + (check.ttlMs ?? 0);
    this.hurriesUntilMs = isNew ? nowMs + HURRY_FOR_MS : -Infinity;
    if (check.ttlMs !== undefined && check.isPassing && isNew) this.report({ result: 'passing', detail: '' }, nowMs);
  }

  /** The result by which the member is judged. */
  outcomeAt(nowMs: number): CheckOutcome | null {
    return this.secondOpinion?.answerAt(nowMs) ?? this.outcome;
  }

  start(nowMs: number): void {
    this.startedMs = nowMs;
    this.dueMs = Infinity;
  }

  /** Takes the result of a run. Null: the run was inconclusive, and the check runs again. */
  finish(outcome: CheckOutcome | null, nowMs: number): void {
    const isFirstRefusal = outcome?.result === 'refused' && this.streak.refusals === 0;
    if (outcome !== null) this.count(outcome, nowMs);
    const isRepeated = outcome === null || (isFirstRefusal && this.check.failuresMin === 1);
    this.dueMs = isRepeated ? nowMs : this.startedMs + this.pauseMs(nowMs);
  }

  /** Takes what the program reports to a TTL check. */
  report(outcome: CheckOutcome, nowMs: number): void {
    this.outcome = outcome;
    this.outcomeAtMs = nowMs;
    this.restartTtl(nowMs);
  }

  restartTtl(nowMs: number): void {
    if (this.check.ttlMs !== undefined) this.dueMs = nowMs + this.check.ttlMs;
  }

  expire(nowMs: number): void {
    this.outcome = { result: 'silent', detail: `no report within ${(this.check.ttlMs ?? 0) / 1000} s` };
    this.outcomeAtMs = nowMs;
    this.dueMs = Infinity;
  }

  private count(outcome: CheckOutcome, nowMs: number): void {
    const good = isGood(outcome);
    const before = this.streak;
    const refusals = outcome.result === 'refused' ? before.refusals + 1 : 0;
    this.streak = { isGood: good, count: before.isGood === good ? before.count + 1 : 1, refusals };
    const wasGood = this.outcome !== null && isGood(this.outcome);
    const isChange = this.outcome === null || wasGood !== good;
    if (isChange && this.streak.count < (good ? this.check.passesMin : this.check.failuresMin)) return;
    if (refusals > 0 && refusals < REFUSALS_MIN) return;
    if (good) this.hasPassed = true;
    if (wasGood && isLost(outcome)) this.hurriesUntilMs = nowMs + HURRY_FOR_MS;
    const lastAnswer = this.outcome !== null && isAnswer(this.outcome) ? this.outcome : null;
    if (isLost(outcome)) this.secondOpinion ??= new SecondOpinion(this.check, lastAnswer, nowMs);
    else this.secondOpinion = null;
    this.outcome = outcome;
    this.outcomeAtMs = nowMs;
  }

  private pauseMs(nowMs: number): number {
    const { intervalMs } = this.check;
    const isAwaited = !this.hasPassed || (this.outcome !== null && isLost(this.outcome));
    if (isAwaited && nowMs < this.hurriesUntilMs) return Math.min(HURRY_MS, intervalMs);
    const pauseMs = intervalMs * (1 - this.phase);
    this.phase = 0;
    return pauseMs;
  }
}

/** No answer came, which may be the fault of the checking coordinator. */
export const isLost = ({ result }: CheckOutcome): boolean => result === 'silent' || result === 'stalled';
