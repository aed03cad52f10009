/**
 * Fixed seeds. `npm run simulate -- sequences` plays any number, and shrinks one with `--trace`.
 *
 * @slow
 */
import { simulateSequence } from './simulate-sequence.js';

const SEEDS = { first: 701, count: 120, inOneTest: 20 };
const TEST_MS_MAX = 60_000;
const firstSeeds = Array.from({ length: SEEDS.count / SEEDS.inOneTest }, (_, at) => SEEDS.first + at * SEEDS.inOneTest);

test.each(firstSeeds)(
  'the sequences from seed %i on break no property',
  (first) => {
    const seeds = Array.from({ length: SEEDS.inOneTest }, (_, at) => first + at);
    const violations = seeds.flatMap((seed) =>
      simulateSequence({ seed, isTraced: false }).violations.map((text) => `seed ${seed}, ${text}`),
    );
    expect(violations).toEqual([]);
  },
  TEST_MS_MAX,
);

test.each([
  ['a release makes the share of failures jump for a moment', 100_459],
  ['a release follows an expected bug of a new version', 100_349],
  ['an acknowledgement arrives just before an improvement', 101_129],
  ['refusals follow a slowdown without a known cause', 101_520],
  ['one route becomes very slow while another has a bug', 201_736],
  ['a database with a full disk becomes slow, which is no return', 200_110],
  ['the fault changes while the answers of PagerDuty are lost', 433],
  ['a problem ends while the answers of Alertmanager are lost', 1289],
])('no property is broken when %s', (_, seed) => {
  expect(simulateSequence({ seed, isTraced: false }).violations).toEqual([]);
});
