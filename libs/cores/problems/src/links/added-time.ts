/**
 * Decides where slow work spends its added time, from the figures of its own service. The added time is how much longer
 * the work takes than the same work usually would. A busy event loop is checked first, because it makes every call look
 * slow. Then the calls are checked, and last the connection pool.
 */
import {
  addTotals,
  addUse,
  BUSY_SHARE,
  CLEAR_SHARE,
  computeConcurrency,
  createUse,
  exceedsCount,
  GROWN_TIMES,
  HELD_BACK,
  noTotals,
  sumBy,
  SURGE_TIMES,
  type Target,
  type Totals,
  type Use,
} from '@muster/reports';

/** Pairs the current figures with the usual figures. */
export type Comparison<T = Totals> = Readonly<Record<'now' | 'usual', T>>;

/**
 * Says why work is slow.
 * - `target`: a called service or server answers slowly.
 * - `connection`: calls are slow although their target is quick.
 * - `calls`: the work makes more calls than usual.
 * - `pool`: the work waits for a free connection.
 * - `threads`: the work waits for a thread of Node's pool.
 * - `cpu` and `gc`: the process spends more time on computing, or on garbage collection.
 * - `starved`: the process is ready to run, but gets no CPU.
 * - `traffic`: more work arrives than usual.
 */
export type Fault =
  | 'target'
  | 'connection'
  | 'calls'
  | 'pool'
  | 'threads'
  | 'cpu'
  | 'gc'
  | 'starved'
  | 'traffic'
  | 'unknown';

/** A wait compares the current and the usual calls that some work makes to one target. */
export interface Wait extends Comparison<Use> {
  readonly target: Target;
  /** The number of requests, messages and jobs that make these calls. */
  readonly workCount: number;
  readonly addedMs: number;
}

export interface AddedTime {
  readonly fault: Fault;
  /**
   * The extra time that the requests, messages and jobs of one process take together, in milliseconds
   * for each millisecond that passes.
   */
  readonly addedMs: number;
  /** The calls on which the work spends the largest part of its added time. */
  readonly wait?: Wait;
  /** True if the event loop is blocked without using the CPU, as in a synchronous read. */
  readonly isBlocked?: boolean;
}

type FindTarget = (url: string) => Target | undefined;

/** Divides the part by the whole, and returns 0 if the whole is 0. */
export const divideOrZero = (part: number, whole: number): number => (whole > 0 ? part / whole : 0);

/** Returns the factor by which a measure has grown over its usual value, or 1 if either value is zero. */
export const computeGrowth = <T>({ now, usual }: Comparison<T>, measure: (figures: T) => number): number =>
  divideOrZero(measure(now), measure(usual)) || 1;
export const computeWorkRate = ({ n, spanMs }: Totals): number => divideOrZero(n, spanMs);
export const computeMeanDurationMs = ({ ms, n }: Pick<Totals, 'ms' | 'n'>): number => divideOrZero(ms, n);
const computeThreadMs = ({ cpuMs, runQueueMs }: Totals): number => cpuMs + runQueueMs;

/** True if calls take so little longer than usual that a busier server explains it, as with 6 ms instead of 3. */
export const isTrifle = (nowMs: number, usualMs: number): boolean =>
  nowMs < HELD_BACK.times * usualMs && nowMs < usualMs + HELD_BACK.moreMs;

/** Returns the factor by which the calls have become slower, or 1 if that is a trifle. */
const computeDelayGrowth = (wait: Wait): number =>
  isTrifle(computeMeanDurationMs(wait.now), computeMeanDurationMs(wait.usual))
    ? 1
    : computeGrowth(wait, computeMeanDurationMs);

/** Returns the share of the time in which the main thread was running or waiting for a CPU. */
export const computeThreadShare = (totals: Totals): number => divideOrZero(computeThreadMs(totals), totals.spanMs);

/** Returns the factor by which the same computing takes longer, because the thread waits for a CPU. */
const computeStarvationGrowth = (load: Comparison): number =>
  computeGrowth(load, (totals) => divideOrZero(computeThreadMs(totals), totals.cpuMs));

/** True if the process waits for a CPU although it uses no more than usual, which more costly requests would. */
const isDeniedCpu = (load: Comparison): boolean =>
  computeStarvationGrowth(load) >= GROWN_TIMES &&
  computeGrowth(load, ({ cpuMs, spanMs }) => divideOrZero(cpuMs, spanMs)) < GROWN_TIMES;

