/**
 * Sends one request to members until one answers, as far as retrying is safe. The router chooses the member and
 * `Tries` decides on retries; this file does the I/O.
 */
import { buffer } from 'node:stream/consumers';
import { unmappedIp } from '@muster/base';
import type { Brake, Logger, MemberStatusView } from '@muster/contracts';
import {
  type Affinity,
  type AgedMoment,
  type Chosen,
  type Doubt,
  type Finding,
  type Outcome,
  type Random,
  type Tier,
  Tries,
  PendingAttempts,
  TRANSFER_CHECK_MS,
  Transfers,
} from '@muster/routing';
import { isGrpcCall } from '@muster/service-host';
import type { Connector } from '../connector.js';
import type { Attempt, AttemptInput, AttemptResult } from './attempt-types.js';
import { attempt } from './attempt.js';
import { GrpcCall } from './grpc-call.js';
import { grpcAttempt } from './grpc-attempt.js';
import { atGrpcAddress, MemberSessions } from './member-sessions.js';
import { MemberOutcomes } from './member-outcomes.js';
import type { Route } from '../routes/route.js';
import type { RequestContext } from './request-context.js';
import type { MemberPool } from './member-pool.js';
import { createMemberPool, type PoolLimits, Pools } from './pools.js';
import type { ProxyMetrics } from './proxy-metrics.js';
import { type OnReachability, reachabilityOf } from './reachability.js';
import { RequestBody } from './request-body.js';
import { mergeReports, type Reachable, type ServiceReport, ServiceRouters, type WhyClosed } from './service-routers.js';

export interface SenderLimits extends PoolLimits {
  readonly bodyTimeoutMs: number;
  readonly upgradeIdleMs: number;
  readonly streamAfterMs: number;
  readonly viewStaleMs: number;
  readonly doubtTimeoutMs: number;
}

export interface SenderOptions {
  readonly limits: SenderLimits;
  /** How to connect to members; see `connectorFor`. */
  readonly connect: Connector;
  /** Zone of this gateway; members in it are preferred. */
  readonly zone: string;
  /** Only programs of this machine reach the gateway. */
  readonly isLocal: boolean;
  /** Time since the view was last confirmed. Milliseconds. */
  readonly viewAgeMs: () => number;
  /** Reports whether an attempt could connect to its member. */
  readonly onReachability?: OnReachability;
  readonly logger: Logger;
}

/** The outcome of a request. For `upgraded` and `body-too-large`, the caller must still respond to the client. */
export type Sent =
  | Extract<AttemptResult, { kind: 'answered' | 'client-gone' | 'no-room' | 'body-too-large' }>
  | (Extract<AttemptResult, { kind: 'upgraded' }> & { readonly member: Reachable; readonly tier: Tier })
  /** No member answered. `wasSent`: the last one tried may have acted on the request. */
  | { readonly kind: 'unanswered'; readonly wasSent: boolean; readonly isTimeout: boolean; readonly fault: string };

/** Interval of the check for stalled members. Milliseconds. */
const POLL_MS = 100;
/** A longer gap between two checks means that this event loop was busy. Milliseconds. */
const LATE_MS = 200;
/** Bodies up to this length are kept on routes that ask for retries. Bytes. */
const KEPT_BODY_BYTES_MAX = 65_536;

const random: Random = { nextInt: (bound) => Math.floor(Math.random() * bound) };

export class Sender {
  readonly outcomes = new MemberOutcomes();
  private readonly pools: Pools<MemberPool>;
  private readonly routers: ServiceRouters;
  private readonly grpcPools: Pools<MemberSessions>;
  /** gRPC has routers of its own, because a member's two ports may fail apart. */
  private readonly grpcRouters: ServiceRouters;
  private readonly waiting = new PendingAttempts();
  private readonly transfers = new Transfers();
  private strandedTimer: NodeJS.Timeout | undefined;
  private lookout: NodeJS.Timeout | null = null;
  private polledMs = performance.now();
  private doubtsItselfUntilMs = 0;

