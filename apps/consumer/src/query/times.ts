/** The forms in which a query may give a time. Pure. */
import { z } from 'zod';

const DAY_MS = 86_400_000;
const UNIT_MS: Readonly<Record<string, number>> = { s: 1000, m: 60_000, h: 3_600_000, d: DAY_MS, w: 7 * DAY_MS };
export const TIME_FORMS =
  'must be a time with zone (2026-01-02T03:04:05Z), a date, Unix time, now, or an age such as 30d';

const ISO = z.union([z.iso.date(), z.iso.datetime({ offset: true }), z.iso.datetime({ offset: true, precision: -1 })]);

/** NaN if the text is no time. */
export function unixMsOf(given: string, nowUnixMs: number): number {
  const text = given.trim();
  if (text === 'now') return nowUnixMs;
  const [, count, unit = ''] = /^(?:now-|-)?(\d{1,9}(?:\.\d+)?)([smhdw])$/.exec(text) ?? [];
  if (count !== undefined) return Math.max(0, nowUnixMs - Math.round(Number(count) * (UNIT_MS[unit] ?? 0)));
  if (/^\d{9,10}(\.\d+)?$/.test(text)) return Math.round(Number(text) * 1000);
  if (/^(0|\d{12,13})$/.test(text)) return Number(text);
  // A "+" that was not escaped in the URL arrives as a space.
  const iso = text
    .toUpperCase()
    .replace(/^(.{10}) /, '$1T')
    .replace(/ (\d\d:\d\d)$/, '+$1');
  return ISO.safeParse(iso).success ? Date.parse(iso) : Number.NaN;
}

/** Replaces ages in a valid query by times, so that all databases answer for the same period. */
export function withFixedTimes(query: Readonly<Record<string, string>>, nowUnixMs: number): Record<string, string> {
  const fixed = { ...query };
  for (const name of ['from', 'to']) {
    const text = query[name];
    if (text !== undefined && unixMsOf(text, nowUnixMs) !== unixMsOf(text, 0))
      fixed[name] = new Date(unixMsOf(text, nowUnixMs)).toISOString();
  }
  return fixed;
}
