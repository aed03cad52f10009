/** Adds to the counted calls of one target what only this process sees: calls under way, sockets and pools. */
import type { CallReport, CallStep } from '@muster/contracts';
import { CountedTarget, type RouteOf, Sampler } from '@muster/counting';
import { responsiveMsAt } from '../runtime/stalls.js';
import { Holders } from './holders.js';
import { Pending } from './pending.js';
import { Silence } from './silence.js';
import type { Sockets } from './sockets.js';

/** Says how messages reach their queue or pattern: through brokers, or directly. Each address is a `HOST:PORT`. */
export interface Transport {
  readonly brokers?: readonly string[];
  readonly peer?: string;
}

export class Target extends CountedTarget {
  override readonly atPool = new Pending();
  override readonly atServer = new Pending();
  /** Counts those calls of `atServer` that have not got through the proxy yet. */
  readonly atProxy = new Pending();
  readonly silence = new Silence();
  readonly holders = new Holders();
  /** Each target has its own sample, so that the calls to a quiet one are all timed beside a busy one. */
  readonly sampler = new Sampler();
  /** Only a queue or pattern has a transport. */
  transport: Transport | undefined;
  /** The `HOST:PORT` of the forward proxy through which the target is called. */
  proxy: string | undefined;
  /** The address to which the sockets connect. It may differ from the target's, which comes from the `Host` header. */
  dialled: string | undefined;
  sockets: () => Sockets | undefined = () => undefined;
  /** The time at which the body of an answer was last cut short. */
  cutBodyAtMs = -Infinity;
  /** True if the latest attempt to connect has failed. */
  isUnreachable = false;
  /** The Kafka topic of the latest call. */
  topic: string | undefined;

  /** Returns the address of the sockets that carry the calls. */
  get socketAddress(): string {
    return this.proxy ?? this.dialled ?? this.transport?.peer ?? this.address;
  }

  /** True if no socket is open, and the latest attempt to connect has failed. */
  get isDisconnected(): boolean {
    return this.isUnreachable && !this.silence.hasOpenSocket();
  }

  override isInUse(nowMs: number): boolean {
    return this.silence.hasOpenSocket() || super.isInUse(nowMs);
  }

  override report(nowMs: number): CallReport {
    const peer = this.transport?.peer;
    return { ...super.report(nowMs), ...(peer !== undefined && { peer }) };
  }

  /** Returns the operations that wait or fail, and who holds the connections. Returns undefined if there are none. */
  details(report: CallReport, nowMs: number, routeOf: RouteOf): Partial<CallReport> | undefined {
    const isTroubled = Boolean(report.slow ?? report.failures);
    const troubled = isTroubled ? this.operations?.troubled(responsiveMsAt(nowMs), this.slowFromMs, routeOf) : [];
    const transactions = this.holders.oldTransactions(nowMs, routeOf);
    const holders = this.isPoolShort(report, nowMs) ? this.holders.ofPool(nowMs, routeOf) : [];
    const lists = Object.entries({ troubled, transactions, holders }).filter(([, list]) => list?.length);
    return lists.length === 0 ? undefined : Object.fromEntries(lists);
  }

  /**
   * Translates the step of a socket into the step of a call. With a proxy, the sockets lead to that proxy, so a failure
   * to connect is the proxy's. A failed lookup or TLS handshake keeps its step.
   */
  stepOfCall(ofSocket: CallStep | undefined, isAtProxy: boolean): CallStep | undefined {
    if (this.proxy === undefined || ofSocket === 'lookup' || ofSocket === 'tls') return ofSocket;
    return ofSocket !== undefined || isAtProxy ? 'proxy' : undefined;
  }

  protected override findStepOfSlowCalls(slowCount: number, nowMs: number): CallStep | undefined {
    const areMostAtProxy = 2 * this.atProxy.olderThan(this.slowFromMs, nowMs) > slowCount;
    return this.stepOfCall(this.sockets()?.stepOfSlow(slowCount, nowMs), areMostAtProxy);
  }

  /** Even a brief wait counts as a shortage while calls spend more time at the pool than at the server. */
  private isPoolShort({ local, poolMs = 0, ms }: CallReport, nowMs: number): boolean {
    const waitingCount = poolMs > ms ? this.atPool.count : this.atPool.olderThan(0, nowMs);
    return local !== undefined || waitingCount > 0;
  }
}
