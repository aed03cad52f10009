/** Made-up rates and times for the services of the scene `cause`. Pure. */
import type { Performance, PerformanceRow, ServicesPerformance } from '@muster/contracts';

const [STEPS, STEP_MS] = [60, 15_000];

const row = (name: string, perSecond: number, meanMs: number, more: Partial<PerformanceRow> = {}): PerformanceRow => ({
  name,
  count: 900 * perSecond,
  failed: 0,
  perSecond,
  meanMs,
  p50Ms: meanMs,
  p95Ms: 2 * meanMs,
  usual: null,
  isSlow: false,
  parts: [
    { kind: 'other', ms: 0.93 * meanMs },
    { kind: 'calls', name: 'PostgreSQL at db:5432', ms: 0.07 * meanMs },
  ],
  ...more,
});

const TOTALS: Readonly<Record<string, PerformanceRow>> = {
  orders: row('orders', 13, 40, { failed: 900 * 13 }),
  billing: row('billing', 4, 120),
  'web-storefront': row('web-storefront', 31, 80, { failed: 900 * 31 * 0.62 }),
  search: row('search', 52, 9, { unknown: 900 * 52 }),
  ledger: row('ledger', 2, 2100),
};
/** In the order of the API, which is by p95. */
const ROUTES = [row('GET /version', 0.1, 1, { p95Ms: 900 }), row('POST /charges', 3, 150), row('GET /invoices', 9, 20)];

function linesOf({ perSecond, failed, count, meanMs }: PerformanceRow): Performance['lines'] {
  const line = (value: number | null): (number | null)[] =>
    Array.from({ length: STEPS }, (_, step) => value && value * (1 + Math.sin(step * step) / 8));
  return {
    perSecond: line(perSecond),
    failedShare: line(0).map((_, step) => (step < STEPS - 7 ? 0 : failed / count)),
    p50Ms: line(meanMs),
    p95Ms: line(2 * (meanMs ?? 0)),
    meanMs: line(meanMs),
    callsMs: line(0.07 * (meanMs ?? 0)),
    poolMs: line(0),
    eventLoopMs: line(0),
    otherMs: line(0.93 * (meanMs ?? 0)),
  };
}

export function performanceAnswer(
  path: string,
  query: URLSearchParams,
  nowUnixMs: number,
): Performance | ServicesPerformance | null {
  const steps = { fromUnixMs: nowUnixMs - STEPS * STEP_MS, stepMs: STEP_MS };
  if (path.endsWith('/services'))
    return {
      services: Object.values(TOTALS).map((recent) => ({
        name: recent.name,
        recent,
        ...steps,
        lines: linesOf(recent),
      })),
      omittedCount: 0,
    };
  const key = query.get('key') ?? '';
  const total = TOTALS[key.startsWith('dependency/') ? 'orders' : key.replace('service/', '')];
  if (total === undefined) return null;
  const rest = { calls: [], errors: [], rollouts: [], lastRollout: null, unobserved: [] };
  return {
    key,
    name: total.name,
    ...steps,
    untilUnixMs: nowUnixMs,
    lines: linesOf(total),
    total,
    rows: ROUTES,
    ...rest,
  };
}
