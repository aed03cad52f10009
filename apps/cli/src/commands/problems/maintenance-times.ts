/** Reads `--at`, `--every` and `--time-zone` of a maintenance as people type them. Pure, apart from the machine's zone. */
import { type Schedule, type Weekday, WEEKDAYS } from '@muster/contracts';
import { findTimeZoneFault, formatSeconds, plain, TimeZone } from '@muster/explain';
import { CliError, EXIT } from '../../exit-codes.js';
import { duration } from '../../options/duration-option.js';
import { findMachineZone } from '../../terminal/machine-zone.js';

export interface TimeFlags {
  readonly at?: string;
  readonly every?: string;
  readonly timeZone?: string;
}

/** The parts of `--at`. It has a day, a time of day, or both. */
interface TypedMoment {
  readonly day: string | undefined;
  readonly sinceMidnightMs: number | undefined;
  readonly zoneName: string | undefined;
}

const [SECOND_MS, MINUTE_MS, HOUR_MS, DAY_MS] = [1000, 60_000, 3_600_000, 86_400_000];
/** A time of day that has passed by less than this is the one that has passed, because the work has just begun. */
const JUST_PASSED_MS = HOUR_MS;

const DAY_NAMES = ['monday', 'tuesday', 'wednesday', 'thursday', 'friday', 'saturday', 'sunday'];
const DAY = String.raw`\d{4}[-/]\d\d?[-/]\d\d?|today|tomorrow|(?:${WEEKDAYS.join('|')})[a-z]*`;
const CLOCK = String.raw`noon|midnight|\d\d?(?:[:.]\d\d)?\s*[ap]m\b|\d\d?[:.]\d\d(?::\d\d(?:\.\d+)?)?`;
const MOMENT = new RegExp(String.raw`^(${DAY})?(?:(?:T|,?\s*(?:at\s+)?)(${CLOCK})\s*([a-z+-]\S*)?)?$`, 'i');
const EVERY_DAY = /^(?:day|daily|everyday|every day|night|nightly)$/;

const usage = (message: string): CliError => new CliError(EXIT.usage, plain(message));
const notATime = (at: string): CliError =>
  usage(`--at '${at}' is not a time: write it like 02:30, "tomorrow 2am", "2027-03-01 02:30" or "in 10m"`);

export function readStart(
  flags: TimeFlags,
  forMs: number,
  nowUnixMs: number,
): { fromUnixMs?: number; schedule?: Schedule } {
  const { every, at = '' } = flags;
  const zone = chooseZone(flags, nowUnixMs);
  if (every !== undefined) return { schedule: { days: readDays(every), time: readTimeOfDay(at), timeZone: zone.name } };
  if (flags.at === undefined || /^\s*now\s*$/i.test(at)) return {};
  const fromUnixMs = readDelayedStart(at, nowUnixMs) ?? readMoment(at, zone, nowUnixMs);
  if (fromUnixMs + forMs > nowUnixMs) return { fromUnixMs };
  throw usage(
    `--at '${at}' was ${formatSeconds(nowUnixMs - fromUnixMs)} ago (${zone.formatName(fromUnixMs)}), so this maintenance ` +
      'would have ended already: leave out --at to begin now, or give a later day, as in "tomorrow 02:30"',
  );
}

/** The zone that `--at` or `--time-zone` names, or else that of this machine. */
export function chooseZone({ at = '', timeZone }: TimeFlags, nowUnixMs: number): TimeZone {
  const inMoment = splitMoment(at)?.zoneName?.replace(/^z$/i, 'UTC');
  if (inMoment !== undefined && timeZone !== undefined && inMoment.toLowerCase() !== timeZone.toLowerCase())
    throw usage(`--at names the zone ${inMoment}, and --time-zone ${timeZone}: give only one of them`);
  const name = (inMoment ?? timeZone)?.trim();
  if (name === undefined) return findMachineZone(nowUnixMs);
  const [fault, zone] = [findTimeZoneFault(name), TimeZone.find(name)];
  if (fault === null && zone !== undefined) return zone;
  throw usage(fault ?? `'${name}' is not a time zone`);
}

function splitMoment(at: string): TypedMoment | undefined {
  const [, day, clock, zoneName] = MOMENT.exec(at.trim()) ?? [];
  const sinceMidnightMs = clock === undefined ? undefined : readClock(clock.toLowerCase());
  const isValid = clock === undefined ? day !== undefined : sinceMidnightMs !== undefined;
  return isValid ? { day: day?.toLowerCase(), sinceMidnightMs, zoneName } : undefined;
}

