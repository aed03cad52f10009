/** What the address asks for, and the list of records that answers it. Pure. */
import type { MissingParts, StoredLog } from '@muster/contracts';

export const LEVELS = ['trace', 'debug', 'info', 'warn', 'error', 'fatal'] as const;
/** Rows that a live tail keeps. */
export const TAIL_ROWS_MAX = 500;

export type Query = Readonly<Record<string, string>>;

export interface LogPage {
  readonly items: readonly StoredLog[];
  readonly nextCursor: string | null;
  readonly missing?: readonly MissingParts[];
}

export interface Records {
  /** Newest first. */
  readonly rows: readonly StoredLog[];
  /** Asks for the next older page; null at the end. */
  readonly older: Query | null;
  /** Records from this time on exist, and are not loaded. */
  readonly newerUnixMs: number | null;
  /** Databases whose records may be lacking. */
  readonly lacking: readonly string[];
}
export const NO_RECORDS: Records = { rows: [], older: null, newerUnixMs: null, lacking: [] };

/**
 * The filters of the address as a query of the API. A member's records are those whose source is its name, under
 * whichever service they were sent; `service` then only says what to offer if there are none.
 */
export function filterOf(params: URLSearchParams): string {
  const get = (name: string): string => params.get(name)?.trim() ?? '';
  const source = get('member');
  const all = {
    q: get('q'),
    level: get('level'),
    source,
    service: source === '' ? get('service') : '',
    traceId: get('trace'),
  };
  return new URLSearchParams(Object.entries(all).filter(([, value]) => value !== '')).toString();
}

/** Null without a valid time. A "+" that was not escaped arrives as a space. */
export function timeIn(params: URLSearchParams, name: string): number | null {
  const text = params.get(name)?.replace(/(T.*) /, '$1+') ?? '';
  const unixMs = /^\d{4}-/.test(text) ? Date.parse(text) : Number.NaN;
  return unixMs >= 0 ? unixMs : null;
}

export const aroundOf = (params: URLSearchParams): number | null => timeIn(params, 'around');

export function withPage(known: Records, { items, missing = [] }: Omit<LogPage, 'nextCursor'>): Records {
  const rows = [...new Map([...items, ...known.rows].map((row) => [row.id, row])).values()];
  return {
    ...known,
    rows: rows.toSorted((a, b) => (a.time + a.id < b.time + b.id ? 1 : -1)),
    lacking: [...new Set([...known.lacking, ...missing.flatMap(({ databases }) => databases)])],
  };
}

/** Drops the oldest rows beyond the limit. They can be loaded again as an older page. */
export function withTail(known: Records, items: readonly StoredLog[]): Records {
  const all = withPage(known, { items });
  const dropped = all.rows[TAIL_ROWS_MAX];
  if (dropped === undefined) return all;
  const to = new Date(Date.parse(dropped.time) + 1).toISOString();
  return { ...all, rows: all.rows.slice(0, TAIL_ROWS_MAX), older: { to } };
}

/** The same attributes and values that the filter `traceId` of the API takes. */
export const isTraceId = (name: string, value: StoredLog['attributes'][string]): boolean =>
  /^trace[._-]?id$/i.test(name) && value !== null && /^[0-9A-Za-z][\w-]{0,127}$/.test(String(value));

/** Writes control characters and marks that reorder text as escapes. Line breaks and tabs stay. */
export const visible = (text: string): string =>
  text.replace(
    /(?![\n\t]|\r\n)[\p{Cc}\u202A-\u202E\u2066-\u2069]/gu,
    (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );

const LINE_LENGTH_MAX = 300;
/** Characters that are shown on each side of a hidden match. */
const CONTEXT_LENGTH = 40;

/** The beginning of a message, on one line. */
export const lineOf = (message: string): string =>
  visible(message.slice(0, LINE_LENGTH_MAX)).replace(/\s+/g, ' ') + (message.length > LINE_LENGTH_MAX ? '…' : '');

/** Splits a text at each match of `sought`, in any case. The parts at odd positions are the matches. */
export const splitAtMatches = (text: string, sought: string): string[] =>
  sought === '' ? [text] : text.split(new RegExp(`(${sought.replace(/[$()*+.?[\\\]^{|}/]/g, String.raw`\$&`)})`, 'iu'));

/** Where a record matches if its line does not show that: further down in the message, or in an attribute. */
export function hiddenMatchOf({ message, attributes }: StoredLog, sought: string): string {
  if (sought === '' || splitAtMatches(lineOf(message), sought).length > 1) return '';
  for (const [name, value] of [['message', message], ...Object.entries(attributes)]) {
    const [before = '', match, ...after] = splitAtMatches(String(value), sought);
    if (match === undefined) continue;
    const start = before.length > CONTEXT_LENGTH ? `…${before.slice(-CONTEXT_LENGTH)}` : before;
    return lineOf(`${name}: ${start}${match}${after.join('').slice(0, CONTEXT_LENGTH)}`);
  }
  return '';
}
