/** Simulates services of one member each. Their routes answer at given rates, and the members report that as agents do. */
import type { Failures, Histogram, HurtClients, Results } from '@muster/contracts';
import { World } from './world.js';

/** Maps each HTTP status to the number of answers per second that have this status. */
export type Rates = Record<number, number> & {
  failure?: Partial<Failures>;
  /** A failed call takes this long. All other calls take 1 ms. */
  failedMs?: number;
  /** So many clients have lately been served. Without it, the member does not tell clients apart. */
  served?: number | undefined;
  /** The work that does not end well comes from so many clients in turn, and at most 128. */
  hurt?: number | undefined;
};

/** The name for requests that reach no route. */
export const NO_ROUTE = '';

/** Stands for the status of work whose outcome is not seen. */
export const UNSEEN = 0;

class Counter {
  readonly totals = { count: 0, failed: 0, unknown: 0, redirected: 0, refused: 0 };
  private status: number | undefined;
  private recent: { second: number; hasFailed: boolean }[] = [];
  private streak = { count: 0, from: 0 };
  private isInterrupted = false;
  private failedAt = 0;
  private taken = { failed: 0, refused: 0 };

  add(status: number, second: number): void {
    const hasFailed = status >= 500;
    this.totals.count += 1;
    if (status === UNSEEN) this.totals.unknown += 1;
    if (status >= 300) this.totals[hasFailed ? 'failed' : status >= 400 ? 'refused' : 'redirected'] += 1;
    if (status >= 300 && !hasFailed) this.status = status;
    this.recent.push({ second, hasFailed });
    if (status === UNSEEN) return void (this.isInterrupted = true);
    if (this.isInterrupted) [this.streak.count, this.isInterrupted] = [0, false];
    if (this.streak.count === 0) this.streak.from = second;
    this.streak.count = hasFailed ? this.streak.count + 1 : 0;
    if (hasFailed) this.failedAt = second;
  }

  window(now: number, failure: Rates['failure']): { n: number; failures?: Failures } {
    this.recent = this.recent.filter(({ second }) => second > now - 10);
    const [n, failed] = [this.recent.length, this.recent.filter(({ hasFailed }) => hasFailed).length];
    const { count: streak, from } = this.streak;
    const ages = { streakMs: streak && 1000 * (now - from), lastMs: 1000 * (now - this.failedAt) };
    return failed + streak === 0
      ? { n }
      : { n, failures: { failed, streak, ...ages, class: 'remote', code: '500', ...failure } };
  }

  /** Each client has a register of its own in the sketch. */
  takeHurt(of: string, clientCount: number): HurtClients[] {
    return (['failed', 'refused'] as const).flatMap((outcome) => {
      const [from, n] = [this.taken[outcome], this.totals[outcome] - this.taken[outcome]];
      const pairs = Array.from({ length: Math.min(n, clientCount) }, (_, at) => 32 * ((from + at) % clientCount) + 1);
      const sketch = pairs
        .map((pair) =>
          Buffer.from([pair >> 4, pair << 4])
            .toString('base64url')
            .slice(0, 2),
        )
        .join('');
      this.taken[outcome] += n;
      return n === 0 ? [] : { of, outcome, n, sketch };
    });
  }

  histogram(of: string, clients?: number): Histogram {
    const { count, ...rest } = this.totals;
    return { of, from: 4, n: String(count), ms: count, ...rest, status: this.status, clients };
  }
}

export class AnsweringWorld extends World {
  /** The current rates of answers, by the name of the service and then by route or call target. */
  readonly rates: Record<string, Record<string, Rates>> = {};
  /** Gives further results that the member of a service reports in that second. */
  moreResults: (second: number, service: string) => Partial<Results> = () => ({});
  private readonly counters = new Map<string, Counter>();
  private readonly restartedAt = new Map<string, number>();
  private second = 0;
  private seed = 1;

  constructor(services: Record<string, Record<string, Rates>>) {
    super();
    for (const [service, rates] of Object.entries(services)) {
      this.add(service, 1, { httpUrl: `http://${service}:80` });
      this.rates[service] = { ...rates };
    }
  }

  change(service: string, rates: Record<string, Rates>): void {
    Object.assign(this.rates[service]!, rates);
  }

  /** Counts the answers of a route since its process has started. */
  countAnswers(service: string, route: string): Readonly<Counter['totals']> | undefined {
    return this.counters.get(service + route)?.totals;
  }

  /** Replaces the process of a service by a new one. */
  restart(service: string): void {
    const { nodeId, incarnation } = this.members.get(`${service}-1`)!;
    this.set(nodeId, 'HEALTHY', undefined, { incarnation: incarnation + 1 });
    for (const name of Object.keys(this.rates[service]!)) this.counters.delete(service + name);
    this.restartedAt.set(service, this.second);
  }

  /** Advances virtual time. Each member sends one heartbeat in each step. */
  override run(seconds: number, stepSeconds = 1): void {
    for (let passed = 0; passed < seconds; passed += stepSeconds) {
      this.second += stepSeconds;
      for (const service of Object.keys(this.rates)) {
        const restartedAt = this.restartedAt.get(service);
        const age = restartedAt === undefined ? {} : { seq: Math.ceil((this.second - restartedAt) / stepSeconds) };
        const results = this.resultsOf(service, stepSeconds);
        this.report(`${service}-1`, { ...age, intervalMs: 1000 * stepSeconds, results });
      }
      super.run(stepSeconds, stepSeconds);
    }
  }

  private resultsOf(service: string, seconds: number): Results {
    const totals = { count: 0, failed: 0, unknown: 0, redirected: 0, refused: 0, unmatched: 0 };
    const lists: Required<Pick<Results, 'routes' | 'calls' | 'durations' | 'hurt'>> = {
      routes: [],
      calls: [],
      durations: [],
      hurt: [],
    };
    for (const [name, { failure, failedMs = 1, served, hurt, ...rates }] of Object.entries(this.rates[service]!)) {
      const counter = this.counters.get(service + name) ?? new Counter();
      this.counters.set(service + name, counter);
      this.arrive(counter, Object.entries(rates), seconds);
      const { n, failures } = counter.window(this.second, failure);
      if (name === NO_ROUTE) totals.unmatched = counter.totals.count;
      else if (this.second % 5 < seconds) lists.durations.push(counter.histogram(name, served));
      if (hurt !== undefined) lists.hurt.push(...counter.takeHurt(name, hurt));
      const ms = 1 + ((failedMs - 1) * (failures?.failed ?? 0)) / Math.max(1, n);
      if (name.includes('://')) lists.calls.push({ to: name, n, ms, failures });
      else {
        for (const field of ['count', 'failed', 'unknown', 'redirected', 'refused'] as const)
          totals[field] += counter.totals[field];
        if (failures) lists.routes.push({ route: name, n, failures });
      }
    }
    return { ...totals, ...lists, ...this.moreResults(this.second, service) };
  }

  /** Adds requests that arrive as a Poisson process. The random numbers come from Park and Miller's generator. */
  private arrive(counter: Counter, rates: [string, number][], seconds: number): void {
    const random = (): number => (this.seed = (this.seed * 48_271) % 2_147_483_647) / 2_147_483_647;
    const all = rates.reduce((sum, [, rate]) => sum + rate, 0);
    for (let at = -Math.log(random()) / all; at < seconds; at -= Math.log(random()) / all) {
      let rest = all * random();
      counter.add(Number(rates.find(([, rate]) => (rest -= rate) <= 0)?.[0]), this.second - seconds + at);
    }
  }
}
