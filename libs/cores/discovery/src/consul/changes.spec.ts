import type { Instance } from '../instance.js';
import { memberOf } from '../../testing/members.js';
import { Changes } from './changes.js';

const one = (nodeId: string, facts: Partial<Instance> = {}, service = 'billing'): Instance => ({
  member: memberOf(nodeId, { service }),
  address: null,
  health: 'passing',
  weight: 100,
  ...facts,
});

test('only the service that changed has a new index, and all together have it too', () => {
  const changes = new Changes();
  changes.note([one('a'), one('b', {}, 'orders')], 7);
  expect([changes.of('billing'), changes.of('orders'), changes.of(null)]).toEqual([7_000_000, 7_000_000, 7_000_000]);
  changes.note([one('a', { health: 'critical' }), one('b', {}, 'orders')], 8);
  expect([changes.of('billing'), changes.of('orders'), changes.of(null)]).toEqual([8_000_000, 7_000_000, 8_000_000]);
});

test('a weight counts as changed once it moved by ten since it was told', () => {
  const changes = new Changes();
  const published = [100, 95, 91, 90, 85].map((weight) => {
    changes.note([one('a', { weight })], 7);
    return changes.of('billing') - 7_000_000;
  });
  expect(published).toEqual([0, 0, 0, 1, 1]);
});

test('who waits for a service that nobody has hears when it comes and when it goes', () => {
  const changes = new Changes();
  changes.note([one('a')], 7);
  const before = changes.of('orders');
  changes.note([one('a'), one('b', {}, 'orders')], 8);
  const there = changes.of('orders');
  changes.note([one('a')], 9);
  expect([before, there, changes.of('orders')]).toEqual([1, 8_000_000, 9_000_000]);
});

test('a log that begins anew takes the index back, so that clients start anew, too', () => {
  const changes = new Changes();
  changes.note([one('a')], 500);
  changes.note([one('a')], 3);
  expect(changes.of('billing')).toBe(3_000_000);
});
