/** Moments as they are typed: in the zone of this machine, unless the text names one. Results are ISO 8601. */
import { InvalidArgumentError } from 'commander';
import { duration } from './duration-option.js';

const CLOCK = /^([01]?\d|2[0-3]):([0-5]\d)(?::([0-5]\d))?$/;

/** Parses an age, a date with or without a time, or a time of day, which stands for its latest occurrence. */
export function timeOf(given: string, nowUnixMs: number): string {
  const text = given.trim();
  const [, hours, minutes, seconds = '0'] = CLOCK.exec(text) ?? [];
  if (hours !== undefined) {
    const at = new Date(nowUnixMs);
    at.setHours(Number(hours), Number(minutes), Number(seconds), 0);
    if (at.getTime() > nowUnixMs) at.setDate(at.getDate() - 1);
    return at.toISOString();
  }
  const [, day, clock = '00:00'] = /^(\d{4}-\d\d-\d\d)(?:[T ](\S+))?$/i.exec(text) ?? [];
  try {
    if (day === undefined) return new Date(nowUnixMs - (text === 'now' ? 0 : duration(text))).toISOString();
    // `Date` would turn 30 February into a day of March.
    if (new Date(day).toISOString().startsWith(day))
      return new Date(`${day}T${clock.replace(/^\d:/, '0$&')}`).toISOString();
  } catch {
    // One message names all forms.
  }
  throw new InvalidArgumentError(
    'Give it a duration (90s, 15m, 2h, 1d, 1w) or a time (03:04, 2026-01-02, "2026-01-02 03:04").',
  );
}

/** The start of a month and of the next one. */
export function monthOf(given: string, nowUnixMs: number): { from: string; to: string } {
  const now = new Date(nowUnixMs);
  const named = /^(\d{4})-(0?[1-9]|1[0-2])$/.exec(given.trim());
  if (named === null && given !== 'last') throw new InvalidArgumentError('Give it a month such as 2026-11, or last.');
  const [year, month] = named === null ? [now.getFullYear(), now.getMonth()] : [Number(named[1]), Number(named[2])];
  return { from: new Date(year, month - 1).toISOString(), to: new Date(year, month).toISOString() };
}