/** Returns the milliseconds since midnight, or undefined if no clock shows that time. */
function readClock(clock: string): number | undefined {
  if (clock === 'noon' || clock === 'midnight') return clock === 'noon' ? 12 * HOUR_MS : 0;
  const [hours = 0, minutes = 0, seconds = 0] = (clock.match(/\d+/g) ?? []).map(Number);
  const isOfHalfDay = clock.endsWith('m');
  const isHourValid = isOfHalfDay ? hours >= 1 && hours <= 12 : hours <= 23;
  if (!isHourValid || minutes > 59 || seconds > 59) return undefined;
  const hourOfDay = isOfHalfDay ? (hours % 12) + (clock.endsWith('pm') ? 12 : 0) : hours;
  return hourOfDay * HOUR_MS + minutes * MINUTE_MS + seconds * SECOND_MS;
}

/** Reads `in 10m` or `+10m`. Returns undefined for any other form. */
function readDelayedStart(at: string, nowUnixMs: number): number | undefined {
  const [, delay] = /^(?:in\s|\+)(.+)$/i.exec(at.trim()) ?? [];
  try {
    return delay === undefined ? undefined : nowUnixMs + Math.round(duration(delay));
  } catch {
    throw notATime(at);
  }
}

/** A time without a date stands for its next occurrence, unless it has just passed. */
function readMoment(at: string, zone: TimeZone, nowUnixMs: number): number {
  const moment = splitMoment(at);
  if (moment === undefined) throw notATime(at);
  const { day, sinceMidnightMs = 0 } = moment;
  const today = Math.floor(zone.toLocalMs(nowUnixMs) / DAY_MS);
  const onDay = (dayNumber: number): number => zone.toUnixMs(dayNumber * DAY_MS + sinceMidnightMs);
  if (day === 'today' || day === 'tomorrow') return onDay(day === 'today' ? today : today + 1);
  if (day !== undefined && /^\d/.test(day)) return onDay(readDayNumber(day, at));
  const weekday = day === undefined ? undefined : findWeekday(day);
  if (day !== undefined && weekday === undefined) throw notATime(at);
  for (let dayNumber = today - 1; ; dayNumber++) {
    const isRightDay = weekday === undefined || weekday === WEEKDAYS.at(new Date(dayNumber * DAY_MS).getUTCDay() - 1);
    if (isRightDay && onDay(dayNumber) > nowUnixMs - JUST_PASSED_MS) return onDay(dayNumber);
  }
}

/** Counts the days from 1 January 1970 to a date such as `2027-3-1`. */
function readDayNumber(day: string, at: string): number {
  const [year = 0, month = 0, dayOfMonth = 0] = day.split(/[-/]/).map(Number);
  const date = new Date(Date.UTC(year, month - 1, dayOfMonth));
  // `Date` would turn 30 February into a day of March.
  if (date.getUTCMonth() !== month - 1 || date.getUTCDate() !== dayOfMonth) throw notATime(at);
  return date.getTime() / DAY_MS;
}

/** The `time` of a schedule, such as `02:30`. */
function readTimeOfDay(at: string): string {
  const { day, sinceMidnightMs } = splitMoment(at) ?? {};
  if (day === undefined && sinceMidnightMs !== undefined && sinceMidnightMs % MINUTE_MS === 0)
    return new Date(sinceMidnightMs).toISOString().slice(11, 16);
  throw usage(`--every needs a time of day, such as --at 02:30${at === '' ? '' : `, and '${at}' is none`}`);
}

/** Returns undefined for every day. */
function readDays(every: string): Weekday[] | undefined {
  const text = every.trim().toLowerCase();
  if (EVERY_DAY.test(text)) return undefined;
  const parts = text.replaceAll(/\s*[-–]\s*|\s+(?:to|through)\s+/g, '-').split(/(?:[\s,&]|\band\b)+/);
  return [...new Set(parts.flatMap(readDayRange))];
}

/** One day, `weekdays`, `weekends`, or a range such as `mon-fri` or `fri-mon`. */
function readDayRange(given: string): Weekday[] {
  if (/^(?:week|work)days?$/.test(given)) return WEEKDAYS.slice(0, 5);
  if (/^weekends?$/.test(given)) return WEEKDAYS.slice(5);
  const [, firstName = given, lastName = given] = /^([^-]+)-([^-]+)$/.exec(given) ?? [];
  const [first, last] = [findWeekday(firstName), findWeekday(lastName)];
  if (first === undefined || last === undefined)
    throw usage(`--every '${given}' is not a day: give day, weekdays, weekends, or some of ${WEEKDAYS.join(',')}`);
  const onwards = [...WEEKDAYS, ...WEEKDAYS].slice(WEEKDAYS.indexOf(first));
  return onwards.slice(0, onwards.indexOf(last) + 1);
}

/** Takes the name of a day, its plural, or at least its first three letters. */
const findWeekday = (name: string): Weekday | undefined =>
  WEEKDAYS.find((weekday, at) => name.startsWith(weekday) && `${DAY_NAMES[at]}s`.startsWith(name));
