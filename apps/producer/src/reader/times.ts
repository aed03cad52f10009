/**
 * Reads the times that loggers write: ISO 8601 and its relatives, names of months, seconds to nanoseconds since 1970.
 * Pure but for the time zone of the process, which is that of texts without one.
 *
 * Does not guess: 03/04/2026 is a day in March or in April, and the answer is that it is ambiguous.
 */

/** Milliseconds since 1970, or the reason why a recognised time cannot be converted. */
export type TimeReading = number | 'ambiguous' | 'zoneless';

export interface TimeContext {
  /** Time of arrival: texts without a year are given the latest one that fits. Milliseconds since 1970. */
  readonly nowUnixMs: number;
  /** Whether texts without a zone are in the zone of this process; otherwise they are `zoneless`. */
  readonly isLocal: boolean;
  /** True for a syslog message that was just received, from a sender whose zone is unknown. */
  readonly isLive?: boolean;
}

export const TIME_UNIX_MS_MAX = Date.UTC(9999, 11, 31, 23, 59, 59, 999);
/** Smaller numbers are durations, counters, or clocks that were never set. */
const NUMBER_UNIX_MS_MIN = Date.UTC(2000, 0, 1);
const DAY_MS = 86_400_000;
const MINUTE_MS = 60_000;
const MONTHS = 'janfebmaraprmayjunjulaugsepoctnovdec';

const CLOCK = String.raw`(?<hour>\d{1,2}):(?<minute>\d\d)(?::(?<second>\d\d)(?:[.,:](?<fraction>\d{1,9}))?)?`;
const NOON = String.raw`(?:\s?(?<noon>[AaPp])\.?[Mm]\b)?`;
const ZONE = String.raw`(?:\s?(?:Z\b|UTC\b|GMT|(?=[+-]\d\d))(?<offset>[+-]\d\d(?::?\d\d)?(?!\d))?(?<zone>))?`;
const WEEKDAY = String.raw`(?:[A-Z][a-z]{2},? )?`;

/** The commonest first. */
const BEGIN_WITH_DIGIT: readonly RegExp[] = [
  // 2026-01-02T03:04:05.678+01:00, 2026/01/02 03:04:05
  String.raw`(?<year>\d{4})([-/.])(?<month>\d\d)\2(?<day>\d\d)(?:[T_]|\s{1,2})${CLOCK}${ZONE}`,
  // 02/Jan/2026:03:04:05 +0100, 02-Jan-2026 03:04:05 UTC
  String.raw`(?<day>\d{1,2})[ /-](?<name>[A-Z][a-z]{2})[ /-](?<year>\d{4}),?[ :]${CLOCK}${ZONE}`,
  // 20260102T030405Z
  String.raw`(?<year>\d{4})(?<month>\d\d)(?<day>\d\d)[T ](?<hour>\d\d):?(?<minute>\d\d):?(?<second>\d\d)(?:[.,](?<fraction>\d{1,9}))?${ZONE}`,
  // 02.01.2026 03:04:05, 01/02/2026, 3:04:05 AM, 26/01/02 03:04:05
  String.raw`(?<first>\d{1,2})(?<separator>[/.-])(?<second2>\d{1,2})\k<separator>(?<year>\d{4}|\d\d),? {1,2}${CLOCK}${NOON}${ZONE}`,
].map((source) => new RegExp(`^${source}`));

const BEGIN_WITH_LETTER: readonly RegExp[] = [
  // Jan  2 03:04:05, Fri Jan  2 03:04:05.678 2026
  String.raw`${WEEKDAY}(?<name>[A-Z][a-z]{2}) {1,2}(?<day>\d{1,2}) ${CLOCK}(?: (?<year>\d{4})\b)?`,
  // Jan 02, 2026 3:04:05 PM, Fri Jan 02 2026 03:04:05 GMT+0100
  String.raw`${WEEKDAY}(?<name>[A-Z][a-z]{2}) {1,2}(?<day>\d{1,2}),? (?<year>\d{4}),? ${CLOCK}${NOON}${ZONE}`,
  // Fri, 02 Jan 2026 03:04:05 GMT
  String.raw`${WEEKDAY}(?<day>\d{1,2}) (?<name>[A-Z][a-z]{2}) (?<year>\d{4}) ${CLOCK}${ZONE}`,
].map((source) => new RegExp(`^${source}`));

const DIGITS = /^\d{9,19}(?:\.\d{1,9})?$/;

