/** Follows one call that is under way. Its first outcome is counted for its target, and for the work that made it. */
import { TRAFFIC_WINDOW_MS } from '@muster/contracts';
import {
  classOfStatus,
  type CountedTarget,
  type Failure,
  isCallersFault,
  POOL_TIMEOUT,
  type Running,
  type Use,
} from '@muster/counting';
import { fieldsOf, type Outcome } from '../hooks/guards.js';
import { responsiveMsAt, wasStarved } from '../runtime/stalls.js';
import { currentWork, within } from './context.js';
import { classOf, failureOf } from './failure.js';
import { noteCheckout } from './holders.js';
import { noteUnexpected } from './faults.js';
import { noteCallError } from './handled-errors.js';
import { noteOrigin, originOf } from './origins.js';
import type { Cohort } from './pending.js';
import { hookedErrors } from './process-counter.js';
import { noteAction, noteWoken } from './self-time.js';
import { type Connection, type Obstacle, obstacleOf } from './sockets.js';
import { type Target } from './target.js';
import { isThrottled, mayThrottle, THROTTLED } from './throttling.js';
import { operationNames } from './work-names.js';

export interface CallRule {
  /**
   * Without a kind, the call expects a prompt answer. The other kinds are:
   * - `connect`: The call opens a connection, and is counted only if it fails.
   * - `checkout`: The call takes a connection from a pool that has a free one.
   * - `pool`: The call waits for a connection of an exhausted pool.
   * - `open-ended`: The call may wait for ever, as a stream does.
   * - `long-poll`: The call may wait for ever, and its caller may give up at any time without that being a failure.
   */
  readonly kind?: 'connect' | 'checkout' | 'pool' | 'open-ended' | 'long-poll';
  /** True for open-ended calls that are mostly no streams. The wait for such a call counts towards the work's duration. */
  readonly isAwaited?: boolean;
  /** If true, giving up on a late answer counts as a timeout, however short the caller's time limit was. */
  readonly hasShortLimits?: boolean;
  /** Classifies an error of the call. It returns undefined for an ordinary answer, such as a duplicate key. */
  readonly failureOf?: (error: unknown) => Failure | undefined;
  /** Returns another server that is to blame for this failure, and whose own calls already fail. */
  readonly culpritOf?: (failure: Failure, target: Target) => Target | undefined;
}

/** A call that is cancelled sooner than this does not count against the target. */
const GIVEN_UP_MS = 1000;
const GIVEN_UP = /^(?:timeout|ECONNABORTED|UND_ERR_HEADERS_TIMEOUT)$/;
/** A body that is cut after this time is no failure, because it may be a stream, which proxies end after a while. */
const STREAM_MS = 30_000;
const TIMEOUT: Failure = { class: 'timeout', code: 'timeout' };
const ESTABLISHED = { step: undefined };
const PROXY_UNAUTHORIZED = 407;
const CHANGING_METHODS: ReadonlySet<string | undefined> = new Set(['POST', 'PUT', 'PATCH', 'DELETE']);

export class Call implements Outcome {
  /** The target that has last refused credentials. It is used if no context shows which work has made that call. */
  static lastUnauthorized: Target | undefined;
  operation: Running | undefined;
  /** Only an HTTP call has a method. */
  method: string | undefined;
  private readonly startedMs: number;
  private readonly responsiveMs: number;
  private readonly cohort: Cohort | undefined;
  private readonly work = currentWork();
  private readonly use: Use | undefined;
  private isOver = false;
  /** Only HTTP clients tell whether the call has a connection yet, and only `node:http` tells which connection. */
  private connection: Pick<Connection, 'step'> | 'awaited' | undefined;
  private atProxy: Cohort | undefined;
  /** For how long the call has waited for a free socket before it began. */
  private queuedMs = 0;
  /** True while the body of an HTTP answer is under way whose head was no failure. */
  private isInBody = false;
  /** Holds the duration up to the head of the answer, while the count of that success waits for the end of the body. */
  private uncountedMs: number | undefined;

  constructor(
    readonly target: Target,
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
    noteAction(this.work, this.startedMs);
  }

  /** Names the operation of the call. The name is ignored unless the call expects a prompt answer. */
  named(operation: string | undefined): this {
    if (operation !== undefined && this.rule.kind === undefined)
      this.operation = this.target.operations?.begin(operation, this.responsiveMs, this.work);
    return this;
  }

  /** Runs a callback in the context of the call's work. Drivers would run it in that of the work that opened the connection. */
  resume<T>(callback: () => T): T {
    return within(this.work, callback);
  }

  get isAtPool(): boolean {
    return this.rule.kind === 'pool' && !this.isOver;
  }

  get isAtProxy(): boolean {
    return this.connection === 'awaited' && this.target.proxy !== undefined;
  }

