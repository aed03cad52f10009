/**
 * Fixed seeds. `npm run simulate -- harm` plays any number, and prints one with `--trace`.
 *
 * @slow
 */
import { simulateHarm } from './simulate-harm.js';

const SEEDS = { first: 1, count: 80, inOneTest: 20 };
const TEST_MS_MAX = 60_000;
const firstSeeds = Array.from({ length: SEEDS.count / SEEDS.inOneTest }, (_, at) => SEEDS.first + at * SEEDS.inOneTest);

test.each(firstSeeds)(
  'the cases from seed %i on break no property, and most of them apply',
  (first) => {
    const seeds = Array.from({ length: SEEDS.inOneTest }, (_, at) => first + at);
    const results = seeds.map((seed) => simulateHarm({ seed }));
    expect(results.flatMap(({ seed, violations }) => violations.map((text) => `seed ${seed}, ${text}`))).toEqual([]);
    const applied = results.filter(({ counts }) => Object.values(counts).includes(1));
    expect(applied.length).toBeGreaterThan(SEEDS.inOneTest / 2);
  },
  TEST_MS_MAX,
);

test.each(['stretch', 'browsing'])(
  'the first cases of %s apply and hold',
  (property) => {
    const results = [1, 2, 3, 4, 5, 6].map((seed) => simulateHarm({ seed, property }));
    expect(results.flatMap(({ violations }) => violations)).toEqual([]);
    expect(results.filter(({ counts }) => counts[property] === 1).length).toBeGreaterThan(3);
  },
  TEST_MS_MAX,
);

// These cases have rare work, whose pauses and second symptoms look like a repair or like a new cause.
test.each([2, 34, 52, 58, 64, 82, 87, 100, 122, 123, 137, 139, 264])(
  'the loss of seed %i pages once',
  (seed) => {
    const { violations, counts } = simulateHarm({ seed, property: 'calm' });
    expect(violations).toEqual([]);
    expect(counts.calm).toBe(1);
  },
  TEST_MS_MAX,
);
