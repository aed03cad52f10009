/**
 * The periods of a repeated maintenance, on the clocks of its time zone. As in RFC 5545, a time that daylight saving
 * skips begins that much later, and of a time that occurs twice the first counts.
 */
import type { Schedule, Silence, Weekday } from '@muster/contracts';
import { findTimeZoneFault, plain, TimeZone } from '@muster/explain';

export type Window = NonNullable<Silence['window']>;

const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;
/** 1 January 1970 was a Thursday. */
const WEEK: readonly Weekday[] = ['thu', 'fri', 'sat', 'sun', 'mon', 'tue', 'wed'];
/** A day may have 23 hours, and what is still broken must be sent between two periods. */
const PERIOD_HOURS_MAX = 22;

/** Null if it can be used. */
export function scheduleFault({ time, timeZone }: Schedule, forMs: number): string | null {
  if (!/^(?:[01]?\d|2[0-3]):[0-5]\d$/.test(time))
    return `'${plain(time)}' is not a time of day: write it like 02:30, from 00:00 to 23:59`;
  const zoneFault = findTimeZoneFault(timeZone);
  if (zoneFault !== null) return zoneFault;
  return forMs > PERIOD_HOURS_MAX * 60 * MINUTE_MS
    ? `a repeated maintenance lasts ${PERIOD_HOURS_MAX} hours at most`
    : null;
}

/** The first period that has not ended. Undefined if this runtime does not know the time zone. */
export function nextWindow(
  { days = [...WEEK], time, timeZone }: Schedule,
  forMs: number,
  nowUnixMs: number,
): Window | undefined {
  const zone = TimeZone.find(timeZone);
  if (zone === undefined) return undefined;
  const [hours = 0, minutes = 0] = time.split(':').map(Number);
  const today = Math.floor(zone.toLocalMs(nowUnixMs) / DAY_MS);
  for (let day = today - 1; day <= today + WEEK.length; day++) {
    if (!days.some((one) => one === WEEK[day % WEEK.length])) continue;
    const fromUnixMs = zone.toUnixMs(day * DAY_MS + (60 * hours + minutes) * MINUTE_MS);
    if (fromUnixMs + forMs > nowUnixMs) return { fromUnixMs, untilUnixMs: fromUnixMs + forMs };
  }
  return undefined;
}
