/** Times as they are typed: `90s`, `30m`, `2h`, `1d`, `1w`, `1h30m`, `90min`, `1 hour and 30 minutes`. */
import { InvalidArgumentError } from 'commander';

/** By the first letter of a unit. */
const UNIT_MS: Readonly<Record<string, number>> = { s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000, w: 604_800_000 };
const UNIT = '[smhdw]|(?:sec|second|min|minute|hr|hour|day|wk|week)s?';
const PART = new RegExp(String.raw`(\d+(?:\.\d+)?)\s*(${UNIT})(?![a-z])(?:\s*(?:,|and)(?=\s*\d))?\s*`, 'gy');

/** Parses a duration into milliseconds. */
export function duration(given: string): number {
  const text = given.trim().toLowerCase();
  if (text !== '' && text.replaceAll(PART, '') === '')
    return [...text.matchAll(PART)].reduce(
      (ms, [, number, unit = '']) => ms + Number(number) * (UNIT_MS[unit.charAt(0)] ?? 0),
      0,
    );
  throw new InvalidArgumentError('Give it a number and a unit: 90s, 30m, 2h or 1d.');
}
