/**
 * Decides whether one member refuses what one route used to serve, and its peers still serve.
 *
 * The tests are those of `ErrorWatch`, with a stricter standard, because a refusal may be right and the peer that
 * accepts the request may be wrong. The less the peers can vouch for each other, the more the member must refuse.
 */
import type { RoutingConfig } from '../config.js';
import { ErrorWatch } from '../error-watch.js';
import type { ServiceResults } from '../service-results.js';
import { ERROR_STANDARD, SHARE_IF_WELL_MIN, type Standard } from '../standard.js';
import { emptyTally } from '../tally.js';
import { TestRequest } from '../test-request.js';
import { TOO_MANY_REQUESTS } from '../throttling.js';
import type { Usual } from './route-history.js';

/** What a member's watch needs to know of its route. */
export interface RouteFacts {
  readonly results: ServiceResults;
  /** For each other member that has answered lately, the share of its latest answers that were refusals. Ascending. */
  peerShares(nodeId: string): readonly number[];
  usualOf(nodeId: string): Usual;
}

/** A member refuses outright if it refuses this share of what its peers serve. */
const OUTRIGHT_SHARE = 0.9;
/** A peer refuses likewise if its share of refusals is at least this part of the member's. */
const LIKEWISE_RATIO = 0.65;
/** Beside a single peer, this share of refusals counts as usual, so that a short run of them proves nothing. */
const USUAL_BESIDE_ONE_MIN = 0.1;
const RECENT_WEIGHT = 1 / 8;
const STREAK_WEIGHT = 1 / 16;
/** A longer run of refusals was an outage, and says nothing about the callers. */
const STREAK_MAX = 32;

export class RefusalWatch implements Standard {
  readonly findsCommonFailure = false;
  readonly verdicts: ErrorWatch;
  readonly test = new TestRequest();
  /** The share of its latest answers that were refusals. 0..1. */
  recentShare = 0;
  answeredAtMs = Number.NEGATIVE_INFINITY;
  /** The status of its latest refusal. */
  status = 0;
  /** Refusals since its last success, and the mean length of such runs. */
  private streak = 0;
  private meanStreak = 0;
  /** Taken at the first refusal after a success, so that the trouble itself is never taken for usual. */
  private before: { readonly usual: Usual; readonly atMs: number; readonly routeCount: number } | null = null;
  private peerShares: readonly number[] = [];
  /** The route's count of answers after the member's last one. */
  private routeCountSeen = 0;
  /** It has refused twice in a row, and no peer has answered in between. */
  private isUncompared = false;

  constructor(
    readonly nodeId: string,
    readonly incarnation: number,
    private readonly route: RouteFacts,
    config: RoutingConfig,
  ) {
    this.verdicts = new ErrorWatch(emptyTally(), route.results, config, this);
  }

  get isRefusingMost(): boolean {
    return this.recentShare >= 0.5;
  }

  noteServed(nowMs: number): void {
    this.meanStreak += (Math.min(this.streak, STREAK_MAX) - this.meanStreak) * STREAK_WEIGHT;
    this.streak = 0;
    this.note('success', nowMs, null);
  }

  /** `caller` is set if the request was bound to this member. */
  noteRefused(status: number, nowMs: number, caller: string | null): void {
    if (this.before === null || (this.streak === 0 && this.verdicts.isQuiet))
      this.before = { usual: this.route.usualOf(this.nodeId), atMs: nowMs, routeCount: this.route.results.tally.count };
    this.peerShares = this.route.peerShares(this.nodeId);
    this.streak += 1;
    this.status = status;
    this.note('failure', nowMs, caller);
  }

  /** To this watch, an error is what a refusal is to the watch of errors: no success, and no evidence. */
  noteError(nowMs: number): void {
    this.note('refusal', nowMs, null);
  }

  /**
   * A peer may be accepting callers who should be refused. Among several peers, the median says what is usual. Beside a
   * single one, refusals are usual as far as they are mixed with the member's successes, or as far as the route gets
   * more requests than it used to serve.
   */
  usualShare(): number {
    if (this.before === null) return 0;
    const { usual, atMs, routeCount } = this.before;
    if (this.peerShares.length > 1) return Math.max(usual.refusedShare, this.medianPeerShare);
    const expectedCount = usual.servedPerMs * (this.answeredAtMs - atMs);
    const addedShare =
      1 - (expectedCount + 3 * Math.sqrt(expectedCount) + 3) / (this.route.results.tally.count - routeCount);
    return Math.max(USUAL_BESIDE_ONE_MIN, usual.refusedShare, this.meanStreak / (1 + this.meanStreak), addedShare);
  }

  isSuspicious(share: number, peerShare: number): boolean {
    // What is known of the peers may be old, as for those in another zone. A suspicion makes them answer again.
    if (this.isUncompared) return true;
    const isKnown = this.before?.usual.isKnown === true;
    const peerCount = this.peerShares.length;
    if (peerCount < 2 && !isKnown) return false;
    // If half of its peers refuse likewise, those that accept are the odd ones.
    if (this.medianPeerShare >= LIKEWISE_RATIO * share) return false;
    if (lostShare(share, peerShare) >= OUTRIGHT_SHARE) return true;
    // A member that sheds part of its load is at its limit, and `throttling.ts` keeps the rest of it in use.
    if (this.status === TOO_MANY_REQUESTS) return false;
    return peerCount >= 2 && isKnown && ERROR_STANDARD.isSuspicious(share, peerShare);
  }

  expectedShares(share: number, peerShare: number): ReturnType<Standard['expectedShares']> {
    // Beside a single peer only outright refusal counts, so a member that serves half of its test requests is well.
    if (this.peerShares.length < 2) return { ifWell: 0.5, ifSick: 1 - SHARE_IF_WELL_MIN };
    const usualShare = Math.max(SHARE_IF_WELL_MIN, peerShare, this.before?.usual.refusedShare ?? 0);
    const ifWell = Math.min(usualShare, OUTRIGHT_SHARE * share);
    return { ifWell, ifSick: ifWell + (1 - ifWell) * Math.min(0.5, lostShare(share, ifWell)) };
  }

  /** Of two middle values the higher counts, in favour of the member. */
  private get medianPeerShare(): number {
    return this.peerShares[this.peerShares.length >> 1] ?? 0;
  }

  private note(result: 'success' | 'refusal' | 'failure', nowMs: number, caller: string | null): void {
    this.answeredAtMs = nowMs;
    this.recentShare += ((result === 'failure' ? 1 : 0) - this.recentShare) * RECENT_WEIGHT;
    this.test.end();
    const { tally } = this.route.results;
    this.isUncompared = result === 'failure' && this.streak > 1 && tally.count === this.routeCountSeen;
    this.verdicts.note(result, nowMs, caller);
    this.routeCountSeen = tally.count;
  }
}

/** The share that a member refuses of the requests that its peers would serve. */
const lostShare = (share: number, peerShare: number): number =>
  peerShare >= 1 ? 0 : (share - peerShare) / (1 - peerShare);
