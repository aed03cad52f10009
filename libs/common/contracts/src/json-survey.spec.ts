import fc from 'fast-check';
import { JSON_NESTING_MAX, surveyJson } from './index.js';

const nested = (depth: number): string => `${'[{"a":'.repeat(depth / 2)}1${'}]'.repeat(depth / 2)}`;

test('nesting has a limit, wherever in the text it is, and however much of it there is', () => {
  expect(surveyJson(nested(JSON_NESTING_MAX)).isTooDeep).toBe(false);
  expect(surveyJson(`[1,${nested(JSON_NESTING_MAX)}]`).isTooDeep).toBe(true);
  expect(surveyJson('['.repeat(10_000_000)).isTooDeep).toBe(true);
  expect(surveyJson('[],'.repeat(1000)).isTooDeep).toBe(false);
});

test('long numbers are found where they begin, and nothing within strings is either', () => {
  expect(surveyJson('{"a":1234567890123456,"b":123456789012345}').longNumbers).toEqual([5]);
  fc.assert(
    fc.property(fc.string(), fc.constantFrom('['.repeat(200), '1234567890123456789', ','), (text, piece) => {
      const survey = surveyJson(JSON.stringify({ [text + piece]: piece + text }));
      expect(survey).toEqual({ isTooDeep: false, values: 2, longNumbers: [] });
    }),
  );
});

test('values are counted without being built', () => {
  const count = (value: unknown): number =>
    typeof value === 'object' && value !== null
      ? 1 +
        Math.max(
          1,
          Object.values(value).reduce((sum: number, inner) => sum + count(inner), 0),
        )
      : 1;
  fc.assert(fc.property(fc.json({ maxDepth: 5 }), (text) => surveyJson(text).values === count(JSON.parse(text))));
});
