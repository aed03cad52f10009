/** Times as they are typed: `90s`, `30m`, `2h`, `1d`, `1w`. */
import { InvalidArgumentError } from 'commander';

const UNIT_MS: Readonly<Record<string, number>> = { s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000, w: 604_800_000 };

/** Parses a duration into milliseconds. */
export function duration(given: string): number {
  const [, number = '', unit = ''] = /^\s*(\d+(?:\.\d+)?)\s*([smhdw])\s*$/i.exec(given) ?? [];
  const unitMs = UNIT_MS[unit.toLowerCase()];
  if (unitMs !== undefined) return Number(number) * unitMs;
  throw new InvalidArgumentError('Give it a number and a unit: 90s, 30m, 2h or 1d.');
}
