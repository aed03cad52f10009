/** Draws the requests of a period as counts, gives each its fate by the faults, and lets the members count them. */
import { drawBackground } from '../member/background.js';
import { computeVisitedMean, createVisitors } from '../member/clients.js';
import type { Member } from '../member/member.js';
import { type Failure, UNROUTED, type Work } from '../member/work.js';
import type { SeededRandom } from '../seeded-random.js';
import type { Period } from '../week/calendar.js';
import { bug, REFUSED, TIMEOUT } from '../week/services.js';
import { type DatabaseCondition, type Fault, type Part, type Route, ROUTES, type Scene } from './sequence.js';

export type Faults = ReadonlyMap<Part, Fault>;

export interface Server {
  readonly member: Member;
  /** Each release moves the code down by a line. */
  readonly release: number;
  readonly isBad: boolean;
  readonly databaseUrl: string;
}

interface Query {
  readonly ms: number;
  readonly failure?: Failure;
}

const BILLING = { route: 'GET /invoices', perSecond: 2 };
const OWN_MS = 8;
const USUAL_QUERY: Query = { ms: 6 };
const rejectQuery = (kind: Failure['class'], code: string, message: string): Query => ({
  ms: 2,
  failure: { class: kind, code, error: `DatabaseError: ${message}` },
});
/** The classes and codes are those of the agent's `pg-errors.ts`. */
const QUERIES: Readonly<Record<DatabaseCondition, Query>> = {
  stopped: { ms: 1, failure: REFUSED },
  'read-only': rejectQuery('remote', '25006', 'cannot execute INSERT in a read-only transaction'),
  'full-disk': rejectQuery('remote', '53100', 'could not extend file: No space left on device'),
  'refused-login': rejectQuery('auth', '28P01', 'password authentication failed for user "shop"'),
  frozen: { ms: 3000, failure: { ...TIMEOUT, error: 'Error: Query read timeout' } },
  slow: { ms: 900 },
};

export class Requests {
  constructor(
    private readonly random: SeededRandom,
    private readonly faults: Faults,
    private readonly scene: Scene & { readonly seed: number },
  ) {}

  serveShop(servers: readonly Server[], period: Period): void {
    const { random, scene } = this;
    const visitors = createVisitors('shop', scene.perSecond);
    for (const route of ['checkout', 'search'] as const) {
      const mean = computeVisitedMean(`${scene.seed} ${route}`, scene.perSecond, period) / servers.length;
      for (const server of servers)
        for (const [work, count] of this.drawFates(server, route, random.poisson(mean)))
          server.member.receive(work, count, period, visitors);
    }
    const access = this.faults.get('access');
    for (const { work, count, clients } of drawBackground(scene.seed, period, random)) {
      const answer = access?.kind === 'refusal' && work.name !== UNROUTED ? access.status : work.answer;
      servers[random.nextInt(servers.length)]?.member.receive({ ...work, answer }, count, period, clients);
    }
  }

  serveBilling(member: Member, url: string, period: Period): void {
    const { route, perSecond } = BILLING;
    const count = this.random.poisson(perSecond * (period.until - period.from));
    member.receive(this.query(route, url, OWN_MS), count, period, createVisitors('billing', perSecond));
  }

  /** A request is refused first, then meets the bugs, and only then calls the database. */
  private drawFates({ release, isBad, databaseUrl }: Server, route: Route, total: number): [Work, number][] {
    const [access, version, own] = [this.faults.get('access'), this.faults.get('version'), this.faults.get(route)];
    const name = ROUTES[route];
    const fates: [Work, number][] = [];
    let left = total;
    const answer = (share: number, result: Work['answer']): void => {
      const count = this.random.binomial(left, share);
      left -= count;
      fates.push([{ name, answer: result, ms: OWN_MS }, count]);
    };
    const throwAt = (place: string): Failure => ({ ...bug(place), at: `${place} (${place}.js:${41 + release})` });
    if (access?.kind === 'refusal') answer(1, access.status);
    if (isBad && version?.kind === 'bad-version') answer(version.share, throwAt('session'));
    if (own?.kind === 'bug') answer(own.share, throwAt(own.place));
    if (this.scene.usualShare > 0) answer(this.scene.usualShare, throwAt('locale'));
    return [...fates, [this.query(name, databaseUrl, own?.kind === 'slow-route' ? own.ms : OWN_MS), left]];
  }

  private query(name: string, to: string, ownMs: number): Work {
    const fault = this.faults.get('database');
    const query = fault?.kind === 'database' ? QUERIES[fault.condition] : USUAL_QUERY;
    const { ms, failure } = query;
    const calls = [{ to, ...query }];
    return failure
      ? { name, answer: { ...failure, code: '500' }, ms, calls }
      : { name, answer: 200, ms: ms + ownMs, calls };
  }
}
