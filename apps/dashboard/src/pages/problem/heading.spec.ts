import type { Problem } from '@muster/contracts';
import { type Heading, headingOf } from './heading.js';

const OPEN = {
  key: 'service/shop',
  service: 'shop',
  kind: 'failing',
  severity: 'critical',
  title: 'shop-2 is blocked',
};
const words = (given: Partial<Problem>): Heading => headingOf({ ...OPEN, openedAtUnixMs: 0, ...given } as Problem);

test('an open problem has its title and its severity', () =>
  expect(words({})).toEqual({ title: OPEN.title, tab: OPEN.title, status: ['down', 'critical'] }));

test.each<[Partial<Problem>, string]>([
  [{}, 'shop had a problem'],
  [{ fault: 'slow-target' }, 'shop was slow'],
  [{ kind: 'down', fault: 'down' }, 'shop was down'],
  [{ kind: 'lost', fault: 'down' }, 'shop lost members'],
  [
    { key: 'dependency/db:1', fault: 'unavailable', cause: { kind: 'dependency', name: 'Redis' } },
    'Redis was unavailable',
  ],
  [{ key: 'group/mail', group: 'mail', kind: 'stuck' }, 'Group mail was stuck'],
  [{ key: 'cluster/majority', kind: 'majority' }, 'The coordinators had no quorum'],
])('closed, %j is in the past tense', (given, title) =>
  expect(words({ closedAtUnixMs: 1, ...given })).toEqual({
    title,
    tab: `Resolved: ${title}`,
    status: ['healthy', 'resolved'],
  }),
);

test.each<[string, Partial<Problem>]>([
  ['a part of a larger problem', { partOf: 'zone/b' }],
  ['a slowdown that has become the baseline', { timeline: [{ atUnixMs: 1, kind: 'accepted', text: '' }] }],
])('%s is not called resolved', (_, given) =>
  expect(JSON.stringify(words({ closedAtUnixMs: 1, ...given }))).not.toMatch(/resolved/i),
);
