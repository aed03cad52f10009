import type { Beat } from '@muster/contracts';
import type { StoredFlows } from '../ledger/flows/service-flows.js';
import { Baselines, STOPPED_WITHOUT_SERIES_MAX } from './baselines.js';
import { noTotals } from './totals.js';

const DAY_MS = 86_400_000;
const FLOWS: StoredFlows = {
  inputs: [{ input: 'consume orders', taken: 600, ms: 60_000, flowedMs: 600_000 }],
  topics: [{ topic: 'invoices', sources: [], steadyMs: 600_000, mayBeBatch: false, longestGap: 0 }],
};

let baselines: Baselines;
beforeEach(() => {
  baselines = new Baselines();
});

const restore = (service: string, nowMs: number): void =>
  baselines.restore({ service, learnedMs: 0, load: noTotals(), series: [], flows: FLOWS }, nowMs);

/** Any heartbeat starts a sweep. This one carries no measurements, so it adds no service. */
const sweepAt = (nowMs: number) =>
  baselines.take({ nodeId: 'other-1', incarnation: 1, service: 'other', tags: {} } as Beat, 0, nowMs);

test('a restored service without series keeps its flows for as long as a series is kept', () => {
  restore('billing', 0);
  for (const nowMs of [0, 7 * DAY_MS]) {
    sweepAt(nowMs);
    expect([...baselines.stored(nowMs)]).toMatchObject([{ service: 'billing', flows: FLOWS }]);
  }
  sweepAt(9 * DAY_MS);
  expect(baselines.services.size).toBe(0);
});

test('of too many stopped services without series, the one that ran longest ago is dropped', () => {
  for (let at = 0; at <= STOPPED_WITHOUT_SERIES_MAX; at++) restore(`service-${at}`, at);
  sweepAt(DAY_MS);
  expect(baselines.services.size).toBe(STOPPED_WITHOUT_SERIES_MAX);
  expect(baselines.services.has('service-0')).toBe(false);
});