  /** Ends the wait for a free socket, and begins the call itself. */
  leavePool(rule: CallRule = {}): Call {
    this.succeeded();
    const call = this.resume(() => new Call(this.target, rule, this.nowMs));
    call.queuedMs = call.startedMs - this.startedMs;
    return call;
  }

  /** Replaces this call by one to another node of a cluster, and returns the new call. */
  moveTo(target: Target): Call {
    if (this.isOver) return this;
    this.drop();
    if (this.use !== undefined && this.rule.kind === undefined) this.use.count -= 1;
    return this.resume(() => new Call(target, this.rule, this.nowMs)).named(this.operation?.name);
  }

  awaitConnection(): void {
    this.connection ??= 'awaited';
    if (this.isAtProxy && !this.isOver && this.rule.kind === undefined)
      this.atProxy ??= this.target.atProxy.add(this.startedMs);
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
      noteCheckout(result, this.work, kind === 'pool' ? this.nowMs() : this.startedMs);
    const write = this.isOver ? undefined : this.write;
    this.end(undefined);
    if (write !== undefined) hookedErrors()?.addWrite(this.target.url, write, this.work, this.target.usedAtMs);
  }

  /**
   * Takes the head of an HTTP answer. `request` is the object to which a library's error for this status may refer.
   * `headers` is an object, or a list of names and values in turn.
   */
  answered(status: number, request?: object, headers?: unknown): void {
    if (this.isOver) return;
    const { refusals } = this.target;
    if (status === PROXY_UNAUTHORIZED && this.target.proxy !== undefined) return this.refusedByProxy(status, request);
    const throttles = mayThrottle(status) && isThrottled(this.target, status, headers, this.startedMs);
    const known = throttles ? THROTTLED.class : classOfStatus(status);
    const code = throttles ? THROTTLED.code : String(status);
    if (status >= 500 && status < 600) return this.end({ class: known ?? 'remote', code }, request);
    refusals.add(known !== undefined, this.startedMs);
    this.isInBody = known === undefined;
    if (known === undefined) return this.end(undefined);
    if (known === 'auth') Call.lastUnauthorized = this.target;
    const failure = { class: known, code };
    this.end(refusals.isRefusing(this.startedMs) ? failure : undefined);
    this.link(failure, request);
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
    this.link(failure, error);
    if (this.rule.kind !== undefined || nowMs - this.startedMs >= STREAM_MS) return this.bodyEnded();
    this.isInBody = false;
    this.uncountedMs = undefined;
    this.target.cutBodyAtMs = nowMs;
    this.target.add(nowMs, nowMs - this.startedMs, failure);
  }

  failed(error: unknown): void {
    if (this.operation !== undefined) this.operation.hasError = true;
    if (!this.target.isIgnored) noteCallError(error, this.work);
    noteUnexpected(error, 'call');
    const { name, cause } = fieldsOf(error);
    const isTimeout = name === 'TimeoutError' || fieldsOf(cause).name === 'TimeoutError';
    if (!isTimeout && (name === 'AbortError' || name === 'CanceledError') && this.rule.kind !== 'checkout')
      return this.cancelled(error);
    if (this.rule.kind === 'pool' || this.rule.kind === 'checkout') this.failedAtPool(error);
    else if (isTimeout) this.end(TIMEOUT, error);
    else this.end((this.rule.failureOf ?? failureOf)(error) ?? this.withoutBroker(error));
    if (!this.target.isIgnored) this.countError(error);
  }

  cancelled(reason?: unknown): void {
    const waitedMs = this.nowMs() - this.startedMs;
    if (waitedMs < GIVEN_UP_MS && !(this.rule.hasShortLimits && this.target.isLate(waitedMs))) this.drop();
    else if (this.rule.kind === 'pool') this.failedAtPool(reason);
    else this.end(TIMEOUT, reason);
  }

  /** Ends the call without counting a result. */
  drop(nowMs = this.nowMs()): void {
    if (this.isOver) return;
    this.isOver = true;
    if (this.cohort !== undefined) this.cohort.count -= 1;
    if (this.operation !== undefined) this.target.operations?.remove(this.operation);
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
    const durationMs = responsiveMsAt(nowMs) - this.responsiveMs;
    const failure = given && this.explain(given, subject, durationMs, nowMs);
    if (kind === 'pool') this.target.addPoolWait(nowMs, durationMs);
    if (failure === undefined) this.endWell(nowMs, durationMs);
    else this.endWithFailure(failure, subject, nowMs, durationMs);
  }

  private addTimeToUse(use: Use, nowMs: number): void {
    const { kind, isAwaited } = this.rule;
    const durationMs = nowMs - this.startedMs;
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
      failure.class === 'remote' ? rule.culpritOf?.(failure, target) : target.troubledBroker?.(this.startedMs);
    this.link(failure, subject, culprit);
    if (culprit === undefined) this.count(nowMs, durationMs, failure);
  }

