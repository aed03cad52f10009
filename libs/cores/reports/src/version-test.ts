/**
 * Whether a new version fails more often than the old one, by a sequential test that may be read at any time.
 *
 * If both are alike, a failure belongs to the new version with the probability p, its share of the requests. The
 * likelihood ratio against "r times as often" is then a martingale, and ever reaches 100 in 1 % of rollouts at most
 * (Ville's inequality). It must do so whichever member is left out, so one sick member blames no version.
 */
import { BLAMED_FROM, GAIN_MAX, RECOVERED_FROM } from './policy.js';

/** Requests, and their failures by route. */
export interface Counts {
  n: number;
  readonly failed: Map<string, number>;
}

export interface Tally {
  readonly count: number;
  readonly failed: number;
}

export interface Blame {
  /** `ALL_ROUTES` if no single route stands out. */
  readonly route: string;
  readonly own: Tally;
  readonly previous: Tally;
}

export const ALL_ROUTES = '';
const RATIOS = [2, 5, 20];
const ROUTES_MAX = 16;
/** The weights of all routes together and of the single ones add up to 1. */
const WEIGHTS = { all: 1 / 2, route: 1 / 2 / ROUTES_MAX };
const MEMBERS_MAX = 100;
const NOBODY = '';

export const noCounts = (): Counts => ({ n: 0, failed: new Map() });

export function addTo(sum: Counts, { n, failed }: Counts): Counts {
  sum.n += n;
  for (const [route, count] of failed)
    if (sum.failed.size <= ROUTES_MAX || sum.failed.has(route)) sum.failed.set(route, failedIn(sum, route) + count);
  return sum;
}

const failedIn = (counts: Counts | undefined, route: string): number => counts?.failed.get(route) ?? 0;
const tallyOf = (counts: Counts, route: string): Tally => ({ count: counts.n, failed: failedIn(counts, route) });

/** By route: the logarithm of the ratio, for each of `RATIOS`. */
type Evidence = Map<string, readonly number[]>;

export class VersionTest {
  /** By the member that is left out. */
  private readonly evidence = new Map<string, Evidence>([[NOBODY, new Map()]]);
  private readonly own = noCounts();
  private readonly previous = noCounts();
  private blamed: Blame | null = null;
  private recovery = 0;

  get blame(): Blame | null {
    if (this.blamed === null || this.recovery >= RECOVERED_FROM) return null;
    const { route } = this.blamed;
    return { route, own: tallyOf(this.own, route), previous: tallyOf(this.previous, route) };
  }

  /** One interval: the counts of each new member, and those of the old version if there are any. */
  take(members: ReadonlyMap<string, Counts>, old: Counts | undefined): void {
    for (const nodeId of members.keys())
      if (!this.evidence.has(nodeId) && this.evidence.size <= MEMBERS_MAX)
        this.evidence.set(nodeId, new Map(this.evidence.get(NOBODY)));
    const all = noCounts();
    for (const [nodeId, counts] of members) if (this.evidence.has(nodeId)) addTo(all, counts);
    addTo(this.own, all);
    if (old !== undefined) addTo(this.previous, old);
    if (this.blamed !== null) return this.watchRecovery(this.blamed, all);
    if (old === undefined || all.failed.size + old.failed.size === 0) return;
    for (const [nodeId, evidence] of this.evidence) weigh(evidence, all, members.get(nodeId), old);
    if ([...this.evidence.values()].every((evidence) => strengthOf(evidence) >= BLAMED_FROM))
      this.blamed = this.worst();
  }

  /** The route that has most of the additional failures. */
  private worst(): Blame {
    const { own, previous } = this;
    const excessOf = (route: string): number => failedIn(own, route) / own.n - failedIn(previous, route) / previous.n;
    const [first = ALL_ROUTES] = [...own.failed.keys()]
      .filter((one) => one !== ALL_ROUTES)
      .sort((a, b) => excessOf(b) - excessOf(a));
    const route = excessOf(first) > 0.6 * excessOf(ALL_ROUTES) ? first : ALL_ROUTES;
    return { route, own: tallyOf(own, route), previous: tallyOf(previous, route) };
  }

  private watchRecovery({ route, own, previous }: Blame, now: Counts): void {
    const bad = own.failed / own.count;
    const good = Math.min(bad / 2, (previous.failed + 0.5) / previous.count);
    if (this.recovery < RECOVERED_FROM)
      this.recovery = Math.max(0, this.recovery + now.n * (bad - good) - failedIn(now, route) * Math.log(bad / good));
  }
}

function weigh(evidence: Evidence, all: Counts, leftOut: Counts | undefined, old: Counts): void {
  const n = all.n - (leftOut?.n ?? 0);
  if (n === 0) return;
  const p = n / (n + old.n);
  for (const route of new Set([...all.failed.keys(), ...old.failed.keys()])) {
    const before = evidence.get(route);
    if (before === undefined && evidence.size > ROUTES_MAX) continue;
    const failed = failedIn(all, route) - failedIn(leftOut, route);
    const gainOf = (r: number): number =>
      failed * Math.log(r) - (failed + failedIn(old, route)) * Math.log(r * p + 1 - p);
    evidence.set(
      route,
      RATIOS.map((r, at) => (before?.[at] ?? 0) + Math.min(GAIN_MAX, gainOf(r))),
    );
  }
}

function strengthOf(evidence: Evidence): number {
  let sum = 0;
  for (const [route, logs] of evidence)
    for (const log of logs)
      sum += ((route === ALL_ROUTES ? WEIGHTS.all : WEIGHTS.route) * Math.exp(log)) / RATIOS.length;
  return sum;
}
