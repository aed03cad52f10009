/** Fixed seeds. `npm run simulate -- sequences` plays any number, and shrinks one with `--trace`. */
import { simulateSequence } from './simulate-sequence.js';

const SEEDS = { first: 701, count: 140, inOneTest: 20 };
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
