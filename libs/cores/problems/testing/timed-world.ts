/** Simulates members that do work, and that report the durations of this work as agents do. */
import type { Beat, Environment, Histogram, Usage } from '@muster/contracts';
import type { Watched } from '../src/index.js';
import { World } from './world.js';

/** One request, message or job. Its parts run one after another, so their durations add up. */
export interface Piece {
  route?: string;
  cpuMs?: number;
  gcMs?: number;
  runQueueMs?: number;
  /** The time that the work spends waiting for something that the agent does not observe. */
  idleMs?: number;
  calls?: { to: string; n: number; ms: number; poolMs?: number }[];
}

export interface Program {
  perSecond: number;
  piece: (nodeId: string, ageSeconds: number) => Piece;
  /** These fields replace the simulated values in the results that the member reports. */
  results?: Partial<Beat['results']>;
  /** The member sends these further fields in its heartbeats. */
  beat?: Partial<Beat>;
}

class Process {
  age = 0;
  private readonly usage: Usage = { upMs: 0, n: 0, ms: 0, busyMs: 0, cpuMs: 0, runQueueMs: 0, gcMs: 0 };
  private readonly routes = new Map<
    string,
    { counts: number[]; ms: number; busyMs: number; uses: Required<Histogram>['uses'] }
  >();
  private readonly changed = new Set<string>();
  private calls: { at: number; to: string; n: number; ms: number; poolMs: number }[] = [];

  add({ route = 'GET /a', cpuMs = 2, gcMs = 0, runQueueMs = 0, idleMs = 0, calls = [] }: Piece, factor: number): void {
    const own = this.routes.get(route) ?? { counts: Array.from({ length: 48 }, () => 0), ms: 0, busyMs: 0, uses: [] };
    const busyMs = cpuMs + gcMs + runQueueMs;
    let ms = busyMs + factor * idleMs;
    for (const { to, n, ms: eachMs, poolMs = 0 } of calls) {
      const use = own.uses.find((known) => known.to === to) ?? { n: 0, ms: 0, poolMs: 0 };
      const call = { at: this.age, to, n, ms: factor * n * eachMs, poolMs: factor * n * poolMs };
      own.uses = [
        ...own.uses.filter((known) => known !== use),
        { to, n: use.n + n, ms: use.ms + call.ms, poolMs: use.poolMs! + call.poolMs },
      ];
      this.calls.push(call);
      ms += call.ms + call.poolMs;
    }
    own.counts[Math.ceil(2 * Math.log2(4 * ms))]! += 1;
    this.routes.set(route, { ...own, ms: own.ms + ms, busyMs: own.busyMs + busyMs });
    this.changed.add(route);
    for (const [field, more] of Object.entries({ n: 1, ms, busyMs, cpuMs: cpuMs + gcMs, gcMs, runQueueMs }))
      this.usage[field as Exclude<keyof Usage, 'busiest'>] += more;
  }

  results(hasContext: boolean) {
    this.calls = this.calls.filter(({ at }) => at > this.age - 10);
    const calls = Array.from(
      Map.groupBy(this.calls, ({ to }) => to),
      ([to, own]) => {
        const sum = (field: 'n' | 'ms' | 'poolMs') => own.reduce((total, call) => total + call[field], 0);
        return { to, n: sum('n'), ms: sum('ms') / sum('n'), poolMs: sum('poolMs') / sum('n') };
      },
    );
    const results = { count: this.usage.n, failed: 0, calls };
    if (this.age++ % 5 !== 0 || this.changed.size === 0) return results;
    const durations = [...this.changed].slice(0, 6).map((of): Histogram => {
      const { counts, uses, ...rest } = this.routes.get(of)!;
      this.changed.delete(of);
      return { of, from: 0, n: counts.join(), ...rest, ...(hasContext && { uses }) };
    });
    return { ...results, durations, usage: { ...this.usage, upMs: 1000 * this.age } };
  }
}

export class TimedWorld extends World {
  /** The programs that members run, by node id or service name. A program for a node id overrides that of the member's service. */
  readonly programs: Record<string, Program> = {};
  /** The environment that each process reports if it starts from now on. */
  environment: Environment | undefined;
  private readonly processes = new Map<string, Process>();

  constructor(
    private readonly hasContext = true,
    private seed = 1,
  ) {
    super();
  }

  /** Returns the next random number between 0 and 1 from Park and Miller's generator. */
  readonly random = (): number => (this.seed = (this.seed * 48_271) % 2_147_483_647) / 2_147_483_647;

  start(service: string, count: number, more: Partial<Watched> = {}): void {
    for (const nodeId of this.add(service, count, more)) this.processes.set(nodeId, new Process());
  }

  stop(nodeId: string, status: 'LEFT' | 'DOWN' = 'LEFT'): void {
    this.set(nodeId, status);
    this.processes.delete(nodeId);
  }

  /** Advances virtual time. Work arrives as a Poisson process, and each wait varies by up to 30%. */
  override run(seconds: number): void {
    const gap = (): number => -Math.log(this.random());
    for (let second = 0; second < seconds; second++) {
      for (const [nodeId, process] of this.processes) {
        const { perSecond, piece, results, beat } =
          this.programs[nodeId] ?? this.programs[this.members.get(nodeId)!.service]!;
        for (let at = gap(); at < perSecond; at += gap())
          process.add(piece(nodeId, process.age), 0.7 + 0.6 * this.random());
        this.report(nodeId, {
          results: { ...process.results(this.hasContext), ...results },
          ...beat,
          seq: process.age,
          environment: process.age === 1 ? this.environment : undefined,
        });
      }
      super.run(1);
    }
  }
}
