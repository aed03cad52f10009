import { FAILURES } from './failures.js';
import { incidents } from './incidents.js';

test('the shop is silent through a rolling restart, and a message names each of its failures', async () => {
  const [silence, ...named] = (await incidents({ quietSeconds: 20 })).results;
  expect(silence?.value).toBe(0);
  expect(named.map((one) => one.case)).toEqual(FAILURES.map(({ name }) => name));
}, 1_500_000);
