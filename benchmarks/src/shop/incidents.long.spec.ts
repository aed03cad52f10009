/** @alone On a busy machine the shop has further problems than those that are played. */
import { FAILURES } from './failures.js';
import { incidents } from './incidents.js';

test('each failure of the shop is one problem whose first message names the cause, and a rolling restart is none', async () => {
  const { results } = await incidents({ quietSeconds: 5, peer: false, fleets: 0 });
  const valuesOf = (metric: string): object =>
    Object.fromEntries(results.filter((row) => row.metric === metric).map((row) => [row.case, row.value]));
  const oneEach = Object.fromEntries(FAILURES.map(({ name }) => [name, 1]));
  expect(valuesOf('names the cause')).toEqual(oneEach);
  expect(valuesOf('problems')).toEqual(oneEach);
  expect(valuesOf('calm after the repair')).toEqual(oneEach);
  expect(Object.values(valuesOf('false alarms'))).toEqual([0]);
}, 1_500_000);
