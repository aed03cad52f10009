/** Compares the refusals of the members on one route, and takes a verdict back if the refusals follow the traffic. */
import { isSuccessStatus } from '../answer-shares.js';
import type { RoutingConfig } from '../config.js';
import { isFailureStatus } from '../member-results.js';
import { ServiceResults } from '../service-results.js';
import { RefusalWatch, type RouteFacts } from './refusal-watch.js';
import { RouteHistory, type Usual } from './route-history.js';

/** The answer to the first attempt of a request. */
export interface Answer {
  readonly nodeId: string;
  readonly incarnation: number;
  readonly nowMs: number;
  /** Null if there was no whole answer. */
  readonly status: number | null;
  /** Set if the request was bound to this member. */
  readonly caller: string | null;
}

/** A routable member is a peer for this long after its last answer. Milliseconds. */
const PEER_MS = 60_000;
/** This many peers stand for all, which keeps a refusal cheap in a large service. */
const PEERS_MAX = 16;
const CALLERS_MAX = 1024;

export class RouteRefusals implements RouteFacts {
  readonly results = new ServiceResults();
  /** The members that are suspected or out. Usually none. */
  readonly doubted = new Set<RefusalWatch>();
  private readonly watches = new Map<string, RefusalWatch>();
  private readonly history: RouteHistory;
  /** For each bound caller who was refused: by which member, or null once a second member has refused them too. */
  private readonly refusedBy = new Map<string, string | null>();
  /** For each member that is out: its refused callers whom a peer has refused too, less those whom a peer has served. */
  private readonly followed = new Map<RefusalWatch, number>();

  constructor(
    private readonly config: RoutingConfig,
    private readonly isRoutable: (nodeId: string) => boolean,
    private nowMs: number,
  ) {
    this.history = new RouteHistory(nowMs);
  }

  note({ nodeId, incarnation, nowMs, status, caller }: Answer): void {
    this.nowMs = nowMs;
    const watch = this.watchOf(nodeId, incarnation);
    if (status === null || isFailureStatus(status)) return watch.noteError(nowMs);
    const isServed = isSuccessStatus(status);
    if (caller !== null && this.followCaller(caller, nodeId, isServed) === 'refused-everywhere') return;
    if (isServed) watch.noteServed(nowMs);
    else watch.noteRefused(status, nowMs, caller);
    if (!watch.verdicts.isOut) this.history.note(nodeId, isServed ? 'served' : 'refused', nowMs);
    if (!watch.verdicts.isQuiet) this.doubted.add(watch);
    if (this.doubted.size > 0) this.review(nowMs);
  }

  /** Ends the doubts that have expired, or whose refusals have spread to the peers. */
  review(nowMs: number): void {
    for (const watch of this.doubted) {
      const { verdicts } = watch;
      verdicts.expire(nowMs);
      if (verdicts.hasFaultSpread || (this.followed.get(watch) ?? 0) > 1) verdicts.acquit();
      if (verdicts.isQuiet) this.endDoubt(watch);
    }
  }

  /** Forgets members that are gone, and the doubts about boots that have ended. */
  keepOnly(incarnationOf: (nodeId: string) => number | undefined): void {
    for (const [nodeId, watch] of this.watches) {
      const incarnation = incarnationOf(nodeId);
      if (incarnation !== watch.incarnation) this.endDoubt(watch);
      if (incarnation !== undefined) continue;
      this.watches.delete(nodeId);
      this.history.forget(nodeId);
    }
  }

  peerShares(nodeId: string): readonly number[] {
    const shares: number[] = [];
    for (const watch of this.watches.values()) {
      const isPeer = watch.nodeId !== nodeId && this.isRoutable(watch.nodeId);
      if (!isPeer || this.nowMs - watch.answeredAtMs > PEER_MS) continue;
      if (shares.push(watch.recentShare) === PEERS_MAX) break;
    }
    return shares.sort((share, other) => share - other);
  }

  usualOf(nodeId: string): Usual {
    return this.history.usualOf(nodeId, this.nowMs);
  }

  /** A bound caller meets a second member only when the first is out, and then shows whose fault the refusal was. */
  private followCaller(caller: string, nodeId: string, isServed: boolean): 'refused-everywhere' | 'counts' {
    const first = this.refusedBy.get(caller);
    const earlier = typeof first === 'string' && first !== nodeId ? this.watches.get(first) : undefined;
    if (earlier?.verdicts.isOut === true)
      this.followed.set(earlier, (this.followed.get(earlier) ?? 0) + (isServed ? -1 : 1));
    if (isServed) {
      this.refusedBy.delete(caller);
      return 'counts';
    }
    if (first === undefined && this.refusedBy.size >= CALLERS_MAX) this.refusedBy.clear();
    const isEverywhere = first !== undefined && first !== nodeId;
    this.refusedBy.set(caller, isEverywhere ? null : nodeId);
    return isEverywhere ? 'refused-everywhere' : 'counts';
  }

  private endDoubt(watch: RefusalWatch): void {
    this.doubted.delete(watch);
    this.followed.delete(watch);
  }

  private watchOf(nodeId: string, incarnation: number): RefusalWatch {
    const known = this.watches.get(nodeId);
    if (known?.incarnation === incarnation) return known;
    const watch = new RefusalWatch(nodeId, incarnation, this, this.config);
    this.watches.set(nodeId, watch);
    return watch;
  }
}
