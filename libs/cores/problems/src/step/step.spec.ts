import { edited, EMPTY_PROBLEM_STATE } from '../state/problem-state.js';
import type { Finding } from '../verdict/verdict.js';
import { step, StepState, takeFindings, withMeasuringTimes } from './step.js';

const FINDING: Finding = {
  key: 'service/shop',
  kind: 'failing',
  severity: 'critical',
  title: 'shop is failing',
  reason: '',
  advice: '',
  nodeIds: [],
  memberCount: 0,
  openedAtUnixMs: 1000,
};

test('figures carry the time at which the problem was last found, and that time is never stored', () => {
  const state = new StepState();
  let stored = EMPTY_PROBLEM_STATE;
  const measuredAt = (): unknown => withMeasuringTimes(stored.open, state)[0]?.measuredAtUnixMs;
  const evaluate = (nowUnixMs: number, found: Finding[]): unknown => {
    const findings = { found, unknown: new Set([FINDING.key]), covering: new Map() };
    stored = edited(stored, takeFindings(state, findings, { stored, nowUnixMs, closeAfterMs: 60_000, receivers: [] }));
    return measuredAt();
  };
  expect([evaluate(1000, [FINDING]), evaluate(2000, [FINDING]), evaluate(9000, [])]).toEqual([1000, 2000, 2000]);
  expect(stored.open[0]).not.toHaveProperty('measuredAtUnixMs');
  step(state, { kind: 'election' });
  expect([measuredAt(), evaluate(10_000, []), evaluate(11_000, [FINDING])]).toEqual([undefined, undefined, 11_000]);
});
