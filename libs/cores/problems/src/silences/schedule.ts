/**
 * Computes the periods of a repeated maintenance in the local time of its time zone. Daylight saving is handled as in
 * RFC 5545. If the start time is skipped, the period starts later by the skipped amount. If the start time occurs
 * twice, the first occurrence is used.
 */
import type { Schedule, Silence, Weekday } from '@muster/contracts';
import { findTimeZoneFault, plain, TimeZone } from '@muster/explain';

/** One period of time that a silence covers. */
export type Window = NonNullable<Silence['window']>;

const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;
/** The weekdays, starting with Thursday because day 0 of Unix time, 1 January 1970, was a Thursday. */
const WEEK: readonly Weekday[] = ['thu', 'fri', 'sat', 'sun', 'mon', 'tue', 'wed'];
/**
 * The maximum length of a repeated maintenance. The limit leaves a gap between two daily periods even on a day of 23
 * hours, so that a problem which is still open gets sent.
 */
const PERIOD_HOURS_MAX = 22;

/** Returns a message that says why the schedule is invalid, or null if the schedule is valid. */
export function findScheduleFault({ time, timeZone }: Schedule, forMs: number): string | null {
  if (!/^(?:[01]?\d|2[0-3]):[0-5]\d$/.test(time))
    return `'${plain(time)}' is not a time of day: write it like 02:30, from 00:00 to 23:59`;
  const zoneFault = findTimeZoneFault(timeZone);
  if (zoneFault !== null) return zoneFault;
  const isTooLong = forMs > PERIOD_HOURS_MAX * 60 * MINUTE_MS;
  return isTooLong ? `a repeated maintenance lasts ${PERIOD_HOURS_MAX} hours at most` : null;
}

/**
 * Finds the first period of the schedule that has not ended. Returns undefined if this runtime does
 * not know the time zone.
 */
export function findNextWindow(
  { days = [...WEEK], time, timeZone }: Schedule,
  forMs: number,
  nowUnixMs: number,
): Window | undefined {
  const zone = TimeZone.find(timeZone);
  if (zone === undefined) return undefined;
  const [hours = 0, minutes = 0] = time.split(':').map(Number);
  const today = Math.floor(zone.toLocalMs(nowUnixMs) / DAY_MS);
  // The search begins with yesterday, because a period that began yesterday may still be under way.
  for (let day = today - 1; day <= today + WEEK.length; day++) {
    if (!days.some((weekday) => weekday === WEEK[day % WEEK.length])) continue;
    const fromUnixMs = zone.toUnixMs(day * DAY_MS + (60 * hours + minutes) * MINUTE_MS);
    if (fromUnixMs + forMs > nowUnixMs) return { fromUnixMs, untilUnixMs: fromUnixMs + forMs };
  }
  return undefined;
}
