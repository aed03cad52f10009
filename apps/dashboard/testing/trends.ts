/** A made-up hour of the member `catalog-2`: a restart in the middle, and trouble of every kind in the last 5 minutes. */
import type { Reason, TrendEvent, Trends } from '@muster/contracts';
import { reasonFields } from '@muster/explain';

const STEPS = 360;
const STEP_MS = 10_000;
const [GAP_FROM, GAP_TO, TROUBLE_FROM] = [150, 168, 330];

export function trendsOf(fromUnixMs: number): Trends {
  const series = (well: number, spread: number, bad: (step: number) => number): (number | null)[] =>
    Array.from({ length: STEPS }, (_, step) => {
      if (step >= GAP_FROM && step < GAP_TO) return null;
      return step >= TROUBLE_FROM ? bad(step) : well + Math.round(spread * Math.abs(Math.sin(step * step)));
    });
  const at = (step: number): number => fromUnixMs + step * STEP_MS;
  const event = (step: number, from: TrendEvent['from'], to: TrendEvent['to'], reason: Reason): TrendEvent => ({
    atUnixMs: at(step),
    nodeId: 'catalog-2',
    from,
    to,
    ...reasonFields(reason),
  });
  return {
    fromUnixMs,
    stepMs: STEP_MS,
    steps: STEPS,
    isOverLimit: false,
    score: series(94, 5, (step) => 48 + (step % 5)),
    errorRate: series(0, 0, () => 0.7),
    requests: series(200, 40, () => 200),
    failedRequests: series(0, 1, (step) => 120 + (step % 4) * 4),
    latencyMs: series(18, 14, (step) => 150 + (step % 7) * 6),
    groups: [
      {
        group: 'billing',
        kafka: 'main',
        lagRecords: series(10, 60, (step) => (step - TROUBLE_FROM + 1) * 140),
        lagSeconds: series(0, 1, (step) => (step - TROUBLE_FROM) * 10),
        changes: [{ atUnixMs: at(TROUBLE_FROM + 1), state: 'stuck' }],
      },
    ],
    events: [
      event(GAP_FROM, 'HEALTHY', 'DOWN', { kind: 'crashed', seenBy: [], hasHungUp: false, silenceMs: 0 }),
      event(GAP_TO, 'JOINING', 'HEALTHY', { kind: 'steady', beats: 3 }),
      event(TROUBLE_FROM, 'HEALTHY', 'DEGRADED', { kind: 'text', text: 'it says <b>500</b>' }),
    ],
  };
}