/** Reads a time from a value of any type; undefined if it is not a time. */
export function timeOf(value: unknown, context: TimeContext): TimeReading | undefined {
  if (typeof value === 'string') return DIGITS.test(value) ? timeOfNumber(Number(value)) : timeOfText(value, context);
  if (typeof value === 'number') return timeOfNumber(value);
  if (typeof value !== 'object' || value === null) return undefined;
  // log4j2 and Google's libraries keep whole seconds apart; MongoDB wraps its times.
  const { epochSecond, nanoOfSecond, seconds, nanos, $date } = value as Record<string, unknown>;
  if (typeof $date === 'string') return timeOfText($date, context);
  const [whole, rest] = [epochSecond ?? seconds, nanoOfSecond ?? nanos ?? 0];
  return typeof whole === 'number' && typeof rest === 'number' ? timeOfNumber(whole + rest / 1e9) : undefined;
}

/** Seconds, milliseconds, microseconds or nanoseconds: told apart by its size. */
function timeOfNumber(value: number): number | undefined {
  const unixMs = value < 1e11 ? value * 1e3 : value < 1e14 ? value : value < 1e17 ? value / 1e3 : value / 1e6;
  return unixMs >= NUMBER_UNIX_MS_MIN && unixMs <= TIME_UNIX_MS_MAX ? Math.floor(unixMs) : undefined;
}

/** The time that a text begins with; undefined when it begins with none. */
export function timeOfText(text: string, context: TimeContext): TimeReading | undefined {
  const first = text.charCodeAt(0);
  const isDigit = first >= 0x30 && first <= 0x39;
  if (!isDigit && !(first >= 0x41 && first <= 0x5a)) return undefined;
  for (const pattern of isDigit ? BEGIN_WITH_DIGIT : BEGIN_WITH_LETTER) {
    const parts = pattern.exec(text)?.groups;
    if (parts !== undefined) return timeOfParts(parts, context);
  }
  return undefined;
}

type Parts = Readonly<Record<string, string | undefined>>;

function timeOfParts(parts: Parts, context: TimeContext): TimeReading | undefined {
  const { hour, minute, second = '0', fraction = '0', noon, offset, zone } = parts;
  const date = dateOf(parts, context);
  if (date === undefined || date === 'ambiguous') return date;
  const [year, month, day] = date;
  const hours = noon === undefined ? Number(hour) : (Number(hour) % 12) + (noon.toLowerCase() === 'p' ? 12 : 0);
  if (hours > 23 || Number(minute) > 59 || Number(second) > 60) return undefined;
  const clock = [hours, Number(minute), Number(second), Number(fraction.padEnd(3, '0').slice(0, 3))] as const;
  if (zone === undefined && !context.isLocal) return 'zoneless';
  const unixMs =
    zone === undefined
      ? new Date(year, month - 1, day, ...clock).getTime()
      : Date.UTC(year, month - 1, day, ...clock) - offsetMsOf(offset);
  return unixMs >= 0 && unixMs <= TIME_UNIX_MS_MAX ? unixMs : undefined;
}

/** Year, month from 1 to 12, day. Undefined for a day that is in no calendar. */
function dateOf(parts: Parts, context: TimeContext): readonly [number, number, number] | 'ambiguous' | undefined {
  let [month, day] = [Number(parts['month'] ?? monthOf(parts['name'])), Number(parts['day'])];
  if (parts['first'] !== undefined) {
    const [first, second] = [Number(parts['first']), Number(parts['second2'])];
    // Dates with dots always put the day first. With other separators, only a number above 12 settles the order.
    const isDayFirst = parts['separator'] === '.' || first > 12 || first === second;
    if (parts['year']?.length === 2 || (!isDayFirst && second <= 12)) return 'ambiguous';
    [day, month] = isDayFirst ? [first, second] : [second, first];
  }
  if (!(month >= 1 && month <= 12 && day >= 1)) return undefined;
  const year = parts['year'] === undefined ? latestYear(month, day, context.nowUnixMs) : Number(parts['year']);
  return day <= new Date(Date.UTC(year, month, 0)).getUTCDate() ? [year, month, day] : undefined;
}

/** 1 to 12; 0 for a word that is no month. */
function monthOf(name = ''): number {
  const position = MONTHS.indexOf(name.toLowerCase());
  return position % 3 === 0 ? position / 3 + 1 : 0;
}

/** A day is allowed for clocks and zones that are ahead. */
function latestYear(month: number, day: number, nowUnixMs: number): number {
  const latestUnixMs = nowUnixMs + DAY_MS;
  const year = new Date(latestUnixMs).getUTCFullYear();
  return Date.UTC(year, month - 1, day) > latestUnixMs ? year - 1 : year;
}

/** Converts `+01`, `+0100` or `+01:00` to milliseconds. No offset means UTC. */
function offsetMsOf(offset: string | undefined): number {
  if (offset === undefined) return 0;
  const minutes = Number(offset.slice(1, 3)) * 60 + Number(offset.slice(3).replace(':', '') || 0);
  return (offset.startsWith('-') ? -minutes : minutes) * MINUTE_MS;
}
