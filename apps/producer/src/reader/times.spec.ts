import { timeOfText } from './times.js';

test.each([
  ['Jan  1 01:45:00', '2026-12-31T20:00:00Z', '2027-01-01T01:45:00'],
  ['Dec 31 20:00:00', '2026-12-31T20:00:00Z', '2026-12-31T20:00:00'],
  ['Jan  2 01:45:00', '2026-12-31T20:00:00Z', '2026-01-02T01:45:00'],
  ['Dec 31 21:00:00', '2027-01-01T02:00:00Z', '2026-12-31T21:00:00'],
  ['Jul  1 01:45:00', '2026-06-30T20:00:00Z', '2026-07-01T01:45:00'],
])('%s, arriving at %s, is %s in local time', (text, now, local) => {
  expect(timeOfText(text, { nowUnixMs: Date.parse(now), isLocal: true })).toBe(Date.parse(local));
});
