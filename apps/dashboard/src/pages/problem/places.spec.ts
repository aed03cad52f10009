import type { Problem } from '@muster/contracts';
import { logsOf, placesOf, placesOfKey } from './places.js';

const AROUND = 'around=1970-01-01T00%3A00%3A01.000Z';
function links(given: Partial<Problem>): string[] {
  const problem = { nodeIds: ['shop-2'], openedAtUnixMs: 1000, ...given } as Problem;
  return placesOf(problem, logsOf(problem)[0] ?? null).map(([href]) => href);
}

test("a service's problem leads first to the log of its member when it began", () => {
  expect(links({ key: 'service/shop', service: 'shop' })).toEqual([
    `/logs?member=shop-2&${AROUND}`,
    '/services/shop',
    '/events?service=shop',
  ]);
});

test('without a member it leads to the log of the service', () => {
  expect(links({ key: 'service/shop', service: 'shop', nodeIds: [] })).toContain(`/logs?service=shop&${AROUND}`);
});

test("a group's problem leads to its partitions, whatever its name holds", () => {
  expect(links({ key: 'group/a/b&c', kafka: 'edge' })).toEqual([
    '/group?name=a%2Fb%26c&kafka=edge',
    `/logs?member=shop-2&${AROUND}`,
  ]);
});

test("a zone's problem leads to its members", () => {
  expect(links({ key: 'zone/b' })).toEqual(['/members?zone=b', '/events?zone=b']);
});

test.each([
  ['cluster/bus', '/groups'],
  ['kafka/edge', '/groups'],
  ['cluster/majority', '/coordinators'],
  ['nonsense', '/'],
  ['', '/'],
])('the key "%s" alone leads to %s', (key, href) => {
  expect(placesOfKey(key)[0]?.[0]).toBe(href);
});
