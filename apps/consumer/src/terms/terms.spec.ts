import fc from 'fast-check';
import { levelTerm, serviceTerm, termsIn, termsSought } from './terms.js';

function mayContain(stored: string, sought: string): boolean {
  const terms = new Set(termsIn(stored));
  return termsSought(sought).every((term) => terms.has(term));
}

test('a text has the terms of each of its parts, also in lower case', () => {
  const unit = fc.oneof(fc.constantFrom(...Array.from('aAbB 0123İıΣςẞ𐐀')), fc.string({ unit: 'binary', maxLength: 1 }));
  const text = fc.string({ unit }).filter((drawn) => !drawn.includes('\0'));
  fc.assert(
    fc.property(text, text, text, (before, part, after) => {
      expect(mayContain(before + part + after, part)).toBe(true);
      expect(mayContain(before + part + after, part.toLowerCase())).toBe(true);
    }),
    { numRuns: 500 },
  );
});

test('every letter has the terms of its lower case', () => {
  const letters = Array.from({ length: 0x20000 }, (_, point) => String.fromCodePoint(point));
  expect(letters.filter((one) => one.toLowerCase() !== one && !mayContain(one, one.toLowerCase()))).toEqual([]);
});

test.each([
  ['disk full', 'z'],
  ['disk full', 'kd'],
  ['disk full', 'full disk'],
  ['order 4710 of 1711', '4711'],
  ['磁盘已满', '网络'],
])('"%s" is ruled out for "%s"', (stored, sought) => {
  expect(mayContain(stored, sought)).toBe(false);
});

test('terms keep the numbers under which they are stored', () => {
  expect([serviceTerm('orders'), levelTerm('info'), ...termsSought('Ä 4711')]).toEqual([
    -1043834854, -651248296, 2413036, 530999, 859057, 907441, 4199015,
  ]);
});
