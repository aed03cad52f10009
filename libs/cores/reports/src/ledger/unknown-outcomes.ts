/** This file sums up how much of a service's recent work has ended with an outcome that its members could not see. */
import { computeKeptShare } from '../learning/fading-sum.js';
import type { Ended } from './ledger.js';

const HALF_LIFE_MS = 120_000;
/** A smaller share is left to the table of routes, because it cannot hide an outage of the service. */
const SHARE_MIN = 0.01;
/** A route is forgotten once the weight of its unknown outcomes has faded below this, after about ten minutes for one. */
const COUNT_MIN = 0.03;
const ROUTES_MAX = 32;

export interface UnknownShare {
  readonly share: number;
  /** Lists the routes, handlers and jobs concerned, those with the most unknown outcomes first. */
  readonly routes: readonly string[];
}

export class UnknownOutcomes {
  private count = 0;
  private unknown = 0;
  private readonly byRoute = new Map<string, number>();

  take(route: string, { count, unknown }: Ended): void {
    this.count += count;
    this.unknown += unknown;
    if (unknown > 0 && (this.byRoute.size < ROUTES_MAX || this.byRoute.has(route)))
      this.byRoute.set(route, (this.byRoute.get(route) ?? 0) + unknown);
  }

  advance(ms: number): void {
    const keptShare = computeKeptShare(ms, HALF_LIFE_MS);
    this.count *= keptShare;
    this.unknown *= keptShare;
    for (const [route, unknown] of this.byRoute)
      if (keptShare * unknown < COUNT_MIN) this.byRoute.delete(route);
      else this.byRoute.set(route, keptShare * unknown);
  }

  /** It is undefined while all or nearly all outcomes are known. */
  get recent(): UnknownShare | undefined {
    if (this.byRoute.size === 0 || this.unknown < SHARE_MIN * this.count) return undefined;
    const routes = [...this.byRoute].sort(([, a], [, b]) => b - a).map(([route]) => route);
    return { share: Math.min(1, this.unknown / this.count), routes };
  }
}
