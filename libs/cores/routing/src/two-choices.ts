/** Draws two members by weight, and takes the one that is likely to serve the request sooner. */
import type { Candidate } from './candidate.js';
import type { Random, RoutingConfig } from './config.js';
import type { MemberRecord } from './member-record.js';

export interface Weighted {
  readonly candidate: Candidate;
  readonly record: MemberRecord;
  /** The weight without slow start. */
  readonly capacity: number;
  readonly weight: number;
}

interface Occasion {
  readonly nowMs: number;
  /** The connection is long-lived, so other such connections count as work. */
  readonly isLasting: boolean;
  /** The number of members among which round robin would choose, including those that the router avoids. */
  readonly memberCount: number;
}

const DRAW_STEPS = 2 ** 30;
/** A member succeeds less than another if its share of successes is below this fraction of the other's. */
const SUCCESS_RATIO_MIN = 0.9;

/** Returns a number from 0 to below 1. */
export const drawFraction = (random: Random): number => random.nextInt(DRAW_STEPS) / DRAW_STEPS;

/** Equal load leaves the first draw in place, so an idle cluster is used in proportion to weight. */
export function drawTwo(
  members: readonly Weighted[],
  occasion: Occasion,
  random: Random,
  config: RoutingConfig,
): Weighted | null {
  const first = drawOne(members, random);
  if (first === null) return null;
  const second = drawOne(members, random, first);
  if (second === null) return first;
  const { nowMs, memberCount } = occasion;
  // A member that refuses or fails at once always looks idle and fast. It gets no more than round robin would give it:
  // it never wins as the second draw, and passes on what it gains from peers that are avoided or weigh less.
  if (succeedsLess(second, first, nowMs)) return first;
  if (!succeedsLess(first, second, nowMs)) return isSooner(second, first, occasion, config) ? second : first;
  // Nor does it get less than round robin unless it is clearly slower, because its refusals may be right.
  const isPassedOn = drawFraction(random) * first.weight > sumWeights(members) / memberCount;
  const isSlower = !areDelaysAlike(first, second, nowMs, config) && isSooner(second, first, occasion, config);
  return isPassedOn || isSlower ? second : first;
}

export function succeedsLess(member: Weighted, rival: Weighted, nowMs: number): boolean {
  const ownShare = member.record.results.answers.unsuccessfulShare(nowMs);
  if (ownShare === 0) return false;
  return 1 - ownShare < SUCCESS_RATIO_MIN * (1 - rival.record.results.answers.unsuccessfulShare(nowMs));
}

function isSooner(member: Weighted, rival: Weighted, { nowMs, isLasting }: Occasion, config: RoutingConfig): boolean {
  const workPerWeight = ({ record, weight }: Weighted): number =>
    (record.inflight + (isLasting ? record.lasting : 0)) / weight;
  if (areDelaysAlike(member, rival, nowMs, config)) return workPerWeight(member) < workPerWeight(rival);
  // Each request in flight adds the member's delay to the expected wait.
  const waitMs = (either: Weighted): number => (workPerWeight(either) + 1) * either.record.delayMs(nowMs, config);
  return waitMs(member) < waitMs(rival);
}

function areDelaysAlike(member: Weighted, rival: Weighted, nowMs: number, config: RoutingConfig): boolean {
  const [delayMs, rivalDelayMs] = [member.record.delayMs(nowMs, config), rival.record.delayMs(nowMs, config)];
  return Math.max(delayMs, rivalDelayMs) <= Math.min(delayMs, rivalDelayMs) * config.latencyRatioMin;
}

/** Returns a weighted random member other than `except`, or null if there is none. */
function drawOne(members: readonly Weighted[], random: Random, except: Weighted | null = null): Weighted | null {
  let point = drawFraction(random) * sumWeights(members, except);
  let last: Weighted | null = null;
  for (const member of members) {
    if (member === except) continue;
    point -= member.weight;
    if (point < 0) return member;
    last = member;
  }
  return last;
}

function sumWeights(members: readonly Weighted[], except: Weighted | null = null): number {
  let total = 0;
  for (const member of members) if (member !== except) total += member.weight;
  return total;
}
