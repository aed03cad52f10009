import type { Problem } from '@muster/contracts';
import { type HeadingTexts, headingOf } from './heading.js';

const words = (given: Partial<Problem>): HeadingTexts =>
  headingOf({ title: 'shop-2 is blocked', openedAtUnixMs: 0, ...given } as Problem);

test('an open problem is the headline', () =>
  expect(words({})).toEqual({ title: 'shop-2 is blocked', headline: 'shop-2 is blocked.', lead: '' }));

test('a closed problem says first that it is resolved, and from when its figures are', () => {
  expect(words({ closedAtUnixMs: 180_000 })).toEqual({
    title: 'Resolved: shop-2 is blocked',
    headline: 'Resolved after 3 min: shop-2 is blocked.',
    lead: 'Impact and details describe the problem at its worst.',
  });
});

test.each<[string, Partial<Problem>]>([
  ['a part of a larger problem', { partOf: 'zone/b' }],
  ['a slowdown that has become the baseline', { timeline: [{ atUnixMs: 1, kind: 'accepted', text: '' }] }],
])('%s is not called resolved', (_, given) =>
  expect(JSON.stringify(words({ closedAtUnixMs: 1, ...given }))).not.toMatch(/resolved/i),
);
