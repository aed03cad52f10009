import { type Candidate, tierOf } from './candidate.js';

const member: Candidate = { nodeId: 'a', incarnation: 1, status: 'DOWN', healthScore: 0, zone: 'east', marks: [] };

test.each(['SUSPECT', 'DOWN', 'LEAVING'] as const)(
  'a %s member whose address is taken is no last resort, also under a brake',
  (status) => {
    expect(tierOf({ ...member, status }, true)).not.toBeNull();
    expect(tierOf({ ...member, status, addressTakenBy: 'b' }, true)).toBeNull();
  },
);

test('a member that has recovered gets requests, although an older gateway has left the field on it', () => {
  expect(tierOf({ ...member, status: 'HEALTHY', addressTakenBy: 'b' })).toBe('routable');
});

test.each(['HEALTHY', 'JOINING', 'SUSPECT', 'DOWN'] as const)(
  'an excluded member that is %s is no last resort',
  (status) => {
    expect(tierOf({ ...member, status }, true)).not.toBeNull();
    expect(tierOf({ ...member, status, excluded: { cause: 'a cause of a later release' } }, true)).toBeNull();
  },
);
