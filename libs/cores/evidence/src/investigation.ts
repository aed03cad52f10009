/**
 * What probes found about one node since its last sign of life, and what is under way. An investigation begins when a
 * heartbeat is late or a direct lane was closed, and ends with a new heartbeat.
 */
import type { ProbeResult } from '@muster/contracts';
import type { GossipReach } from './gossip-evidence.js';
import { PROBES_SHOWN_MAX, WITNESS_LAST_MS, WITNESS_SILENT_MS } from './policy.js';

export type KnownInvestigation = Readonly<
  Omit<Investigation, 'addReport' | 'unanswered' | 'signOfLife' | 'isFirstProbe'>
>;

export interface ProbeReport {
  readonly by: string;
  readonly result: ProbeResult;
  readonly atMs: number;
  readonly mainLagMs: number;
}

/** The latest result of one observer. */
export interface Opinion {
  readonly result: ProbeResult;
  /** Same result in a row. Count, >= 1. */
  readonly inRow: number;
  readonly atMs: number;
}

export class Investigation {
  private readonly opinionsBy = new Map<string, Opinion>();
  /** Witnesses that did not answer, and when that was clear; oldest first. */
  private readonly unansweredBy = new Map<string, number>();
  private reports: readonly ProbeReport[] = [];
  /** When the next round of probes is due; Infinity while one is under way. */
  probeAtMs: number;
  /** Rounds begun. Count. */
  rounds = 0;
  /** When the last round began, and who was asked to probe. */
  requestedAtMs = -Infinity;
  queried: readonly string[] = [];
  /** Who got an answer last: this witness is asked again in every round. */
  reachedBy: string | null = null;
  /** Null unless witnesses reached it by gossip. */
  gossipReach: GossipReach | null = null;
  /** When its direct lane was closed; null if that is not what began the investigation. */
  laneClosedAtMs: number | null = null;
  /** We were behind when the lane closed, and had no reason to think that the node's heartbeats had stopped. */
  wasClosedWhileBehind = false;
  /** The only evidence against the node is missing heartbeats that we may not have read yet. */
  isOurDelay = false;
  /** When the first probe since its last sign of life failed; Infinity before. */
  failingSinceMs = Infinity;
  /** Since when it is proved to be gone, and waits for other crashes of the same event. */
  provenGoneAtMs: number | null = null;
  /** When time alone changes the result, and when to review it in any case. */
  changesAtMs = -Infinity;
  reviewAtMs = -Infinity;
  isClosed = false;
  private wasProbed = false;

  constructor(
    readonly incarnation: number,
    nowMs: number,
  ) {
    this.probeAtMs = nowMs;
  }

  /** A probe came back. Returns whether it is the first one. */
  isFirstProbe(): boolean {
    const isFirst = !this.wasProbed;
    this.wasProbed = true;
    return isFirst;
  }

  addReport(report: ProbeReport): void {
    this.reports = [report, ...this.reports.slice(0, PROBES_SHOWN_MAX - 1)];
    const before = this.opinionsBy.get(report.by);
    this.unansweredBy.delete(report.by);
    if (report.result === 'answered') this.reachedBy = report.by;
    else this.failingSinceMs = Math.min(this.failingSinceMs, report.atMs);
    this.opinionsBy.set(report.by, {
      result: report.result,
      inRow: before?.result === report.result ? before.inRow + 1 : 1,
      atMs: report.atMs,
    });
  }

  /** A witness was asked to probe and did not answer: the request or its answer was lost. */
  unanswered(by: string, nowMs: number): void {
    this.unansweredBy.delete(by);
    this.unansweredBy.set(by, nowMs);
    for (const [other, atMs] of this.unansweredBy) {
      if (nowMs - atMs <= WITNESS_LAST_MS) break;
      this.unansweredBy.delete(other);
    }
  }

  /** Whether that witness did not answer lately. */
  isUnanswered(by: string, nowMs: number): boolean {
    const atMs = this.unansweredBy.get(by);
    return atMs !== undefined && nowMs - atMs <= WITNESS_SILENT_MS;
  }

  /** Whether that witness is asked only if there is no other. */
  isQueriedLast(by: string, nowMs: number): boolean {
    const atMs = this.unansweredBy.get(by);
    return atMs !== undefined && nowMs - atMs <= WITNESS_LAST_MS;
  }

  /** Witnesses that did not answer, lately or somewhat before. */
  get unansweringIds(): IterableIterator<string> {
    return this.unansweredBy.keys();
  }

  /** A sign of life invalidates earlier probe results. */
  signOfLife(): void {
    this.opinionsBy.clear();
    this.failingSinceMs = Infinity;
    this.gossipReach = null;
    this.provenGoneAtMs = null;
    this.laneClosedAtMs = null;
  }

  /** The witnesses whose latest probe, since `sinceMs`, had this result. */
  witnessesOf(result: ProbeResult, ownId: string, sinceMs: number): string[] {
    return [...this.opinionsBy]
      .filter(([by, opinion]) => by !== ownId && opinion.result === result && opinion.atMs >= sinceMs)
      .map(([by]) => by);
  }

  opinion(by: string): Opinion | undefined {
    return this.opinionsBy.get(by);
  }

  opinions(): ReadonlyMap<string, Opinion> {
    return this.opinionsBy;
  }

  /** Newest first. */
  get probes(): readonly ProbeReport[] {
    return this.reports;
  }
}
