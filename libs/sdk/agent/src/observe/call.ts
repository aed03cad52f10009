/** One call under way. Its first outcome goes to its target, and to the work that has made it. */
import { TRAFFIC_WINDOW_MS } from '@muster/contracts';
import { fieldsOf, type Outcome } from '../hooks/guards.js';
import { responsiveMsAt, wasStarved } from '../runtime/stalls.js';
import { currentWork, within } from './context.js';
import { ErrorTable, isWrite } from './error-table.js';
import { classOf, classOfStatus, type Failure, failureOf, isCallersFault } from './failure.js';
import { noteCheckout } from './holders.js';
import type { Running } from './operation-table.js';
import { noteCallError } from './handled-errors.js';
import { noteOrigin, originOf } from './origins.js';
import type { Cohort } from './pending.js';
import { noteAction, noteWoken } from './self-time.js';
import { type Connection, obstacleOf } from './sockets.js';
import { POOL_TIMEOUT, type Target } from './target.js';
import { isThrottled, mayThrottle, THROTTLED } from './throttling.js';
import type { Use } from './use.js';

export interface CallRule {
  /**
   * `connect`: only a failure counts. `checkout`: a pool gives out a connection. `pool`: the same while it is exhausted.
   * `open-ended`: it may wait for ever, as a stream does. `long-poll`: the same, and its caller may leave at any time.
   * Default: a call that expects an answer.
   */
  readonly kind?: 'connect' | 'checkout' | 'pool' | 'open-ended' | 'long-poll';
  /** Most of these open-ended calls are no streams, so work that waits for one is slow. */
  readonly isAwaited?: boolean;
  /** A caller who gives up on a late answer has lost it, however short its time limit was. */
  readonly hasShortLimits?: boolean;
  /** Returns nothing for an ordinary answer, such as a duplicate key. */
  readonly failureOf?: (error: unknown) => Failure | undefined;
  /** Another server, whose own calls fail, and which is to blame for this failure too. */
  readonly culpritOf?: (failure: Failure, target: Target) => Target | undefined;
}

/** A call that is cancelled sooner than this does not count against the target. */
const GIVEN_UP_MS = 1000;
const GIVEN_UP = /^(?:timeout|ECONNABORTED|UND_ERR_HEADERS_TIMEOUT)$/;
/** A body that has lasted this long may be a stream, which proxies end after a while. */
const STREAM_MS = 30_000;
const TIMEOUT: Failure = { class: 'timeout', code: 'timeout' };
const ESTABLISHED = { step: undefined };
const PROXY_UNAUTHORIZED = 407;

export class Call implements Outcome {
  /** The target that has last refused credentials. It stands in where no context shows whose call that was. */
  static lastUnauthorized: Target | undefined;
  operation: Running | undefined;
  private readonly startedMs: number;
  private readonly responsiveMs: number;
  private readonly cohort: Cohort | undefined;
  private readonly work = currentWork();
  private readonly use: Use | undefined;
  private isOver = false;
  /** Only clients of HTTP tell whether a call has a connection, and only `node:http` which. */
  private connection: Pick<Connection, 'step'> | 'awaited' | undefined;
  private atProxy: Cohort | undefined;
  /** How long it has waited for a free socket, before it began. */
  private queuedMs = 0;
  /** The head of an HTTP answer was no failure, and its body is under way. */
  private isInBody = false;
  /** The time that the head took, while that success is not counted yet. */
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

  /** Only a call that expects a prompt answer counts for its operation. */
  named(operation: string | undefined): this {
    if (operation !== undefined && this.rule.kind === undefined)
      this.operation = this.target.operations?.begin(operation, this.responsiveMs, this.work);
    return this;
  }

  /** Drivers call back in the context of their connection, which is that of other work. */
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

