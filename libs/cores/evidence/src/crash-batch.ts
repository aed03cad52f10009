/**
 * Processes of one host die together, and are found one after the other. The first verdict waits for the others, so that
 * all become one change.
 */
import type { KnownFacts } from './known-facts.js';
import { CRASH_BATCH_MS_MAX, CRASH_BATCH_MS_MIN, SAME_EVENT_MS } from './policy.js';
import type { Proposals } from './proposals.js';

export function waitsForMoreCrashes(
  { investigations, plan }: Pick<KnownFacts, 'investigations' | 'plan'>,
  proposals: Pick<Proposals, 'isPending'>,
  ownId: string,
  nowMs: number,
): boolean {
  let firstMs = nowMs;
  let lastClosedMs = -Infinity;
  let isAnyProbed = false;
  for (const [nodeId, { provenGoneAtMs, laneClosedAtMs }] of investigations.all()) {
    if (laneClosedAtMs !== null) lastClosedMs = Math.max(lastClosedMs, laneClosedAtMs);
    if (provenGoneAtMs !== null) firstMs = proposals.isPending(nodeId) ? firstMs : Math.min(firstMs, provenGoneAtMs);
    else if (laneClosedAtMs !== null && nowMs - laneClosedAtMs < SAME_EVENT_MS && plan.isUnderway(nodeId, ownId))
      isAnyProbed = true;
  }
  const isQuiet = !isAnyProbed && nowMs >= Math.max(firstMs, lastClosedMs) + CRASH_BATCH_MS_MIN;
  return !isQuiet && nowMs < firstMs + CRASH_BATCH_MS_MAX;
}
