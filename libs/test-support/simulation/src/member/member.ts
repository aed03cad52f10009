/** A simulated member, whose heartbeats come from the real counting core. All times are seconds of the simulation. */
import type { Beat } from '@muster/contracts';
import type { Watched } from '@muster/problems';
import type { SeededRandom } from '../seeded-random.js';
import { type Period, unixMsOf } from '../week/calendar.js';
import { Agent, type Piece, type Plan } from './agent.js';
import { type Clients, PROXY_KEY, type View } from './clients.js';
import { isRequest, type Work } from './work.js';

export interface MemberOptions {
  readonly service: string;
  readonly nodeId: string;
  readonly tags: Record<string, string>;
  readonly startedAt: number;
  /** Default: `each`. */
  readonly view?: View;
  readonly usesKafka?: boolean;
  /** The digests of the message patterns that it handles. */
  readonly subscriptions?: string;
  /** The time of second 0. Default: the start of the simulated week. */
  readonly originUnixMs?: number;
}

interface Arrivals {
  readonly plan: Plan;
  readonly clients: Clients | undefined;
  readonly isSpread: boolean;
  left: number;
}

const VITALS = { cpuProcess: 0.1, cpuHost: 0.2, memory: 0.3, eventLoopDelayMs: 2, checks: [] };
/** Quicker work ends in the step in which it arrives. */
const SLOW_MS = 500;
/** Durations lie around their mean in steps of the factor √2. Each step appears as often as it happens in 500. */
const STRETCHES = [20, 50, 90, 120, 100, 65, 35, 15, 4, 1].flatMap((count, at) =>
  Array.from({ length: count }, () => 2 ** ((at - 4) / 2)),
);

export class Member {
  record: Watched;
  isServing = true;
  hasIgnoredStop = false;
  readonly startedAt: number;
  private readonly agent: Agent;
  private arrivals: Arrivals[] = [];
  /** The work that ends last comes first. */
  private readonly underWay: Piece[] = [];
  private seq = 0;

  constructor(private readonly options: MemberOptions) {
    const { service, nodeId, tags, startedAt, usesKafka = false } = options;
    const atUnixMs = this.toUnixMs(startedAt);
    const place = { zone: 'default', httpUrl: `http://${nodeId}:80`, probeUrl: null };
    const state = { reason: '', marks: [], incarnation: atUnixMs, changedAtUnixMs: atUnixMs, index: 1, term: 1 };
    const resources = { cores: 1, memoryBytes: 1 };
    this.record = { nodeId, service, tags, status: 'HEALTHY', resources, ...place, ...state };
    this.startedAt = startedAt;
    this.agent = new Agent(usesKafka);
  }

  get version(): string {
    return this.record.tags['version'] ?? '';
  }

  get isGone(): boolean {
    return this.record.status === 'DOWN' || this.record.status === 'LEFT';
  }

  /** Counts one piece of work that ends at that time. */
  finish(work: Work, second: number, client?: number): void {
    const endMs = this.toOwnMs(second);
    this.agent.count({ plan: this.agent.plan(work, endMs), client, stretch: 1, endMs });
  }

  /** Takes work that arrives within the step that is played next. */
  receive(work: Work, count: number, step: Period, clients: Clients): void {
    if (count === 0) return;
    const plan = this.agent.plan(work, this.toOwnMs(step.from));
    // A failure takes a fixed time, because it often is a time limit.
    const isSpread = !plan.failure && !plan.calls.some(({ failure }) => failure);
    this.arrivals.push({ plan, clients: this.see(work, clients), isSpread, left: count });
  }

  /** Plays the work that was received, in random order and at random times, and returns the heartbeat after it. */
  play(step: Period, random: SeededRandom): Beat {
    const { arrivals, underWay, agent } = this;
    let second = step.from;
    for (let left = arrivals.reduce((sum, next) => sum + next.left, 0); left > 0; left--) {
      second += ((step.until - second) * 2 * random.next()) / (left + 1);
      const { plan, clients, isSpread } = takeArrival(arrivals, random.nextInt(left));
      const stretch = isSpread ? STRETCHES[random.nextInt(STRETCHES.length)]! : 1;
      const [nowMs, isSlow] = [this.toOwnMs(second), plan.work.ms >= SLOW_MS];
      const endMs = isSlow ? nowMs + stretch * plan.work.ms : nowMs;
      const piece = { plan, client: clients?.(random, second), stretch, endMs };
      this.finishUntil(nowMs);
      if (isSlow) underWay.splice(underWay.findLastIndex((other) => other.endMs > endMs) + 1, 0, piece);
      else agent.count(piece);
    }
    this.arrivals = [];
    return this.beat(step);
  }

  beat({ from, until }: Period, state: Beat['state'] = 'running'): Beat {
    const { nodeId, incarnation, service, zone, tags, resources, httpUrl, probeUrl } = this.record;
    const { agent, hasIgnoredStop } = this;
    const nowMs = this.toOwnMs(until);
    this.finishUntil(nowMs);
    const vitals = { ...VITALS, errorRate: agent.totals.takeErrorRate() };
    const results = agent.report(this.underWay, nowMs);
    if (this.options.subscriptions) results.subscriptions = this.options.subscriptions;
    const identity = { nodeId, incarnation, service, zone, tags, resources, httpUrl, probeUrl };
    const times = { sentMonoMs: nowMs, sentUnixMs: this.toUnixMs(until), intervalMs: 1000 * (until - from) };
    return { v: 1, ...identity, ...times, state, hasIgnoredStop, seq: ++this.seq, mainLagMs: 0, vitals, results };
  }

  private finishUntil(nowMs: number): void {
    const { underWay } = this;
    while (underWay.length > 0 && underWay.at(-1)!.endMs <= nowMs) this.agent.count(underWay.pop()!);
  }

  /** Of all messages, only a Kafka record has a key that tells its client. */
  private see({ name, reads }: Work, clients: Clients): Clients | undefined {
    const { view } = this.options;
    if (view === 'none' || (reads === undefined && !isRequest(name))) return undefined;
    return view === 'proxy' ? () => PROXY_KEY : clients;
  }

  private toOwnMs(second: number): number {
    return 1000 * (second - this.startedAt);
  }

  private toUnixMs(second: number): number {
    return (this.options.originUnixMs ?? unixMsOf(0)) + 1000 * second;
  }
}

/** `place` counts through all work that is left. */
function takeArrival(all: readonly Arrivals[], place: number): Arrivals {
  let at = 0;
  for (let before = all[0]!.left; before <= place; before += all[at]!.left) at += 1;
  all[at]!.left -= 1;
  return all[at]!;
}
