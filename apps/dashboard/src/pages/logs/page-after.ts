/** Finds the records just after a time. The API answers newest first, so the period is narrowed until one page holds it. */
import { iso } from '../history/address.js';
import type { LogPage, Query } from './records.js';

const SPANS_MS = [86_400_000, 3_600_000, 300_000, 60_000, 15_000, 4000, 1000, 250, 50, 10];
const API_PAGE_MAX = 1000;
/** Enough to halve decades down to a millisecond. */
const REQUESTS_MAX = 50;

export interface PageAfter {
  /** Every record up to `endUnixMs`. */
  readonly page: LogPage;
  /** Null if there are no later records. */
  readonly endUnixMs: number | null;
}

/** Null as soon as `get` gives null. */
export async function pageAfter(
  startUnixMs: number,
  limit: number,
  get: (query: Query, limit: number) => Promise<LogPage | null>,
): Promise<PageAfter | null> {
  let fromUnixMs = startUnixMs;
  let endUnixMs: number | null = null;
  let oldestUnixMs = startUnixMs;
  for (let requests = 0; requests < REQUESTS_MAX; requests += 1) {
    const isNarrowest = endUnixMs === fromUnixMs + 1;
    const range: Query = endUnixMs === null ? {} : { to: iso(endUnixMs) };
    const page = await get({ from: iso(fromUnixMs), ...range }, isNarrowest ? API_PAGE_MAX : limit);
    if (page === null) return null;
    const last = page.items.at(-1);
    if (last === undefined && endUnixMs !== null) {
      // A quiet stretch: go on with half of the way to the oldest record that was seen.
      fromUnixMs = endUnixMs;
      endUnixMs += Math.max(1, Math.ceil((oldestUnixMs - fromUnixMs) / 2));
    } else if (last === undefined || page.nextCursor === null || isNarrowest) return { page, endUnixMs };
    else {
      oldestUnixMs = Date.parse(last.time);
      endUnixMs = fromUnixMs + spanWithin(oldestUnixMs - fromUnixMs);
    }
  }
  return { page: { items: [], nextCursor: null }, endUnixMs: fromUnixMs };
}

const spanWithin = (ms: number): number => SPANS_MS.find((spanMs) => spanMs <= ms) ?? 1;