  /** The same call, now that it depends on another node of a cluster. */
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
    if (write !== undefined) ErrorTable.current?.addWrite(this.target.url, write, this.work, this.target.usedAtMs);
  }

  /** `request`: what an error for this status may refer to. `headers`: names and values in turn, or an object. */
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

  /** The whole body of an HTTP answer has arrived, or the program no longer wants it. */
  bodyEnded(): void {
    if (this.uncountedMs !== undefined) this.target.add(this.nowMs(), this.uncountedMs);
    this.isInBody = false;
    this.uncountedMs = undefined;
  }

  /** The server or the network has ended the body of an HTTP answer early. */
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

  drop(nowMs = this.nowMs()): void {
    if (this.isOver) return;
    this.isOver = true;
    if (this.cohort !== undefined) this.cohort.count -= 1;
    if (this.operation !== undefined) this.target.operations?.remove(this.operation);
    this.leaveProxy();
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
    noteWoken(this.work, nowMs);
    if (kind === 'long-poll' && GIVEN_UP.test(given?.code ?? '')) return;
    const durationMs = responsiveMsAt(nowMs) - this.responsiveMs;
    const isStarved =
      (given?.class === 'timeout' || given?.class === 'pool') && wasStarved(nowMs - startedMs, durationMs);
    const failure: Failure | undefined = isStarved
      ? { ...given, class: 'starved' }
      : given && this.withStep(given, subject, nowMs);
    if (kind === 'pool') target.addPoolWait(nowMs, durationMs);
    if (failure !== undefined) {
      const broker =
        failure.class === 'remote' ? this.rule.culpritOf?.(failure, target) : target.troubledBroker?.(startedMs);
      if (broker !== undefined) return this.link(failure, subject, broker);
      this.link(failure, subject);
    } else if (kind === 'pool' || kind === 'checkout' || kind === 'connect') return;
    else if (this.use !== undefined) this.use.hasRecovered = true;
    // A blocking read ends when there is something to read, however quick its server is.
    if (failure === undefined && kind !== undefined && (!this.rule.isAwaited || durationMs >= GIVEN_UP_MS))
      return target.addUntimed(nowMs);
    if (this.operation !== undefined) target.operations?.add(this.operation, durationMs, failure !== undefined);
    this.count(nowMs, durationMs, failure);
  }

  private count(nowMs: number, durationMs: number, failure: Failure | undefined): void {
    const { target } = this;
    // While a server cuts bodies, a good head is no success yet. Each cut call would otherwise count as one too.
    if (this.isInBody && nowMs - target.cutBodyAtMs < TRAFFIC_WINDOW_MS) this.uncountedMs = durationMs;
    // A server that lacks a column has answered.
    else target.add(nowMs, durationMs, failure?.class === 'schema' ? undefined : failure);
  }

  /** Its operation, if that writes to a database. */
  private get write(): string | undefined {
    const name = this.operation?.name;
    return name !== undefined && isWrite(name) ? name : undefined;
  }

  private countError(error: unknown): void {
    const known = originOf(error)?.failure.class;
    const met = {
      source: 'call',
      error,
      via: this.target.url,
      operation: this.operation?.name,
      isWrite: this.write !== undefined,
      // A server that lacks a column has answered, so its report has no failure.
      isCallFailure: known !== undefined && known !== 'schema',
    } as const;
    ErrorTable.current?.addError(met, this.work?.isOver ? undefined : this.work, this.nowMs());
  }

  private leaveProxy(): void {
    if (this.atProxy !== undefined) this.atProxy.count -= 1;
    this.atProxy = undefined;
  }

  private withStep(failure: Failure, error: unknown, nowMs: number): Failure {
    const { target, connection, startedMs } = this;
    if (failure.step !== undefined || isCallersFault(failure)) return failure;
    if (
      failure.class === 'timeout' &&
      failure.code !== '504' &&
      this.queuedMs > nowMs - startedMs &&
      target.isServerWell(nowMs)
    )
      return { ...failure, class: 'pool', code: POOL_TIMEOUT };
    let obstacle = obstacleOf(error);
    if (typeof connection === 'object') obstacle ??= { step: connection.step };
    else if (failure.class === 'connect' || failure.class === 'timeout') {
      const sockets = target.sockets();
      if (connection === 'awaited' || this.rule.kind === 'connect' || !sockets?.hasOpen)
        obstacle ??= sockets?.obstacleSince(startedMs, nowMs);
    }
    if (obstacle?.class === 'local') return { ...failure, ...obstacle };
    const step = target.stepOfCall(obstacle?.step, this.isAtProxy);
    return step === undefined ? failure : { ...failure, step };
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
