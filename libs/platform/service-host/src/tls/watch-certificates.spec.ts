import { endsSoon } from './watch-certificates.js';

const DAY_MS = 86_400_000;

test.each([
  { days: 365, left: 22, isSoon: false },
  { days: 365, left: 20, isSoon: true },
  { days: 90, left: 19, isSoon: false },
  { days: 90, left: 17, isSoon: true },
  // A certificate that is renewed automatically with a third left needs no alert.
  { days: 1, left: 0.3, isSoon: false },
  { days: 1, left: 0.1, isSoon: true },
  { days: 90, left: -1, isSoon: true },
])('of a certificate for $days days, $left left are soon: $isSoon', ({ days, left, isSoon }) => {
  expect(endsSoon({ file: 'x', fromUnixMs: 0, toUnixMs: days * DAY_MS }, (days - left) * DAY_MS)).toBe(isSoon);
});
