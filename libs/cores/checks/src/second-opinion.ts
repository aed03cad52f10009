/**
 * What the other coordinators find while a check times out here. The fault may lie in this coordinator's network, so an
 * answer that one of them gets counts instead.
 */
import type { Check, CheckOutcome, CheckSeen } from '@muster/contracts';
import { isAnswer } from './reading.js';

/** The latest results of one member at another coordinator. */
export interface Opinion {
  readonly coordinatorId: string;
  readonly checks: readonly CheckSeen[];
}

/** How long an answer stays valid while no other coordinator replies. Milliseconds. */
const TIMEOUT_MS = 3000;
/** Time between two questions while others get an answer, and while they get none either. Milliseconds. */
const ASK_EVERY_MS = { answered: 500, unanswered: 5000 };
/** Allowance for a check that runs late at another coordinator. Milliseconds. */
const LATE_MS = 1000;

export class SecondOpinion {
  /** When the others have to be asked next. Infinity while they are being asked. */
  dueMs: number;
  /** The coordinator that gets an answer. */
  from: string | null = null;
  private receivedMs: number;

  /** `answer`: the last one that this coordinator got, if it came right before the timeout. */
  constructor(
    private readonly check: Check,
    private answer: CheckOutcome | null,
    nowMs: number,
  ) {
    this.dueMs = nowMs;
    this.receivedMs = nowMs;
  }

  /** The result that counts instead of the timeout, if any. */
  answerAt(nowMs: number): CheckOutcome | null {
    return this.from !== null || nowMs < this.receivedMs + TIMEOUT_MS ? this.answer : null;
  }

  /** Null: there are other coordinators, but none has replied. */
  receive(opinions: readonly Opinion[] | null, nowMs: number): void {
    if (opinions !== null || nowMs >= this.receivedMs + TIMEOUT_MS) {
      const [found] = (opinions ?? []).flatMap((opinion) => this.answerIn(opinion));
      [this.from, this.answer, this.receivedMs] = [found?.from ?? null, found?.answer ?? null, nowMs];
    }
    this.dueMs = nowMs + (this.answer === null ? ASK_EVERY_MS.unanswered : ASK_EVERY_MS.answered);
  }

  private answerIn({ coordinatorId, checks }: Opinion): { from: string; answer: CheckOutcome }[] {
    const { name, intervalMs, timeoutMs } = this.check;
    const seen = checks.find((one) => one.name === name);
    if (seen === undefined || seen.result === null || seen.ageMs > intervalMs + timeoutMs + LATE_MS) return [];
    const answer = { result: seen.result, detail: seen.detail };
    return isAnswer(answer) ? [{ from: coordinatorId, answer }] : [];
  }
}
