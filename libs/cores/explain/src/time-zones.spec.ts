import { findTimeZoneFault, TimeZone } from './time-zones.js';

test.each([
  ['BST', 'is ambiguous as a time zone: name the place, such as Europe/London or Asia/Dhaka'],
  ['bst', 'Europe/London'],
  ['AST', 'America/Halifax'],
  ['EST', 'America/New_York'],
  ['EDT', 'America/New_York'],
  ['IST', 'Asia/Kolkata'],
  ['CST', 'America/Chicago'],
  ['PT', 'America/Los_Angeles'],
  ['CEST', 'Europe/Berlin'],
  ['ART', 'is ambiguous'],
  ['new york', 'did you mean America/New_York?'],
  ['UTC+1', '+01:00'],
  ['', 'is not a time zone'],
])('the zone %j is refused with %j', (name, advice) => {
  expect(findTimeZoneFault(name)).toContain(advice);
});

test('UTC, offsets and the names of the IANA database are accepted in any case', () => {
  const names = ['UTC', 'GMT', 'CET', 'GB', 'Egypt', 'US/Eastern', 'EST5EDT', 'Asia/Kolkata', '+05:30'];
  const all = [...names, ...Intl.supportedValuesOf('timeZone')].flatMap((name) => [name, name.toLowerCase()]);
  expect(all.filter((name) => findTimeZoneFault(name) !== null)).toEqual([]);
});

test.each([
  ['Europe/London', '2027-07-01 01:00:00', 'Europe/London, UTC+01:00'],
  ['Etc/GMT+1', '2027-06-30 23:00:00', 'Etc/GMT+1, UTC-01:00'],
  ['+05:30', '2027-07-01 05:30:00', 'UTC+05:30'],
  ['utc', '2027-07-01 00:00:00', 'UTC'],
])('midnight UTC in %s is shown as %s (%s)', (name, moment, shownName) => {
  const [zone, unixMs] = [TimeZone.find(name)!, Date.UTC(2027, 6)];
  expect([zone.formatMoment(unixMs), zone.formatName(unixMs)]).toEqual([moment, shownName]);
});
