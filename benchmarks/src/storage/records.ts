/**
 * Unevenly distributed log records. The content of a record follows from its number, so a database can be filled in
 * several runs.
 *
 * The first of 24 services writes 45 % of the records, and one more service writes 1 in 100,000. 1 in 100 is an error,
 * and 1 in 50,000 is fatal. Records 200,000 to 400,000 are an incident with a message that never occurs again.
 * Each record has a request id of its own, and shares its trace id with seven others.
 */
import type { LogLevel, LogRecord } from '@muster/contracts';

export type IdKind = 'ordered' | 'random';

const SERVICES =
  `gateway orders auth search inventory payments cart catalog shipping mail billing reviews pricing images
  sessions tax fraud export import reports coupons returns loyalty support`.split(/\s+/);
const PATHS = ['/products', '/orders', '/carts', '/users', '/invoices'];

/** A whole number below the bound. */
type Pick = (bound: number) => number;

/** A table is much faster than `toString(16)`. */
const HEX = Array.from({ length: 4096 }, (_, value) => value.toString(16).padStart(3, '0'));
const hex = (value: number, digits: number): string =>
  digits > 3 ? hex(Math.floor(value / 4096), digits - 3) + HEX[value % 4096]! : HEX[value]!.slice(-digits);
const hex6 = (pick: Pick): string => hex(pick(2 ** 24), 6);
const path = (pick: Pick): string => `${PATHS[pick(PATHS.length)]}/${1 + pick(5000)}`;
const user = (pick: Pick): string => `u-${1000 + pick(9000)}`;

/** Level, message, and how many of a million records have it. The last takes the rest. */
const LINES: ReadonlyArray<readonly [LogLevel, (pick: Pick) => string, number]> = [
  ['fatal', () => 'out of memory, the process ends', 20],
  ['info', (pick) => `parcel ${pick(900)} is in quarantine, zone QX`, 20],
  ['error', (pick) => `POST ${path(pick)} failed: upstream timed out after 2000 ms`, 10_000],
  ['warn', (pick) => `rejected request of ${user(pick)}: token expired`, 30_000],
  ['debug', (pick) => `cache refreshed, ${pick(900)} entries`, 60_000],
  ['debug', (pick) => `GET ${path(pick)} accepted`, 200_000],
  ['info', (pick) => `payment ${hex6(pick)}${hex6(pick)} captured`, 50_000],
  ['info', (pick) => `token of ${user(pick)} is valid`, 150_000],
  ['info', (pick) => `query for ${path(pick)} answered from index`, 200_000],
  ['info', (pick) => `GET ${path(pick)} 200 in ${1 + pick(250)} ms`, Infinity],
];

export function recordOf(n: number, timeUnixMs: number, ids: IdKind): LogRecord {
  const pick = pickerOf(n);
  let draw = pick(1_000_000);
  const [level, line] = LINES.find(([, , share]) => (draw -= share) < 0)!;
  const service = pick(100_000) === 0 ? 'archive' : SERVICES[Math.floor(SERVICES.length * (pick(1e6) / 1e6) ** 4)]!;
  const isIncident = n >= 200_000 && n < 400_000 && n % 2 === 0;
  const head = ids === 'ordered' ? `${hex(timeUnixMs, 12)}7` : `${hex6(pick)}${hex6(pick)}4`;
  const tail = `${hex(pick(4096), 3)}-8${hex(pick(4096), 3)}-${hex6(pick)}${hex6(pick)}`;
  return {
    v: 1,
    id: `${head.slice(0, 8)}-${head.slice(8, 12)}-${head[12]}${tail}`,
    timeUnixMs,
    level,
    service,
    source: `${service}-${1 + pick(6)}`,
    producerId: `producer-${1 + pick(3)}`,
    message: isIncident ? `replica lagging by ${pick(600)} s` : line(pick),
    attributes: {
      requestId: `${hex6(pick)}${hex6(pick)}${hex(pick(2 ** 16), 4)}`,
      durationMs: 1 + pick(250),
      trace_id: traceIdOf(n),
    },
  };
}

function traceIdOf(n: number): string {
  const pick = pickerOf(~(n >> 3));
  return `${hex6(pick)}${hex6(pick)}${hex6(pick)}${hex6(pick)}${hex6(pick)}${hex(pick(256), 2)}`;
}

function pickerOf(seed: number): Pick {
  let count = 0;
  return (bound) => Math.floor((mixed(mixed(seed) ^ mixed(++count)) / 2 ** 32) * bound);
}

function mixed(value: number): number {
  const once = Math.imul(value ^ (value >>> 16), 0x7feb352d);
  const twice = Math.imul(once ^ (once >>> 15), 0x846ca68b);
  return (twice ^ (twice >>> 16)) >>> 0;
}