/**
 * Sums up the figures, as amounts per millisecond. The usual figures are scaled to the current rate of requests,
 * messages and jobs, so that they can be compared with the current figures.
 */
function normalize(comparisons: readonly Comparison[]): Comparison {
  const sum = { now: noTotals(), usual: noTotals() };
  for (const { now, usual } of comparisons.filter((comparison) => comparison.usual.n > 0)) {
    addTotals(sum.now, now, divideOrZero(1, now.spanMs));
    addTotals(sum.usual, usual, computeWorkRate(now) / usual.n);
  }
  return sum;
}

/** Returns the fault whose growth factor is the largest, or undefined if none of the factors has clearly grown. */
function findMostGrown(factors: readonly (readonly [fault: Fault, growth: number])[]): Fault | undefined {
  const [fault, growth] = factors.reduce((a, b) => (b[1] > a[1] ? b : a));
  return growth >= GROWN_TIMES ? fault : undefined;
}

/**
 * Finds the reason for the added time of the slow work. `load` covers all work of the same processes, and `rate` is the
 * number of requests, messages and jobs that one such process gets per millisecond.
 */
export function analyzeAddedTime(
  slow: readonly Comparison[],
  load: Comparison,
  rate: Comparison<number>,
  findTarget: FindTarget,
): AddedTime {
  const slowWork = normalize(slow);
  const allWork = normalize([load]);
  const addedMs = slowWork.now.ms - slowWork.usual.ms;
  // The growth of traffic is measured by the time that the requests would usually take, as well as by their number.
  // More requests to one costly route hardly change the total number.
  const usualSlowConcurrency = sumBy(slow, ({ usual }) => computeConcurrency(usual));
  const usualConcurrency = Math.max(computeConcurrency(load.usual), usualSlowConcurrency);
  const costGrowth = isDeniedCpu(load) ? 1 : divideOrZero(slowWork.usual.ms, usualConcurrency);
  const growth = Math.max(computeGrowth(rate, Number), costGrowth);
  // A few requests in a short time are no surge, because they come so by chance.
  const trafficGrowth = exceedsCount(load.now.n, load.now.n / Math.max(1, growth)) ? growth : Math.min(1, growth);

  const isLoopBusy = slowWork.now.busyMs - slowWork.usual.busyMs >= BUSY_SHARE * addedMs;
  // Waiting for a CPU is checked separately, because the event loop counts as idle during that wait.
  // If others use up the machine, its servers are late too, so half of the added time is enough. With less, such a
  // server may itself be what uses the CPU.
  const leastWaitMs = Math.min(BUSY_SHARE, (isDeniedCpu(load) ? 1 / 2 : BUSY_SHARE) * addedMs);
  const waitsForCpu = allWork.now.runQueueMs - allWork.usual.runQueueMs >= leastWaitMs;
  const inEventLoop = isLoopBusy || waitsForCpu ? analyzeEventLoop(load, trafficGrowth, addedMs) : undefined;
  // A process that gets no CPU reads each answer late, so its calls look slow too.
  if (inEventLoop !== undefined && (isLoopBusy || inEventLoop.fault === 'starved')) return inEventLoop;
  // If the agent cannot tell which work makes which calls, the calls of the whole process are used instead.
  const hasCallsByWork = slow.every(({ now, usual }) => now.uses && usual.uses);
  const waits = listWaits(hasCallsByWork ? slowWork : allWork, findTarget);

  const [wait] = waits;
  // The added time is summed over all targets that take a clear share of it, because one slow database may delay a
  // request both directly and through another service.
  const waitedMs = sumBy(waits, (other) => (other.addedMs >= CLEAR_SHARE * addedMs ? other.addedMs : 0));
  if (wait === undefined || waitedMs < addedMs / 2)
    return { fault: trafficGrowth >= SURGE_TIMES ? 'traffic' : 'unknown', addedMs };
  const fault = findFaultOfCalls(wait, trafficGrowth, hasCallsByWork && !slow.includes(load));
  if (fault === 'unknown') return { fault, addedMs };
  if (fault !== 'pool') return { fault, addedMs, wait };
  return { addedMs, ...analyzePool(wait, listWaits(allWork, findTarget), trafficGrowth) };
}

