import type { Problem } from '@muster/contracts';
import { type HeadingTexts, headingOf } from './heading.js';

const words = (given: Partial<Problem>): HeadingTexts =>
  headingOf({ title: 'shop-2 hangs', reason: 'It does not respond.', openedAtUnixMs: 0, ...given } as Problem);

test('an open problem is the headline', () => {
  expect(words({})).toMatchObject({ headline: 'shop-2 hangs.', lead: 'It does not respond.' });
  expect(words({ earlier: 'shop-2 has crashed' }).lead).toBe('Before that: shop-2 has crashed. It does not respond.');
});

test('a closed problem says first that it is over, and quotes what it was', () => {
  expect(words({ closedAtUnixMs: 180_000 })).toEqual({
    title: 'Over: shop-2 hangs',
    headline: 'This problem is over.',
    rest: 'It lasted 3 min.',
    lead: 'At the time: “shop-2 hangs. It does not respond.”',
  });
});

test('a closed problem quotes its stored failure, and no earlier title', () => {
  const { title, lead } = words({ closedAtUnixMs: 1, earlier: 'shop-2 was slow' });
  expect([title, lead]).toEqual(['Over: shop-2 hangs', 'At the time: “shop-2 hangs. It does not respond.”']);
});

test('the impact follows the reason', () => {
  const impact = 'Work of shop hangs.';
  expect(words({ impact }).lead).toBe(`It does not respond. Impact: ${impact}`);
  expect(words({ impact, closedAtUnixMs: 1 }).lead).toContain(`It does not respond. Impact: ${impact}”`);
});

test('a part of a larger problem is not called over', () => {
  expect(JSON.stringify(words({ closedAtUnixMs: 1, partOf: 'zone/b' }))).not.toMatch(/over/i);
});
