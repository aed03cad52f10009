/** Times as people type and read them: in the zone of this machine, unless the text names one. */
import { CliError, EXIT } from '../exit-codes.js';
import { spellClock } from '../terminal/layout.js';

const CLOCK = /^(\d\d?):([0-5]\d)(?::([0-5]\d))?$/;
const DATE = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?))?$/i;

/** Converts a local time for the API. A time of day is its latest occurrence. Other forms are left to the API. */
export function timeParameter(given: string, nowUnixMs: number): string {
  const text = given.trim();
  const [, hours, minutes, seconds = '0'] = CLOCK.exec(text) ?? [];
  if (Number(hours) < 24) {
    const at = new Date(nowUnixMs);
    at.setHours(Number(hours), Number(minutes), Number(seconds), 0);
    if (at.getTime() > nowUnixMs) at.setDate(at.getDate() - 1);
    return at.toISOString();
  }
  const [, day, clock = '00:00'] = DATE.exec(text) ?? [];
  if (day === undefined) return text;
  const at = new Date(`${day}T${clock}`);
  if (spellDay(at) !== day) throw new CliError(EXIT.usage, `there is no such date or time: ${text}`);
  return at.toISOString();
}

/** The start of a month and of the next one. */
export function monthParameters(given: string, nowUnixMs: number): { from: string; to: string } {
  const now = new Date(nowUnixMs);
  const named = /^(\d{4})-(0?[1-9]|1[0-2])$/.exec(given.trim());
  if (named === null && given !== 'last')
    throw new CliError(EXIT.usage, `--month is '${given}': give one such as 2026-11, or last`);
  const [year, month] = named === null ? [now.getFullYear(), now.getMonth()] : [Number(named[1]), Number(named[2])];
  return { from: new Date(year, month - 1).toISOString(), to: new Date(year, month).toISOString() };
}

/** `2026-11-03 03:12:00`. */
export const spellMoment = (unixMs: number): string => `${spellDay(new Date(unixMs))} ${spellClock(unixMs)}`;

const spellDay = (at: Date): string =>
  [at.getFullYear(), at.getMonth() + 1, at.getDate()].map((part) => String(part).padStart(2, '0')).join('-');