/** `isOfRoutes` is false if the calls are those of all work together. */
function findFaultOfCalls(wait: Wait, trafficGrowth: number, isOfRoutes: boolean): Fault {
  const { now, usual } = wait;
  const callCountGrowth = usual.n > 0 ? now.n / usual.n : Infinity;
  if (trafficGrowth >= Math.max(SURGE_TIMES, callCountGrowth)) return 'traffic';
  const isMostlyAtServer = now.poolMs - usual.poolMs <= now.ms - usual.ms;
  if (!isMostlyAtServer) return 'pool';
  const delayGrowth = computeDelayGrowth(wait);
  const hasMoreCalls = callCountGrowth > Math.max(delayGrowth, GROWN_TIMES);
  // Over all work, the calls also grow if the routes that always make one get a larger part of the traffic.
  if (hasMoreCalls && (isOfRoutes || usual.n === 0 || now.n > GROWN_TIMES * wait.workCount)) return 'calls';
  return delayGrowth > (hasMoreCalls ? GROWN_TIMES : 1) ? 'target' : 'unknown';
}

/** Finds out why the event loop is busy. Returns undefined if the busy loop does not explain the added time. */
function analyzeEventLoop(load: Comparison, trafficGrowth: number, addedMs: number): AddedTime | undefined {
  const { now, usual } = load;
  const isBlocked = computeThreadShare(now) < CLEAR_SHARE * Math.min(1, addedMs);
  if (isBlocked) return { fault: 'unknown', addedMs, isBlocked };
  const ownFault = divideOrZero(now.gcMs, computeThreadMs(now)) > 1 / 2 ? 'gc' : 'cpu';
  const fault = findMostGrown([
    [ownFault, computeGrowth(load, ({ cpuMs, n }) => divideOrZero(cpuMs, n))],
    ['starved', computeStarvationGrowth(load)],
    ['traffic', trafficGrowth],
  ]);
  // If the event loop is usually busy too and nothing has clearly grown, the busy loop does not explain the slowdown.
  // The requests may be waiting for something else.
  if (fault === undefined && computeThreadShare(usual) > 1 / 2) return undefined;
  return { fault: fault ?? ownFault, addedMs };
}

/** True if, on average, the calls keep a connection busy for more than half of the time. */
const keepsConnectionBusy = ({ now }: Wait): boolean => now.ms > 1 / 2;

/**
 * Finds out why a pool is exhausted. All calls of the process are examined, because any work may hold the connections.
 */
function analyzePool(
  wait: Wait,
  processWaits: readonly Wait[],
  trafficGrowth: number,
): Pick<AddedTime, 'fault' | 'wait'> {
  const poolCalls = processWaits.find(({ target }) => target === wait.target) ?? wait;
  const fault = findMostGrown([
    ['traffic', trafficGrowth],
    ['calls', keepsConnectionBusy(poolCalls) ? computeGrowth(poolCalls, ({ n }) => n) : 1],
    ['target', keepsConnectionBusy(poolCalls) ? computeDelayGrowth(poolCalls) : 1],
  ]);
  if (fault !== undefined) return { fault, wait: { ...poolCalls, addedMs: wait.addedMs } };
  // If calls to some target have become slow, that target is blamed instead of the pool. A transaction keeps its
  // connection while it waits for such a call, and so exhausts the pool.
  const slowTarget = processWaits.find(
    (other) => keepsConnectionBusy(other) && computeGrowth(other, computeMeanDurationMs) >= SURGE_TIMES,
  );
  return slowTarget === undefined ? { fault: 'pool', wait } : { fault: 'target', wait: slowTarget };
}

/** Returns one wait for each target, with the most added time first. All members of a called service are one target. */
function listWaits(work: Comparison, findTarget: FindTarget): Wait[] {
  const callsByTarget = new Map<Target, Comparison<Use>>();
  for (const side of ['now', 'usual'] as const)
    for (const use of work[side].uses ?? []) {
      const target = findTarget(use.to);
      if (target === undefined) continue;
      const sums = callsByTarget.get(target) ?? { now: createUse(use.to), usual: createUse(use.to) };
      addUse(sums[side], use);
      callsByTarget.set(target, sums);
    }
  return Array.from(callsByTarget, ([target, { now, usual }]) => ({
    target,
    now,
    usual,
    workCount: work.now.n,
    addedMs: now.waitMs - usual.waitMs,
  })).sort((a, b) => b.addedMs - a.addedMs);
}
