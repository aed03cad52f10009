/** Ages and times of day. */
import type { ReactNode } from 'react';
import { formatDuration } from '@muster/explain';
import { nowUnixMs } from '../data/clock.js';
import { useEachSecond } from '../data/hooks.js';

const CLOCK = new Intl.DateTimeFormat('en-GB', { hour: '2-digit', minute: '2-digit', second: '2-digit' });
const MINUTES = new Intl.DateTimeFormat('en-GB', { hour: '2-digit', minute: '2-digit' });
const DAY = new Intl.DateTimeFormat('en-GB', { day: 'numeric', month: 'short' });
const DATE = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium', timeStyle: 'short' });
const FULL = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium', timeStyle: 'long' });

/** The reader's time zone, as `Europe/Berlin` and as `CET`. */
export const ZONE = { name: CLOCK.resolvedOptions().timeZone, short: shortZoneOf(Date.now()) };

function shortZoneOf(unixMs: number): string {
  return FULL.formatToParts(unixMs).find(({ type }) => type === 'timeZoneName')?.value ?? '';
}

/** `03:21:44`, in the user's time zone. */
export const formatClock = (unixMs: number): string => CLOCK.format(unixMs);
export const formatMinute = (unixMs: number): string => MINUTES.format(unixMs);
export const formatDay = (unixMs: number): string => DAY.format(unixMs);
export const formatDayAndMinute = (unixMs: number): string => `${DAY.format(unixMs)}, ${formatMinute(unixMs)}`;
export const formatDayAndClock = (unixMs: number): string => `${DAY.format(unixMs)}, ${formatClock(unixMs)}`;
/** `1 Mar, 02:30 (Europe/Berlin)`, for times that somebody has set, who may be in another zone than the reader. */
export const formatZonedMinute = (unixMs: number): string => `${formatDayAndMinute(unixMs)} (${ZONE.name})`;
export const isToday = (unixMs: number): boolean =>
  new Date(unixMs).toDateString() === new Date(nowUnixMs()).toDateString();
/** The time of day, with the date unless it is today. */
export const formatMoment = (unixMs: number): string => (isToday(unixMs) ? formatClock : formatDayAndClock)(unixMs);
/** `03:21:44.051`. */
export const formatExactMoment = (unixMs: number): string =>
  `${formatMoment(unixMs)}.${String(new Date(unixMs).getMilliseconds()).padStart(3, '0')}`;
/** `04:21:44 CET (03:21 UTC)`, for times that readers compare with a message. */
export function formatZonedMoment(unixMs: number): string {
  const date = new Date(unixMs);
  const inUtc = date.getTimezoneOffset() === 0 ? '' : ` (${date.toISOString().slice(11, 16)} UTC)`;
  return `${formatMoment(unixMs)} ${shortZoneOf(unixMs)}${inUtc}`;
}
export const formatDate = (unixMs: number): string => DATE.format(unixMs);
export const formatFull = (unixMs: number): string => FULL.format(unixMs);

/** `12 s`, `4 min`: whole seconds, which grow in place. */
export const formatAge = (ms: number): string =>
  ms < 10_000 ? `${Math.max(0, Math.floor(ms / 1000))} s` : formatDuration(ms);

/** How long ago something was. */
export function Ago({
  unixMs,
  className,
}: {
  readonly unixMs: number;
  readonly className?: string | undefined;
}): ReactNode {
  const text = useEachSecond((now) => formatAge(now - unixMs));
  return (
    <time className={className} dateTime={new Date(unixMs).toISOString()} title={FULL.format(unixMs)}>
      {text}
    </time>
  );
}

/** The time of day, with the date unless it is today. */
export function Moment({
  unixMs,
  className,
  hasSeconds = false,
}: {
  readonly unixMs: number;
  readonly className?: string | undefined;
  /** Shows the seconds of an earlier day too. */
  readonly hasSeconds?: boolean;
}): ReactNode {
  const text = useEachSecond(() => (hasSeconds || isToday(unixMs) ? formatMoment : formatDayAndMinute)(unixMs));
  return (
    <time className={className} dateTime={new Date(unixMs).toISOString()} title={FULL.format(unixMs)}>
      {text}
    </time>
  );
}
