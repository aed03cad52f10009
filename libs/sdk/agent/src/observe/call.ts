/** Follows one call that is under way. Its first outcome is counted for its target, and for the work that made it. */
import { TRAFFIC_WINDOW_MS } from '@muster/contracts';
import { classOfStatus, type Failure, POOL_TIMEOUT, type Use } from '@muster/counting';
import { fieldsOf, type Method, type Outcome } from '../hooks/guards.js';
import { responsiveMsAt } from '../runtime/stalls.js';
import { countCallError, explainFailure, linkCall, noteUnfinished } from './call-failure.js';
import { applyWithin, currentWork, within } from './context.js';
import { classOf, failureOf } from './failure.js';
import { noteCheckout } from './holders.js';
import { noteUnexpected } from './faults.js';
import { noteCallError } from './handled-errors.js';
import { type CallRule, hasChangingMethod, type OpenCall, operationOf, waitsAtProxy } from './open-call.js';
import { originOf } from './origins.js';
import type { Cohort } from './pending.js';
import { hookedErrors } from './process-counter.js';
import { noteAction, noteWoken } from './self-time.js';
import type { Connection } from './sockets.js';
import { type Target } from './target.js';
import { isThrottled, mayThrottle, THROTTLED } from './throttling.js';
import { operationNames } from './work-names.js';

export type { CallRule };

/** A call that is cancelled sooner than this does not count against the target. */
const GIVEN_UP_MS = 1000;
const GIVEN_UP = /^(?:timeout|ECONNABORTED|UND_ERR_HEADERS_TIMEOUT)$/;
/** A body that is cut after this time is no failure, because it may be a stream, which proxies end after a while. */
const STREAM_MS = 30_000;
const TIMEOUT: Failure = { class: 'timeout', code: 'timeout' };
const ESTABLISHED = { step: undefined };
const PROXY_UNAUTHORIZED = 407;

export class Call implements OpenCall, Outcome {
  /** The target that has last refused credentials. It is used if no context shows which work has made that call. */
  static lastUnauthorized: Target | undefined;
  readonly work = currentWork();
  readonly use: Use | undefined;
  readonly sinceMs: number;
  readonly startedMs: number;
  name = '';
  isNamed = false;
  isWrite = false;
  hasError = false;
  place = -1;
  method: string | undefined;
  connection: OpenCall['connection'];
  queuedMs = 0;
  private isOver = false;
  /** A cohort is the call's coarse time: it only counts the calls that began together. */
  private readonly cohort: Cohort | undefined;
  private atProxy: Cohort | undefined;
  /** True while the body of an HTTP answer is under way whose head was no failure. */
  private isInBody = false;
  /** Holds the duration up to the head of the answer, while the count of that success waits for the end of the body. */
  private uncountedMs: number | undefined;

  constructor(
    readonly target: Target,
    readonly rule: CallRule,
    private readonly nowMs: () => number,
  ) {
    const { kind } = rule;
    target.usedAtMs = this.sinceMs = nowMs();
    this.startedMs = responsiveMsAt(this.sinceMs);
    if (kind === 'pool') this.cohort = target.atPool.add(this.sinceMs);
    else if (kind === undefined || kind === 'connect') this.cohort = target.atServer.add(this.sinceMs);
    this.use = target.isIgnored ? undefined : this.work?.use(target);
    this.use?.begin(this.sinceMs);
    noteAction(this.work, this.sinceMs);
  }

  /** Names the operation of the call. The name is ignored unless the call expects a prompt answer. */
  named(operation: string | undefined, isWrite?: boolean): this {
    const { operations } = this.target;
    if (operation === undefined || operations === undefined || this.rule.kind !== undefined) return this;
    this.name = operation;
    this.isNamed = true;
    this.isWrite = isWrite ?? operationNames.isWrite(operation);
    operations.begin(this);
    return this;
  }

  /** Runs a callback in the context of the call's work. Drivers would run it in that of the work that opened the connection. */
  resume(callback: Method, self: unknown, args: unknown[]): unknown {
    return applyWithin(this.work, callback, self, args);
  }

  get isAtPool(): boolean {
    return this.rule.kind === 'pool' && !this.isOver;
  }

  get isAtProxy(): boolean {
    return waitsAtProxy(this);
  }

  /** Ends the wait for a free socket, and begins the call itself. */
  leavePool(rule: CallRule = {}): Call {
    this.succeeded();
    const call = within(this.work, () => new Call(this.target, rule, this.nowMs));
    call.queuedMs = call.sinceMs - this.sinceMs;
    return call;
  }

  /** Replaces this call by one to another node of a cluster, and returns the new call. */
  moveTo(target: Target): Call {
    if (this.isOver) return this;
    this.drop();
    if (this.use !== undefined && this.rule.kind === undefined) this.use.count -= 1;
    return within(this.work, () => new Call(target, this.rule, this.nowMs)).named(this.isNamed ? this.name : undefined);
  }

