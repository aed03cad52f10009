/** Simulates members whose requests make calls, one by one in virtual time, and that report those calls as agents do. */
import type { Beat, CallReport, Failures, Histogram, Reason, Results } from '@muster/contracts';
import type { Watched } from '../src/index.js';
import { World } from './world.js';

/** Says how one call ends, and after how long. A call without a `failure` succeeds. */
export interface Outcome {
  readonly to: string;
  readonly ms: number;
  readonly failure?: Pick<Failures, 'class' | 'code'>;
  readonly step?: string;
}

export interface Behaviour {
  readonly perSecond: number;
  /** Returns the calls of one request, which run at the same time. The request fails if the last of them does. */
  readonly calls: (member: Watched) => readonly Outcome[];
  /** Returns the failure of a request that fails by itself. */
  readonly ownFailure?: (member: Watched) => Partial<Failures> | undefined;
  /** The status with which a request ends if its call fails. It is 500 by default. */
  readonly status?: number;
  /** Returns further fields of the member's heartbeat. */
  readonly beat?: (member: Watched) => Partial<Omit<Beat, 'results'>> & { results?: Partial<Results> };
  /** Returns further fields of the report on one target. */
  readonly details?: (to: string) => Partial<CallReport>;
}

interface Event {
  readonly startMs: number;
  readonly endMs: number;
  readonly failure?: Partial<Failures> | undefined;
  readonly step?: string | undefined;
}

export const ROUTE = 'GET /a';
const WINDOW_MS = 10_000;

/** Counts the requests of one route, or the calls to one target. */
class Tally {
  pending: Event[] = [];
  recent: Event[] = [];
  count = 0;
  failed = 0;
  ms = 0;
  private streak: Event[] = [];
  private readonly buckets = Array.from({ length: 48 }, () => 0);

  advance(nowMs: number): void {
    for (const event of this.pending.filter(({ endMs }) => endMs <= nowMs).sort((a, b) => a.endMs - b.endMs)) {
      this.recent.push(event);
      this.count += 1;
      this.ms += event.endMs - event.startMs;
      this.buckets[Math.max(0, Math.ceil(2 * Math.log2(4 * (event.endMs - event.startMs))))]! += 1;
      if (event.failure) this.failed += 1;
      if (event.failure) this.streak.push(event);
      else this.streak = [];
    }
    this.pending = this.pending.filter(({ endMs }) => endMs > nowMs);
    this.recent = this.recent.filter(({ endMs }) => endMs > nowMs - WINDOW_MS);
  }

  failures(nowMs: number): Failures | undefined {
    const failed = this.recent.filter(({ failure }) => failure);
    const last = failed.at(-1) ?? this.streak.at(-1);
    if (last === undefined) return undefined;
    const streakMs = nowMs - (this.streak[0]?.endMs ?? nowMs);
    const figures = { failed: failed.length, streak: this.streak.length, streakMs, lastMs: nowMs - last.endMs };
    return { code: '500', ...last.failure, ...figures };
  }

  report(to: string, nowMs: number): CallReport {
    const { recent, pending } = this;
    const waiting = pending.filter(({ startMs }) => nowMs - startMs >= 500);
    const slow = [...waiting, ...recent.filter((call) => !call.failure && call.endMs - call.startMs >= 500)];
    const overdue = waiting.filter(({ startMs }) => nowMs - startMs >= (to.startsWith('http') ? 30_000 : 5000));
    const failures = this.failures(nowMs);
    const step = (slow[0] ?? (failures && recent.findLast(({ failure }) => failure)))?.step;
    const ms = recent.reduce((sum, call) => sum + call.endMs - call.startMs, 0) / Math.max(1, recent.length);
    const isOld = nowMs - (recent.at(-1)?.endMs ?? nowMs) >= 4000;
    const optional = { failures, step, slow: slow.length, overdue: overdue.length, old: isOld };
    return { to, n: recent.length, ms, ...Object.fromEntries(Object.entries(optional).filter(([, value]) => value)) };
  }

  histogram(of: string): Histogram {
    return { of, from: 0, n: this.buckets.join(), ms: this.ms, failed: this.failed };
  }
}

class Process {
  age = 0;
  refused = 0;
  readonly requests = new Tally();
  readonly targets = new Map<string, Tally>();
  /** Calls that time out while the event loop stands still count apart, as in the agent. */
  readonly local = new Map<string, Tally>();

