/** The calls to one target: their results, and how long those under way have been waiting. Its memory is bounded. */
import { type CallReport, type CallStep, TRAFFIC_WINDOW_MS } from '@muster/contracts';
import type { Failure } from './failure.js';
import { Holders } from './holders.js';
import type { OperationTable } from './operation-table.js';
import { Pending } from './pending.js';
import { Refusals } from './refusals.js';
import { ResultWindow } from './result-window.js';
import type { RouteOf } from './routed.js';
import { Silence } from './silence.js';
import type { Sockets } from './sockets.js';

/** How messages reach their destination, by `HOST:PORT`. */
export interface Transport {
  readonly brokers?: readonly string[];
  readonly peer?: string;
}

/** The part of a histogram that a target uses. It is declared here because `histograms.ts` indirectly imports this file. */
export interface DurationCounter {
  add(durationMs: number, hasFailed: boolean): void;
}

/** Above the 20 s of the usual long poll. */
const HTTP_OVERDUE_MS = 30_000;
const OVERDUE_MS = 5000;
const TIMES_USUAL = 4;
/** Weight of one call in the usual duration. */
const WEIGHT = 0.1;
/** Slow calls raise the baseline by elapsed time, so that an incident does not become the norm within seconds. */
const SLOW = { leastMs: 500, timesBaseline: 5, learningMs: 3_600_000 };
/** The mean of so many calls is how quickly a server answers "as ever", within this factor. */
const AS_EVER = { calls: 10_000, times: 2 };
/** A reply is late after this time, if that is also many times the usual one. */
const LATE_MS = 100;
const OLD_MS = 4000;
/** After this time an unused target is no longer reported. */
const KEPT_MS = 600_000;
export const POOL_TIMEOUT = 'pool-timeout';

export class Target {
  readonly url: string;
  /** A call has two phases: it may wait for an exhausted pool, and then it waits for the server. */
  readonly atPool = new Pending();
  readonly atServer = new Pending();
  /** Those of `atServer` that have yet to get through the proxy. */
  readonly atProxy = new Pending();
  readonly refusals = new Refusals();
  readonly silence = new Silence();
  readonly holders = new Holders();
  durations: DurationCounter | undefined;
  /** Only a database has them. */
  operations: OperationTable | undefined;
  /** Only a destination has one. */
  transport: Transport | undefined;
  /** Only a destination whose messages await a reply has one. */
  destination: CallReport['destination'];
  /** Its broker, if that has been in trouble since then. The broker is to blame in its place. */
  troubledBroker: ((sinceMs: number) => Target | undefined) | undefined;
  /** The `HOST:PORT` of its forward proxy. */
  proxy: string | undefined;
  /** Where its sockets connect, which a `Host` header need not name. */
  dialled: string | undefined;
  sockets: () => Sockets | undefined = () => undefined;
  answeredAtMs = -Infinity;
  usedAtMs = 0;
  /** When the body of one of its answers last ended early. */
  cutBodyAtMs = -Infinity;
  /** The latest attempt to connect has failed. */
  isUnreachable = false;
  isUsedByWork = false;
  /** The Kafka topic of the latest call. */
  topic: string | undefined;
  private readonly results: ResultWindow;
  /** Made at the first call that fails without reaching the server. */
  private localResults: ResultWindow | undefined;
  private readonly poolWaits = new ResultWindow(false);
  private readonly slowPoolWaits = new ResultWindow(false);
  private readonly slowCalls = new ResultWindow(false);
  private serverFailedAtMs = -Infinity;
  private usualMs = 0;
  private baselineMs = 0;
  /** Of the calls for which nobody queued. */
  private readonly unqueued = { count: 0, meanMs: 0 };

  constructor(
    readonly scheme: string,
    readonly address: string,
    readonly isIgnored: boolean,
    private readonly hasMessages: boolean,
  ) {
    this.url = `${scheme}://${address}`;
    this.results = new ResultWindow(hasMessages);
  }