  awaitConnection(): void {
    this.connection ??= 'awaited';
    if (this.isAtProxy && !this.isOver && this.rule.kind === undefined)
      this.atProxy ??= this.target.atProxy.add(this.sinceMs);
  }

  gotConnection(connection?: Connection): void {
    this.connection = connection ?? ESTABLISHED;
    if (connection !== undefined) this.target.dialled = connection.address;
    this.leaveProxy();
  }

  refusedByProxy(status: number, subject: unknown): void {
    const known = status === PROXY_UNAUTHORIZED ? 'auth' : (classOfStatus(status) ?? 'remote');
    this.end({ class: known, code: String(status), step: 'proxy' }, subject);
  }

  succeeded(result?: unknown): void {
    const { kind } = this.rule;
    if (kind === 'pool' || kind === 'checkout')
      noteCheckout(result, { work: this.work, sinceMs: kind === 'pool' ? this.nowMs() : this.sinceMs });
    const hasWritten = this.isWrite && !this.isOver;
    this.end(undefined);
    if (hasWritten) hookedErrors()?.addWrite(this.target.url, this.name, this.work, this.target.usedAtMs);
  }

  /**
   * Takes the head of an HTTP answer. `request` is the object to which a library's error for this status may refer.
   * `headers` is an object, or a list of names and values in turn.
   */
  answered(status: number, request?: object, headers?: unknown): void {
    if (this.isOver) return;
    const { refusals } = this.target;
    if (status === PROXY_UNAUTHORIZED && this.target.proxy !== undefined) return this.refusedByProxy(status, request);
    const throttles = mayThrottle(status) && isThrottled(this.target, status, headers, this.sinceMs);
    const known = throttles ? THROTTLED.class : classOfStatus(status);
    const code = throttles ? THROTTLED.code : String(status);
    if (status >= 500 && status < 600) return this.end({ class: known ?? 'remote', code }, request);
    refusals.add(known !== undefined, this.sinceMs);
    this.isInBody = known === undefined;
    if (known === undefined) return this.end(undefined);
    if (known === 'auth') Call.lastUnauthorized = this.target;
    const failure = { class: known, code };
    this.end(refusals.isRefusing(this.sinceMs) ? failure : undefined);
    linkCall(this, failure, request, this.nowMs());
  }

  /** Call it when the whole body of an HTTP answer has arrived, or when the program no longer wants it. */
  bodyEnded(): void {
    if (this.uncountedMs !== undefined) this.target.add(this.nowMs(), this.uncountedMs);
    this.isInBody = false;
    this.uncountedMs = undefined;
  }

  /** Call it when the server or the network has ended the body of an HTTP answer early. */
  bodyCut(error: unknown): void {
    if (!this.isInBody) return;
    const [failure, nowMs] = [failureOf(error, classOf(error) ?? 'connect'), this.nowMs()];
    linkCall(this, failure, error, nowMs);
    if (this.rule.kind !== undefined || nowMs - this.sinceMs >= STREAM_MS) return this.bodyEnded();
    this.isInBody = false;
    this.uncountedMs = undefined;
    this.target.cutBodyAtMs = nowMs;
    this.target.add(nowMs, nowMs - this.sinceMs, failure);
  }

  failed(error: unknown): void {
    this.hasError = true;
    if (!this.target.isIgnored) noteCallError(error, this.work);
    noteUnexpected(error, 'call');
    const { name, cause } = fieldsOf(error);
    const isTimeout = name === 'TimeoutError' || fieldsOf(cause).name === 'TimeoutError';
    if (!isTimeout && (name === 'AbortError' || name === 'CanceledError') && this.rule.kind !== 'checkout')
      return this.cancelled(error);
    if (this.rule.kind === 'pool' || this.rule.kind === 'checkout') this.failedAtPool(error);
    else if (isTimeout) this.end(TIMEOUT, error);
    else this.end((this.rule.failureOf ?? failureOf)(error) ?? this.withoutBroker(error));
    if (!this.target.isIgnored) countCallError(this, error, this.nowMs());
  }

  cancelled(reason?: unknown): void {
    const waitedMs = this.nowMs() - this.sinceMs;
    if (waitedMs < GIVEN_UP_MS && !(this.rule.hasShortLimits && this.target.isLate(waitedMs))) this.drop();
    else if (this.rule.kind === 'pool') this.failedAtPool(reason);
    else this.end(TIMEOUT, reason);
  }

  /** Ends the call without counting a result. */
  drop(nowMs = this.nowMs()): void {
    if (this.isOver) return;
    this.isOver = true;
    if (this.cohort !== undefined) this.cohort.count -= 1;
    if (this.isNamed) this.target.operations?.remove(this);
    this.leaveProxy();
    if (this.use !== undefined) this.addTimeToUse(this.use, nowMs);
  }

