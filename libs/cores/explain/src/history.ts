/** Formats availability and outages. */
import type { Availability, Condition, Durations, MembersAt, Outage, ServicesHistory } from '@muster/contracts';
import { formatCount, formatDuration, formatNames, formatNumber } from '@muster/wording';

/** `99.95%`, `99.998%`. Rounded down, so that only a period without downtime is `100%`. */
export function formatAvailability({
  upMs,
  downMs,
  unknownMs,
}: Pick<Availability, 'upMs' | 'downMs' | 'unknownMs'>): string {
  if (upMs + downMs === 0) return unknownMs > 0 ? 'unknown' : '–';
  if (downMs === 0) return '100%';
  const thousandths = Number((BigInt(upMs) * 100_000n) / BigInt(upMs + downMs));
  return `${thousandths >= 99_990 ? (thousandths / 1000).toFixed(3) : (Math.floor(thousandths / 10) / 100).toFixed(2)}%`;
}

/** Tenths of a second would show a short outage as none. */
const formatLength = (ms: number): string => (ms < 100 ? `${ms} ms` : formatDuration(ms));

/** A duration in a table, or a dash if there is none. */
export const formatTotal = (ms: number | null): string => (ms === null || ms === 0 ? '–' : formatLength(ms));

export function availabilitySentence(figures: Availability): string {
  const { name, availability, offMs, unknownMs } = figures;
  if (availability !== null)
    return `${name} was up ${formatAvailability(figures)} of the ${unknownMs > 0 ? 'known ' : ''}time.`;
  if (offMs === 0) return `Nothing is known about ${name} in this period.`;
  return `${name} was not in service${unknownMs > 0 ? ', as far as is known' : ''}.`;
}

export function servicesSentence({ services }: ServicesHistory): string {
  const known = services.filter(({ availability }) => availability !== null);
  if (known.length === 0) return 'Nothing is known about this period.';
  const hit = known.filter(({ downMs }) => downMs > 0).map(({ name }) => name);
  if (hit.length > 0) return `${formatNames(hit)} had downtime.`;
  return services.some(({ unknownMs }) => unknownMs > 0)
    ? 'No service had downtime in the known time.'
    : 'No service had downtime.';
}

/** Says how much of the period is unknown for all of these; empty if none is. */
export function unknownSentence(all: readonly Availability[]): string {
  const unknownMs = all.length === 0 ? 0 : Math.min(...all.map((one) => one.unknownMs));
  if (unknownMs === 0 || all[0] === undefined) return '';
  const periodMs = all[0].upMs + all[0].downMs + all[0].offMs + all[0].unknownMs;
  if (unknownMs === periodMs) return '';
  return unknownMs > periodMs / 2
    ? `Only ${formatLength(periodMs - unknownMs)} of this period is known; the rest is not counted.`
    : `${formatLength(unknownMs)} of this period is unknown and not counted.`;
}

/** The figures with their labels. */
export const availabilityFacts = (figures: Availability): [label: string, value: string][] => [
  ['Up', formatTotal(figures.upMs)],
  ['Down', formatTotal(figures.downMs)],
  ['Not in service', formatTotal(figures.offMs)],
  ['Unknown', formatTotal(figures.unknownMs)],
  ['Failures', formatNumber(figures.failureCount)],
  ['Mean time between failures', formatTotal(figures.betweenFailuresMs)],
  ['Mean time to recover', formatTotal(figures.recoveryMs)],
];

/** An outage whose beginning or end lies outside the known part of the period lasted `at least` that long. */
export function formatOutage({ fromUnixMs, toUnixMs, cause, next }: Outage): string {
  if (fromUnixMs === toUnixMs) return next === 'unknown' ? 'length unknown' : 'a moment';
  const isCut = next === null || next === 'unknown' || cause.atUnixMs < fromUnixMs;
  return `${isCut ? 'at least ' : ''}${formatLength(toUnixMs - fromUnixMs)}`;
}

export function membersAtSentence({ isKnown, members }: MembersAt): string {
  if (!isKnown) return 'Nothing is known about that moment.';
  const count = (wanted: string): number => members.filter(({ condition }) => condition === wanted).length;
  const unknown = count('unknown') === 0 ? '' : ` The state of ${formatNumber(count('unknown'))} is unknown.`;
  return `${formatNumber(count('up'))} of ${formatCount(members.length, 'member')} ${count('up') === 1 ? 'was' : 'were'} up.${unknown}`;
}

/** The condition that stands for one step of a chart. Any downtime shows, however short. */
export function shownCondition({ upMs, downMs, offMs }: Durations): Condition {
  if (downMs > 0) return 'down';
  if (upMs > 0) return 'up';
  return offMs > 0 ? 'off' : 'unknown';
}
