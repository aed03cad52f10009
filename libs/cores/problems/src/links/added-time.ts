/** Where the added time of slow work goes, inside its own service. */
import {
  addTotals,
  addUse,
  BUSY_SHARE,
  CLEAR_SHARE,
  concurrencyOf,
  GROWN_TIMES,
  noTotals,
  noUse,
  SLOW_FROM,
  sumOf,
  SURGE_TIMES,
  type Target,
  type Totals,
  type Use,
} from '@muster/reports';

export type Comparison<T = Totals> = Readonly<Record<'now' | 'usual', T>>;

export type Fault = 'target' | 'connection' | 'calls' | 'pool' | 'cpu' | 'gc' | 'starved' | 'traffic' | 'unknown';

export interface Wait extends Comparison<Use> {
  readonly target: Target;
  /** The work that makes these calls. */
  readonly workCount: number;
  readonly addedMs: number;
}

export interface AddedTime {
  readonly fault: Fault;
  /** For each millisecond of one process, like all sums here. */
  readonly addedMs: number;
  /** The calls on which most of it is spent. */
  readonly wait?: Wait;
  /** The event loop stands still without using the CPU. */
  readonly isBlocked?: boolean;
}

export const per = (part: number, whole: number): number => (whole > 0 ? part / whole : 0);
/** 1 where the usual is not known. */
export const growthOf = <T>({ now, usual }: Comparison<T>, of: (one: T) => number): number =>
  per(of(now), of(usual)) || 1;
export const rateOf = ({ n, spanMs }: Totals): number => per(n, spanMs);
export const meanMsOf = ({ ms, n }: Pick<Totals, 'ms' | 'n'>): number => per(ms, n);
const threadMsOf = ({ cpuMs, runQueueMs }: Totals): number => cpuMs + runQueueMs;
export const threadShareOf = (one: Totals): number => per(threadMsOf(one), one.spanMs);

/** What the work takes in a millisecond, and what the same work would usually take. */
function normalized(all: readonly Comparison[]): Comparison {
  const sum = { now: noTotals(), usual: noTotals() };
  for (const { now, usual } of all.filter((one) => one.usual.n > 0)) {
    addTotals(sum.now, now, per(1, now.spanMs));
    addTotals(sum.usual, usual, rateOf(now) / usual.n);
  }
  return sum;
}

/** The demand on a resource is a product, and the factor that has grown most is the cause. */
function largest(factors: readonly (readonly [Fault, number])[]): Fault | undefined {
  const [fault, times] = factors.reduce((a, b) => (b[1] > a[1] ? b : a));
  return times >= GROWN_TIMES ? fault : undefined;
}

/** `load`: all work of the same processes. `rate`: how much of it comes in a millisecond. */
export function addedTimeOf(
  slow: readonly Comparison[],
  load: Comparison,
  rate: Comparison<number>,
  targetAt: (url: string) => Target | undefined,
): AddedTime {
  const [work, all] = [normalized(slow), normalized([load])];
  const addedMs = work.now.ms - work.usual.ms;
  // More requests to one costly route hardly show in the count of all.
  const usualMs = Math.max(
    concurrencyOf(load.usual),
    sumOf(slow, ({ usual }) => concurrencyOf(usual)),
  );
  const traffic = Math.max(growthOf(rate, Number), per(work.usual.ms, usualMs));
  const isBusy = work.now.busyMs - work.usual.busyMs >= BUSY_SHARE * addedMs;
  // A thread that has been woken, and gets no CPU, still counts as idle.
  const isQueued = all.now.runQueueMs - all.usual.runQueueMs >= BUSY_SHARE * Math.min(1, addedMs);
  const ofLoop = isBusy || isQueued ? ofEventLoop(load, traffic, addedMs) : undefined;
  if (ofLoop !== undefined && isBusy) return ofLoop;
  // Without a context, the calls of the whole process stand in for those of the work.
  const waits = waitsOf(slow.every(({ now, usual }) => now.uses && usual.uses) ? work : all, targetAt);
  const [wait] = waits;
  if (ofLoop?.fault === 'starved' && threadShareOf(load.now) > 1 / 2) return ofLoop;
  // One slow database may delay the work both directly and through a service that it calls.
  const waitedMs = sumOf(waits, (one) => (one.addedMs >= CLEAR_SHARE * addedMs ? one.addedMs : 0));
  if (wait === undefined || waitedMs < addedMs / 2)
    return { fault: traffic >= SURGE_TIMES ? 'traffic' : 'unknown', addedMs };
  const { now, usual } = wait;
  const calls = usual.n > 0 ? now.n / usual.n : Infinity;
  const server = growthOf(wait, meanMsOf);
  if (traffic >= Math.max(SURGE_TIMES, calls)) return { fault: 'traffic', addedMs, wait };
  if (now.poolMs - usual.poolMs <= now.ms - usual.ms)
    return { fault: calls > Math.max(server, GROWN_TIMES) ? 'calls' : 'target', addedMs, wait };
  return { addedMs, ...ofPool(wait, waitsOf(all, targetAt), traffic) };
}

