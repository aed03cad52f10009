/** The figures of a timeline. Unknown time and time out of service count neither for nor against availability. */
import type { Availability, Durations, Period } from '@muster/contracts';
import { lengthMs, overlapOf } from './coverage.js';
import type { Stretch } from './timeline.js';

const FIELDS = { up: 'upMs', down: 'downMs', off: 'offMs', unknown: 'unknownMs' } as const;

export function availabilityOf(
  name: string,
  timeline: readonly Stretch[],
  period: Period,
  stepCount: number,
): Availability {
  const { upMs, downMs, offMs, unknownMs } = durationsIn(timeline, period);
  const failureCount = timeline.filter(isFailure).length;
  const recovered = timeline.filter(
    (one, at) => isFailure(one) && lengthMs(one) > 0 && timeline[at + 1]?.condition === 'up',
  );
  const edgeUnixMs = (step: number): number => period.fromUnixMs + Math.round((lengthMs(period) * step) / stepCount);
  return {
    name,
    availability: upMs + downMs === 0 ? null : upMs / (upMs + downMs),
    upMs,
    downMs,
    offMs,
    unknownMs,
    failureCount,
    betweenFailuresMs: meanMs(upMs, failureCount),
    recoveryMs: meanMs(durationsIn(recovered, period).downMs, recovered.length),
    steps: Array.from({ length: stepCount }, (_, step) =>
      durationsIn(timeline, { fromUnixMs: edgeUnixMs(step), toUnixMs: edgeUnixMs(step + 1) }),
    ),
  };
}

/** Least available first, then by failures and name. Those without a figure come last. */
export const worstFirst = (one: Availability, other: Availability): number =>
  (one.availability ?? 2) - (other.availability ?? 2) ||
  other.failureCount - one.failureCount ||
  byName(one.name, other.name);

/** Compares digits by value, so that `billing-2` comes before `billing-10`. */
export function byName(one: string, other: string): number {
  if (one === other) return 0;
  return padded(one) < padded(other) ? -1 : 1;
}

const padded = (name: string): string => name.replace(/\d+/g, (digits) => digits.padStart(8, '0'));

const isFailure = ({ condition, isContinued }: Stretch): boolean => condition === 'down' && !isContinued;

const meanMs = (totalMs: number, count: number): number | null => (count === 0 ? null : Math.round(totalMs / count));

function durationsIn(timeline: readonly Stretch[], period: Period): Durations {
  const durations = { upMs: 0, downMs: 0, offMs: 0, unknownMs: 0 };
  for (const stretch of timeline)
    durations[FIELDS[stretch.condition]] += Math.max(0, lengthMs(overlapOf(stretch, period)));
  return durations;
}
