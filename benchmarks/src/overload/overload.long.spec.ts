/** @alone It overloads the machine, and judges the time to a verdict. */
import { overload } from './overload.js';

const MISTAKES = [
  'false DOWN',
  'healthy members out of routing',
  'killed members that came back',
  'messages about healthy services',
];

test('under overload a killed member is DOWN while the load lasts, and no other member suffers', async () => {
  const only = ['all', 'leader-reads', 'broker'];
  const { results } = await overload({ only, seconds: 20, kills: 1, peer: false });
  expect(results.filter(({ metric, value }) => MISTAKES.includes(metric) && value !== 0)).toEqual([]);
  expect(results.filter(({ metric, max = Infinity }) => metric === 'kill -9 to out' && max < 9)).toHaveLength(
    only.length,
  );
}, 600_000);
