/**
 * Fixed seeds, most of which once broke a property. `npm run simulate -- claims` plays any number.
 *
 * @slow
 */
import { simulateClaims } from './simulate-claims.js';

test.each([12, 26, 44, 700_048, 700_104])(
  'a bystander changes no blame and draws no rollback, with seed %i',
  (seed) => {
    expect(simulateClaims({ seed })).toMatchObject({ violations: [], counts: { bystander: 1 } });
  },
);

test.each([7, 27, 59, 810_363, 820_239, 901_647, 904_057, 904_081, 942_273, 960_271])(
  'a leader that has lost records claims no more, with seed %i',
  (seed) => {
    expect(simulateClaims({ seed })).toMatchObject({ violations: [], counts: { forgetting: 1 } });
  },
);

test.each([
  ['refuses requests', 92],
  ['drops a message pattern', 70],
])('a release that %s is rolled back, beside a harmless one', (_, seed) => {
  expect(simulateClaims({ seed })).toMatchObject({ violations: [], counts: { 'bad releases with a rollback': 1 } });
});
