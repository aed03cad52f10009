/**
 * Decides whether the work of this process suffers, which is when costly evidence is gathered. Pure.
 *
 * It is more generous than any rule of the diagnosis, so that the evidence is there before a problem opens.
 */
import type { CallReport, Failures, RouteReport } from '@muster/contracts';

/** What the main thread has seen at one heartbeat. */
export interface WorkSigns {
  /** Work that has ended since the start. */
  readonly endedCount: number;
  /** Work and calls that have ended slowly since the start. */
  readonly slowCount: number;
  /** The age of the oldest request, message or job that should end soon. */
  readonly longestWaitMs: number;
  readonly loopDelayMs: number;
  readonly routes: readonly Pick<RouteReport, 'failures'>[];
  readonly calls: readonly Pick<CallReport, 'slow' | 'overdue' | 'failures' | 'local'>[];
}

const WAITING_MS = 500;
/** Requests lie unread for this long, which their own durations do not show. */
const LOOP_DELAY_MS = 100;
const RECENT_MS = 5000;
/** Rare work shows its suffering only now and then. */
const LASTING_MS = 30_000;

export class Suffering {
  private before = { endedCount: 0, slowCount: 0 };
  private seenAtMs = -Infinity;

  /** Returns whether work suffers now. */
  step(signs: WorkSigns, nowMs: number): boolean {
    const { endedCount, slowCount, longestWaitMs, loopDelayMs, routes, calls } = signs;
    if (
      slowCount > this.before.slowCount ||
      longestWaitMs >= WAITING_MS ||
      (loopDelayMs >= LOOP_DELAY_MS && endedCount > this.before.endedCount) ||
      routes.some(({ failures }) => hasTimedOut(failures)) ||
      calls.some(isWaitedFor)
    )
      this.seenAtMs = nowMs;
    this.before = { endedCount, slowCount };
    return nowMs - this.seenAtMs < LASTING_MS;
  }
}

const hasTimedOut = (failures: Failures | undefined): boolean =>
  failures !== undefined &&
  failures.lastMs < RECENT_MS &&
  (failures.class === 'timeout' || failures.class === 'starved' || failures.class === 'pool');

const isWaitedFor = ({ slow, overdue, failures, local }: WorkSigns['calls'][number]): boolean =>
  (slow ?? overdue ?? local?.overdue) !== undefined || hasTimedOut(failures) || hasTimedOut(local?.failures);
