/** The period that the address names, and the one that the histogram shows. Pure. */
import { iso } from '../history/address.js';
import { aroundOf, type Query, timeIn } from './records.js';

const [MINUTE_MS, HOUR_MS, DAY_MS] = [60_000, 3_600_000, 86_400_000];

/** Values of `from` that move with the clock. */
export const AGES = [
  ['15m', '15 min', 15 * MINUTE_MS],
  ['1h', '1 h', HOUR_MS],
  ['24h', '24 h', DAY_MS],
  ['7d', '7 days', 7 * DAY_MS],
  ['30d', '30 days', 30 * DAY_MS],
] as const;
export const STEPS = 30;
/** A histogram around a moment reaches this far to each side. */
const AROUND_MS = 15 * MINUTE_MS;

export interface Period {
  readonly fromUnixMs: number;
  readonly toUnixMs: number;
}

/** `from` and `to` as the API takes them. A value that is no time is left out. */
export function rangeOf(params: URLSearchParams): Query {
  const [fromUnixMs, toUnixMs] = [timeIn(params, 'from'), timeIn(params, 'to')];
  const from = AGES.find(([age]) => age === params.get('from'))?.[0] ?? (fromUnixMs === null ? '' : iso(fromUnixMs));
  return { ...(from !== '' && { from }), ...(toUnixMs !== null && { to: iso(toUnixMs) }) };
}

export interface Time {
  readonly aroundUnixMs: number | null;
  readonly range: Query;
  readonly isLive: boolean;
  readonly isTimeInvalid: boolean;
}

/** All that the address says about time. A moment comes before a range, and the live tail needs an open end. */
export function timeOf(params: URLSearchParams): Time {
  const aroundUnixMs = aroundOf(params);
  if (aroundUnixMs !== null) return { aroundUnixMs, range: {}, isLive: false, isTimeInvalid: false };
  const range = rangeOf(params);
  const isTimeInvalid = ['around', 'from', 'to'].some((name) => params.has(name) && !(name in range));
  return { aroundUnixMs, range, isLive: params.has('live') && range['to'] === undefined, isTimeInvalid };
}

/** Without a range or a moment, the period is the shortest usual one that holds the oldest record on the page. */
export function periodOf(
  { from, to }: Query,
  { aroundUnixMs, oldestUnixMs, nowUnixMs }: { aroundUnixMs: number | null; oldestUnixMs: number; nowUnixMs: number },
): Period & { readonly name?: string } {
  if (aroundUnixMs !== null)
    return { fromUnixMs: Math.max(0, aroundUnixMs - AROUND_MS), toUnixMs: aroundUnixMs + AROUND_MS };
  const toUnixMs = to === undefined ? nowUnixMs : Date.parse(to);
  const age = AGES.find(([value, , ms]) => (from === undefined ? toUnixMs - ms <= oldestUnixMs : value === from));
  if (age === undefined) return { fromUnixMs: from === undefined ? oldestUnixMs : Date.parse(from), toUnixMs };
  const fromUnixMs = (from === undefined ? toUnixMs : nowUnixMs) - age[2];
  return { fromUnixMs, toUnixMs, ...(to === undefined && { name: age[1] }) };
}

/** The part of a period from step `first` to step `last`, both included. It has the bounds that the API counts by. */
export function partOf({ fromUnixMs, toUnixMs }: Period, first: number, last: number): Period {
  const startOf = (step: number): number => fromUnixMs + Math.round((step * (toUnixMs - fromUnixMs)) / STEPS);
  return { fromUnixMs: startOf(first), toUnixMs: startOf(last + 1) };
}

/** The address for another time. A range, a moment and the live tail exclude each other. */
export function withTime(params: URLSearchParams, time: Query): URLSearchParams {
  const kept = [...params].filter(([name]) => !['from', 'to', 'around', 'live'].includes(name));
  return new URLSearchParams([...kept, ...Object.entries(time).filter(([, value]) => value !== '')]);
}
