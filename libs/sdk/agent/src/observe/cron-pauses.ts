/** Finds the longest pause that a cron expression allows, so that a scheduler's due time can be checked. Pure. */

type Field = 'second' | 'minute' | 'hour' | 'dayOfMonth' | 'month' | 'dayOfWeek';
/** The package `cron` keeps the values that match each field as the keys of an object. */
export type CronFields = Readonly<Partial<Record<Field, object>>>;

const CYCLES = [
  { field: 'second', length: 60, unitMs: 1000 },
  { field: 'minute', length: 60, unitMs: 60_000 },
  { field: 'hour', length: 24, unitMs: 3_600_000 },
  { field: 'dayOfWeek', length: 7, unitMs: 86_400_000 },
] as const;
/** A pause that skips hours of the day is this much longer when the clocks go back. */
const CLOCK_CHANGE_MS = 3_600_000;

/** Returns undefined if the fields are unknown, or select days of the month or months. */
export function findLongestPauseMs(fields: CronFields): number | undefined {
  const read = (field: Field): number[] => Object.keys(fields[field] ?? {}).map(Number);
  if (read('dayOfMonth').length < 31 || read('month').length < 12) return undefined;
  // `spanMs` is the time from the first run to the last one within one unit of the next field.
  let [longestMs, spanMs] = [0, 0];
  for (const { field, length, unitMs } of CYCLES) {
    const values = read(field);
    const [first] = values;
    if (first === undefined) return undefined;
    const steps = values.map((value, index) => (values[index + 1] ?? first + length) - value);
    longestMs = Math.max(longestMs, Math.max(...steps) * unitMs - spanMs);
    spanMs += (Math.max(...values) - first) * unitMs;
  }
  return longestMs + (read('hour').length < 24 || read('dayOfWeek').length < 7 ? CLOCK_CHANGE_MS : 0);
}
