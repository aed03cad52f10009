/** A simulated process, which counts its requests and calls as the agent does. */
import type { Beat, CallReport, FailureClass, Failures } from '@muster/contracts';
import type { Watched } from '@muster/problems';

export type Failure = Pick<Failures, 'code' | 'error'> & { readonly class: FailureClass };

export interface Result {
  readonly ms: number;
  readonly failure?: Failure | undefined;
}

export const START_UNIX_MS = 1_700_000_000_000;
const WINDOW_S = 10;
const SLOW_MS = 500;

class Window {
  total = 0;
  private readonly seconds: { second: number; n: number; ms: number; slow: number; failures: Failure[] }[] = [];
  private streak = { count: 0, from: 0 };
  private last: { readonly second: number; readonly failure: Failure } | undefined;

  add(second: number, { ms, failure }: Result): void {
    if (this.seconds.at(-1)?.second !== second) this.seconds.push({ second, n: 0, ms: 0, slow: 0, failures: [] });
    const bucket = this.seconds.at(-1)!;
    bucket.n += 1;
    bucket.ms += ms;
    if (failure === undefined) {
      bucket.slow += Number(ms >= SLOW_MS);
      this.streak.count = 0;
      return;
    }
    if (this.streak.count++ === 0) this.streak.from = second;
    this.total += 1;
    this.last = { second, failure };
    bucket.failures.push(failure);
  }

  figures(second: number): Omit<CallReport, 'to'> {
    const { seconds, streak, last } = this;
    while ((seconds[0]?.second ?? second) <= second - WINDOW_S) seconds.shift();
    let [n, ms, slow, failed] = [0, 0, 0, 0];
    for (const one of seconds) {
      n += one.n;
      ms += one.ms;
      slow += one.slow;
      failed += one.failures.length;
    }
    const figures: Omit<CallReport, 'to'> = { n, ms: ms / Math.max(1, n) };
    if (slow > 0) figures.slow = slow;
    if ((seconds.at(-1)?.second ?? second) <= second - 4) figures.old = true;
    if (last === undefined || failed + streak.count === 0) return figures;
    const kinds = [
      ...Map.groupBy(seconds.flatMap(({ failures }) => failures).reverse(), ({ code, error }) => code + error).values(),
    ];
    const failure = kinds.sort((a, b) => b.length - a.length)[0]?.[0] ?? last.failure;
    const streakMs = streak.count === 0 ? 0 : (second - streak.from) * 1000;
    figures.failures = { failed, streak: streak.count, streakMs, lastMs: (second - last.second) * 1000, ...failure };
    return figures;
  }
}

export class Process {
  record: Watched;
  isDead = false;
  private readonly calls = new Map<string, Window>();
  private readonly routes = new Map<string, Window>();
  private count = 0;
  private failed = 0;

  constructor(
    service: string,
    nodeId: string,
    tags: Record<string, string>,
    readonly startedSecond = -7200,
  ) {
    const place = {
      zone: 'default',
      httpUrl: `http://${nodeId}:80`,
      probeUrl: null,
      resources: { cores: 1, memoryBytes: 1 },
    };
    const changedAtUnixMs = START_UNIX_MS + startedSecond * 1000;
    this.record = {
      nodeId,
      service,
      tags,
      incarnation: 1,
      status: 'HEALTHY',
      reason: '',
      marks: [],
      changedAtUnixMs,
      index: 1,
      term: 1,
      ...place,
    };
  }

  called(to: string, second: number, result: Result): void {
    windowOf(this.calls, to).add(second, result);
  }

  answered(route: string, second: number, result: Result): void {
    windowOf(this.routes, route).add(second, result);
    this.count += 1;
    this.failed += Number(result.failure !== undefined);
  }

  /** A member that observes no routes sends only totals. */
  beat(second: number, isOld = false): Beat {
    const { count, failed } = this;
    const calls = isOld ? [] : Array.from(this.calls, ([to, window]) => ({ to, ...window.figures(second) }));
    const routes = [...(isOld ? [] : this.routes)].flatMap(([route, window]) => {
      const { n, failures } = window.figures(second);
      return failures === undefined ? [] : { route, n, failures, total: window.total };
    });
    const { nodeId, incarnation, service, zone, tags, resources, httpUrl, probeUrl } = this.record;
    const seq = second - this.startedSecond + 1;
    const results = { count, failed, status: 500, calls, routes };
    return {
      v: 1,
      nodeId,
      incarnation,
      service,
      zone,
      tags,
      resources,
      httpUrl,
      probeUrl,
      seq,
      sentMonoMs: 0,
      sentUnixMs: 0,
      intervalMs: 1000,
      state: 'running',
      mainLagMs: 0,
      vitals: VITALS,
      results,
    };
  }
}

const VITALS = { cpuProcess: 0, cpuHost: 0, memory: 0, eventLoopDelayMs: 0, errorRate: 0, checks: [] };

function windowOf(windows: Map<string, Window>, name: string): Window {
  if (!windows.has(name)) windows.set(name, new Window());
  return windows.get(name)!;
}