  /** Returns the failure with what the process knows about it: that the process itself stalled, or the step that failed. */
  private explain(failure: Failure, subject: unknown, responsiveMs: number, nowMs: number): Failure {
    const hasWaited = failure.class === 'timeout' || failure.class === 'pool';
    if (hasWaited && wasStarved(nowMs - this.startedMs, responsiveMs)) return { ...failure, class: 'starved' };
    if (failure.step !== undefined || isCallersFault(failure)) return failure;
    if (this.hasTimedOutAtPool(failure, nowMs)) return { ...failure, class: 'pool', code: POOL_TIMEOUT };
    const obstacle = obstacleOf(subject) ?? this.findObstacle(failure, nowMs);
    if (obstacle?.class === 'local') return { ...failure, ...obstacle };
    const step = this.target.stepOfCall(obstacle?.step, this.isAtProxy);
    return step === undefined ? failure : { ...failure, step };
  }

  /** True if the call has spent most of its time limit waiting for a free socket, while the server was well. */
  private hasTimedOutAtPool(failure: Failure, nowMs: number): boolean {
    const isOwnTimeout = failure.class === 'timeout' && failure.code !== '504';
    return isOwnTimeout && this.queuedMs > nowMs - this.startedMs && this.target.isServerWell(nowMs);
  }

  /** Returns what has kept the call from getting a connection, as far as its sockets show. */
  private findObstacle(failure: Failure, nowMs: number): Obstacle | undefined {
    const { connection } = this;
    if (typeof connection === 'object') return { step: connection.step };
    if (failure.class !== 'connect' && failure.class !== 'timeout') return undefined;
    const sockets = this.target.sockets();
    const lacksConnection = connection === 'awaited' || this.rule.kind === 'connect' || !sockets?.hasOpen;
    return lacksConnection ? sockets?.obstacleSince(this.startedMs, nowMs) : undefined;
  }

  private count(nowMs: number, durationMs: number, failure: Failure | undefined): void {
    const { target } = this;
    if (this.operation !== undefined) target.operations?.add(this.operation, durationMs, failure !== undefined);
    if (failure === undefined) this.noteSuccessOfWork();
    else if (!isCallersFault(failure)) this.use?.noteFailed(this.operationName, this.isAwaitedWrite);
    // While a server cuts bodies, a good head is not counted yet, or each cut call would also count as a success.
    if (this.isInBody && nowMs - target.cutBodyAtMs < TRAFFIC_WINDOW_MS) this.uncountedMs = durationMs;
    // A schema error does not count against the server, because the server did answer.
    else target.add(nowMs, durationMs, failure?.class === 'schema' ? undefined : failure);
  }

  private get operationName(): string {
    return this.operation?.name ?? this.method ?? '';
  }

  /** Work that makes other calls meanwhile may not wait for this one, as with a report to a statistics server. */
  private get isAwaitedWrite(): boolean {
    if (this.write === undefined && !CHANGING_METHODS.has(this.method)) return false;
    return this.work?.uses.every((use) => use === this.use || !use.isActiveSince(this.startedMs)) === true;
  }

  /** A write to another HTTP server may be the fallback for one that has failed. */
  private noteSuccessOfWork(): void {
    this.use?.noteSucceeded(this.operationName);
    if (this.use === undefined || !CHANGING_METHODS.has(this.method)) return;
    for (const { target, unfinished } of this.work?.uses ?? [])
      if (unfinished !== undefined && target.scheme.startsWith('http')) unfinished.isWrite = false;
  }

  /** The name of the call's operation if that writes to a database, and otherwise undefined. */
  private get write(): string | undefined {
    const name = this.operation?.name;
    return name !== undefined && operationNames.isWrite(name) ? name : undefined;
  }

  private countError(error: unknown): void {
    const known = originOf(error)?.failure.class;
    const met = {
      source: 'call',
      error,
      via: this.target.url,
      operation: this.operation?.name,
      isWrite: this.write !== undefined,
      // A schema error is no failure of the call, because the server did answer and its report shows none.
      isCallFailure: known !== undefined && known !== 'schema',
    } as const;
    hookedErrors()?.addError(met, this.work?.isOver ? undefined : this.work, this.nowMs());
  }

  private leaveProxy(): void {
    if (this.atProxy !== undefined) this.atProxy.count -= 1;
    this.atProxy = undefined;
  }

  /** Returns a failure to connect if the broker is away, because the error can then be no refusal by the receiver. */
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
    // Any other error comes from opening a new connection, which has counted it already.
    this.end(undefined);
    if (failure !== undefined) this.link(ofConnection ?? failure, error);
  }

  private link(failure: Failure, subject: unknown, target: CountedTarget = this.target): void {
    const use = target === this.target ? this.use : this.work?.use(target);
    noteOrigin(subject, { target, failure }, this.nowMs());
    if (use !== undefined) [use.failure, use.hasRecovered] = [failure, false];
  }
}
