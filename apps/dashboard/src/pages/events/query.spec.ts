import type { LiveChange } from '../../data/store.js';
import { countNew, filterIn } from './query.js';

test.each([
  ['', { status: '', service: '', zone: '', nodeId: '' }],
  [
    'status=suspected&service=search',
    { state: 'suspected', status: 'SUSPECT', service: 'search', zone: '', nodeId: '' },
  ],
  ['status=DOWN&zone=%20zone-b', { state: 'down', status: 'DOWN', service: '', zone: 'zone-b', nodeId: '' }],
  ['status=odd&nodeId=a%26b', { status: '', service: '', zone: '', nodeId: 'a&b' }],
])('the address ?%s names a filter', (query, filter) => expect(filterIn(new URLSearchParams(query))).toEqual(filter));

test('new entries count once, after the newest one that is shown, and only where the filter lets them through', () => {
  const member = (index: number, nodeId: string, service: string): LiveChange =>
    ({ kind: 'member', index, term: 1, member: { nodeId, service, zone: 'z', status: 'DOWN', marks: [] } }) as never;
  const brakes = { kind: 'brakes', index: 9, term: 1, brakes: [], atUnixMs: 0 } as LiveChange;
  const changes = [
    brakes,
    member(8, 'a', 'search'),
    member(8, 'b', 'search'),
    member(7, 'c', 'orders'),
    member(5, 'd', 'x'),
  ];
  expect(countNew(changes, {}, 5)).toBe(3);
  expect(countNew(changes, { service: 'search' }, 5)).toBe(1);
  expect(countNew(changes, { state: 'healthy' }, 5)).toBe(0);
});