  constructor(
    private readonly options: SenderOptions,
    private readonly metrics: () => ProxyMetrics,
  ) {
    const { limits, connect, isLocal } = options;
    this.pools = new Pools((origin) => createMemberPool(origin, limits, connect));
    this.routers = new ServiceRouters(isLocal, limits.doubtTimeoutMs);
    this.grpcPools = new Pools((origin) => new MemberSessions(origin, connect, limits.queueTimeoutMs));
    this.grpcRouters = new ServiceRouters(isLocal, limits.doubtTimeoutMs);
  }

  update(members: readonly MemberStatusView[], brakes: readonly Brake[]): void {
    const braked = new Set(brakes.flatMap(({ nodeIds }) => nodeIds));
    this.routers.update(members, braked);
    this.grpcRouters.update(members.map(atGrpcAddress), braked);
    // Every member with an address for HTTP has one for gRPC too.
    const memberOf = (nodeId: string): Reachable | null => this.grpcRouters.member(nodeId);
    this.pools.keepOnly((nodeId) => this.routers.member(nodeId));
    this.grpcPools.keepOnly(memberOf);
    this.outcomes.keepOnly(memberOf);
    this.waiting.update(members, braked);
    this.transfers.update(members);
    this.watchStranded();
  }

  /** Whether members expose the service by a tag. */
  isOpen(service: string): boolean {
    return this.routers.isOpen(service);
  }

  whyClosed(service: string): WhyClosed {
    return this.routers.whyClosed(service);
  }

  /** Makes the members of a route's service known before the first request to it. */
  know({ service, grpc }: Route): void {
    (grpc === true ? this.grpcRouters : this.routers).of(service);
  }

  /** A member that gets both HTTP and gRPC is listed once, as its worse router sees it. */
  currentReport(nowMs: number): readonly ServiceReport[] {
    return mergeReports(this.routers.currentReport(nowMs), this.grpcRouters.reportOfUsed(nowMs));
  }

  ejected(nowMs: number): ReadonlyMap<string, number> {
    const counts = new Map(this.routers.ejected(nowMs));
    for (const [service, count] of this.grpcRouters.ejected(nowMs))
      counts.set(service, Math.max(count, counts.get(service) ?? 0));
    return counts;
  }

  findings(): readonly Finding[] {
    return [this.routers, this.grpcRouters].flatMap((routers) => routers.findings(performance.now()));
  }

  async close(): Promise<void> {
    this.stopPolling();
    await Promise.all([this.pools.close(), this.grpcPools.close()]);
  }

  /** Counts a long-lived connection to a member as opened (1) or closed (-1). */
  lasting({ service, nodeId, incarnation }: Reachable, change: 1 | -1): void {
    this.routers.of(service).router.lasting({ nodeId, incarnation }, change);
  }

