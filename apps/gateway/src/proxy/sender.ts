/**
 * Sends one request to members until one answers, as far as retrying is safe. The router chooses the member and
 * `retryVerdict` decides on retries; this file does the I/O.
 */
import type { Brake, Logger, MemberStatusView } from '@muster/contracts';
import {
  type Choice,
  type Outcome,
  type Random,
  retryVerdict,
  type Tier,
  TIERS,
  PendingAttempts,
} from '@muster/routing';
import type { buildConnector } from 'undici';
import { type Attempt, attempt, type AttemptResult } from './attempt.js';
import { Experiences } from './experiences.js';
import type { Passage } from './passage.js';
import { type PoolLimits, Pools } from './pools.js';
import type { ProxyMetrics } from './proxy-metrics.js';
import { type Reachable, type ServiceLook, type ServiceRoute, ServiceRouters } from './service-routers.js';
import { type OnWay, wayOf } from './way.js';

export interface SenderLimits extends PoolLimits {
  readonly viewStaleMs: number;
  readonly doubtTimeoutMs: number;
}

export interface SenderOptions {
  readonly limits: SenderLimits;
  /** How to connect to members; see `connectorFor`. */
  readonly connect?: buildConnector.connector;
  /** Zone of this gateway; members in it are preferred. */
  readonly zone: string;
  /** Only programs of this machine reach the gateway. */
  readonly isLocal: boolean;
  /** Time since the view was last confirmed. Milliseconds. */
  readonly viewAgeMs: () => number;
  /** Reports whether an attempt could connect to its member. */
  readonly onWay?: OnWay;
  readonly logger: Logger;
}

/** What became of a request. `upgraded` and `body-too-large` leave it to the caller to tell the client. */
export type Sent =
  | Extract<AttemptResult, { kind: 'answered' | 'client-gone' | 'body-too-large' }>
  | (Extract<AttemptResult, { kind: 'upgraded' }> & { readonly member: Reachable; readonly tier: Tier })
  /** No member answered. `wasSent`: the last one tried may have acted on the request. */
  | { readonly kind: 'unanswered'; readonly wasSent: boolean; readonly isTimeout: boolean; readonly fault: string };

/** Interval of the check for stalled members. Milliseconds. */
const LOOK_MS = 100;
/** A longer gap between two checks means that this event loop was busy. Milliseconds. */
const LATE_MS = 200;
/** Maximum number of members tried per request. */
const ATTEMPTS_MAX = 4;

const random: Random = { nextInt: (bound) => Math.floor(Math.random() * bound) };

export class Sender {
  readonly experiences = new Experiences();
  private readonly pools: Pools;
  private readonly routers: ServiceRouters;
  private readonly waiting = new PendingAttempts();
  private lookout: NodeJS.Timeout | null = null;
  private lookedMs = performance.now();
  private doubtsItselfUntilMs = 0;

  constructor(
    private readonly options: SenderOptions,
    private readonly metrics: () => ProxyMetrics,
  ) {
    this.pools = new Pools(options.limits, options.connect);
    this.routers = new ServiceRouters(options.isLocal, options.limits.doubtTimeoutMs);
  }

  update(members: readonly MemberStatusView[], brakes: readonly Brake[]): void {
    const braked = new Set(brakes.flatMap(({ nodeIds }) => nodeIds));
    this.routers.update(members, braked);
    const memberOf = (nodeId: string): Reachable | null => this.routers.member(nodeId);
    this.pools.keepOnly(memberOf);
    this.experiences.keepOnly(memberOf);
    this.waiting.update(members, braked);
  }

  /** Whether members of the service open it by a tag. */
  isOpen(service: string): boolean {
    return this.routers.isOpen(service);
  }

  whyClosed(service: string): ReturnType<ServiceRouters['whyClosed']> {
    return this.routers.whyClosed(service);
  }

  /** Makes the members of a service known before the first request to it. */
  know(service: string): void {
    this.routers.of(service);
  }

  look(nowMs: number): readonly ServiceLook[] {
    return this.routers.look(nowMs);
  }

  ejected(nowMs: number): ReadonlyMap<string, number> {
    return this.routers.ejected(nowMs);
  }

  async close(): Promise<void> {
    this.stopLooking();
    await this.pools.close();
  }

  /** Counts a long-lived connection to a member as opened (1) or closed (-1). */
  lasting({ service, nodeId, incarnation }: Reachable, change: 1 | -1): void {
    this.routers.of(service).router.lasting({ nodeId, incarnation }, change);
  }

