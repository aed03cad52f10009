/** @slow */
import { simulateHarm } from './simulate-harm.js';

test.each([
  ['services behind one caller share a database', 4],
  ['three services behind one caller have a bug each', 6],
  ['two services behind one caller fail in part', 40],
])(
  'when %s, the totals add up to what clients have lost',
  (_, seed) => {
    expect(simulateHarm({ seed, property: 'once' })).toMatchObject({ violations: [], counts: { once: 1 } });
  },
  60_000,
);