  begin({ calls, ownFailure, status = 500 }: Behaviour, member: Watched, startMs: number): void {
    const outcomes = calls(member);
    for (const { to, ms, failure, step } of outcomes) {
      const tallies = failure?.class === 'starved' ? this.local : this.targets;
      for (const byUrl of [this.targets, tallies]) if (!byUrl.has(to)) byUrl.set(to, new Tally());
      tallies.get(to)!.pending.push({ startMs, endMs: startMs + ms, failure, step });
    }
    const last = outcomes.at(-1);
    const isRefused = last?.failure !== undefined && status < 500;
    if (isRefused) this.refused += 1;
    const ofCall = last?.failure && !isRefused ? { class: last.failure.class, via: last.to } : undefined;
    const endMs = startMs + 1 + Math.max(0, ...outcomes.map(({ ms }) => ms));
    this.requests.pending.push({ startMs, endMs, failure: ofCall ?? ownFailure?.(member) });
  }

  results(behaviour: Behaviour, nowMs: number): Results {
    const { requests, refused } = this;
    for (const tally of [requests, ...this.targets.values(), ...this.local.values()]) tally.advance(nowMs);
    const { count, failed, ms } = requests;
    const failures = requests.failures(nowMs);
    const calls = Array.from(this.targets, ([to, tally]) => {
      const local = this.local.get(to);
      const localFailures = local?.recent.length ? local.failures(nowMs) : undefined;
      return {
        ...tally.report(to, nowMs),
        ...(localFailures && { local: { failures: localFailures } }),
        ...behaviour.details?.(to),
      };
    });
    const routes = failures ? [{ route: ROUTE, n: requests.recent.length, total: failed, failures }] : [];
    const results = { count, failed, refused, status: 500, calls, routes };
    if (++this.age % 5 !== 0) return results;
    const durations = [requests.histogram(ROUTE), ...Array.from(this.targets, ([to, tally]) => tally.histogram(to))];
    const usage = { upMs: 1000 * this.age, n: count, ms, busyMs: count, cpuMs: count, runQueueMs: 0, gcMs: 0 };
    return { ...results, durations, usage };
  }
}

export class CallingWorld extends World {
  /** The behaviour of the members of each service. */
  readonly behaviours: Record<string, Behaviour> = {};
  private readonly processes = new Map<string, Process>();

  constructor(private seed = 1) {
    super();
  }

  /** Returns the next random number between 0 and 1 from Park and Miller's generator. */
  readonly random = (): number => (this.seed = (this.seed * 48_271) % 2_147_483_647) / 2_147_483_647;

  change(service: string, behaviour: Partial<Behaviour>): void {
    this.behaviours[service] = { perSecond: 5, calls: () => [], ...this.behaviours[service], ...behaviour };
  }

  /** Starts members of a version, and lets the earlier members of the service leave unless `keepsOld` is true. */
  deploy(
    service: string,
    version: string,
    { count = 2, keepsOld = false, httpUrl = `http://${service}:80` } = {},
  ): void {
    const old = [...this.processes.keys()].filter((nodeId) => this.members.get(nodeId)?.service === service);
    this.change(service, {});
    for (const nodeId of this.add(service, count, { tags: { version }, httpUrl }))
      this.processes.set(nodeId, new Process());
    for (const nodeId of keepsOld ? [] : old) this.stop(nodeId, 'LEFT');
  }

  stop(nodeId: string, status: 'LEFT' | 'DOWN', reason?: Reason): void {
    this.set(nodeId, status, reason);
    this.processes.delete(nodeId);
    this.stopHeartbeats(nodeId);
  }

  /** Advances virtual time. Requests arrive as a Poisson process. */
  override run(seconds: number): void {
    for (let second = 0; second < seconds; second++) {
      for (const [nodeId, process] of this.processes) {
        const member = this.members.get(nodeId)!;
        const behaviour = this.behaviours[member.service]!;
        const gap = (): number => (-1000 * Math.log(this.random())) / behaviour.perSecond;
        for (let atMs = gap(); atMs < 1000; atMs += gap()) process.begin(behaviour, member, this.nowUnixMs + atMs);
        const results = process.results(behaviour, this.nowUnixMs + 1000);
        const more = behaviour.beat?.(member);
        this.report(nodeId, { seq: process.age, ...more, results: { ...results, ...more?.results } });
      }
      super.run(1);
    }
  }

  /** Every problem in every message so far, except closings. */
  get told() {
    return this.messages.flatMap(({ notifications }) =>
      notifications.flatMap(({ change, problem }) => (change === 'closed' ? [] : problem)),
    );
  }
}
