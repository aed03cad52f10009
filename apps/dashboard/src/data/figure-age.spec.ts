import { describeFigureAge } from './figure-age.js';

test.each([
  [57_000, ''],
  [20_000, 'Figures as of 20000.'],
  [undefined, 'The figures may be out of date.'],
])('after a minute, figures from %s are labelled %j', (measuredAtUnixMs, label) =>
  expect(describeFigureAge({ measuredAtUnixMs }, 60_000, String)).toBe(label),
);
