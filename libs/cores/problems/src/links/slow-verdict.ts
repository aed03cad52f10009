/**
 * Decides who is to blame for the added time of one service. If the time is spent on calls, the blame goes
 * to the called service, to the called server, or to the connection. Otherwise the blame goes to the service
 * or to its new version.
 */
import {
  BUSY_SHARE,
  CLEAR_SHARE,
  computeConcurrency,
  GROWN_TIMES,
  HANDFUL,
  isJob,
  isOfQueue,
  type SlowWork,
  sumBy,
  keepCallsToSameServers,
} from '@muster/reports';
import { mayHideTrouble } from '../input/observation.js';
import { listSlowWork } from '../symptoms/of-slow-work.js';
import { TRAITS } from '../topology/members.js';
import { findSuspectRelease, type SuspectRelease } from '../topology/rollouts.js';
import type { Context, Service } from '../topology/topology.js';
import { computeThreadShare, computeGrowth, computeMeanDurationMs, type Wait } from './added-time.js';
import { type Breakdown, computeBreakdown, isLongPoll } from './breakdown.js';
import type { SlowCause } from './cause.js';

/**
 * A slow verdict names the service or dependency, by its `key`, that is responsible for the slow work of one service.
 */
export interface SlowVerdict extends Pick<SlowCause, 'key' | 'breakdown' | 'rollout' | 'others'> {
  /** The breakdown of the called service, if the added time is spent there. The field `key` then names that service. */
  readonly callee?: Breakdown;
}

type OtherCallers = NonNullable<SlowVerdict['others']>;

/**
 * True for scheduled jobs and jobs from a queue. Nobody waits for such jobs, and their workload may vary for a while.
 */
export const isBatch = ({ name }: SlowWork): boolean => isJob(name) || isOfQueue(name);

export function judgeSlowdown(breakdown: Breakdown, context: Context): SlowVerdict {
  const { wait, fault, service } = breakdown;
  if (wait === undefined) return buildFinalVerdict(breakdown, context);
  const { target } = wait;
  // Extra traffic is not blamed as a second cause if the requests wait for a service that already has an open problem.
  const waitsForOpenProblem = fault === 'traffic' && target.service !== null && context.past.open.has(target.key);
  if (fault !== 'target' && !waitsForOpenProblem) return buildFinalVerdict(breakdown, context);

  const calledService = context.topology.findServiceByKey(target.key);
  if (calledService === service) return buildFinalVerdict({ ...breakdown, fault: 'unknown' }, context);
  const callee = calledService && computeCalleeBreakdown(calledService, breakdown, context);
  if (callee && accountsForWait(callee, breakdown, wait)) return buildCalleeVerdict(target.key, breakdown, callee);
  // A slow service that has paged takes the blame for the whole wait, because it does not time the requests that queue
  // before it.
  if (callee?.slow.length && waitsForOpenProblem && context.past.paged.has(target.key))
    return buildCalleeVerdict(target.key, breakdown, callee);
  if (waitsForOpenProblem) return buildFinalVerdict(breakdown, context);
  const upstream = findSlowUpstream(breakdown, wait, context);
  if (upstream) return buildCalleeVerdict(upstream.service.key, breakdown, upstream);
  // The time may be spent in a called service that does not see all of its work, so the connection is not blamed.
  if (calledService && mayHideTrouble(calledService.expected, context.facts))
    return buildFinalVerdict(breakdown, context, target.key, classifyOtherCallers(breakdown, wait));
  return judgeTargetOrConnection(breakdown, wait, callee !== undefined, context);
}

/** Decides between the target and the connection to the target, when no slow service accounts for the added time. */
function judgeTargetOrConnection(
  breakdown: Breakdown,
  wait: Wait,
  isCalleeQuick: boolean,
  context: Context,
): SlowVerdict {
  const others = classifyOtherCallers(breakdown, wait);
  const areOthersSlow = others.slow.length > 0;
  const asConnection: Breakdown = { ...breakdown, fault: 'connection' };
  if (isCalleeQuick) {
    const key = areOthersSlow ? wait.target.key : breakdown.service.key;
    return buildFinalVerdict(asConnection, context, key, others);
  }
  const areOthersQuick = !areOthersSlow && sumBy(others.quick, ({ n }) => n) >= HANDFUL;
  return buildFinalVerdict(areOthersQuick ? asConnection : breakdown, context, wait.target.key, others);
}

function buildCalleeVerdict(key: string, breakdown: Breakdown, callee: Breakdown): SlowVerdict {
  return { key, breakdown, callee, rollout: undefined, others: undefined };
}

/**
 * Builds a verdict that does not pass the blame on to a called service. If a new version of the service is slower, that
 * version is blamed, unless other callers of the same target are slow too.
 */
