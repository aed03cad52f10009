/**
 * Selects the members and the periods whose figures describe a slowdown, and has `added-time.ts` analyse those figures.
 */
import { computeConcurrency, GROWN_TIMES, isHandler, PERIOD, SLOW_INTERVALS, type SlowWork } from '@muster/reports';
import type { Facts, Watched } from '../input/facts.js';
import { isAnyBlindTo } from '../input/observation.js';
import type { Context, Service } from '../topology/topology.js';
import {
  type AddedTime,
  analyzeAddedTime,
  type Comparison,
  computeGrowth,
  computeMeanDurationMs,
  divideOrZero,
  computeWorkRate,
} from './added-time.js';
import { findFullPool, mayNeedThread } from './thread-pool.js';

/** A breakdown says where some work of one service spends its added time, and holds the figures behind that result. */
export interface Breakdown extends AddedTime {
  readonly service: Service;
  /** The slow routes, with the most added time first. The list is empty if no single route is slow enough to count. */
  readonly slow: readonly SlowWork[];
  readonly sinceMs: number;
  /** The current and the usual figures of all work on the slow members. */
  readonly load: Comparison;
  /** The number of requests, messages and jobs that one slow member gets per millisecond, now and usually. */
  readonly rate: Comparison<number>;
  /** The members on which the work is slow. */
  readonly members: readonly Watched[];
  /** The members that do the same work without being slow. */
  readonly peers: readonly Watched[];
  /** False if the slow members do not measure the time that their own code takes. */
  readonly isOwnTimeKnown: boolean;
}

const computeAddedMs = ({ now, usual }: Comparison): number =>
  computeConcurrency(now) - computeWorkRate(now) * computeMeanDurationMs(usual);

/**
 * Analyses the given slow work of a service. With an empty list, all work since `sinceMs` is analysed instead. Returns
 * undefined if the service has no baselines or no running member.
 */
export function computeBreakdown(
  service: Service,
  slowWork: readonly SlowWork[],
  sinceMs: number,
  { facts, topology }: Context,
): Breakdown | undefined {
  const baselines = facts.reports?.baselines.get(service.name);
  const running = service.all.filter(({ status }) => status !== 'LEFT' && status !== 'DOWN');
  if (facts.reports === undefined || baselines === undefined || running.length === 0) return undefined;
  const slow = slowWork.toSorted((a, b) => computeAddedMs(b) - computeAddedMs(a));
  const [worst] = slow;
  const beganMs = worst?.sinceMs ?? sinceMs;
  const peerIds = new Set(worst?.peerIds);
  const slowIds = new Set(slow.flatMap(({ nodeIds }) => nodeIds).filter((nodeId) => !peerIds.has(nodeId)));
  const measuredIds = worst && slowIds;
  const recentMs = chooseRecentStart(beganMs, facts.reports.nowMs);
  const recent = baselines.load.sumSince(recentMs, measuredIds);
  const load = {
    // If there are no recent figures, the whole slowdown is used, because a process with a
    // busy event loop skips reports.
    now: recent.n > 0 ? recent : baselines.load.sumSince(beganMs, measuredIds),
    usual: worst?.isAgainstPeers ? baselines.load.sumSince(recentMs, peerIds) : baselines.load.sumUsualBefore(beganMs),
  };
  // The usual rate is scaled up to the members that do this work, because the baseline averages over all members, which
  // may include idle workers.
  const measureRate = (nodeIds?: ReadonlySet<string>): number =>
    computeWorkRate(baselines.load.sumSince(recentMs, nodeIds));
  const scale =
    worst && !worst.isAgainstPeers ? divideOrZero(measureRate(new Set([...slowIds, ...peerIds])), measureRate()) : 1;
  const rate = { now: computeWorkRate(load.now), usual: computeWorkRate(load.usual) * Math.max(1, scale) };
  const members = worst ? running.filter(({ nodeId }) => slowIds.has(nodeId)) : running;
  const addedTime = analyzeAddedTime(worst ? slow : [load], load, rate, (url) =>
    topology.findTargetByUrl(url, service),
  );
  const isAtThreadPool = waitsForThreads(addedTime, worst ?? load, members, facts);
  return {
    ...(isAtThreadPool ? { fault: 'threads', addedMs: addedTime.addedMs } : addedTime),
    service,
    slow,
    sinceMs: beganMs,
    load,
    rate,
    members,
    peers: running.filter(({ nodeId }) => peerIds.has(nodeId)),
    isOwnTimeKnown: !isAnyBlindTo(members, ['own-time'], facts),
  };
}

/**
 * True if most slow members wait so long for a thread that the wait accounts for the delay of the work. A lack of CPU
 * gives way to this reason, because the pool's own threads take that CPU. Time in the event loop or at a server does not.
 */
function waitsForThreads(
  { fault, wait, isBlocked }: AddedTime,
  work: Comparison,
  members: readonly Watched[],
  facts: Facts,
): boolean {
  if (fault === 'cpu' || fault === 'gc' || fault === 'calls' || isBlocked) return false;
  const awaited = wait?.target.calls.filter(({ from }) => members.includes(from)) ?? [];
  if (fault !== 'pool' && !awaited.every(mayNeedThread)) return false;
  const delayMs = computeMeanDurationMs(work.now) - computeMeanDurationMs(work.usual);
  return members.filter((member) => findFullPool(member, delayMs, facts)).length > members.length / 2;
}

/**
 * Returns the start of the period whose figures count as current. The period covers the last 10 to 30 seconds, and
 * leaves out the first 10 seconds of the slowdown where that is possible.
 */
function chooseRecentStart(beganMs: number, nowMs: number): number {
  const preferredMs = Math.max(beganMs + SLOW_INTERVALS.ms, nowMs - PERIOD.ms);
  return Math.min(nowMs - SLOW_INTERVALS.ms, preferredMs);
}

/**
 * True if the slow routes behave like long polls, which is no slowdown. When there is less news, each poll takes longer
 * and fewer polls arrive, so that the number of waiting requests stays the same.
 */
export function isLongPoll({ fault, isBlocked, isOwnTimeKnown, slow }: Breakdown): boolean {
  const isIdle = isOwnTimeKnown && fault === 'unknown' && !isBlocked;
  return isIdle && slow.length > 0 && slow.every(behavesLikeLongPoll);
}

function behavesLikeLongPoll(work: SlowWork): boolean {
  const hasRateHalved = computeGrowth(work, computeWorkRate) < 1 / 2;
  const isSlowerWithoutPilingUp =
    computeGrowth(work, computeMeanDurationMs) >= GROWN_TIMES && computeGrowth(work, computeConcurrency) < GROWN_TIMES;
  return !isHandler(work.name) && (hasRateHalved || isSlowerWithoutPilingUp);
}
