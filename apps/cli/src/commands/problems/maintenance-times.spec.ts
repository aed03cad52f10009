import { readStart, type TimeFlags } from './maintenance-times.js';

const HOUR_MS = 3_600_000;
/** A Thursday, at 12:05 in London. */
const NOW_UNIX_MS = Date.parse('2027-07-01T11:05Z');
const timeZone = 'Europe/London';

test.each([
  ['2027-08-01 2:30', '2027-08-01T01:30Z'],
  ['2027-12-1 2:30', '2027-12-01T02:30Z'],
  ['2027/08/01, 2.30pm', '2027-08-01T13:30Z'],
  ['2027-08-01', '2027-07-31T23:00Z'],
  ['2028-03-26 01:30', '2028-03-26T01:30Z'],
  ['13:00', '2027-07-01T12:00Z'],
  ['12:00', '2027-07-01T11:00Z'],
  ['noon', '2027-07-01T11:00Z'],
  ['11:00', '2027-07-02T10:00Z'],
  ['12am', '2027-07-01T23:00Z'],
  ['today 10 PM', '2027-07-01T21:00Z'],
  ['Tomorrow at 12:00', '2027-07-02T11:00Z'],
  ['sunday 4am', '2027-07-04T03:00Z'],
  ['thu 9:00', '2027-07-08T08:00Z'],
  ['in 10 minutes', '2027-07-01T11:15Z'],
])('--at %j in London begins at %s', (at, from) => {
  expect(readStart({ at, timeZone }, HOUR_MS, NOW_UNIX_MS)).toEqual({ fromUnixMs: Date.parse(from) });
});

test.each([
  ['2027-08-01T02:30:00.000Z', '2027-08-01T02:30Z'],
  ['2027-08-01T02:30+0530', '2027-07-31T21:00Z'],
  ['2027-08-01 2:30 -04:00', '2027-08-01T06:30Z'],
  ['14:00 utc', '2027-07-01T14:00Z'],
  ['14:00 America/New_York', '2027-07-01T18:00Z'],
])('--at %j names its own zone, and begins at %s', (at, from) => {
  expect(readStart({ at }, HOUR_MS, NOW_UNIX_MS)).toEqual({ fromUnixMs: Date.parse(from) });
});

test('a time shortly before midnight has just passed shortly after it', () => {
  const { fromUnixMs } = readStart({ at: '23:58 UTC' }, HOUR_MS, Date.parse('2027-07-02T00:03Z'));
  expect(fromUnixMs).toBe(Date.parse('2027-07-01T23:58Z'));
});

test.each([
  ['weekdays', 'mon,tue,wed,thu,fri'],
  ['Mon to Fri', 'mon,tue,wed,thu,fri'],
  ['weekend', 'sat,sun'],
  ['tues, thurs and Sundays', 'tue,thu,sun'],
  ['sat-mon wed', 'sat,sun,mon,wed'],
  ['night', undefined],
])('--every %j repeats on %s', (every, days) => {
  expect(readStart({ every, at: '2:30pm', timeZone }, HOUR_MS, NOW_UNIX_MS)).toEqual({
    schedule: { days: days?.split(','), time: '14:30', timeZone },
  });
});

test.each<[TimeFlags, string]>([
  [{ at: '12:00', timeZone }, 'was 5 min ago (Europe/London, UTC+01:00), so this maintenance would have ended already'],
  [{ at: '02:30 BST' }, 'Europe/London'],
  [{ at: '02:30', timeZone: 'EST' }, 'America/New_York'],
  [{ at: '02:30Z', timeZone }, 'give only one'],
  [{ at: '24:00' }, 'is not a time'],
  [{ at: '13pm' }, 'is not a time'],
  [{ at: '2' }, 'is not a time'],
  [{ at: '' }, 'is not a time'],
  [{ at: '01/03/2028 02:30' }, 'is not a time'],
  [{ at: 'month 02:30' }, 'is not a time'],
  [{ at: 'in a while' }, 'is not a time'],
  [{ every: 'day' }, '--every needs a time of day'],
  [{ every: 'day', at: '2028-03-01 02:30' }, '--every needs a time of day'],
  [{ every: 'week', at: '02:30' }, "'week' is not a day"],
])('%j is refused: %s', (flags, message) => {
  expect(() => readStart(flags, 60_000, NOW_UNIX_MS)).toThrow(message);
});
