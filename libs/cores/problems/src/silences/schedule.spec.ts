import type { Schedule } from '@muster/contracts';
import { findNextWindow } from './schedule.js';

const BERLIN = { time: '02:30', timeZone: 'Europe/Berlin' };

test.each<[string, Schedule, string, string]>([
  ['in winter', BERLIN, '2027-01-10T12:00Z', '2027-01-11T01:30Z'],
  [
    'as before in a stored zone that is refused now',
    { ...BERLIN, timeZone: 'BST' },
    '2027-01-10T12:00Z',
    '2027-01-10T20:30Z',
  ],
  ['in summer', BERLIN, '2027-07-10T12:00Z', '2027-07-11T00:30Z'],
  ['an hour later if the time is skipped', BERLIN, '2027-03-27T12:00Z', '2027-03-28T01:30Z'],
  ['by the new offset on that day', { ...BERLIN, time: '04:00' }, '2027-03-27T12:00Z', '2027-03-28T02:00Z'],
  ['at the first of two equal times', BERLIN, '2027-10-30T12:00Z', '2027-10-31T00:30Z'],
  ['only once on that day', BERLIN, '2027-10-31T01:30Z', '2027-11-01T01:30Z'],
  ['yesterday if it still lasts', { time: '23:30', timeZone: 'UTC' }, '2027-01-11T00:10Z', '2027-01-10T23:30Z'],
  [
    'on the local weekday',
    { days: ['sun'], time: '22:00', timeZone: 'America/St_Johns' },
    '2027-01-11T02:30Z',
    '2027-01-18T01:30Z',
  ],
])('a period begins %s', (_, schedule, now, from) => {
  expect(findNextWindow(schedule, 3_600_000, Date.parse(now))?.fromUnixMs).toBe(Date.parse(from));
});