  async send(passage: Passage): Promise<Sent> {
    const { request, bodyUse, tried } = passage;
    const { service } = passage.route;
    const { router, budget } = this.routers.of(service);
    let nowMs = performance.now();
    budget.request(nowMs);
    let last: Sent & { kind: 'unanswered' } = { kind: 'unanswered', fault: '', isTimeout: false, wasSent: false };
    while (tried.size < ATTEMPTS_MAX) {
      const choice = this.choose(passage, nowMs);
      const member = choice.kind === 'member' ? this.routers.member(choice.nodeId) : null;
      if (choice.kind === 'nobody' || member === null) break;
      if (choice.tier !== 'routable') this.metrics().lastResort.inc({ service, tier: choice.tier });
      tried.add(choice.nodeId);
      router.started(choice.nodeId, nowMs);
      const running = this.tryMember(passage, member, choice.tier, nowMs);
      const release = this.watch(passage, running, choice, nowMs);
      const result = await running.result;
      release();
      nowMs = performance.now();
      router.finished({ nodeId: choice.nodeId, incarnation: choice.incarnation, outcome: outcomeOf(result), nowMs });
      const kind = this.experiences.note(member, result, Date.now());
      if (kind !== null) this.metrics().faults.inc({ service, kind });
      const way = wayOf(result);
      if (way !== null) this.options.onWay?.(choice, way);
      if (result.kind === 'upgraded') return { ...result, member, tier: choice.tier };
      if (result.kind !== 'failed' && result.kind !== 'called-off') return result;
      last = {
        kind: 'unanswered',
        isTimeout: result.kind === 'called-off' || result.isTimeout,
        wasSent: result.wasSent,
        fault: `${choice.nodeId}: ${result.fault}`,
      };
      this.options.logger.debug(
        { service, nodeId: choice.nodeId, fault: result.fault, wasSent: result.wasSent },
        'a member did not answer',
      );
      if (result.kind === 'called-off') {
        this.metrics().retries.inc({ service, reason: 'called-off' });
        continue;
      }
      const verdict = retryVerdict(request.method ?? '', { wasSent: result.wasSent, isBodyUsed: bodyUse.isUsed });
      const isAllowed = verdict === 'free' || (verdict === 'budget' && budget.takeRetry(nowMs));
      if (!isAllowed) {
        if (verdict === 'budget') this.metrics().retriesDenied.inc({ service });
        break;
      }
      this.metrics().retries.inc({ service, reason: verdict === 'free' ? 'not-sent' : 'sent' });
    }
    return last;
  }

  private tryMember(passage: Passage, member: Reachable, tier: Tier, startedMs: number): Attempt {
    const { nodeId, incarnation } = member;
    const { router } = this.routers.of(passage.route.service);
    const onHead = (): void => {
      const nowMs = performance.now();
      router.heard({ nodeId, incarnation, nowMs, latencyMs: nowMs - startedMs });
    };
    return attempt({ passage, dispatcher: this.pools.of(member), member: { nodeId, tier }, onHead });
  }

  /**
   * Cancels the attempt if its member becomes doubtful and the request is better tried elsewhere. Returns a function
   * that stops watching.
   */
  private watch(
    passage: Passage,
    running: Attempt,
    { nodeId, tier }: { readonly nodeId: string; readonly tier: Tier },
    startedMs: number,
  ): () => void {
    const release = this.waiting.enlist(nodeId, (doubt) => {
      if (this.mayCallOff(passage, running, TIERS.indexOf('suspect') - 1)) running.callOff(doubt);
    });
    if (this.lookout === null) this.lookedMs = startedMs;
    this.lookout ??= setInterval(() => this.lookForStalled(), LOOK_MS).unref();
    if (tier === 'routable') return release;
    const { doubtTimeoutMs } = this.options.limits;
    const patience = setTimeout(() => {
      if (this.mayCallOff(passage, running, TIERS.indexOf(tier)))
        running.callOff({ isFault: true, fault: `no answer for ${doubtTimeoutMs} ms` });
    }, doubtTimeoutMs);
    return () => {
      release();
      clearTimeout(patience);
    };
  }

  /**
   * One timer serves all pending attempts, since most finish before it fires. If it fires late, this process was
   * stalled and may have unread responses, so silence is ignored for a while.
   */
  private lookForStalled(): void {
    const nowMs = performance.now();
    if (nowMs - this.lookedMs > LATE_MS) this.doubtsItselfUntilMs = nowMs + this.options.limits.doubtTimeoutMs;
    this.lookedMs = nowMs;
    if (this.waiting.isEmpty) return this.stopLooking();
    if (nowMs < this.doubtsItselfUntilMs) return;
    const fault = 'it accepts requests but no longer answers them';
    for (const nodeId of this.routers.stalled(nowMs)) this.waiting.callOff(nodeId, { isFault: true, fault });
  }

  private stopLooking(): void {
    if (this.lookout !== null) clearInterval(this.lookout);
    this.lookout = null;
  }

  /**
   * True if a retry is safe and a member of the given tier or better is left. Charges the retry budget unless the retry
   * is free.
   */
  private mayCallOff(passage: Passage, running: Attempt, tierIndexMax: number): boolean {
    if (!running.isWaiting || passage.tried.size >= ATTEMPTS_MAX) return false;
    const verdict = retryVerdict(passage.request.method ?? '', {
      wasSent: running.wasSent,
      isBodyUsed: passage.bodyUse.isUsed,
    });
    if (verdict === 'never') return false;
    const next = this.choose(passage, performance.now());
    if (next.kind === 'nobody' || TIERS.indexOf(next.tier) > tierIndexMax) return false;
    return verdict === 'free' || this.routers.of(passage.route.service).budget.takeRetry(performance.now());
  }

  private choose({ route, tried, upgrade }: Passage, nowMs: number): Choice {
    const isViewStale = this.options.viewAgeMs() > this.options.limits.viewStaleMs;
    const service = this.routers.of(route.service);
    return service.router.choose(
      {
        nowMs,
        zone: this.options.zone,
        tried: leftOut(route.byTag === true, service, tried),
        isViewStale,
        isLasting: upgrade !== null,
      },
      random,
    );
  }
}

function leftOut(isByTag: boolean, { closed }: ServiceRoute, tried: ReadonlySet<string>): ReadonlySet<string> {
  if (!isByTag || closed.size === 0) return tried;
  return tried.size === 0 ? closed : new Set([...closed, ...tried]);
}

function outcomeOf(result: AttemptResult): Outcome {
  switch (result.kind) {
    case 'answered':
      return result.isWhole ? 'answered' : 'unreachable';
    case 'upgraded':
      return 'answered';
    case 'client-gone':
    case 'body-too-large':
      return 'abandoned';
    case 'called-off':
      return result.isFault ? 'unreachable' : 'abandoned';
    case 'failed':
      return 'unreachable';
  }
}
