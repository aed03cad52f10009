/** Where the added time of some work of one service goes, with the figures and members that this rests on. */
import { concurrencyOf, GROWN_TIMES, isHandler, SLOW_INTERVALS, SLOW_WINDOW, type SlowWork } from '@muster/reports';
import type { Watched } from '../input/facts.js';
import type { Context, Service } from '../topology/topology.js';
import { type AddedTime, addedTimeOf, type Comparison, growthOf, meanMsOf, per, rateOf } from './added-time.js';

export interface Breakdown extends AddedTime {
  readonly service: Service;
  /** The one with the most added time first. Empty if none of its work is slow enough by itself. */
  readonly slow: readonly SlowWork[];
  readonly sinceMs: number;
  readonly load: Comparison;
  /** Of all work of one such member, per millisecond. */
  readonly rate: Comparison<number>;
  readonly members: readonly Watched[];
  readonly peers: readonly Watched[];
}

const addedOf = ({ now, usual }: Comparison): number => concurrencyOf(now) - rateOf(now) * meanMsOf(usual);

/** `sinceMs` counts where no work is given. Undefined for a service that has no baselines, or does not run. */
export function breakdownOf(
  service: Service,
  given: readonly SlowWork[],
  sinceMs: number,
  { facts, topology }: Context,
): Breakdown | undefined {
  const baselines = facts.reports?.baselines.get(service.name);
  const all = service.all.filter(({ status }) => status !== 'LEFT' && status !== 'DOWN');
  if (facts.reports === undefined || baselines === undefined || all.length === 0) return undefined;
  const { nowMs } = facts.reports;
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
  // The usual load is the mean of all members, also of those that never do this work, such as a server's quiet workers.
  const rateAmong = (ids?: ReadonlySet<string>): number => rateOf(baselines.load.since(recentMs, ids));
  const skew = worst && !worst.isAgainstPeers ? per(rateAmong(new Set([...nodeIds, ...peerIds])), rateAmong()) : 1;
  const rate = { now: rateOf(load.now), usual: rateOf(load.usual) * Math.max(1, skew) };
  return {
    ...addedTimeOf(worst ? slow : [load], load, rate, (url) => topology.targetAt(url, service)),
    service,
    slow,
    sinceMs: fromMs,
    load,
    rate,
    members: worst ? all.filter(({ nodeId }) => nodeIds.has(nodeId)) : all,
    peers: all.filter(({ nodeId }) => peerIds.has(nodeId)),
  };
}

/** Long polls take longer when there is less to say, and then fewer of them come: as many wait as before. */
export const isLongPoll = ({ fault, isBlocked, slow }: Breakdown): boolean =>
  fault === 'unknown' &&
  !isBlocked &&
  slow.length > 0 &&
  slow.every(
    (one) =>
      !isHandler(one.name) &&
      (growthOf(one, rateOf) < 1 / 2 ||
        (growthOf(one, meanMsOf) >= GROWN_TIMES && growthOf(one, concurrencyOf) < GROWN_TIMES)),
  );
