import { someMembers } from '../../testing/some-members.js';
import { matches, queryFor, readFilter, toggled } from './filter.js';

const [member] = someMembers(1, { nodeId: 'search-1', service: 'search', zone: 'zone-b', status: 'SUSPECT' });
const keeps = (query: string): boolean =>
  member !== undefined && matches(readFilter(new URLSearchParams(query)), member);

test.each([
  ['', true],
  ['status=down,suspect', true],
  ['status=SUSPECTED', true],
  ['status=down', false],
  ['zone=zone-b&service=search&q=SEARCH-1', true],
  ['zone=zone-a,zone-c', false],
  ['q=zone-b', true],
  ['q=search-11', false],
  ['status=nonsense', true],
])('the filter %p keeps a suspected member of search: %p', (query, isKept) => {
  expect(keeps(query)).toBe(isKept);
});

test('a click puts a state into the address, and another one takes it out', () => {
  const once = toggled(new URLSearchParams('q=x'), 'status', 'out of rotation');
  expect(once.toString()).toBe('q=x&status=out-of-rotation');
  expect(readFilter(once).states).toEqual(['out of rotation']);
  expect(toggled(once, 'status', 'out of rotation').toString()).toBe('q=x');
});

test('a link to a filtered list is one that the filter reads', () => {
  const query = queryFor({ states: ['down', 'suspected'], service: 'search' });
  expect(query).toBe('?status=down,suspected&service=search');
  expect(readFilter(new URLSearchParams(query))).toMatchObject({ states: ['down', 'suspected'], services: ['search'] });
});
