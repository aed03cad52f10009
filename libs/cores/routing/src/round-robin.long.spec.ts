/** The router against round robin, in many more mixes than `round-robin.spec.ts` plays. */
import { listBrokenProperties } from '../testing/mix-properties.js';

test('in 3,000 mixes, the router completes about as much as round robin or more, and loads equal members equally', () => {
  expect(Array.from({ length: 3000 }, (_, index) => listBrokenProperties(10_000 + index)).flat()).toEqual([]);
}, 900_000);