function ofEventLoop(load: Comparison, traffic: number, addedMs: number): AddedTime | undefined {
  const { now, usual } = load;
  if (threadShareOf(now) < CLEAR_SHARE * Math.min(1, addedMs)) return { fault: 'unknown', addedMs, isBlocked: true };
  const own = per(now.gcMs, threadMsOf(now)) > 1 / 2 ? 'gc' : 'cpu';
  const fault = largest([
    [own, growthOf(load, ({ cpuMs, n }) => per(cpuMs, n))],
    ['starved', growthOf(load, (one) => per(threadMsOf(one), one.cpuMs))],
    ['traffic', traffic],
  ]);
  // A loop that is always this busy is also busy while work waits for something else.
  return fault === undefined && threadShareOf(usual) > 1 / 2 ? undefined : { fault: fault ?? own, addedMs };
}

/** Any work of the process may be holding the connections, so its calls count as a whole. */
function ofPool(wait: Wait, ofProcess: readonly Wait[], traffic: number): Pick<AddedTime, 'fault' | 'wait'> {
  const own = ofProcess.find(({ target }) => target === wait.target) ?? wait;
  const keepsOneBusy = ({ now }: Wait): boolean => now.ms > 1 / 2;
  const fault = largest([
    ['traffic', traffic],
    ['calls', keepsOneBusy(own) ? growthOf(own, ({ n }) => n) : 1],
    ['target', keepsOneBusy(own) ? growthOf(own, meanMsOf) : 1],
  ]);
  if (fault !== undefined) return { fault, wait: { ...own, addedMs: wait.addedMs } };
  // A transaction keeps its connection while it waits for another target.
  const other = ofProcess.find((one) => keepsOneBusy(one) && growthOf(one, meanMsOf) >= SLOW_FROM.normal.times);
  return other === undefined ? { fault: 'pool', wait } : { fault: 'target', wait: other };
}

/** The one with the most added time first. The members of a service count as one target. */
function waitsOf(work: Comparison, targetAt: (url: string) => Target | undefined): Wait[] {
  const byTarget = new Map<Target, Comparison<Use>>();
  for (const side of ['now', 'usual'] as const)
    for (const use of work[side].uses ?? []) {
      const target = targetAt(use.to);
      if (target === undefined) continue;
      const sums = byTarget.get(target) ?? { now: noUse(use.to), usual: noUse(use.to) };
      addUse(sums[side], use);
      byTarget.set(target, sums);
    }
  return Array.from(byTarget, ([target, { now, usual }]) => ({
    target,
    now,
    usual,
    workCount: work.now.n,
    addedMs: now.waitMs - usual.waitMs,
  })).sort((a, b) => b.addedMs - a.addedMs);
}
