import fc from 'fast-check';
import { isDecidedByTemplates, summarize, templateOf } from './summary.js';

const textOf = (minLength: number, maxLength: number): fc.Arbitrary<string> =>
  fc.string({ unit: fc.constantFrom(...Array.from('aaFfkxI007 -_é\u212Aİ')), minLength, maxLength });
const has = (text: string, part: string): boolean => text.toLowerCase().includes(part.toLowerCase());

test('a template has a text that templates decide exactly if its message does', () => {
  const property = fc.property(textOf(0, 4), textOf(1, 4), textOf(0, 4), textOf(1, 2), (before, part, after, other) => {
    const message = before + part + after;
    for (const text of [part, part.toLowerCase(), other].filter(isDecidedByTemplates))
      expect(has(templateOf(message), text)).toBe(has(message, text));
  });
  fc.assert(property, { numRuns: 5000 });
});

test('numbers and ids share a template, and only what repeats is listed', () => {
  const numbers = Array.from({ length: 20 }, (_, n) => n);
  const summary = summarize(
    numbers.map((n) => `paid ${n}fe-c${n} in ${n}ms`),
    numbers.map((n) => JSON.stringify({ status: n === 0 ? 404 : 200, user: n < 5 ? 'guest' : `u${n}`, id: n })),
  );
  expect(summary).toEqual({
    templates: { 'paid 0-0 in 0ms': 20 },
    attributes: { status: { 200: 19, 404: 1 }, user: { guest: 5 } },
  });
  expect(summarize(['one', 'two'], ['{}', '{}']).templates).toBeUndefined();
});
