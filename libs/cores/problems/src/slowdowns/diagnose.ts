/** Follows the added time of a service through the services that it calls, to one cause. */
import {
  type BaselinesView,
  type Calls,
  CLEAR_SHARE,
  BUSY_SHARE,
  concurrencyOf,
  GROWN_TIMES,
  REAL_TRAFFIC_MIN,
  type Rollout,
  SLOW_INTERVALS,
  SLOW_WINDOW,
  type SlowWork,
  sumOf,
  type Target,
} from '@muster/reports';
import { type Facts, serviceKey, type Watched } from '../find/facts.js';
import { recentRollout } from '../find/of-versions.js';
import {
  type AddedTime,
  addedTimeOf,
  type Comparison,
  growthOf,
  meanMsOf,
  per,
  rateOf,
  threadShareOf,
  type Wait,
} from './added-time.js';

export interface Context {
  readonly facts: Facts;
  readonly nowMs: number;
  readonly baselines: ReadonlyMap<string, BaselinesView>;
  /** By service, without those that are gone. */
  readonly members: ReadonlyMap<string, readonly Watched[]>;
  /** By the URL under which they are called. */
  readonly targets: ReadonlyMap<string, Target>;
}

/** One service on the way to the cause. */
export interface Step extends AddedTime {
  readonly service: string;
  /** The one with the most added time first. Empty if none of its work is slow enough by itself. */
  readonly slow: readonly SlowWork[];
  readonly sinceMs: number;
  readonly load: Comparison;
  readonly members: readonly Watched[];
  readonly peers: readonly Watched[];
}

export interface Diagnosis {
  readonly key: string;
  /** From the service that suffers to `root`, which is the last. */
  readonly path: readonly Step[];
  readonly root: Step;
  /** Set if a version is the cause. */
  readonly rollout?: Rollout;
  /** The calls of other members to the same dependency. */
  readonly others?: Readonly<Record<'slow' | 'quick', readonly Calls[]>>;
}

const addedOf = ({ now, usual }: Comparison): number => concurrencyOf(now) - rateOf(now) * meanMsOf(usual);

/** `sinceMs` counts where no work is given. */
export function stepOf(
  service: string,
  given: readonly SlowWork[],
  sinceMs: number,
  context: Context,
): Step | undefined {
  const { nowMs, targets } = context;
  const [baselines, all] = [context.baselines.get(service), context.members.get(service)];
  if (baselines === undefined || all === undefined) return undefined;
  const slow = given.toSorted((a, b) => addedOf(b) - addedOf(a));
  const [worst] = slow;
  const fromMs = worst?.sinceMs ?? sinceMs;
  const peerIds = new Set(worst?.peerIds);
  const nodeIds = new Set(slow.flatMap((one) => one.nodeIds).filter((nodeId) => !peerIds.has(nodeId)));
  const recentMs = Math.min(
    nowMs - SLOW_INTERVALS.ms,
    Math.max(fromMs + SLOW_INTERVALS.ms, nowMs - SLOW_WINDOW.ms / 2),
  );
  const recent = baselines.load.since(recentMs, worst && nodeIds);
  const load = {
    // A busy event loop misses reports.
    now: recent.n > 0 ? recent : baselines.load.since(fromMs, worst && nodeIds),
    usual: worst?.isAgainstPeers ? baselines.load.since(recentMs, peerIds) : baselines.load.before(fromMs),
  };
  return {
    ...addedTimeOf(worst ? slow : [load], load, targets),
    service,
    slow,
    sinceMs: fromMs,
    load,
    members: worst ? all.filter(({ nodeId }) => nodeIds.has(nodeId)) : all,
    peers: all.filter(({ nodeId }) => peerIds.has(nodeId)),
  };
}

/** Long polls take longer when there is less to say, and then fewer of them come: as many wait as before. */
export const isLongPoll = ({ fault, isBlocked, slow }: Step): boolean =>
  fault === 'unknown' &&
  !isBlocked &&
  slow.every(
    (one) =>
      !one.name.startsWith('handler ') &&
      (growthOf(one, rateOf) < 1 / 2 ||
        (growthOf(one, meanMsOf) >= GROWN_TIMES && growthOf(one, concurrencyOf) < GROWN_TIMES)),
  );

