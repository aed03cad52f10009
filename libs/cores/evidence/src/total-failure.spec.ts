import { faultOf } from './fault.js';

const isTotalAt = (failed: number, wasTotal: boolean): boolean | undefined =>
  faultOf({
    checks: [],
    unreached: null,
    episode: { count: 100, failed, windowMs: 10_000 },
    own: { count: 100, failed },
    peers: () => ({ members: 0, count: 0, failed: 0 }),
    reports: [],
    gateways: 1,
    before: { cause: 'errors', detailFacts: { kind: 'text', text: '' }, isTotal: wasTotal, isOut: false },
  })?.isTotal;

test('a member that still serves one of two routes is not down, also if its first results all failed', () => {
  expect([isTotalAt(50, true), isTotalAt(70, true), isTotalAt(80, false)]).toEqual([false, false, false]);
  expect([isTotalAt(95, false), isTotalAt(80, true)]).toEqual([true, true]);
});
