/** One call under way. Only its first outcome counts. */
import { errorClassOf } from '@muster/base';
import { fieldsOf, type Outcome } from '../hooks/guards.js';
import type { Failure } from '../vitals/result-window.js';
import type { Pending, Target } from './target.js';

export interface CallRule {
  /**
   * `connect`: only a failure counts. `pool`: the same, and the wait is measured. `open-ended`: it may wait for ever,
   * as a stream does. `long-poll`: the same, and its caller may leave at any time.
   * Default: a call that expects an answer.
   */
  readonly kind?: 'connect' | 'pool' | 'open-ended' | 'long-poll';
  /** Returns nothing for a mistake of the caller, such as a duplicate key, because the target did answer. */
  readonly failureOf?: (error: unknown) => Failure | undefined;
}

/** A call that is cancelled sooner than this does not count against the target. */
const GIVEN_UP_MS = 1000;
const GIVEN_UP = /^(?:timeout|ECONNABORTED|UND_ERR_HEADERS_TIMEOUT)$/;

export class Call implements Outcome {
  private readonly startedMs: number;
  private readonly pending: Pending | null;
  private isOver = false;

  constructor(
    private readonly target: Target,
    private readonly rule: CallRule,
    private readonly nowMs: () => number,
  ) {
    target.usedAtMs = this.startedMs = nowMs();
    this.pending = rule.kind === 'open-ended' || rule.kind === 'long-poll' ? null : target.pendingAt(this.startedMs);
    this.count(1);
  }

  succeeded(): void {
    this.end(undefined);
  }

  answered(httpStatus: number): void {
    this.end(httpStatus >= 500 && httpStatus < 600 ? { code: String(httpStatus) } : undefined);
  }

  failed(error: unknown): void {
    const { name, cause } = fieldsOf(error);
    if (name === 'TimeoutError' || fieldsOf(cause).name === 'TimeoutError') this.end({ code: 'timeout' });
    else if (name === 'AbortError' || name === 'CanceledError') this.cancelled();
    else this.end((this.rule.failureOf ?? failureOf)(error));
  }

  cancelled(): void {
    if (this.nowMs() - this.startedMs < GIVEN_UP_MS) this.drop();
    else this.end({ code: 'timeout' });
  }

  drop(): void {
    if (!this.isOver) this.count(-1);
    this.isOver = true;
  }

  end(failure: Failure | undefined): void {
    if (this.isOver) return;
    this.drop();
    const nowMs = this.nowMs();
    const { kind } = this.rule;
    if (kind === 'long-poll' && GIVEN_UP.test(failure?.code ?? '')) return;
    if (kind === 'pool') this.target.addPoolWait(nowMs, nowMs - this.startedMs);
    if (failure !== undefined || (kind !== 'pool' && kind !== 'connect'))
      this.target.add(nowMs, nowMs - this.startedMs, failure);
  }

  private count(change: number): void {
    if (this.pending === null) return;
    this.pending.count += change;
    if (this.rule.kind === 'pool') this.pending.queued += change;
  }
}

/** Libraries wrap the system error, whose code is the most informative. */
export function failureOf(error: unknown): Failure {
  const { cause } = fieldsOf(error);
  const codes = [fieldsOf(cause).cause, cause, error].map((one) => fieldsOf(one).code);
  return { code: codes.find((code) => typeof code === 'string') ?? errorClassOf(error), error };
}
