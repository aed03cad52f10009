/**
 * This file decides whether a new version fails more often than the old version. It uses a sequential test, whose
 * result may be read at any time.
 *
 * If both versions are equally good, the chance that a failure belongs to the new version equals the new version's
 * share of the requests. The test multiplies up a likelihood ratio for the alternative that the new version fails
 * 2, 5 or 20 times as often. For equal versions that ratio is a martingale, so it reaches 100 in at most 1% of
 * rollouts (Ville's inequality). The ratio must reach 100 whichever member is left out, so that one sick member
 * cannot get a version blamed.
 */
import type { Tally } from '../learning/chance.js';
import { BLAMED_FROM, EVIDENCE_MIN, GAIN_MAX, SHARE_CHANGED_FROM } from '../policy/index.js';

/** Holds a number of requests (`n`), and how many of those requests failed on each route. */
export interface Counts {
  n: number;
  readonly failed: Map<string, number>;
}

/** A blame is the finding that the new version (`own`) fails more often than the old version (`previous`). */
export interface Blame {
  /** This route has most of the additional failures. The value is `ALL_ROUTES` if no single route stands out. */
  readonly route: string;
  readonly own: Tally;
  readonly previous: Tally;
}

/** Maps each route to the logarithms of its likelihood ratios, with one entry for each of the `FAILURE_FACTORS`. */
type Evidence = Map<string, readonly number[]>;

export const ALL_ROUTES = '';
const FAILURE_FACTORS = [2, 5, 20];
const ROUTES_MAX = 16;
/** The evidence for all routes together gets half of the weight. The single routes share the other half equally. */
const WEIGHTS = { all: 1 / 2, route: 1 / 2 / ROUTES_MAX };
/** A single route is named in the blame if the route has more than this share of the additional failures. */
const DOMINANT_SHARE = 0.6;
const MEMBERS_MAX = 100;
const NOBODY = '';

export const createCounts = (): Counts => ({ n: 0, failed: new Map() });

export function addCounts(sum: Counts, { n, failed }: Counts): Counts {
  sum.n += n;
  for (const [route, count] of failed) {
    const hasRoom = sum.failed.size <= ROUTES_MAX || sum.failed.has(route);
    if (hasRoom) sum.failed.set(route, countFailed(sum, route) + count);
  }
  return sum;
}

const countFailed = (counts: Counts | undefined, route: string): number => counts?.failed.get(route) ?? 0;
const buildTally = (counts: Counts, route: string): Tally => ({ count: counts.n, failed: countFailed(counts, route) });

export class VersionTest {
  /**
   * Maps each member to the evidence against the new version, computed without the requests of that member. The entry
   * for `NOBODY` is computed from the requests of all members.
   */
  private readonly evidenceWithout = new Map<string, Evidence>([[NOBODY, new Map()]]);
  private readonly newTotal = createCounts();
  private readonly oldTotal = createCounts();
  private firstBlame: Blame | null = null;
  private recoveryEvidence = 0;

  get blame(): Blame | null {
    if (this.firstBlame === null || this.recoveryEvidence >= SHARE_CHANGED_FROM) return null;
    return this.buildBlame(this.firstBlame.route);
  }

  /**
   * Takes the counts of requests and failures in one interval. `newByMember` has the counts of each member on the new
   * version. `oldCounts` has the counts of the old version, if they are known. `isOldCounted` says that they have been
   * taken before, beside another member, so that they must not enter the totals again.
   */
  take(newByMember: ReadonlyMap<string, Counts>, oldCounts: Counts | undefined, isOldCounted = false): void {
    const { evidenceWithout } = this;
    const newCounts = createCounts();
    for (const [nodeId, counts] of newByMember) {
      if (!evidenceWithout.has(nodeId) && evidenceWithout.size <= MEMBERS_MAX) {
        evidenceWithout.set(nodeId, new Map(evidenceWithout.get(NOBODY)));
      }
      if (evidenceWithout.has(nodeId)) addCounts(newCounts, counts);
    }
    addCounts(this.newTotal, newCounts);
    if (oldCounts !== undefined && !isOldCounted) addCounts(this.oldTotal, oldCounts);
    if (this.firstBlame !== null) return this.watchRecovery(this.firstBlame, newCounts);
    if (oldCounts === undefined || newCounts.failed.size + oldCounts.failed.size === 0) return;

    for (const [nodeId, evidence] of evidenceWithout)
      addEvidence(evidence, newCounts, newByMember.get(nodeId), oldCounts);
    const isProven = [...evidenceWithout.values()].every((evidence) => combineRatios(evidence) >= BLAMED_FROM);
    if (isProven) this.firstBlame = this.buildBlame(this.findWorstRoute());
  }

  private buildBlame(route: string): Blame {
    return { route, own: buildTally(this.newTotal, route), previous: buildTally(this.oldTotal, route) };
  }

  private findWorstRoute(): string {
    const { newTotal, oldTotal } = this;
    const computeExcess = (route: string): number =>
      countFailed(newTotal, route) / newTotal.n - countFailed(oldTotal, route) / oldTotal.n;
    const [worstRoute = ALL_ROUTES] = [...newTotal.failed.keys()]
      .filter((route) => route !== ALL_ROUTES)
      .sort((a, b) => computeExcess(b) - computeExcess(a));
    return computeExcess(worstRoute) > DOMINANT_SHARE * computeExcess(ALL_ROUTES) ? worstRoute : ALL_ROUTES;
  }

  /** Adds up the evidence that a blamed version now fails as rarely as the old version did. A recovery is final. */
  private watchRecovery({ route, own, previous }: Blame, counts: Counts): void {
    if (this.recoveryEvidence >= SHARE_CHANGED_FROM) return;
    const badShare = own.failed / own.count;
    const goodShare = Math.min(badShare / 2, (previous.failed + 0.5) / previous.count);
    const gain = counts.n * (badShare - goodShare);
    const loss = countFailed(counts, route) * Math.log(badShare / goodShare);
    this.recoveryEvidence = Math.max(0, this.recoveryEvidence + gain - loss);
  }
}

/** Adds the evidence of one interval, without the requests of the one member whose counts are given as `leftOut`. */
function addEvidence(evidence: Evidence, newCounts: Counts, leftOut: Counts | undefined, oldCounts: Counts): void {
  const newRequests = newCounts.n - (leftOut?.n ?? 0);
  if (newRequests === 0) return;
  const newShare = newRequests / (newRequests + oldCounts.n);
  for (const route of new Set([...newCounts.failed.keys(), ...oldCounts.failed.keys()])) {
    const logRatios = evidence.get(route);
    if (logRatios === undefined && evidence.size > ROUTES_MAX) continue;
    const newFailed = countFailed(newCounts, route) - countFailed(leftOut, route);
    const allFailed = newFailed + countFailed(oldCounts, route);
    const updated = FAILURE_FACTORS.map((factor, index) => {
      const gain = newFailed * Math.log(factor) - allFailed * Math.log(factor * newShare + 1 - newShare);
      return Math.max(EVIDENCE_MIN, logRatios?.[index] ?? 0) + Math.min(GAIN_MAX, gain);
    });
    evidence.set(route, updated);
  }
}

/** Combines the likelihood ratios of all routes and all failure factors into one weighted mean. */
function combineRatios(evidence: Evidence): number {
  let mean = 0;
  for (const [route, logRatios] of evidence) {
    const weight = route === ALL_ROUTES ? WEIGHTS.all : WEIGHTS.route;
    for (const logRatio of logRatios) mean += (weight * Math.exp(logRatio)) / FAILURE_FACTORS.length;
  }
  return mean;
}
