/** @minutes 9 */
import { serviceDay } from '../testing/service-day.js';

const DAYS = 50;

test.each(Array.from({ length: 20 }, (_, at) => at * DAYS + 1))(
  'no member is taken out wrongly in 50 service-days from seed %d',
  (first) => {
    expect(Array.from({ length: DAYS }, (_, day) => serviceDay(first + day).wrong ?? []).flat()).toEqual([]);
  },
);
