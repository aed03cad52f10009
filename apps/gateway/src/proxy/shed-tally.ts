/** Counts the requests that the gateway fails itself, so that coordinators can say so. Pure. */
import { isOwnReason, type Shed, SHED_STREAK_GAP_MS } from '@muster/contracts';
import type { Shortage } from './gate.js';
import { Streak } from './streak.js';

export class ShedTally {
  /** Bounded by the routes and the services that members expose. */
  private readonly entries = new Map<string, Shortage & { readonly service: string; readonly streak: Streak }>();

  note(service: string, shortage: Shortage, nowMs: number): void {
    const key = `${service} ${shortage.reason}`;
    let entry = this.entries.get(key);
    if (entry === undefined || nowMs - entry.streak.lastAtMs > SHED_STREAK_GAP_MS)
      this.entries.set(key, (entry = { ...shortage, service, streak: new Streak(nowMs) }));
    entry.streak.add(nowMs);
  }

  reports(nowMs: number): Shed[] {
    for (const [key, { streak }] of this.entries)
      if (nowMs - streak.lastAtMs > SHED_STREAK_GAP_MS) this.entries.delete(key);
    return Array.from(this.entries.values(), ({ service, reason, limit, streak }) => ({
      service,
      reason,
      ...streak.figures(nowMs),
      ...(limit !== undefined && { limit }),
    }));
  }
}

/** Adds up the reports of the threads. The gateway's own reasons come first, because a beat has room for only a few. */
export function shedTotals(reports: readonly Shed[]): Shed[] {
  return [...Map.groupBy(reports, ({ service, reason }) => `${service} ${reason}`).values()]
    .map((same) => same.reduce(added))
    .toSorted((a, b) => Number(isOwnReason(b.reason)) - Number(isOwnReason(a.reason)) || b.failed - a.failed);
}

const added = (sum: Shed, other: Shed): Shed => ({
  ...sum,
  failed: sum.failed + other.failed,
  streak: sum.streak + other.streak,
  streakMs: Math.max(sum.streakMs, other.streakMs),
  lastMs: Math.min(sum.lastMs, other.lastMs),
});
