import { duration } from './duration-option.js';

test.each(['90m', ' 1.5 H ', '1h30m', '1h 29m 60s', '90min', '90 Minutes', '1 hour and 30 mins', '1hr, 1800 sec'])(
  '%j is an hour and a half',
  (given) => {
    expect(duration(given)).toBe(5_400_000);
  },
);

test.each(['', '90', '1h30', '500ms', '-1h', '1,5h', '1 month', '1h and'])('%j is refused', (given) => {
  expect(() => duration(given)).toThrow('a number and a unit');
});