  async send(context: RequestContext): Promise<Sent> {
    const { request, route, bodyUse } = context;
    const { service } = route;
    const call = isGrpcCall(request) ? new GrpcCall(context) : null;
    const routers = call === null ? this.routers : this.grpcRouters;
    if (call === null && isBodyKept(context)) {
      const whole = await buffer(new RequestBody(request, bodyUse)).catch(() => null);
      if (whole === null) return { kind: 'client-gone' };
      Object.assign(bodyUse, { whole, isUsed: false });
    }
    const { router, isSticky } = routers.of(service);
    const affinity = (route.sticky ?? isSticky) ? affinityOf(context) : null;
    const tries = this.triesOf(routers, context, affinity);
    const { streamAfterMs, queueTimeoutMs, bodyTimeoutMs, upgradeIdleMs } = this.options.limits;
    let last: Sent & { kind: 'unanswered' } = { kind: 'unanswered', fault: '', isTimeout: false, wasSent: false };
    for (let chosen = tries.next(this.moment()); chosen !== null; chosen = tries.next(this.moment())) {
      const { nodeId, incarnation, tier } = chosen;
      const member = routers.member(nodeId);
      if (member === null) break;
      if (tier !== 'routable') this.metrics().lastResort.inc({ service, tier });
      context.triedCount = tries.count;
      const [startedMs, caller, isResent] = [performance.now(), affinity?.key, tries.isResent];
      const onHead = (status: number, sentAtMs: number): boolean => {
        const nowMs = performance.now();
        router.responded({ nodeId, incarnation, nowMs, latencyMs: nowMs - sentAtMs, status, caller });
        return status < 400 || !tries.mayRepeat(status, bodyUse.isUsed, this.moment());
      };
      router.started(nodeId, startedMs);
      const running = this.begin(member, call, {
        context,
        streamAfterMs,
        queueTimeoutMs,
        eventPauseMsMax: context.route.bodyTimeoutMs ?? Math.max(bodyTimeoutMs, upgradeIdleMs),
        httpUrl: member.httpUrl,
        member: chosen,
        onHead,
      });
      const release = this.watch(context, running, chosen, tries);
      const forgetTransfer = this.transfers.add(chosen, running, () => running.isWaiting);
      const result = await running.result;
      release();
      forgetTransfer();
      const [nowMs, status] = [performance.now(), 'statusCode' in result ? result.statusCode : undefined];
      router.finished({
        nodeId,
        incarnation,
        outcome: outcomeOf(result),
        nowMs,
        status,
        caller,
        isResent,
        route: tries.route,
      });
      this.note(member, result, call === null);
      if (result.kind === 'upgraded') return { ...result, member, tier };
      if (!('fault' in result)) return result;
      const wasSent = result.kind === 'dropped' || result.wasSent;
      const isTimeout = result.kind === 'called-off' || (result.kind === 'failed' && result.isTimeout);
      last = { kind: 'unanswered', isTimeout, wasSent, fault: `${nodeId}: ${result.fault}` };
      this.options.logger.debug({ service, nodeId, fault: result.fault, wasSent }, 'an attempt at a member failed');
      // The retry of a dropped or cancelled attempt is already charged to the budget.
      if (result.kind === 'failed' && !tries.mayGoOn({ wasSent, isTimeout, isBodyUsed: bodyUse.isUsed }, nowMs)) break;
      this.metrics().retries.inc({
        service,
        reason: result.kind === 'called-off' ? 'called-off' : wasSent ? 'sent' : 'not-sent',
      });
    }
    return last;
  }

  private begin(member: Reachable, call: GrpcCall | null, input: AttemptInput): Attempt {
    return call === null ? attempt(input, this.pools.of(member)) : grpcAttempt(input, this.grpcPools.of(member), call);
  }

  /** Only HTTP shows whether a member is reachable, because that is the address which the gateway probes afterwards. */
  private note(member: Reachable, result: AttemptResult, isHttp: boolean): void {
    const kind = this.outcomes.note(member, result, Date.now());
    if (kind !== null) this.metrics().faults.inc({ service: member.service, kind });
    const way = isHttp ? reachabilityOf(result) : null;
    if (way !== null) this.options.onReachability?.({ nodeId: member.nodeId, incarnation: member.incarnation }, way);
  }

  /**
   * Cancels the attempt if its member becomes doubtful and the request is better tried elsewhere. Returns a function
   * that stops watching.
   */
  private watch({ bodyUse }: RequestContext, running: Attempt, { nodeId, tier }: Chosen, tries: Tries): () => void {
    const leave = (doubt: Doubt, worst: Tier): void => {
      const waiting = { wasSent: running.wasSent, isBodyUsed: bodyUse.isUsed };
      if (running.isWaiting && tries.mayCallOff(waiting, doubt, worst, this.moment())) running.callOff(doubt);
    };
    const release = this.waiting.enlist(nodeId, (doubt) => leave(doubt, 'damped'));
    if (this.lookout === null) this.polledMs = performance.now();
    this.lookout ??= setInterval(() => this.checkForStalls(), POLL_MS).unref();
    if (tier === 'routable') return release;
    const { doubtTimeoutMs } = this.options.limits;
    const timeout = setTimeout(
      () => leave({ isFault: true, fault: `no answer for ${doubtTimeoutMs} ms` }, tier),
      doubtTimeoutMs,
    );
    return () => {
      release();
      clearTimeout(timeout);
    };
  }

