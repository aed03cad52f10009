import { parseMoment, parsePeriod } from './history-query.js';

const NOW = Date.parse('2026-03-10T00:00:00Z');
const WEEK_AGO = Date.parse('2026-03-03T00:00:00Z');

test.each([
  '7d',
  '-1w',
  'now-168h',
  '2026-03-03',
  '2026-03-03t00:00z',
  '2026-03-03 02:00:00 02:00',
  `${WEEK_AGO}`,
  `${WEEK_AGO / 1000}`,
])('%s is a week ago', (time) => expect(parseMoment({ time }, NOW)).toEqual({ kind: 'ok', value: WEEK_AGO }));

test('a period over everything is cut to 1970 and now', () => {
  expect(parsePeriod({ from: '999999999w', to: '9999-01-01' }, NOW)).toMatchObject({
    value: { fromUnixMs: 0, toUnixMs: NOW },
  });
});

test.each([
  [{ from: '2026-02-30' }, /^from: is "2026-02-30": must be a time with zone[^;]*$/],
  [{ from: '2026-03-03T00:00:00' }, /with zone/],
  [{ from: '30' }, /an age such as 30d/],
  [{ from: '1d', to: '2d' }, /before the end/],
  [{ from: '2027-01-01' }, /in the past/],
  [{ steps: '121' }, /^steps: .* 0 to 120$/],
  [{ since: '1d' }, /^since: is not a parameter[^;]*$/],
])('%j is refused with its cause', (query, reason) => {
  expect(parsePeriod(query, NOW)).toEqual({ kind: 'rejected', reason: expect.stringMatching(reason) });
});
