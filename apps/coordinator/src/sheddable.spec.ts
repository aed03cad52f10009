import { isSheddable } from './sheddable.js';

test.each(['/cluster/status?limit=0', '/cluster/members/watch', '/cluster/members/a/why'])(
  '%s may be refused under overload',
  (target) => {
    expect(isSheddable(target)).toBe(true);
  },
);

test.each([
  '/cluster/watch?detail=brief',
  '/cluster/coordinators',
  '/cluster/incarnations/a',
  '/cluster/kafka',
  '/cluster/members/a/why?consistency=stale',
  '/raft/introduction',
])('%s never waits behind reads', (target) => {
  expect(isSheddable(target)).toBe(false);
});
