import { pairsNamed } from '../pairs.js';
import { planRows, type RowPlan } from './plan.js';

const planOf = (application: string, seed: number): RowPlan => planRows(pairsNamed([application]), seed)[0]!;
const namesIn = ({ steps }: RowPlan): string[] => steps.map(({ pair }) => pair.name);

test('a seed gives the same row, whichever other applications are played', () => {
  expect(planRows(pairsNamed(['unleash', 'shop-1']), 7)).toEqual([planOf('unleash', 7), planOf('shop-1', 7)]);
});

test('another seed gives the same faults in another order', () => {
  const [first, second] = [namesIn(planOf('shop-1', 1)), namesIn(planOf('shop-1', 2))];
  expect(second).not.toEqual(first);
  expect(second.toSorted()).toEqual(first.toSorted());
});

test('pauses range from 10 to 60 s', () => {
  const plans = Array.from({ length: 100 }, (_, seed) => planOf('shop-1', seed));
  const pauses = plans.flatMap(({ steps }) => steps.map(({ pauseSeconds }) => pauseSeconds));
  expect([Math.min(...pauses), Math.max(...pauses)]).toEqual([10, 60]);
});

test('every pair is either played once or left out', () => {
  const all = pairsNamed([]);
  const names = planRows(all, 1).flatMap((plan) => [...namesIn(plan), ...plan.leftOut.map(({ name }) => name)]);
  expect(names.toSorted()).toEqual(all.map(({ name }) => name).toSorted());
});

test.each([
  ['unleash/burst', 'it is a harmless event'],
  ['unleash/database-slow', 'it needs another set-up (proxy)'],
  ['market/cpu-overload', 'it needs another set-up (customers)'],
  ['market/worker-never-starts', 'it needs another set-up (programs)'],
  ['shop-1/host-starved', 'it is a slowdown, which is played with Prometheus beside'],
])('%s is left out, because %s', (name, reason) => {
  expect(planOf(name, 1)).toMatchObject({ steps: [], leftOut: [{ name, reason }] });
});
