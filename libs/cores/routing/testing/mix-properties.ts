/** What must hold for every mix, in comparison to round robin. */
import { drawMix, type Mix } from './mix.js';
import { playMix } from './play-mix.js';

/** The router draws at random, so it may complete this share of the good requests less than round robin. */
const LOSS_MAX = 0.05;
/**
 * The limit where every member has a fault. The router then prefers refusals to dropped connections, although a retry
 * may rescue a dropped request and not a refused one.
 */
const LOSS_WITHOUT_HEALTHY_MAX = 0.1;
/** A healthy member's good requests may differ by this share from the mean of the healthy members. */
const IMBALANCE_MAX = 0.5;

export interface Breach {
  readonly property: 'completion' | 'balance' | 'naming';
  readonly text: string;
}

export function listBreaches(seed: number): Breach[] {
  const mix = drawMix(seed);
  const routed = playMix(mix, 'router');
  const inTurn = playMix(mix, 'round-robin');
  const breaches: Breach[] = [];
  const add = (property: Breach['property'], text: string): void =>
    void breaches.push({ property, text: `seed ${seed}: ${text}, in ${JSON.stringify(mix)}` });
  const lossMax = mix.members.some(({ behaviour }) => behaviour === 'healthy') ? LOSS_MAX : LOSS_WITHOUT_HEALTHY_MAX;
  if (inTurn.completedCount - routed.completedCount > lossMax * routed.goodCount)
    add(
      'completion',
      `the router completes ${routed.completedCount} requests, and round robin ${inTurn.completedCount}`,
    );
  const healthyLoads = routed.goodByMember.filter((_, index) => mix.members[index]?.behaviour === 'healthy');
  const meanLoad = healthyLoads.reduce((sum, load) => sum + load, 0) / healthyLoads.length;
  if (healthyLoads.some((load) => Math.abs(load - meanLoad) > IMBALANCE_MAX * meanLoad))
    add('balance', `healthy members get ${healthyLoads.join(', ')} requests`);
  for (const index of routed.named)
    if (neverFails(mix, index)) add('naming', `member ${index} is named, although it is healthy`);
  return breaches;
}

function neverFails({ members, badKind, badShare }: Mix, index: number): boolean {
  const hasFailingRequests = badShare > 0 && (badKind === 'error' || badKind === 'drop');
  return !hasFailingRequests && members[index]?.behaviour === 'healthy';
}
