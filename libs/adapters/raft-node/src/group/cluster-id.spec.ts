import { clusterIdOf } from './cluster-id.js';

const members = ['a', 'b', 'c'].map((nodeId) => ({ nodeId, storeId: `store-${nodeId}` }));

test('the id of a group depends on its name and its stores, not on their order or on the release', () => {
  const id = clusterIdOf('test', members);
  expect(id).toBe('7f14bd92-d1dd-8c93-8dd2-5c23f99df18a');
  expect(clusterIdOf('test', members.toReversed())).toBe(id);
  expect(clusterIdOf('other', members)).not.toBe(id);
  expect(clusterIdOf('test', members.with(0, { nodeId: 'a', storeId: 'wiped' }))).not.toBe(id);
});
