/** Counts the requests for services without a member, so that coordinators learn that somebody still needs them. Pure. */
import type { CallReport } from '@muster/contracts';
import { type PossibleTaker, takersOf } from '@muster/membership';
import { Streak } from './streak.js';

const KEPT_MS = 120_000;

export class UnservedTally {
  private readonly streaks = new Map<string, Streak>();
  private members: readonly (PossibleTaker & { readonly service: string })[] = [];
  /** Whether each listed service has a member that takes requests. Built on demand, so that a gateway without refusals does no work. */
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
    const streak = before ?? new Streak(nowMs);
    this.streaks.set(service, streak);
    streak.add(nowMs);
  }

  reports(nowMs: number): CallReport[] {
    for (const [service, { lastAtMs }] of this.streaks)
      if (this.isServed(service) === true || nowMs - lastAtMs > KEPT_MS) this.streaks.delete(service);
    return Array.from(this.streaks, ([service, streak]) => {
      const figures = streak.figures(nowMs);
      return { to: `muster://${service}`, n: figures.failed, ms: 0, failures: { ...figures, code: 'NO_MEMBER' } };
    });
  }

  private isServed(name: string): boolean | undefined {
    this.services ??= new Map([
      ...this.members.map(({ service }) => [service, false] as const),
      ...takersOf(this.members).map(({ service }) => [service, true] as const),
    ]);
    return this.services.get(name);
  }
}
