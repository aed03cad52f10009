/** Who is to blame for the added time of one service: a service that it calls, a server, the way to it, a version, or itself. */
import {
  BUSY_SHARE,
  CLEAR_SHARE,
  concurrencyOf,
  GROWN_TIMES,
  HANDFUL,
  isJob,
  isOfQueue,
  isOfRollout,
  type SlowWork,
  sumOf,
  trackOf,
  witnessesOf,
} from '@muster/reports';
import { slowWorkOf } from '../symptoms/of-slow-work.js';
import { TRAITS } from '../topology/members.js';
import type { Context, Service } from '../topology/topology.js';
import { growthOf, meanMsOf, threadShareOf, type Wait } from './added-time.js';
import { type Breakdown, breakdownOf, isLongPoll } from './breakdown.js';
import type { SlowCause } from './cause.js';
import { sharedRolloutOf } from '../topology/rollouts.js';

export interface Verdict extends Pick<SlowCause, 'key' | 'breakdown' | 'rollout' | 'others'> {
  /** Set if the time is spent in that service. `key` is then the service's. */
  readonly callee?: Breakdown;
}

/** Nobody waits for it, and it may have more to do for a while. */
export const isBatch = ({ name }: SlowWork): boolean => isJob(name) || isOfQueue(name);

export function verdictOf(given: Breakdown, context: Context): Verdict {
  const { wait, fault, service } = given;
  const ending = (breakdown: Breakdown, key = service.key, others?: Verdict['others']): Verdict => {
    const rollout = others?.slow.length ? undefined : blamedRollout(breakdown, context);
    return { key: rollout ? service.key : key, breakdown, rollout, others };
  };
  // More traffic for a service that is already slow is no second cause.
  const isQueued =
    fault === 'traffic' && typeof wait?.target.service === 'string' && context.past.slow.has(wait.target.key);
  if (wait === undefined || (fault !== 'target' && !isQueued)) return ending(given);
  const { key } = wait.target;
  const called = context.topology.serviceAt(key);
  if (called === service) return ending({ ...given, fault: 'unknown' });
  const callee = called && calleeOf(called, given, context);
  if (callee && accountsFor(callee, given, wait))
    return { key, breakdown: given, callee, rollout: undefined, others: undefined };
  if (isQueued) return ending(given);
  const upstream = slowUpstreamOf(given, wait, context);
  if (upstream)
    return { key: upstream.service.key, breakdown: given, callee: upstream, rollout: undefined, others: undefined };
  const others = othersOf(given, wait);
  if (callee) return ending({ ...given, fault: 'connection' }, others.slow.length > 0 ? key : undefined, others);
  const isOwnWay = others.slow.length === 0 && sumOf(others.quick, ({ n }) => n) >= HANDFUL;
  return ending(isOwnWay ? { ...given, fault: 'connection' } : given, key, others);
}

/** A service that is known to be behind that server, and accounts for the time. */
function slowUpstreamOf(given: Breakdown, wait: Wait, context: Context): Breakdown | undefined {
  const { topology } = context;
  for (const [name, knownBy] of topology.upstreamsOf(wait.target)) {
    const found = knownBy === 'stranger' ? undefined : calleeOf(topology.service(name), given, context);
    // Its own callers may be behind the same proxy.
    const isVictim = [wait.target.key, given.service.key].includes(found?.wait?.target.key ?? '');
    if (found && !isVictim && name !== given.service.name && accountsFor(found, given, wait)) return found;
  }
  return undefined;
}

/** Undefined if its work is not timed. */
function calleeOf(service: Service, { sinceMs }: Breakdown, context: Context): Breakdown | undefined {
  const slow = slowWorkOf(service, context.facts).filter((one) => {
    const alone = isBatch(one) ? undefined : breakdownOf(service, [one], sinceMs, context);
    return alone !== undefined && !isLongPoll(alone);
  });
  const callee = breakdownOf(service, slow, sinceMs, context);
  return callee !== undefined && callee.load.now.n > 0 && callee.load.usual.n > 0 ? callee : undefined;
}

/** Work queues in front of a saturated event loop or consumer, where only its caller sees that time. */
function accountsFor({ addedMs, members, load }: Breakdown, caller: Breakdown, wait: Wait): boolean {
  const isSaturated =
    Math.max(threadShareOf(load.now), concurrencyOf(load.now) * members.length) >= BUSY_SHARE &&
    growthOf(load, concurrencyOf) >= GROWN_TIMES;
  return isSaturated || addedMs * members.length >= CLEAR_SHARE * wait.addedMs * caller.members.length;
}

/** A caller whose calls take far less than what is added here does not meet the same delay. */
export const delayedFromMs = ({ now, usual }: Wait): number =>
  meanMsOf(usual) + CLEAR_SHARE * (meanMsOf(now) - meanMsOf(usual));

function othersOf({ members }: Breakdown, wait: Wait): NonNullable<Verdict['others']> {
  const [{ target }, limitMs] = [wait, delayedFromMs(wait)];
  const own = new Set(members.map(({ nodeId }) => nodeId));
  const delayed = target.calls.filter(({ from, ms }) => own.has(from.nodeId) && ms > limitMs);
  const calls = witnessesOf(target.calls, delayed).filter(
    ({ from, to, n }) => n > 0 && !own.has(from.nodeId) && !to.startsWith('tcp:'),
  );
  const { slow = [], quick = [] } = Object.groupBy(calls, ({ ms }) => (ms > limitMs ? 'slow' : 'quick'));
  return { slow, quick };
}

/** A version is slower if it was so from its first work on, or if only the members of other versions are quick. */
function blamedRollout(
  { service, fault, slow: [worst], members, peers }: Breakdown,
  { facts }: Context,
): Verdict['rollout'] {
  const rollout = sharedRolloutOf(service.name, members, facts);
  if (rollout === undefined || worst === undefined || fault === 'traffic' || fault === 'starved') return undefined;
  if (members.length === 0 || peers.some((one) => isOfRollout(one, rollout))) return undefined;
  const older = peers.filter(({ tags }) => rollout.track === undefined || trackOf(tags) === rollout.track);
  const isSinceRollout = worst.isSinceStart && (facts.reports?.nowMs ?? 0) - worst.sinceMs <= rollout.agoMs;
  return isSinceRollout || (members.length > 1 && older.length > 0) ? rollout : undefined;
}

/** Undefined unless its members starve on one host. */
export function starvedHostOf({ breakdown: { fault, members } }: Verdict): string | undefined {
  const hosts = new Set(members.map((one) => TRAITS.host(one) ?? 'localhost'));
  return fault === 'starved' && hosts.size === 1 ? `host/${[...hosts][0]}` : undefined;
}
