/** Draws a service from a seed: members that behave in different ways, and the requests that they get. */
import { seeded } from './traffic.js';

/** What a member does with the share of good requests that its fault affects. */
export type Behaviour = 'healthy' | 'slow' | 'throttling' | 'refusing' | 'failing' | 'dropping';

export interface MixMember {
  readonly behaviour: Behaviour;
  /** The share of good requests that the fault affects. 0..1. */
  readonly faultShare: number;
}

/** How every member treats a request that is not good: 500, a dropped connection, 404, or 429 for one customer. */
export type BadKind = 'error' | 'drop' | 'not-found' | 'throttled';

export interface Mix {
  readonly seed: number;
  readonly members: readonly MixMember[];
  readonly perSecond: number;
  readonly requestCount: number;
  /** The mean time in which a healthy member answers a good request. Milliseconds. */
  readonly latencyMs: number;
  readonly badKind: BadKind;
  /** The share of requests that are not good. 0..1. */
  readonly badShare: number;
  /** The share of requests that are POSTs, which are never sent twice. 0..1. */
  readonly postShare: number;
  readonly retryOn: readonly number[];
}

export const HEALTHY: MixMember = { behaviour: 'healthy', faultShare: 0 };

/** Returns a function that yields numbers above 0 and below 1. */
export function seededFractions(seed: number): () => number {
  const random = seeded(seed);
  return () => (random.nextInt(2 ** 30) + 0.5) / 2 ** 30;
}

export function drawMix(seed: number): Mix {
  const nextFraction = seededFractions(seed);
  const pick = <T>(...values: T[]): T => values[Math.floor(nextFraction() * values.length)] as T;
  const faultyShare = pick(0, 0.3, 0.3, 0.6);
  const drawFaultyMember = (): MixMember => ({
    behaviour: pick<Behaviour>('slow', 'throttling', 'refusing', 'failing', 'dropping'),
    faultShare: pick(0.3, 0.6, 1, 1),
  });
  return {
    seed,
    members: Array.from({ length: pick(2, 2, 3, 3, 4, 8) }, () =>
      nextFraction() < faultyShare ? drawFaultyMember() : HEALTHY,
    ),
    perSecond: pick(5, 20, 100, 300),
    requestCount: 3000,
    latencyMs: pick(2, 20, 100),
    badKind: pick<BadKind>('error', 'drop', 'not-found', 'throttled'),
    badShare: pick(0, 0.05, 0.3, 0.6),
    postShare: pick(0, 0, 0.3, 1),
    retryOn: pick<number[]>([], [], [500], [429, 500]),
  };
}
