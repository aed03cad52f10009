/** Draws the requests of a period as counts, gives each its fate by the faults, and lets the agents count them. */
import type { SeededRandom } from '../seeded-random.js';
import type { Period } from '../week/calendar.js';
import type { Batch, Member } from '../week/member.js';
import { type Answer, bug, type Failure, REFUSED, TIMEOUT } from '../week/services.js';
import type { DatabaseCondition, Fault, Part, Route } from './sequence.js';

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

const OWN_MS = 8;
const USUAL_QUERY: Query = { ms: 6 };
const rejectQuery = (kind: string, code: string, message: string): Query => ({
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

const makeBatch = (count: number, ms: number, answer: Answer = 200, uses: Batch['uses'] = []): Batch => ({
  count,
  ms,
  answer,
  uses,
  isHarmed: false,
});

export class Requests {
  private period: Period = { from: 0, until: 0 };
  /** Work counts when it ends. */
  private pending: { readonly endsAt: number; readonly count: () => void }[] = [];

  constructor(
    private readonly random: SeededRandom,
    private readonly faults: Faults,
    private readonly usualShare: number,
  ) {}

  begin(period: Period): void {
    this.period = period;
    for (const { endsAt, count } of this.pending) if (endsAt <= period.until) count();
    this.pending = this.pending.filter(({ endsAt }) => endsAt > period.until);
  }

  /** A request is refused first, then meets the bugs, and only then calls the database. */
  serveShop(server: Server, route: Route, name: string, perSecond: number): void {
    const { member, release, isBad, databaseUrl } = server;
    const [access, version, own] = [this.faults.get('access'), this.faults.get('version'), this.faults.get(route)];
    let left = this.drawCount(perSecond);
    const answer = (share: number, result: Answer): void => {
      const count = this.random.binomial(left, share);
      left -= count;
      if (count > 0) member.worked(name, makeBatch(count, OWN_MS, result), this.period.until);
    };
    const throwAt = (place: string): Failure => ({ ...bug(place), at: `${place} (${place}.js:${41 + release})` });
    if (access?.kind === 'refusal') answer(1, access.status);
    if (isBad && version?.kind === 'bad-version') answer(version.share, throwAt('session'));
    if (own?.kind === 'bug') answer(own.share, throwAt(own.place));
    if (this.usualShare > 0) answer(this.usualShare, throwAt('locale'));
    this.query(member, name, databaseUrl, makeBatch(left, own?.kind === 'slow-route' ? own.ms : OWN_MS));
  }

  serveBilling(member: Member, work: { readonly route: string; readonly perSecond: number }, url: string): void {
    this.query(member, work.route, url, makeBatch(this.drawCount(work.perSecond), OWN_MS));
  }

  private drawCount(perSecond: number): number {
    return this.random.poisson(perSecond * (this.period.until - this.period.from));
  }

  private query(member: Member, name: string, to: string, { count, ms: ownMs }: Batch): void {
    if (count === 0) return;
    const fault = this.faults.get('database');
    const { ms, failure } = fault?.kind === 'database' ? QUERIES[fault.condition] : USUAL_QUERY;
    const answer = failure && { ...failure, code: '500', via: to };
    const work = makeBatch(count, failure ? ms : ms + ownMs, answer, [{ to, ms }]);
    this.countAfter(ms, () => member.called(to, makeBatch(count, ms, failure), this.period.until));
    this.countAfter(work.ms, () => member.worked(name, work, this.period.until));
  }

  private countAfter(ms: number, count: () => void): void {
    const endsAt = this.period.from + ms / 1000;
    if (endsAt <= this.period.until) count();
    else this.pending.push({ endsAt, count });
  }
}
