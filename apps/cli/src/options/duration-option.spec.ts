import { duration } from './duration-option.js';

test.each(['90m', ' 1.5 H ', '1h30m', '1h 29m 60s'])('%j is an hour and a half', (given) => {
  expect(duration(given)).toBe(5_400_000);
});

test.each(['', '90', '1h30', '500ms', '-1h', '1,5h'])('%j is refused', (given) => {
  expect(() => duration(given)).toThrow('a number and a unit');
});
