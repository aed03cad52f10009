/** Counts the requests for services without a member, so that coordinators learn that somebody still needs them. Pure. */
import { type CallReport, isLive, type MemberStatusView, TRAFFIC_WINDOW_MS } from '@muster/contracts';

interface Streak {
  readonly firstAtMs: number;
  readonly lastAtMs: number;
  readonly count: number;
}

const KEPT_MS = 120_000;

export class UnservedTally {
  private readonly streaks = new Map<string, Streak>();
  private members: readonly Pick<MemberStatusView, 'service' | 'status'>[] = [];
  /** Whether each listed service has a live member. Built on demand, so that a gateway without refusals does no work. */
  private services: Map<string, boolean> | null = null;

  update(members: UnservedTally['members']): void {
    this.members = members;
    this.services = null;
  }

  /** `isRouted`: an operator wrote the route. Any other name is the caller's, and counts only if it was a service. */
  refused(service: string, isRouted: boolean, nowMs: number): void {
    const [isServed, before] = [this.isServed(service), this.streaks.get(service)];
    if (isServed === true || (isServed === undefined && !isRouted && before === undefined)) return;
    this.streaks.set(service, {
      firstAtMs: before?.firstAtMs ?? nowMs,
      lastAtMs: nowMs,
      count: (before?.count ?? 0) + 1,
    });
  }

  reports(nowMs: number): CallReport[] {
    for (const [service, { lastAtMs }] of this.streaks)
      if (this.isServed(service) === true || nowMs - lastAtMs > KEPT_MS) this.streaks.delete(service);
    return Array.from(this.streaks, ([service, { firstAtMs, lastAtMs, count }]) => {
      const [streakMs, lastMs] = [Math.round(nowMs - firstAtMs), Math.round(nowMs - lastAtMs)];
      // The window gets its share of the streak.
      const n =
        lastMs > TRAFFIC_WINDOW_MS ? 0 : Math.ceil((count * TRAFFIC_WINDOW_MS) / Math.max(TRAFFIC_WINDOW_MS, streakMs));
      return {
        to: `muster://${service}`,
        n,
        ms: 0,
        failures: { failed: n, streak: count, streakMs, lastMs, code: 'NO_MEMBER' },
      };
    });
  }

  private isServed(name: string): boolean | undefined {
    this.services ??= this.members.reduce(
      (all, { service, status }) => all.set(service, all.get(service) === true || isLive(status)),
      new Map<string, boolean>(),
    );
    return this.services.get(name);
  }
}
