/** Counts the work that ends no span as failed work, so that coordinators judge it like any other loss. */
import type { Span } from '@muster/contracts';
import type { RouteTable } from '@muster/counting';
import { readNumber } from '../attributes.js';
import type { Work } from '../work.js';
import { BegunTasks } from './begun-tasks.js';
import type { Connection } from './connections.js';
import { Demand } from './demand.js';

/** Coordinators know this name, and word its failures as those of no route. */
const UNFINISHED_REQUESTS = 'work without a span';
/** The loss of requests is over once so many have ended, and none was lost for this long. */
const RECOVERY = { count: 3, ms: 5000 };

export class Unfinished {
  readonly tasks = new BegunTasks();
  private readonly demand = new Demand();
  private lastLoss: { readonly atMs: number; endedCount: number } | undefined;
  private stuckHandler: string | undefined;

  constructor(
    private readonly work: Work,
    private readonly routes: RouteTable,
  ) {}

  /** Notes a span of the server. Returns true if its request has been counted as lost already. */
  noteServed({ attributes }: Span, isWork: boolean, nowMs: number): boolean {
    const wasLost = this.demand.noteSpan(readNumber(attributes, 'peerPort'), isWork, nowMs);
    if (this.lastLoss !== undefined && isWork && !wasLost) this.lastLoss.endedCount += 1;
    return wasLost;
  }

  look(connections: readonly Connection[], nowMs: number, areSpansLost: boolean): void {
    const { count, code } = this.demand.look(connections, nowMs, areSpansLost);
    for (let at = 0; at < count; at += 1) this.work.countUnfinished(UNFINISHED_REQUESTS, code, nowMs);
    if (count > 0) this.lastLoss = { atMs: nowMs, endedCount: 0 };
    const { lastLoss } = this;
    if (lastLoss === undefined || lastLoss.endedCount < RECOVERY.count || nowMs - lastLoss.atMs < RECOVERY.ms) return;
    // No request succeeds under this name, so nothing else would end its streak of failures.
    this.routes.endStreak(UNFINISHED_REQUESTS, nowMs);
    this.lastLoss = undefined;
  }

  /** Call this for each heartbeat, because the mark holds only for that one. */
  markStuckWorker(nowMs: number): void {
    const handler = this.tasks.findStuck(nowMs);
    if (handler !== undefined && handler !== this.stuckHandler) this.work.countUnfinished(handler, 'hung', nowMs);
    if (handler !== undefined) this.routes.markStuck(handler, nowMs);
    this.stuckHandler = handler;
  }
}
