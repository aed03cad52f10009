/** Durations as Go writes them: `1m30s`. */

const UNIT_MS: Readonly<Record<string, number>> = { ns: 1e-6, us: 1e-3, µs: 1e-3, ms: 1, s: 1000, m: 60_000, h: 3.6e6 };
const DURATION = /^(?:0|(?:(?:\d+(?:\.\d+)?|\.\d+)(?:ns|us|µs|ms|s|m|h))+)$/;
const PARTS = /([\d.]+)(ns|us|µs|ms|s|m|h)/g;

/** Null if invalid. */
export function goDurationMs(text: string): number | null {
  if (!DURATION.test(text)) return null;
  return [...text.matchAll(PARTS)].reduce((sum, [, count, unit = '']) => sum + Number(count) * (UNIT_MS[unit] ?? 0), 0);
}
