/** A random fleet whose requests are played one by one, with retries, caches, fallbacks and time limits. */
import { deriveClientKey } from '@muster/counting';
import { createVisitors } from '../member/clients.js';
import { Member } from '../member/member.js';
import type { Call as MadeCall, Failure } from '../member/work.js';
import type { SeededRandom } from '../seeded-random.js';

export interface Result {
  readonly ms: number;
  readonly failure?: Failure | undefined;
}

export interface Database {
  readonly url: string;
  /** What every query gets instead of an answer. */
  fault?: Result | undefined;
}

export interface Call {
  readonly to: Route | Database;
  readonly attempts: number;
  readonly cachedShare: number;
  readonly hasFallback: boolean;
}

export interface Route {
  readonly service: Service;
  readonly name: string;
  readonly calls: Call[];
}

export interface Service {
  readonly name: string;
  readonly processes: Member[];
  readonly routes: Route[];
  /** `old` reports no calls and no routes. With `none` it is no member. */
  readonly agent: 'new' | 'old' | 'none';
  /** How it answers when one of its calls has failed. */
  readonly passOn: (failure: Failure) => Failure;
  /** Addresses that it cannot connect to. */
  readonly cutOff: Set<Service | Database>;
  fault?: ((route: Route, process: Member) => Result | undefined) | undefined;
}

const TIMEOUT_MS = 2000;
const ORDINARY = { share: 0.003, failure: { class: 'other', code: '500', error: 'Error: an ordinary error' } } as const;
const ABANDONED: Failure = { class: 'timeout', code: 'abandoned' };
const STYLES: readonly Service['passOn'][] = [
  ({ code }) => (code === 'timeout' ? { class: 'timeout', code: '504' } : { class: 'remote', code: '502' }),
  ({ class: failureClass, code, error }) => ({
    class: failureClass,
    code: '500',
    error: error ?? `Error: ${code === 'timeout' ? 'timeout exceeded' : `Request failed with status code ${code}`}`,
  }),
  () => ({ class: 'other', code: '500', error: 'AppError: the data could not be loaded' }),
  () => ({ class: 'other', code: '500' }),
];

const VISITORS = createVisitors('users', 3);
const TWO_HOURS_AGO = -7200;

export const startMember = (
  service: string,
  nodeId: string,
  tags: Record<string, string>,
  startedAt = TWO_HOURS_AGO,
): Member => new Member({ service, nodeId, tags, startedAt });
export const placeOf = (url: string): string => url.slice(url.indexOf('//') + 2);
export const refused = (url: string): Result => ({
  ms: 1,
  failure: { class: 'connect', code: 'ECONNREFUSED', error: `Error: connect ECONNREFUSED ${placeOf(url)}` },
});
export const targetOf = ({ to }: Call): Service | Database => ('url' in to ? to : to.service);

export class Fleet {
  readonly services: Service[] = [];
  readonly databases: Database[];
  second = 0;
  private readonly ofClients: SeededRandom;

  constructor(
    readonly random: SeededRandom,
    size: number,
    routesPerService = 3,
  ) {
    this.ofClients = random.fork('clients');
    this.databases = Array.from({ length: Math.ceil(size / 6) }, (_, at) => ({
      url: at % 3 === 2 ? `redis://cache${at}:6379` : `postgres://db${at}:5432`,
    }));
    while (this.services.length < size) this.services.push(this.serviceOf(`s${this.services.length}`, size));
    const all = this.services.flatMap((service, at) =>
      Array.from({ length: routesPerService }, (_, number) => {
        const route = { service, name: `GET /r${number}`, calls: [] };
        service.routes.push(route);
        // Routes call only those before them. One in ten is out of place, which makes cycles among services.
        return { route, place: random.chance(0.1) ? random.between(0, size) : at };
      }),
    );
    const routes: Route[] = all.sort((a, b) => a.place - b.place).map(({ route }) => route);
    for (const [at, route] of routes.entries())
      for (let left = random.nextInt(3); left > 0; left--) {
        const other = at > 0 && random.chance(0.65) ? routes[random.nextInt(at)] : undefined;
        const to = other === undefined || other.service === route.service ? this.pick(this.databases) : other;
        route.calls.push({
          to,
          attempts: random.chance(0.2) ? 3 : 1,
          cachedShare: random.chance(0.2) ? 0.7 : 0,
          hasFallback: random.chance(0.15),
        });
      }
  }

  pick<T>(all: readonly T[]): T {
    return all[this.random.nextInt(all.length)]!;
  }

  /** Each route gets two to four requests a second from outside. */
  step(): void {
    this.second += 1;
    for (const { routes } of this.services)
      for (const route of routes)
        for (let left = 2 + this.random.nextInt(3); left > 0; left--)
          this.serve(route, VISITORS(this.ofClients, this.second));
  }

  private serviceOf(name: string, size: number): Service {
    const { random } = this;
    const hosts = Array.from({ length: Math.max(4, size >> 1) }, (_, at) => `h${at}`);
    const processes = random
      .sample(hosts, 2 + random.nextInt(3))
      .map((host, at) => startMember(name, `${name}-${at}`, { host, version: '1' }));
    const agent = this.services.length < 3 || random.chance(0.9) ? 'new' : random.chance(0.5) ? 'old' : 'none';
    return { name, processes, routes: [], agent, passOn: this.pick(STYLES), cutOff: new Set() };
  }

  /** Through a load balancer, which leaves out the dead. */
  private serve(route: Route, client: number): Result {
    const { service, name } = route;
    const alive = service.processes.filter(({ isServing }) => isServing);
    if (alive.length === 0) return refused(`http://${service.name}:80`);
    const process = this.pick(alive);
    const calls: MadeCall[] = [];
    const { ms, failure } = service.fault?.(route, process) ?? this.handle(route, process, calls);
    process.finish({ name, ms, calls, answer: ms >= TIMEOUT_MS ? ABANDONED : (failure ?? 200) }, this.second, client);
    return { ms, failure: failure && { class: 'remote', code: failure.code } };
  }

  /** Adds each attempt to `made`. */
  private handle({ service, calls }: Route, process: Member, made: MadeCall[]): Result {
    let ms = 2;
    for (const call of calls) {
      let failure: Failure | undefined;
      for (
        let left = this.random.chance(call.cachedShare) ? 0 : call.attempts;
        left > 0;
        left = failure ? left - 1 : 0
      ) {
        const result = this.attempt(service, call, process);
        made.push(result);
        ms += result.ms;
        ({ failure } = result);
      }
      if (failure !== undefined && !call.hasFallback) return { ms, failure: service.passOn(failure) };
    }
    return { ms, failure: this.random.chance(ORDINARY.share) ? ORDINARY.failure : undefined };
  }

  private attempt(from: Service, call: Call, process: Member): MadeCall {
    const { to } = call;
    const url = 'url' in to ? to.url : `http://${to.service.name}:80`;
    const answer = from.cutOff.has(targetOf(call))
      ? refused(url)
      : 'url' in to
        ? (to.fault ?? { ms: 1 })
        : this.serve(to, deriveClientKey(process.record.nodeId));
    const result: Result =
      answer.ms >= TIMEOUT_MS ? { ms: TIMEOUT_MS, failure: { class: 'timeout', code: 'timeout' } } : answer;
    return { to: url, ...result };
  }
}
