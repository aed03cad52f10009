/** The services and consumer groups whose work has been slow for long enough, each with its diagnosis. */
import type { ConsumerGroup } from '@muster/contracts';
import {
  DRASTIC,
  GROWN_TIMES,
  isAwaitedHandler,
  isJob,
  isOfQueue,
  LEVELS,
  ORDINARY_SHARE,
  SLOW_LASTING_MS,
  SLOW_WINDOW,
  type SlowWork,
} from '@muster/reports';
import { growthOf, meanMsOf, rateOf } from './added-time.js';
import { type Context, diagnose, type Diagnosis, isLongPoll, type Step, stepOf } from './diagnose.js';

/** Diagnoses cost time, and a few routes show the cause. */
const ROUTES_MAX = 8;

function lastingMsOf({ name, level, isSinceStart }: SlowWork, { root, rollout }: Diagnosis, { fault }: Step): number {
  const isOutside = root.fault === 'target' || root.fault === 'connection';
  const mayBeBatch = (isJob(name) || isOfQueue(name)) && !['target', 'pool', 'starved'].includes(fault);
  // Cache misses and repeated bursts are the usual reasons for a tail.
  const mayPass = level !== LEVELS[0] && ['calls', 'traffic', 'pool'].includes(root.fault);
  if (rollout === undefined && (mayBeBatch || mayPass)) return SLOW_LASTING_MS.batch;
  return Math.max(
    level.lastingMs,
    SLOW_LASTING_MS[isJob(name) ? 'job' : isOutside && !isSinceStart ? 'target' : 'own'],
  );
}

/** `known`: its work that has been found to suffer. That need not last again. */
export function ofSlowWork(service: string, known: readonly SlowWork[], context: Context): Diagnosis | undefined {
  const all = context.baselines.get(service)?.slow ?? [];
  const timed = all
    .toSorted((a, b) => b.now.ms - a.now.ms)
    .slice(0, ROUTES_MAX)
    .flatMap((work) => {
      const step = stepOf(service, [work], work.sinceMs, context);
      if (step === undefined) return [];
      if (known.some(({ name }) => name === work.name)) return { work, restMs: 0 };
      return isLongPoll(step) ? [] : { work, restMs: lastingMsOf(work, diagnose(step, context), step) - work.lastedMs };
    });
  if (timed.every(({ restMs }) => restMs > 0)) return undefined;
  const slow = timed.filter(({ restMs }) => restMs < SLOW_LASTING_MS.target).map(({ work }) => work);
  const step = stepOf(service, slow, context.nowMs, context);
  if (step === undefined) return undefined;
  const diagnosis = diagnose(step, context);
  // One route may point at a target while the service as a whole has a burst.
  return known.length > 0 || slow.some((work) => work.lastedMs >= lastingMsOf(work, diagnosis, step))
    ? diagnosis
    : undefined;
}

/** However briefly it has been slow. */
export function ofAllSlowWork(service: string, context: Context): Diagnosis | undefined {
  const step = stepOf(service, context.baselines.get(service)?.slow ?? [], context.nowMs, context);
  return step && diagnose(step, context);
}

/** Before any route has been slow for long enough, all work of the service must be drastically so. */
export function ofSuddenLoad(service: string, context: Context): Diagnosis | undefined {
  const baselines = context.baselines.get(service);
  if (baselines === undefined || baselines.isOff) return undefined;
  const step = stepOf(service, baselines.slow, context.nowMs - SLOW_WINDOW.ms / 2, context);
  return step && growthOf(step.load, meanMsOf) >= DRASTIC.times ? diagnose(step, context) : undefined;
}

/** A consumer falls behind because each record takes longer, or else because more of them come. */
export function ofLag({ members }: ConsumerGroup, sinceMs: number, context: Context): Diagnosis | undefined {
  const service = context.facts.members.find(({ nodeId }) => members.includes(nodeId))?.service ?? '';
  const baselines = context.baselines.get(service);
  if (baselines === undefined || baselines.isOff) return undefined;
  const slow = baselines.slow.filter(({ name }) => isAwaitedHandler(name));
  // The lag had grown for about a minute when its trend showed.
  const step = stepOf(service, slow, sinceMs - SLOW_WINDOW.ms, context);
  if (step === undefined) return undefined;
  const [time, rate] = [growthOf(step.load, meanMsOf), growthOf(step.load, rateOf)];
  if (slow.length > 0 || time >= Math.max(GROWN_TIMES, rate)) return diagnose(step, context);
  return diagnose(
    { ...step, fault: rate > 1 + ORDINARY_SHARE ? 'traffic' : 'unknown', wait: undefined, isBlocked: false },
    context,
  );
}