function buildFinalVerdict(
  breakdown: Breakdown,
  context: Context,
  key = breakdown.service.key,
  others?: OtherCallers,
): SlowVerdict {
  const rollout = others?.slow.length ? undefined : findSlowerRollout(breakdown, context);
  return { key: rollout ? breakdown.service.key : key, breakdown, rollout, others };
}

/**
 * Returns the breakdown of a service that is known to be behind the slow server, and that accounts for the added time.
 */
function findSlowUpstream(caller: Breakdown, wait: Wait, context: Context): Breakdown | undefined {
  const { topology } = context;
  for (const [name, knownBy] of topology.listUpstreams(wait.target)) {
    if (knownBy === 'stranger') continue;
    const upstream = computeCalleeBreakdown(topology.getService(name), caller, context);
    if (upstream === undefined || name === caller.service.name) continue;
    // A service behind the proxy is not blamed if it waits for the proxy or for the caller itself. Such a service is
    // only affected by the slowdown.
    const isVictim = [wait.target.key, caller.service.key].includes(upstream.wait?.target.key ?? '');
    if (!isVictim && accountsForWait(upstream, caller, wait)) return upstream;
  }
  return undefined;
}

/**
 * Returns where a called service spends its added time, leaving out jobs and long polls. Returns undefined if the
 * current or the usual durations of the service are not known.
 */
function computeCalleeBreakdown(service: Service, { sinceMs }: Breakdown, context: Context): Breakdown | undefined {
  const slowWork = listSlowWork(service, context.facts).filter((work) => {
    const alone = isBatch(work) ? undefined : computeBreakdown(service, [work], sinceMs, context);
    return alone !== undefined && !isLongPoll(alone);
  });
  const callee = computeBreakdown(service, slowWork, sinceMs, context);
  return callee !== undefined && callee.load.now.n > 0 && callee.load.usual.n > 0 ? callee : undefined;
}

/**
 * True if the called service explains the caller's wait. A saturated service always does, because requests queue up in
 * front of the service, and only the caller can measure that time.
 */
function accountsForWait({ addedMs, members, load }: Breakdown, caller: Breakdown, wait: Wait): boolean {
  const utilization = Math.max(computeThreadShare(load.now), computeConcurrency(load.now) * members.length);
  const isSaturated = utilization >= BUSY_SHARE && computeGrowth(load, computeConcurrency) >= GROWN_TIMES;
  const addsEnoughTime = addedMs * members.length >= CLEAR_SHARE * wait.addedMs * caller.members.length;
  return isSaturated || addsEnoughTime;
}

/**
 * Returns the call duration above which another caller counts as having the same delay. The limit is the usual duration
 * plus a share of the time by which the calls have become slower.
 */
export const computeDelayLimitMs = ({ now, usual }: Wait): number =>
  computeMeanDurationMs(usual) + CLEAR_SHARE * (computeMeanDurationMs(now) - computeMeanDurationMs(usual));

/** Divides the calls that other members make to the same servers into slow calls and quick calls. */
function classifyOtherCallers({ members }: Breakdown, wait: Wait): OtherCallers {
  const { target } = wait;
  const limitMs = computeDelayLimitMs(wait);
  const slowNodeIds = new Set(members.map(({ nodeId }) => nodeId));
  const delayed = target.calls.filter(({ from, ms }) => slowNodeIds.has(from.nodeId) && ms > limitMs);
  const otherCalls = keepCallsToSameServers(target.calls, delayed).filter(
    ({ from, to, n }) => n > 0 && !slowNodeIds.has(from.nodeId) && !to.startsWith('tcp:'),
  );
  const { slow = [], quick = [] } = Object.groupBy(otherCalls, ({ ms }) => (ms > limitMs ? 'slow' : 'quick'));
  return { slow, quick };
}

/** Returns the release of the slow members if it is worse than the one before. */
function findSlowerRollout(breakdown: Breakdown, { facts }: Context): SuspectRelease | undefined {
  const { service, fault, members, peers } = breakdown;
  const [worst] = breakdown.slow;
  if (worst === undefined || members.length === 0 || fault === 'traffic' || fault === 'starved') return undefined;
  const sinceUnixMs = facts.nowUnixMs - ((facts.reports?.nowMs ?? 0) - worst.sinceMs);
  const release = findSuspectRelease(service, { members, peers, sinceUnixMs, isFromStart: worst.isSinceStart }, facts);
  return release?.isWorse ? release : undefined;
}

/** Returns the key of a host if the slow members get too little CPU, and all of them run on that host. */
export function findStarvedHostKey({ breakdown: { fault, members } }: SlowVerdict): string | undefined {
  if (fault !== 'starved') return undefined;
  const hosts = new Set(members.map((member) => TRAITS.host(member) ?? 'localhost'));
  return hosts.size === 1 ? `host/${[...hosts][0]}` : undefined;
}
