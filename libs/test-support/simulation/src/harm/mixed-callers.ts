/**
 * Plays services that clients call both directly and through `web`, and that share a database. It keeps the true number
 * of clients' requests that have failed. The fault lasts from second 0 until `repair`.
 */
import { createGroup, createVisitors } from '../member/clients.js';
import type { Call, Failure, Work } from '../member/work.js';
import type { SeededRandom } from '../seeded-random.js';
import type { Period } from '../week/calendar.js';
import { bug, REFUSED } from '../week/services.js';
import { Cluster } from './cluster.js';
import { Receiver } from './receiver.js';
import { drawMagnitude, generateSystem, pick } from './system.js';

const DATABASE = 'postgres://db:5432';
const PASSED_ON: Failure = { class: 'remote', code: '500' };
const CALM_SECONDS = 200;
const STEP_SECONDS = { calm: 10, close: 2 };
const CLOSE_SECONDS = 20;

interface Backend {
  readonly service: string;
  /** The rates of clients that call it themselves, and of those that ask `web` for it. */
  readonly directPerSecond: number;
  readonly throughWebPerSecond: number;
  /** How it fails, if it does. */
  readonly fault: 'database' | 'bug' | undefined;
  readonly share: number;
}

function drawBackends(random: SeededRandom): Backend[] {
  const kind = pick(random, ['database', 'database', 'one bug', 'bugs'] as const);
  return ['orders', 'stock', 'users'].slice(0, 1 + random.nextInt(3)).map((service, at) => ({
    service,
    directPerSecond: random.chance(0.25) ? 0 : drawMagnitude(random, 1, 10),
    throughWebPerSecond: drawMagnitude(random, 1, 10),
    fault: kind === 'database' ? kind : kind === 'bugs' || at === 0 ? 'bug' : undefined,
    share: kind === 'database' ? 1 : pick(random, [0.5, 1]),
  }));
}

export class MixedCallers {
  now = -CALM_SECONDS;
  /** Counts the requests of clients that have failed. */
  lost = 0;
  readonly receiver = new Receiver();
  readonly heard = this.receiver.heard;
  private readonly backends: readonly Backend[];
  /** `web` makes this many attempts at a call that keeps failing. */
  private readonly attempts: number;
  /** The rate of a route of `web` that uses the database itself. */
  private readonly ownPerSecond: number;
  private readonly cluster: Cluster;
  private repairedAt = Infinity;

  constructor(
    seed: number,
    private readonly random: SeededRandom,
  ) {
    this.backends = drawBackends(random);
    this.attempts = this.backends.every(({ share }) => share === 1) ? pick(random, [1, 1, 3]) : 1;
    this.ownPerSecond = pick(random, [0, drawMagnitude(random, 1, 10)]);
    const services = ['web', ...this.backends.map(({ service }) => service)];
    const hops = services.map((service) => ({ service, memberCount: pick(random, [1, 2]), hasHandlers: false }));
    this.cluster = new Cluster({ ...generateSystem(seed, random), hops, operations: [] }, this.now);
  }

  repair(): this {
    this.repairedAt = this.now;
    return this;
  }

  runUntil(second: number, isDone: () => boolean = () => false): this {
    while (this.now < second && !isDone()) {
      const step = { from: this.now, until: this.now + STEP_SECONDS[this.now < -CLOSE_SECONDS ? 'calm' : 'close'] };
      const isBroken = step.from >= 0 && step.from < this.repairedAt;
      for (const [at, backend] of this.backends.entries()) this.serveBackend(at + 1, backend, isBroken, step);
      const isOwnLost = isBroken && this.backends[0]?.fault === 'database';
      const ownCount = this.random.poisson(this.ownPerSecond * (step.until - step.from));
      const visitors = createVisitors('users', this.ownPerSecond);
      this.cluster.deal(0, workOf('GET /home', isOwnLost ? 'database' : undefined), ownCount, step, visitors);
      if (isOwnLost) this.lost += ownCount;
      this.cluster.sendHeartbeats(step);
      this.now = step.until;
      this.cluster.evaluate(this.now);
      this.receiver.listen(this.cluster.leader);
    }
    return this;
  }

  format(): string[] {
    const backends = this.backends.map(
      ({ service, directPerSecond, throughWebPerSecond, fault, share }) =>
        `  ${service}: ${directPerSecond} a second directly, ${throughWebPerSecond} through web${fault ? `; ${100 * share}% fail for a ${fault}` : ''}`,
    );
    const web = `web makes ${this.attempts} attempts, and uses the database itself ${this.ownPerSecond} times a second`;
    return [web, ...backends, ...this.receiver.format([{ second: this.repairedAt, text: '** repaired' }])];
  }

  private serveBackend(hop: number, backend: Backend, isBroken: boolean, step: Period): void {
    const { cluster, random } = this;
    const { service, directPerSecond, throughWebPerSecond } = backend;
    const draw = (perSecond: number, isLost: boolean): number => {
      const share = isBroken && backend.fault !== undefined ? backend.share : 0;
      return random.poisson(perSecond * (step.until - step.from) * (isLost ? share : 1 - share));
    };
    for (const isLost of [false, true]) {
      const [direct, throughWeb] = [draw(directPerSecond, isLost), draw(throughWebPerSecond, isLost)];
      const work = workOf(`GET /${service}`, isLost ? backend.fault : undefined);
      const attempts = isLost ? this.attempts : 1;
      const call: Call = { to: `muster://${service}`, ms: 6, failure: isLost ? PASSED_ON : undefined };
      const calls = Array.from({ length: attempts }, () => call);
      const ofWeb: Work = { name: `GET /api/${service}`, answer: isLost ? PASSED_ON : 200, ms: 8 * attempts, calls };
      cluster.deal(hop, work, direct, step, createVisitors('apps', directPerSecond));
      cluster.deal(hop, work, attempts * throughWeb, step, createGroup('web', 1));
      cluster.deal(0, ofWeb, throughWeb, step, createVisitors('users', throughWebPerSecond));
      if (isLost) this.lost += direct + throughWeb;
    }
  }
}

function workOf(name: string, fault: Backend['fault']): Work {
  const call: Call = { to: DATABASE, ms: 2, failure: fault === 'database' ? REFUSED : undefined };
  const answer = fault === undefined ? 200 : fault === 'bug' ? bug(name) : { ...REFUSED, code: '500' };
  return { name, answer, ms: 5, calls: [call] };
}
