import { ClusterView } from './cluster-view.js';
import { readUpdate, type Update } from './read-update.js';
import { Services } from './services.js';

test('a member is no instance of its service for as long as it is excluded', () => {
  const [view, services] = [new ClusterView(), new Services()];
  const instancesAfter = (message: object): string[] => {
    view.apply(readUpdate(JSON.stringify(message)) as Update, 0);
    services.update(view);
    return [...services.of('shop', view).instances.keys()];
  };
  const member = { nodeId: 'a', incarnation: 1, service: 'shop', status: 'HEALTHY', httpUrl: 'http://a:1' };
  const excluded = { ...member, excluded: { cause: 'environment', detail: '' } };
  expect(instancesAfter({ kind: 'snapshot', status: { membership: { a: excluded } } })).toEqual([]);
  expect(instancesAfter({ kind: 'member', index: 1, member })).toEqual(['a']);
  expect(instancesAfter({ kind: 'member', index: 2, member: excluded })).toEqual([]);
});
