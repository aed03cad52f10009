/** Feeds the real counting core with simulated work, as the agent does with real work. Its clock begins at 0. */
import { type Results, type Waiting, WAITING_ROUTES_MAX } from '@muster/contracts';
import {
  CountedTarget,
  CountedWork,
  Counter,
  type Failure as CountedFailure,
  selectReports,
  Statuses,
  TargetTable,
  Totals,
  type Waits,
} from '@muster/counting';
import { type Call, type Failure, isInTotals, isRequest, SIGHT, UNROUTED, type Work } from './work.js';

/** Holds what all work with one description has in common, so that each piece costs little. */
export interface Plan {
  readonly work: Work;
  readonly isInTotals: boolean;
  readonly failure: CountedFailure | undefined;
  readonly calls: readonly { readonly call: Call; readonly target: Target; readonly failure?: CountedFailure }[];
}

/** One piece of work. `stretch` multiplies all durations of its plan. */
export interface Piece {
  readonly plan: Plan;
  readonly client: number | undefined;
  readonly stretch: number;
  readonly endMs: number;
}

const NOT_FOUND = 404;
const BUSY_MS = 0.2;
const USAGE_EVERY_MS = 5000;
const WAITING_MS = 3000;

class CallsUnderWay implements Waits {
  startsMs: number[] = [];

  get count(): number {
    return this.startsMs.length;
  }

  olderThan(ageMs: number, nowMs: number): number {
    return this.startsMs.filter((startMs) => nowMs - startMs >= ageMs).length;
  }
}

class Target extends CountedTarget {
  override readonly atServer = new CallsUnderWay();
}

const withError = (failure: Failure, code = failure.code): CountedFailure => ({
  class: failure.class,
  code,
  error: failure.error === undefined ? undefined : failure,
});

export class Agent {
  readonly totals = new Totals();
  private readonly counter: Counter;
  private readonly targets = new TargetTable<Target>();
  private readonly statuses = new Statuses();
  private unmatched = 0;
  private usage = { atMs: -Infinity, n: 0 };

  constructor(usesKafka: boolean) {
    this.counter = new Counter(usesKafka ? { ...SIGHT, usesKafka: () => true } : SIGHT, 0);
  }

  plan(work: Work, nowMs: number): Plan {
    const { name, answer, calls = [] } = work;
    const failure = typeof answer === 'object' ? answer : undefined;
    // Only a request has a status. The code of other work is the class of its error.
    const code = failure?.code === '500' && !isRequest(name) ? (failure.error?.split(':')[0] ?? 'Error') : undefined;
    return {
      work,
      isInTotals: isInTotals(name),
      failure: failure && withError(failure, code),
      calls: calls.map((call) => ({
        call,
        target: this.findOrAddTarget(call.to, nowMs),
        ...(call.failure && { failure: withError(call.failure) }),
      })),
    };
  }

  /** Pieces must come in the order of their ends. */
  count(piece: Piece): void {
    const { routes, errors, flows } = this.counter;
    const { plan, endMs } = piece;
    const { name, answer, ms, met, reads, sends } = plan.work;
    const work = new CountedWork(endMs - piece.stretch * ms);
    work.client = piece.client;
    work.topic = reads;
    work.busyMs = BUSY_MS;
    this.countCalls(piece, work);
    if (met !== undefined) errors.addError({ ...met, error: met }, work, endMs);
    if (sends !== undefined) flows.addSent(sends, 1, work, endMs);
    if (plan.isInTotals)
      this.totals.observe(
        plan.failure ? 'failed' : 'succeeded',
        plan.failure && (Number(plan.failure.code) || undefined),
      );
    if (typeof answer !== 'number') return routes.count(name, endMs, work, { is: 'failed', failure: plan.failure! });
    this.statuses.add(answer);
    if (answer !== NOT_FOUND || (name !== UNROUTED && (routes.has(name) || !isRequest(name))))
      return routes.count(name, endMs, work, { is: 'succeeded', status: answer });
    this.unmatched += 1;
    routes.unmatched(work, endMs);
  }

  /** The totals are those of the latest `totals.takeErrorRate`. `underWay` lists the work that has not ended. */
  report(underWay: readonly Piece[], nowMs: number): Results {
    const { counter, targets, totals, statuses, unmatched } = this;
    const waiting = this.noteWaits(underWay, nowMs);
    counter.routes.keepBusiest(nowMs);
    targets.keepBusiest(nowMs);
    const calls = selectReports(targets.listReportable(nowMs).map((target) => target.report(nowMs)));
    const observed = { routes: counter.routes.report(nowMs), calls, callDurations: targets.durations.take(nowMs) };
    const counted = counter.takeResults({ ...observed, waiting }, nowMs);
    const results: Results = { count: 0, failed: 0, ...totals.totals(), ...statuses.totals(), unmatched, ...counted };
    const used = counter.routes.durations.totals();
    if (nowMs - this.usage.atMs < USAGE_EVERY_MS || used.n === this.usage.n) return results;
    this.usage = { atMs: nowMs, n: used.n };
    results.usage = { upMs: nowMs, ...used, cpuMs: used.busyMs, runQueueMs: 0, gcMs: 0 };
    return results;
  }

  private countCalls({ plan, stretch, endMs }: Piece, work: CountedWork): void {
    let atMs = work.startedMs;
    for (const { call, target, failure } of plan.calls) {
      const ms = stretch * call.ms;
      target.add(endMs, ms, failure);
      if (call.write !== undefined && failure === undefined)
        this.counter.errors.addWrite(call.to, call.write, work, endMs);
      const use = work.use(target)!;
      use.begin(atMs);
      use.end((atMs += ms));
      use.count += 1;
      use.serverMs += ms;
      use.hasRecovered = failure === undefined;
      use.failure = failure ?? use.failure;
      if (failure === undefined) use.noteSucceeded(call.write ?? '');
      else use.noteFailed(call.write ?? '', call.write !== undefined || call.isPost === true);
    }
  }

  /** Tells each target which calls wait for it, and returns the work that has waited long. */
  private noteWaits(underWay: readonly Piece[], nowMs: number): Waiting[] {
    for (const { atServer } of this.targets.list()) atServer.startsMs = [];
    const byRoute = new Map<string, Waiting>();
    for (const { plan, stretch, endMs } of underWay) {
      const { name: route, ms } = plan.work;
      const startMs = endMs - stretch * ms;
      const awaited = plan.calls.find(({ call }) => call.ms > ms / 2);
      awaited?.target.atServer.startsMs.push(startMs);
      if (nowMs - startMs < WAITING_MS) continue;
      const { n = 0, ms: longestMs = 0 } = byRoute.get(route) ?? {};
      const via = awaited?.call.to ?? '';
      byRoute.set(route, { route, via, n: n + 1, ms: Math.max(longestMs, Math.round(nowMs - startMs)) });
    }
    return [...byRoute.values()].slice(0, WAITING_ROUTES_MAX);
  }

  private findOrAddTarget(url: string, nowMs: number): Target {
    const [scheme = '', address = ''] = url.split('://');
    const known = this.targets.find(scheme, address);
    return known ?? this.targets.add(new Target(scheme, address, false, SIGHT.errors), nowMs);
  }
}