  /**
   * One timer serves all pending attempts, since most finish before it fires. If it fires late, this process was
   * stalled and may have unread responses, so silence is ignored for a while.
   */
  private checkForStalls(): void {
    const nowMs = performance.now();
    if (nowMs - this.polledMs > LATE_MS) this.doubtsItselfUntilMs = nowMs + this.options.limits.doubtTimeoutMs;
    this.polledMs = nowMs;
    if (this.waiting.isEmpty) return this.stopPolling();
    if (nowMs < this.doubtsItselfUntilMs) return;
    const fault = 'it accepts requests but no longer answers them';
    for (const nodeId of [...this.routers.stalled(nowMs), ...this.grpcRouters.stalled(nowMs)])
      this.waiting.callOff(nodeId, { isFault: true, fault });
  }

  /** The timer runs only while a member that is DOWN has transfers. */
  private watchStranded(): void {
    if (this.strandedTimer !== undefined || !this.transfers.hasStranded) return;
    this.strandedTimer = setTimeout(() => {
      this.strandedTimer = undefined;
      this.transfers.check();
      this.watchStranded();
    }, TRANSFER_CHECK_MS).unref();
  }

  private stopPolling(): void {
    if (this.lookout !== null) clearInterval(this.lookout);
    this.lookout = null;
  }

  private triesOf(
    routers: ServiceRouters,
    { request, route, upgrade }: RequestContext,
    affinity: Affinity | null,
  ): Tries {
    const { service } = route;
    const { router, budget, closed } = routers.of(service);
    const selection = routers.selectionOf(route);
    const options = {
      router,
      budget,
      random,
      affinity,
      method: request.method ?? '',
      zone: this.options.zone,
      policy: route,
      route: route.methods === undefined ? route.prefix : `${route.prefix} ${route.methods.join()}`,
      isLasting: upgrade !== null,
      excluded: route.byTag === true && closed.size > 0 ? closed : selection?.excluded,
      avoided: selection?.outsideGroup(random, affinity),
      onDenied: () => this.metrics().retriesDenied.inc({ service }),
    };
    // A member with other tags may join between two tries.
    if (selection !== null)
      Object.defineProperty(options, 'excluded', { get: () => routers.selectionOf(route)?.excluded });
    return new Tries(options, performance.now());
  }

  private moment(): AgedMoment {
    const viewAgeMs = this.options.viewAgeMs();
    return { nowMs: performance.now(), viewAgeMs, isViewStale: viewAgeMs > this.options.limits.viewStaleMs };
  }
}

/**
 * Sticky routing goes by client address, because Socket.IO clients send no cookies by default. Behind a proxy, the
 * forwarded address is used.
 */
function affinityOf({ request: { headers, socket } }: RequestContext): Affinity {
  const [first = ''] = String(headers['x-forwarded-for'] ?? unmappedIp(socket.remoteAddress)).split(',', 1);
  return { key: first.trim().slice(0, 64) };
}

function isBodyKept({ route, request, upgrade }: RequestContext): boolean {
  if (route.retries === false || upgrade !== null || (route.retryOn === undefined && route.idempotent !== true))
    return false;
  const bytes = Number(request.headers['content-length']);
  return bytes > 0 && bytes <= KEPT_BODY_BYTES_MAX;
}

function outcomeOf(result: AttemptResult): Outcome {
  switch (result.kind) {
    case 'answered':
      return result.isWhole ? 'answered' : 'broken';
    case 'dropped':
    case 'upgraded':
      return 'answered';
    case 'no-room':
    case 'client-gone':
    case 'body-too-large':
      return 'abandoned';
    case 'called-off':
      return result.isFault ? 'unreachable' : 'abandoned';
    case 'failed':
      return result.wasSent ? 'broken' : 'unreachable';
  }
}