  /** Ends the call with a failure or a success. `subject` is the object by which the failure may reach the program. */
  end(given: Failure | undefined, subject = given?.error): void {
    if (this.isOver) return;
    const nowMs = this.nowMs();
    const { kind } = this.rule;
    this.drop(nowMs);
    noteWoken(this.work, nowMs);
    if (kind === 'long-poll' && GIVEN_UP.test(given?.code ?? '')) return;
    const durationMs = responsiveMsAt(nowMs) - this.startedMs;
    const failure = given && explainFailure(this, given, subject, durationMs, nowMs);
    if (kind === 'pool') this.target.addPoolWait(nowMs, durationMs);
    if (failure === undefined) this.endWell(nowMs, durationMs);
    else this.endWithFailure(failure, subject, nowMs, durationMs);
  }

  private addTimeToUse(use: Use, nowMs: number): void {
    const { kind, isAwaited } = this.rule;
    const durationMs = nowMs - this.sinceMs;
    use.end(nowMs);
    if (kind === 'pool') use.poolMs += durationMs;
    else if (kind === 'connect') use.serverMs += durationMs;
    else if (kind === undefined || isAwaited || (kind === 'open-ended' && durationMs < GIVEN_UP_MS)) {
      use.count += 1;
      use.serverMs += durationMs;
    } else if (kind !== 'checkout' && this.work !== undefined) this.work.isTimed = false;
  }

  private endWell(nowMs: number, durationMs: number): void {
    const { kind, isAwaited } = this.rule;
    if (kind === 'pool' || kind === 'checkout' || kind === 'connect') return;
    if (this.use !== undefined) this.use.hasRecovered = true;
    // A blocking read is not timed, because it ends only when there is something to read, however quick its server is.
    const mayHaveBlocked = kind !== undefined && (!isAwaited || durationMs >= GIVEN_UP_MS);
    if (mayHaveBlocked) this.target.addUntimed(nowMs);
    else this.count(nowMs, durationMs, undefined);
  }

  /** A failure for which another server is to blame is linked to that server, and is not counted for this target. */
  private endWithFailure(failure: Failure, subject: unknown, nowMs: number, durationMs: number): void {
    const { target, rule } = this;
    const culprit =
      failure.class === 'remote' ? rule.culpritOf?.(failure, target) : target.troubledBroker?.(this.sinceMs);
    linkCall(this, failure, subject, nowMs, culprit);
    if (culprit === undefined) this.count(nowMs, durationMs, failure);
  }

  private count(nowMs: number, durationMs: number, failure: Failure | undefined): void {
    const { target } = this;
    if (this.isNamed) target.operations?.add(this, durationMs, failure !== undefined);
    if (failure !== undefined) noteUnfinished(this, failure);
    else if (this.use !== undefined) this.noteSuccessOfWork(this.use);
    // While a server cuts bodies, a good head is not counted yet, or each cut call would also count as a success.
    if (this.isInBody && nowMs - target.cutBodyAtMs < TRAFFIC_WINDOW_MS) this.uncountedMs = durationMs;
    else if (failure === undefined && !target.sampler.takes(nowMs)) target.addUnsampled(nowMs, durationMs);
    // A schema error does not count against the server, because the server did answer.
    else target.add(nowMs, durationMs, failure?.class === 'schema' ? undefined : failure);
  }

  /** A write to another HTTP server may be the fallback for one that has failed. */
  private noteSuccessOfWork(use: Use): void {
    use.noteSucceeded(operationOf(this));
    if (!hasChangingMethod(this)) return;
    for (const { target, unfinished } of this.work?.uses ?? [])
      if (unfinished !== undefined && target.scheme.startsWith('http')) unfinished.isWrite = false;
  }

  private leaveProxy(): void {
    if (this.atProxy !== undefined) this.atProxy.count -= 1;
    this.atProxy = undefined;
  }

  /** Returns a failure to connect if the broker is away, because the error can then be no refusal by the receiver. */
  private withoutBroker(error: unknown): Failure | undefined {
    return this.target.troubledBroker?.(this.sinceMs) && failureOf(error, 'connect');
  }

  private failedAtPool(error: unknown): void {
    const failure = (this.rule.failureOf ?? failureOf)(error);
    if (failure?.class === 'local') return this.end(failure);
    const ofConnection = originOf(error)?.failure;
    if (failure?.class === 'timeout' && this.rule.kind === 'pool' && ofConnection === undefined) {
      const isCallers = this.target.isServerWell(this.nowMs());
      return this.end({ class: isCallers ? 'pool' : 'timeout', code: POOL_TIMEOUT, error });
    }
    // Any other error comes from opening a new connection, which has counted it already.
    this.end(undefined);
    if (failure !== undefined) linkCall(this, ofConnection ?? failure, error, this.nowMs());
  }
}
