/** One call under way. Its first outcome goes to its target, and to the work that has made it. */
import { fieldsOf, type Outcome } from '../hooks/guards.js';
import { responsiveMsAt, wasStarved } from '../runtime/stalls.js';
import { currentWork, within } from './context.js';
import { classOfStatus, type Failure, failureOf } from './failure.js';
import { noteOrigin, originOf } from './origins.js';
import type { Cohort } from './pending.js';
import { POOL_TIMEOUT, type Target } from './target.js';
import type { Use } from './work.js';

export interface CallRule {
  /**
   * `connect`: only a failure counts. `checkout`: a pool gives out a connection. `pool`: the same while it is exhausted.
   * `open-ended`: it may wait for ever, as a stream does. `long-poll`: the same, and its caller may leave at any time.
   * Default: a call that expects an answer.
   */
  readonly kind?: 'connect' | 'checkout' | 'pool' | 'open-ended' | 'long-poll';
  /** Most of these open-ended calls are no streams, so work that waits for one is slow. */
  readonly isAwaited?: boolean;
  /** Returns nothing for an ordinary answer, such as a duplicate key. */
  readonly failureOf?: (error: unknown) => Failure | undefined;
}

/** A call that is cancelled sooner than this does not count against the target. */
const GIVEN_UP_MS = 1000;
const GIVEN_UP = /^(?:timeout|ECONNABORTED|UND_ERR_HEADERS_TIMEOUT)$/;
const TIMEOUT: Failure = { class: 'timeout', code: 'timeout' };

export class Call implements Outcome {
  /** The target that has last refused credentials. It stands in where no context shows whose call that was. */
  static lastUnauthorized: Target | undefined;
  private readonly startedMs: number;
  private readonly responsiveMs: number;
  private readonly cohort: Cohort | undefined;
  private readonly work = currentWork();
  private readonly use: Use | undefined;
  private isOver = false;

  constructor(
    private readonly target: Target,
    private readonly rule: CallRule,
    private readonly nowMs: () => number,
  ) {
    const { kind } = rule;
    target.usedAtMs = this.startedMs = nowMs();
    this.responsiveMs = responsiveMsAt(this.startedMs);
    if (kind === 'pool') this.cohort = target.atPool.add(this.startedMs);
    else if (kind === undefined || kind === 'connect') this.cohort = target.atServer.add(this.startedMs);
    this.use = target.isIgnored ? undefined : this.work?.use(target);
    this.use?.begin(this.startedMs);
  }

  /** Drivers call back in the context of their connection, which is that of other work. */
  resume<T>(callback: () => T): T {
    return within(this.work, callback);
  }

  succeeded(): void {
    this.end(undefined);
  }

  /** `request`: what an error for this status may refer to. */
  answered(status: number, request?: object): void {
    if (this.isOver) return;
    const { refusals } = this.target;
    const known = classOfStatus(status);
    if (status >= 500 && status < 600) return this.end({ class: known ?? 'remote', code: String(status) }, request);
    refusals.add(known !== undefined, this.startedMs);
    if (known === undefined) return this.end(undefined);
    if (known === 'auth') Call.lastUnauthorized = this.target;
    const failure = { class: known, code: String(status) };
    this.end(refusals.isRefusing(this.startedMs) ? failure : undefined);
    this.link(failure, request);
  }

  failed(error: unknown): void {
    const { name, cause } = fieldsOf(error);
    if (this.rule.kind === 'pool' || this.rule.kind === 'checkout') this.failedAtPool(error);
    else if (name === 'TimeoutError' || fieldsOf(cause).name === 'TimeoutError') this.end(TIMEOUT, error);
    else if (name === 'AbortError' || name === 'CanceledError') this.cancelled(error);
    else this.end((this.rule.failureOf ?? failureOf)(error) ?? this.withoutBroker(error));
  }

  cancelled(reason?: unknown): void {
    if (this.nowMs() - this.startedMs < GIVEN_UP_MS) this.drop();
    else this.end(TIMEOUT, reason);
  }

  drop(nowMs = this.nowMs()): void {
    if (this.isOver) return;
    this.isOver = true;
    if (this.cohort !== undefined) this.cohort.count -= 1;
    const {
      use,
      rule: { kind, isAwaited },
    } = this;
    if (use === undefined) return;
    const durationMs = nowMs - this.startedMs;
    use.end(nowMs);
    if (kind === 'pool') use.poolMs += durationMs;
    else if (kind === 'connect') use.serverMs += durationMs;
    else if (kind === undefined || isAwaited || (kind === 'open-ended' && durationMs < GIVEN_UP_MS)) {
      use.count += 1;
      use.serverMs += durationMs;
    } else if (kind !== 'checkout' && this.work !== undefined) this.work.isTimed = false;
  }

  /** `subject`: the object by which the failure may reach the program. */
  end(given: Failure | undefined, subject = given?.error): void {
    if (this.isOver) return;
    const { target, startedMs } = this;
    const nowMs = this.nowMs();
    const { kind } = this.rule;
    this.drop(nowMs);
    if (kind === 'long-poll' && GIVEN_UP.test(given?.code ?? '')) return;
    const durationMs = responsiveMsAt(nowMs) - this.responsiveMs;
    const isStarved =
      (given?.class === 'timeout' || given?.class === 'pool') && wasStarved(nowMs - startedMs, durationMs);
    const failure: Failure | undefined = isStarved ? { ...given, class: 'starved' } : given;
    if (kind === 'pool') target.addPoolWait(nowMs, durationMs);
    if (failure !== undefined) {
      const broker = failure.class === 'remote' ? undefined : target.troubledBroker?.(startedMs);
      if (broker !== undefined) return this.link(failure, subject, broker);
      this.link(failure, subject);
    } else if (kind === 'pool' || kind === 'checkout' || kind === 'connect') return;
    else if (this.use !== undefined) this.use.hasRecovered = true;
    // A blocking read ends when there is something to read, however quick its server is.
    if (failure === undefined && kind !== undefined && (!this.rule.isAwaited || durationMs >= GIVEN_UP_MS))
      return target.addUntimed(nowMs);
    // A server that lacks a column has answered.
    target.add(nowMs, durationMs, failure?.class === 'schema' ? undefined : failure);
  }

  /** What looks like the receiver's refusal cannot be one while the broker is away. */
  private withoutBroker(error: unknown): Failure | undefined {
    return this.target.troubledBroker?.(this.startedMs) && failureOf(error, 'connect');
  }

  private failedAtPool(error: unknown): void {
    const failure = (this.rule.failureOf ?? failureOf)(error);
    if (failure?.class === 'local') return this.end(failure);
    const ofConnection = originOf(error)?.failure;
    if (failure?.class === 'timeout' && this.rule.kind === 'pool' && ofConnection === undefined) {
      const isCallers = this.target.isServerWell(this.nowMs());
      return this.end({ class: isCallers ? 'pool' : 'timeout', code: POOL_TIMEOUT, error });
    }
    // Any other error is that of a new connection, and is counted there.
    this.end(undefined);
    if (failure !== undefined) this.link(ofConnection ?? failure, error);
  }

  private link(failure: Failure, subject: unknown, target = this.target): void {
    const use = target === this.target ? this.use : this.work?.use(target);
    noteOrigin(subject, { target, failure }, this.nowMs());
    if (use !== undefined) [use.failure, use.hasRecovered] = [failure, false];
  }
}
