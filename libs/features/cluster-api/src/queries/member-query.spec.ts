import { MEMBER_FILTERS, memberQuery } from './member-query.js';

const MEMBERS = [
  { nodeId: 'a', service: 'billing', status: 'HEALTHY', zone: 'west' },
  { nodeId: 'b', service: 'billing', status: 'LEFT', zone: 'west' },
  { nodeId: 'c', service: 'billing', status: 'SUSPECT', zone: 'east' },
  { nodeId: 'd', service: 'search', status: 'HEALTHY', zone: 'east' },
] as const;

test.each([
  ['', 'abcd'],
  ['?', 'abcd'],
  ['?service=billing', 'abc'],
  ['?service=billing&status=HEALTHY', 'a'],
  ['?status=healthy,suspect', 'acd'],
  ['?status=LEFT&status=SUSPECT', 'bc'],
  ['?zone=east&consistency=stale&service=', 'cd'],
  ['?service=nobody', ''],
])('/cluster/members%s answers %s', (query, ids) => {
  const matchesFilters = memberQuery(`/cluster/members${query}`);
  expect(
    MEMBERS.filter(matchesFilters)
      .map(({ nodeId }) => nodeId)
      .join(''),
  ).toBe(ids);
});

test.each([
  ['servcie=billing', "there is no parameter 'servcie': give service, status, zone, consistency"],
  ['status=UP', "status is 'UP': give one of JOINING, HEALTHY, DEGRADED, SUSPECT, DOWN, LEAVING, LEFT"],
])('?%s is refused', (query, message) => {
  expect(() => memberQuery(`/cluster/members?${query}`)).toThrow(
    expect.objectContaining({ code: 'QUERY_INVALID', statusCode: 400, message }),
  );
});

test('an empty filter matches all, and the document allows it', () => {
  expect(MEMBERS.filter(memberQuery('/cluster/members?service=&status=&zone='))).toEqual(MEMBERS);
  expect(MEMBER_FILTERS).toMatchObject(['service', 'status', 'zone'].map((name) => ({ name, allowEmptyValue: true })));
});
