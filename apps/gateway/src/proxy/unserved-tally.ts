/** Counts the requests for services without a member, so that coordinators learn that somebody still needs them. Pure. */
import { type CallReport, isLive, type MemberStatusView, TRAFFIC_WINDOW_MS } from '@muster/contracts';

interface Streak {
  readonly firstAtMs: number;
  lastAtMs: number;
  count: number;
  /** The latest seconds with refusals, oldest first. */
  readonly recent: { readonly second: number; count: number }[];
}

const KEPT_MS = 120_000;
const WINDOW_SECONDS = TRAFFIC_WINDOW_MS / 1000;

export class UnservedTally {
  private readonly streaks = new Map<string, Streak>();
  private members: readonly Pick<MemberStatusView, 'service' | 'status'>[] = [];
  /** Whether each listed service has a live member. Built on demand, so that a gateway without refusals does no work. */
  private services: Map<string, boolean> | null = null;

  update(members: UnservedTally['members']): void {
    this.members = members;
    this.services = null;
  }

  /**
   * `isRouted`: an operator configured the route. Otherwise the client chose the name, which counts only if such a
   * service is or was known.
   */
  refused(service: string, isRouted: boolean, nowMs: number): void {
    const [isServed, before] = [this.isServed(service), this.streaks.get(service)];
    if (isServed === true || (isServed === undefined && !isRouted && before === undefined)) return;
    const streak: Streak = before ?? { firstAtMs: nowMs, lastAtMs: nowMs, count: 0, recent: [] };
    this.streaks.set(service, streak);
    streak.lastAtMs = nowMs;
    streak.count += 1;
    const [second, newest] = [Math.floor(nowMs / 1000), streak.recent.at(-1)];
    if (newest?.second === second) newest.count += 1;
    else if (streak.recent.push({ second, count: 1 }) > WINDOW_SECONDS) streak.recent.shift();
  }

  reports(nowMs: number): CallReport[] {
    for (const [service, { lastAtMs }] of this.streaks)
      if (this.isServed(service) === true || nowMs - lastAtMs > KEPT_MS) this.streaks.delete(service);
    return Array.from(this.streaks, ([service, { firstAtMs, lastAtMs, count, recent }]) => {
      const [streakMs, lastMs] = [Math.round(nowMs - firstAtMs), Math.round(nowMs - lastAtMs)];
      const n = recent
        .filter(({ second }) => second > Math.floor(nowMs / 1000) - WINDOW_SECONDS)
        .reduce((sum, one) => sum + one.count, 0);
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
