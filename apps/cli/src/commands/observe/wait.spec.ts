import type { MemberStatusView } from '@muster/contracts';
import { whyNotWell } from './wait.js';

const member = (nodeId: string, status: string) =>
  ({ nodeId, status, service: 'orders', marks: [] }) as unknown as MemberStatusView;
const membership = { old: member('old', 'DOWN'), a: member('a', 'HEALTHY'), b: member('b', 'HEALTHY') };

test.each([
  [['orders'], 2, null],
  [['orders'], 3, '2 of 3 orders HEALTHY'],
  [['orders'], undefined, 'old is DOWN'],
  [[], 3, '2 of 3 members HEALTHY'],
])('beside a dead predecessor, services %j with count %s wait because of: %s', (services, count, why) => {
  expect(whyNotWell({ hasQuorum: true, membership }, { services, count })).toBe(why);
});

test.each([
  ['cordoned', null],
  ['draining', null],
  ['damped', 'old is DOWN'],
] as const)('a dead member that is %s is waited for only if no operator took it out', (mark, why) => {
  const marked = { ...membership, old: { ...membership.old, marks: [mark] } };
  expect(whyNotWell({ hasQuorum: true, membership: marked }, { services: [], count: undefined })).toBe(why);
});