  add(nowMs: number, durationMs: number, failure?: Failure): void {
    this.usedAtMs = nowMs;
    if (failure?.class === 'local' || failure?.class === 'pool' || failure?.class === 'starved')
      return (this.localResults ??= new ResultWindow(this.hasMessages)).add(nowMs, durationMs, failure);
    if (failure === undefined) this.learn(nowMs, durationMs);
    else if (failure.code !== POOL_TIMEOUT) this.serverFailedAtMs = nowMs;
    this.durations?.add(durationMs, failure !== undefined);
    this.results.add(nowMs, durationMs, failure);
    this.localResults?.add(nowMs, durationMs);
  }

  /** A call that may wait for ever says nothing about how quick its server is. */
  addUntimed(nowMs: number): void {
    this.usedAtMs = nowMs;
    this.results.add(nowMs, this.usualMs);
    this.localResults?.add(nowMs, 0);
  }

  /** The calls that have ended in the window. */
  countAt(nowMs: number): number {
    return this.results.countAt(nowMs);
  }

  /** False until a call has shown how quick the target usually is. */
  isLate(waitedMs: number): boolean {
    return this.answeredAtMs > -Infinity && waitedMs >= Math.max(LATE_MS, SLOW.timesBaseline * this.baselineMs);
  }

  hasAnsweredSince(sinceMs: number): boolean {
    return !this.isFailing && this.results.usedAtMs > sinceMs;
  }

  hasFailedSince(sinceMs: number): boolean {
    return this.serverFailedAtMs >= sinceMs;
  }

  isTroubledSince(sinceMs: number, nowMs: number): boolean {
    return this.hasFailedSince(sinceMs) || this.atServer.olderThan(this.slowFromMs, nowMs) > 0;
  }

  get isFailing(): boolean {
    return this.results.streak > 0;
  }

  addPoolWait(nowMs: number, durationMs: number): void {
    this.poolWaits.add(nowMs, durationMs);
    if (durationMs >= this.slowFromMs) this.slowPoolWaits.add(nowMs, 0);
  }

  isInUse(nowMs: number): boolean {
    return this.silence.hasOpenSocket() || this.atServer.count > 0 || nowMs - this.usedAtMs < KEPT_MS;
  }

  /** No call fails or waits at the server. It answers as quickly as ever, or keeps not even one connection busy. */
  isServerWell(nowMs: number): boolean {
    const { n, ms } = this.results.figures(nowMs);
    if (nowMs - this.serverFailedAtMs < TRAFFIC_WINDOW_MS || this.slowAtServer(nowMs) > 0) return false;
    return ms <= AS_EVER.times * this.unqueued.meanMs || n * ms < TRAFFIC_WINDOW_MS / 2;
  }

  isPoolExhausted(nowMs: number): boolean {
    return this.atPool.olderThan(0, nowMs) > 0 && this.isServerWell(nowMs);
  }

  report(nowMs: number): CallReport {
    const { atPool, atServer } = this;
    const figures = this.results.figures(nowMs);
    const waits = this.poolWaits.figures(nowMs);
    const poolMs = Math.round((waits.n * waits.ms) / Math.max(1, waits.n, figures.n));
    const limitMs = Math.max(this.scheme.startsWith('http') ? HTTP_OVERDUE_MS : OVERDUE_MS, TIMES_USUAL * this.usualMs);
    const overdueAtPool = atPool.olderThan(limitMs, nowMs);
    const slowAtPool = atPool.olderThan(this.slowFromMs, nowMs) + this.slowPoolWaits.figures(nowMs).n;
    const isOfServer = slowAtPool > 0 && !this.isServerWell(nowMs);
    const overdue = atServer.olderThan(limitMs, nowMs) + (isOfServer ? overdueAtPool : 0);
    const slow = this.slowAtServer(nowMs) + (isOfServer ? slowAtPool : 0);
    const queued = overdue === 0 ? 0 : atPool.count;
    const failures = this.localResults?.figures(nowMs).failures;
    const local = {
      ...(!isOfServer && overdueAtPool > 0 && { overdue: overdueAtPool }),
      ...(failures && { failures }),
    };
    const step = this.stepOfMost(figures.failures?.failed, nowMs);
    const isTroubled = overdue > 0 || (figures.failures ?? failures) !== undefined;
    return {
      to: this.url,
      ...(isTroubled && this.destination && { destination: this.destination }),
      ...(this.transport?.peer !== undefined && { peer: this.transport.peer }),
      ...figures,
      ...(figures.n > 0 && nowMs - this.results.usedAtMs >= OLD_MS && { old: true }),
      ...(poolMs > 0 && { poolMs }),
      ...(overdue > 0 && { overdue }),
      ...(slow > 0 && { slow }),
      ...(queued > 0 && { queued }),
      ...(step && { step }),
      ...((local.overdue ?? local.failures) !== undefined && { local }),
    };
  }

