import { parsePeriods } from './periods.js';

const period = { from: new Date(1000), to: new Date(2000) };

test('the parts cover the period without a gap', () =>
  expect(parsePeriods('3', period)).toEqual({
    kind: 'ok',
    value: [
      { from: new Date(1000), to: new Date(1333) },
      { from: new Date(1333), to: new Date(1667) },
      { from: new Date(1667), to: new Date(2000) },
    ],
  }));

test.each([
  ['0', period],
  ['61', period],
  ['1.5', period],
  [['2', '3'], period],
  ['2', { from: period.from }],
  ['2', { from: period.to, to: period.from }],
])('%j steps of %j are refused', (steps, filter) => expect(parsePeriods(steps, filter).kind).toBe('rejected'));
