/**
 * Plays the requests of a mix on virtual time, through the router or through round robin. Both get the same requests at
 * the same times, and retry by the same rules, so only the choice of a member differs.
 */
import { type Candidate, type Choice, RetryBudget, Router, Tries } from '../src/index.js';
import type { ChooseRequest } from '../src/router-types.js';
import { type BadKind, type Behaviour, type Mix, type MixMember, seededFractions } from './mix.js';
import { seeded } from './traffic.js';

export interface Played {
  readonly goodCount: number;
  /** Good requests that were answered with 200 before the caller's deadline. */
  readonly completedCount: number;
  /** By member: the good requests that it got as their first attempt. */
  readonly goodByMember: readonly number[];
  /** The members that the router named as failing or slow at any time, by their number. */
  readonly named: ReadonlySet<number>;
}

interface Request {
  readonly arrivedMs: number;
  readonly isGood: boolean;
  readonly tries: Tries;
  /** Decides how long each attempt takes and whether it meets a fault. */
  readonly nextFraction: () => number;
}

/** A null status stands for a dropped connection. */
interface Reply {
  readonly status: number | null;
  readonly latencyMs: number;
}

const DEADLINE_MS = 2000;
const SLOW_FACTOR = 15;
const AT_ONCE_MS = 1;
const BAD_STATUS: Record<BadKind, number | null> = { error: 500, drop: null, 'not-found': 404, throttled: 429 };
const FAULT_STATUS: Record<Exclude<Behaviour, 'healthy' | 'slow'>, number | null> = {
  throttling: 429,
  refusing: 401,
  failing: 500,
  dropping: null,
};

/** Takes the members in turn, and skips those that the request has been tried on. */
class RoundRobin {
  private turn = 0;

  /** `observer` gets all results, and says when so many requests fail that retries for a status stop. */
  constructor(
    private readonly memberCount: number,
    private readonly observer: Router,
  ) {}

  get isFailing(): boolean {
    return this.observer.isFailing;
  }

  choose({ tried }: ChooseRequest): Choice {
    // A retry leaves the turn where it is, so that first attempts stay evenly spread.
    const first = tried.size === 0 ? this.turn++ : Number([...tried].at(-1));
    for (let step = 0; step < this.memberCount; step++) {
      const nodeId = String((first + step) % this.memberCount);
      if (!tried.has(nodeId)) return { kind: 'member', nodeId, incarnation: 1, tier: 'routable' };
    }
    return { kind: 'nobody', known: this.memberCount, tried: tried.size };
  }
}

export const playMix = (mix: Mix, balancer: 'router' | 'round-robin'): Played => new Play(mix, balancer).run();

class Play {
  private readonly router = new Router();
  /** In the order of time. */
  private readonly events: { readonly atMs: number; readonly happen: () => void }[] = [];
  private readonly goodByMember: number[];
  private readonly named = new Set<number>();
  private completedCount = 0;

  constructor(
    private readonly mix: Mix,
    private readonly balancer: 'router' | 'round-robin',
  ) {
    const facts = { incarnation: 1, status: 'HEALTHY', healthScore: 100, zone: 'a', marks: [] } as const;
    this.router.update(mix.members.map((_, index): Candidate => ({ ...facts, nodeId: String(index) })));
    this.goodByMember = mix.members.map(() => 0);
  }

  run(): Played {
    const { seed, members, requestCount, perSecond, badShare, postShare, retryOn } = this.mix;
    const nextFraction = seededFractions(seed + 1);
    const shared = {
      router: this.balancer === 'router' ? this.router : new RoundRobin(members.length, this.router),
      budget: new RetryBudget(),
      random: seeded(seed + 2),
      zone: null,
      policy: { retryOn },
    };
    let nowMs = 0;
    let goodCount = 0;
    for (let index = 0; index < requestCount; index++) {
      nowMs += (-Math.log(nextFraction()) * 1000) / perSecond;
      this.runEventsUntil(nowMs);
      const isGood = nextFraction() >= badShare;
      const tries = new Tries({ ...shared, method: nextFraction() < postShare ? 'POST' : 'GET' }, nowMs);
      if (isGood) goodCount += 1;
      this.attempt({ arrivedMs: nowMs, isGood, tries, nextFraction: seededFractions(nextFraction() * 2 ** 30) }, nowMs);
    }
    this.runEventsUntil(Number.POSITIVE_INFINITY);
    return { goodCount, completedCount: this.completedCount, goodByMember: this.goodByMember, named: this.named };
  }

  private attempt(request: Request, startedMs: number): void {
    const { tries, isGood } = request;
    const chosen = tries.next({ nowMs: startedMs, isViewStale: false });
    if (chosen === null) return;
    const { nodeId } = chosen;
    const index = Number(nodeId);
    if (isGood && tries.count === 1) this.goodByMember[index] = (this.goodByMember[index] ?? 0) + 1;
    const { status, latencyMs } = this.reply(this.mix.members[index] as MixMember, request);
    const nowMs = startedMs + latencyMs;
    const result = { nodeId, incarnation: 1, nowMs, status: status ?? undefined, isResent: tries.isResent };
    this.router.started(nodeId, startedMs);
    this.schedule(nowMs, () => {
      if (status !== null) this.router.responded({ ...result, latencyMs });
      const isRetried =
        status === null
          ? tries.mayGoOn({ wasSent: true, isBodyUsed: false }, nowMs)
          : tries.mayRepeat(status, false, { nowMs, isViewStale: false });
      this.router.finished({ ...result, outcome: status === null ? 'broken' : 'answered' });
      for (const finding of this.router.findings(nowMs)) this.named.add(Number(finding.nodeId));
      if (isRetried) this.attempt(request, nowMs);
      else if (status === 200 && nowMs - request.arrivedMs <= DEADLINE_MS) this.completedCount += 1;
    });
  }

  private reply({ behaviour, faultShare }: MixMember, { isGood, nextFraction }: Request): Reply {
    const usualMs = this.mix.latencyMs * (0.5 - Math.log(nextFraction()) / 2);
    const isAffected = nextFraction() < faultShare;
    if (!isGood) return { status: BAD_STATUS[this.mix.badKind], latencyMs: AT_ONCE_MS };
    if (behaviour === 'healthy' || !isAffected) return { status: 200, latencyMs: usualMs };
    if (behaviour === 'slow') return { status: 200, latencyMs: SLOW_FACTOR * usualMs };
    return { status: FAULT_STATUS[behaviour], latencyMs: AT_ONCE_MS };
  }

  private schedule(atMs: number, happen: () => void): void {
    this.events.splice(this.events.findLastIndex((event) => event.atMs <= atMs) + 1, 0, { atMs, happen });
  }

  private runEventsUntil(untilMs: number): void {
    while (this.events[0] !== undefined && this.events[0].atMs <= untilMs) this.events.shift()?.happen();
  }
}