  /** What waits or fails, and who holds its connections. Undefined if there is nothing to say. */
  details(
    { slow, failures, local, poolMs = 0, ms }: CallReport,
    nowMs: number,
    routeOf: RouteOf,
  ): Partial<CallReport> | undefined {
    const troubled = (slow ?? failures) ? this.operations?.troubled(nowMs, this.slowFromMs, routeOf) : undefined;
    const transactions = this.holders.oldTransactions(nowMs, routeOf);
    const isPoolShort = local !== undefined || (poolMs > ms ? this.atPool.count : this.atPool.olderThan(0, nowMs)) > 0;
    const holders = isPoolShort ? this.holders.ofPool(nowMs, routeOf) : undefined;
    if ((troubled?.[0] ?? transactions[0] ?? holders?.[0]) === undefined) return undefined;
    return {
      ...(troubled?.[0] && { troubled }),
      ...(transactions[0] && { transactions }),
      ...(holders?.[0] && { holders }),
    };
  }

  /** The sockets of a target with a proxy lead to that proxy. Its lookup is a matter of DNS all the same. */
  stepOfCall(ofSocket: CallStep | undefined, isAtProxy: boolean): CallStep | undefined {
    if (this.proxy === undefined || ofSocket === 'lookup' || ofSocket === 'tls') return ofSocket;
    return ofSocket !== undefined || isAtProxy ? 'proxy' : undefined;
  }

  private stepOfMost(failed: number | undefined, nowMs: number): CallStep | undefined {
    const slow = this.slowAtServer(nowMs);
    if (failed !== undefined && failed >= slow) return this.results.step(nowMs);
    if (slow === 0) return undefined;
    return this.stepOfCall(
      this.sockets()?.stepOfSlow(slow, nowMs),
      2 * this.atProxy.olderThan(this.slowFromMs, nowMs) > slow,
    );
  }

  private get slowFromMs(): number {
    return Math.max(SLOW.leastMs, SLOW.timesBaseline * this.baselineMs);
  }

  private slowAtServer(nowMs: number): number {
    return this.atServer.olderThan(this.slowFromMs, nowMs) + this.slowCalls.figures(nowMs).n;
  }

  private learn(nowMs: number, durationMs: number): void {
    this.answeredAtMs = nowMs;
    if (this.usualMs === 0) this.usualMs = this.baselineMs = durationMs;
    const isSlow = durationMs >= this.slowFromMs;
    if (isSlow) this.slowCalls.add(nowMs, 0);
    const weight = isSlow ? Math.min(WEIGHT, (nowMs - this.results.usedAtMs) / SLOW.learningMs) : WEIGHT;
    this.baselineMs += (durationMs - this.baselineMs) * weight;
    this.usualMs += (durationMs - this.usualMs) * WEIGHT;
    const { unqueued } = this;
    if (isSlow || this.atPool.count > 0) return;
    unqueued.meanMs += (durationMs - unqueued.meanMs) / Math.min(AS_EVER.calls, ++unqueued.count);
  }
}
