/**
 * The open investigations, one per node that is late or whose lane was closed, and when to review each. There may be
 * thousands, too many to visit on every heartbeat, probe or deadline. So reviews are a minimum time apart, and judge
 * only the investigations that are due.
 */
import { Investigation } from './investigation.js';
import {
  REVIEW_ALL_MAX,
  REVIEW_MS_EACH,
  REVIEW_MS_MAX,
  REVIEWS_APART_MS_EACH,
  REVIEWS_APART_MS_MAX,
  REVIEWS_APART_MS_MIN,
  TICK_MS,
} from './policy.js';

export class Investigations {
  private readonly open = new Map<string, Investigation>();
  private reviewedAtMs = -Infinity;
  private passedOver = 0;
  /** A lower bound of the next time at which a result changes without new input. */
  private nextAtMs = Infinity;

  get(nodeId: string): Investigation | undefined {
    return this.open.get(nodeId);
  }

  has(nodeId: string): boolean {
    return this.open.has(nodeId);
  }

  all(): ReadonlyMap<string, Investigation> {
    return this.open;
  }

  get size(): number {
    return this.open.size;
  }

  /** The investigation of that process; a new one if there is none. */
  begin(nodeId: string, incarnation: number, nowMs: number): Investigation {
    const known = this.open.get(nodeId);
    if (known?.incarnation === incarnation) return known;
    this.close(nodeId);
    const investigation = new Investigation(incarnation, nowMs);
    this.open.set(nodeId, investigation);
    this.noLaterThan(nowMs);
    return investigation;
  }

  close(nodeId: string): void {
    const investigation = this.open.get(nodeId);
    if (investigation === undefined) return;
    investigation.isClosed = true;
    this.open.delete(nodeId);
  }

  /** Schedules the next review for `atMs` at the latest. */
  noLaterThan(atMs: number): void {
    if (atMs < this.nextAtMs) this.nextAtMs = atMs;
  }

  /** Records a review. Without new input, the investigation's result next changes at `nextMs`. */
  reviewed(investigation: Investigation, nextMs: number, nowMs: number): void {
    investigation.changesAtMs = nextMs;
    investigation.reviewAtMs =
      nowMs + Math.min(REVIEW_MS_MAX, REVIEW_MS_EACH * Math.max(0, this.open.size - REVIEW_ALL_MAX));
    this.noLaterThan(nextMs);
  }

  /**
   * Starts a review and returns the nodes due. Crashed nodes are always included, because their verdicts are batched.
   * `passedOver` late nodes were visited and got no investigation; they cost a review as much time as open
   * investigations.
   */
  startReview(nowMs: number, passedOver = 0): string[] {
    this.passedOver = passedOver;
    this.reviewedAtMs = nowMs;
    this.nextAtMs = Infinity;
    const due: string[] = [];
    for (const [nodeId, { changesAtMs, reviewAtMs, probeAtMs, provenGoneAtMs }] of this.open) {
      if (changesAtMs <= nowMs || reviewAtMs <= nowMs || provenGoneAtMs !== null) due.push(nodeId);
      if (changesAtMs > nowMs) this.noLaterThan(changesAtMs);
      if (probeAtMs > nowMs) this.noLaterThan(probeAtMs);
    }
    return due;
  }

  /** When to review next. `elseMs`: the next deadline outside the open investigations. */
  nextMs(elseMs: number, nowMs: number): number {
    return Math.max(Math.min(this.nextAtMs, elseMs), this.reviewedAtMs + this.apartMs, nowMs);
  }

  /**
   * Whether a tick starts a review. False with so many investigations that reviews must be further apart than ticks.
   */
  isReviewedAtTick(nowMs: number): boolean {
    return this.open.size > 0 && (this.apartMs <= TICK_MS || nowMs >= this.reviewedAtMs + this.apartMs);
  }

  private get apartMs(): number {
    const visited = this.open.size + this.passedOver;
    return Math.min(REVIEWS_APART_MS_MAX, REVIEWS_APART_MS_MIN + REVIEWS_APART_MS_EACH * visited);
  }
}
