import { describeLimits, hoursKept, keptFromUnixMs, limitNew } from './keeping.js';

const commentOf = (sql: string): string | null => /'(.*)'/.exec(sql)?.[1] ?? null;

test.each([
  { name: 'a database from before keeps all', wanted: null, comment: null, expected: null },
  { name: 'a comment of somebody else is no limit', wanted: null, comment: 'our logs, 72 hours', expected: null },
  { name: 'a database remembers what it was made with', wanted: null, comment: commentOf(limitNew(72)), expected: 72 },
  { name: 'the setting rules', wanted: 24, comment: commentOf(limitNew(72)), expected: 24 },
  { name: 'the setting can lift the limit', wanted: 0, comment: commentOf(limitNew(72)), expected: null },
])('$name', ({ wanted, comment, expected }) => {
  expect(hoursKept(wanted, comment)).toBe(expected);
});

test('one hour is written in the singular, and read back', () => {
  expect(describeLimits(1, 0)).toContain('for 1 hour,');
  expect(hoursKept(null, commentOf(limitNew(1)))).toBe(1);
});

test('without a limit nothing is too old', () => {
  expect(keptFromUnixMs(null, 1e12)).toBe(-Infinity);
  expect(keptFromUnixMs(1, 3_600_001)).toBe(1);
});
