/**
 * Moves a request away from a member at which requests queue.
 *
 * Weights, slow start and zones assume that the preferred members have room, but a member may work on only a few
 * requests at once. Once its answers show a queue, any member that has fewer requests and answers sooner is better, whatever its weight.
 */
import type { Random, RoutingConfig } from './config.js';
import { succeedsLess, type Weighted } from './two-choices.js';

/** A shorter wait does less harm than a cold member or the way to another zone may. Milliseconds. */
const BACKLOG_MS_MIN = 250;
/** The other member must be better by this factor, both in its open requests and in its time. */
const LEAD_RATIO = 1.25;

/** Returns `chosen`, or one of `members` that relieves it. */
export function relieve(
  chosen: Weighted,
  members: readonly Weighted[],
  nowMs: number,
  random: Random,
  config: RoutingConfig,
): Weighted {
  const { inflight, quickest } = chosen.record;
  if (inflight < 2 || members.length < 2) return chosen;
  const waitMs = Math.max(quickest.lastMs, silenceOf(chosen, nowMs));
  if (waitMs < BACKLOG_MS_MIN) return chosen;
  const at = random.nextInt(members.length - 1);
  const other = (members[at] === chosen ? members.at(-1) : members[at]) ?? chosen;
  const { record } = other;
  if (LEAD_RATIO * record.inflight >= inflight || record.trust() < 1 || succeedsLess(other, chosen, nowMs))
    return chosen;
  const otherMs = Math.max(record.quickest.at(nowMs, config.latencyMemoryMs), silenceOf(other, nowMs));
  return LEAD_RATIO * otherMs < waitMs ? other : chosen;
}

/** A queue behind slow requests shows before any answer does. */
const silenceOf = ({ record }: Weighted, nowMs: number): number => nowMs - (record.silentSinceMs ?? nowMs);