export function diagnose(step: Step, context: Context, callers: readonly Step[] = []): Diagnosis {
  const { wait, fault } = step;
  const ending = (root: Step, key = serviceKey(step.service), others?: Diagnosis['others']): Diagnosis => {
    const rollout = others?.slow.length ? undefined : blamedRollout(root, context);
    return { key: rollout ? serviceKey(step.service) : key, path: [...callers, root], root, rollout, others };
  };
  if (fault !== 'target' || wait === undefined) return ending(step);
  const { service, key } = wait.target;
  if (service !== null && [...callers, step].some((one) => one.service === service))
    return ending({ ...step, fault: 'unknown' });
  const callee = service === null ? undefined : calleeOf(service, step, context);
  if (callee !== undefined && accountsFor(callee, step, wait)) return diagnose(callee, context, [...callers, step]);
  const others = othersOf(step, wait);
  if (callee !== undefined)
    return ending({ ...step, fault: 'connection' }, others.slow.length > 0 ? key : undefined, others);
  const isOwnWay = others.slow.length === 0 && sumOf(others.quick, ({ n }) => n) >= REAL_TRAFFIC_MIN;
  return ending(isOwnWay ? { ...step, fault: 'connection' } : step, key, others);
}

/** Undefined if its work is not timed. */
function calleeOf(service: string, { sinceMs }: Step, context: Context): Step | undefined {
  const slow = context.baselines.get(service)?.slow.filter((one) => {
    const alone = stepOf(service, [one], sinceMs, context);
    return alone !== undefined && !isLongPoll(alone);
  });
  const callee = stepOf(service, slow ?? [], sinceMs, context);
  return callee !== undefined && callee.load.now.n > 0 && callee.load.usual.n > 0 ? callee : undefined;
}

/** Work queues in front of a saturated event loop or consumer, where only its caller sees that time. */
function accountsFor({ addedMs, members, load }: Step, caller: Step, wait: Wait): boolean {
  const isSaturated =
    Math.max(threadShareOf(load.now), concurrencyOf(load.now) * members.length) >= BUSY_SHARE &&
    growthOf(load, concurrencyOf) >= GROWN_TIMES;
  return isSaturated || addedMs * members.length >= CLEAR_SHARE * wait.addedMs * caller.members.length;
}

/** A caller whose calls take far less than what is added here does not meet the same delay. */
function othersOf({ members }: Step, { target, now, usual }: Wait): NonNullable<Diagnosis['others']> {
  const limitMs = meanMsOf(usual) + CLEAR_SHARE * (per(now.ms, now.n) - meanMsOf(usual));
  const own = new Set(members.map(({ nodeId }) => nodeId));
  const calls = target.calls.filter(({ from, to, n }) => n > 0 && !own.has(from.nodeId) && !to.startsWith('tcp:'));
  const { slow = [], quick = [] } = Object.groupBy(calls, ({ ms }) => (ms > limitMs ? 'slow' : 'quick'));
  return { slow, quick };
}

/** A version is slower if it was so from its first work on, or if only the members of other versions are quick. */
function blamedRollout(
  { service, fault, slow: [worst], members, peers }: Step,
  { facts, nowMs }: Context,
): Rollout | undefined {
  const rollout = recentRollout(service, facts);
  if (rollout === null || worst === undefined || fault === 'traffic' || fault === 'starved') return undefined;
  const isNew = ({ tags }: Watched): boolean => tags['version'] === rollout.version;
  if (members.length === 0 || !members.every(isNew) || peers.some(isNew)) return undefined;
  const isSinceRollout = worst.isSinceStart && nowMs - worst.sinceMs <= rollout.agoMs;
  return isSinceRollout || (members.length > 1 && peers.length > 0) ? rollout : undefined;
}
