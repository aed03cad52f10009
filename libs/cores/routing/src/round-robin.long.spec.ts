/**
 * The router against round robin, in many more mixes than `round-robin.spec.ts` plays.
 *
 * @minutes 3
 */
import { listBreaches } from '../testing/mix-properties.js';

const MIXES = 3000;
/** Where some requests fail everywhere, one member can get far more of them by chance, and is then rightly suspected. */
const UNBALANCED_MAX = MIXES / 500;

test('the router always completes about as much as round robin or more, and rarely loads equal members unequally', () => {
  const breaches = Array.from({ length: MIXES }, (_, index) => listBreaches(10_000 + index)).flat();
  expect(breaches.filter(({ property }) => property !== 'balance')).toEqual([]);
  expect(breaches.length).toBeLessThanOrEqual(UNBALANCED_MAX);
}, 900_000);
