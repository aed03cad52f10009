import { instanceOf } from '../../testing/members.js';
import { instancesNamed, nameWithin, nodeLabel } from './names.js';

const instances = [
  instanceOf('billing-1', 'passing'),
  instanceOf('Billing.2', 'critical'),
  instanceOf('billing-3', 'passing', { httpUrl: null }),
  instanceOf('orders-1', 'warning', { service: 'orders' }),
];

test.each([
  ['billing.service', ['billing-1']],
  ['_billing._tcp.service', ['billing-1']],
  ['_http._tcp.billing.service', ['billing-1']],
  ['billing.2.node', ['Billing.2']],
  [`${nodeLabel('Billing.2')}.node`, ['Billing.2']],
  ['billing-3.node', []],
  ['orders.service', []],
  ['service', []],
  ['_tcp.billing.service', []],
  ['nobody.service', undefined],
  ['nobody.node', undefined],
  ['billing', undefined],
])('%s stands for %j', (name, nodeIds) => {
  expect(instancesNamed(name, instances)?.map(({ member }) => member.nodeId)).toEqual(nodeIds);
});

test('a name is inside the domain only by whole labels, in any case', () => {
  expect(['A.Node.MUSTER', 'muster', 'a.nomuster'].map((name) => nameWithin(name, 'muster'))).toEqual([
    'a.node',
    '',
    null,
  ]);
});

test('node ids that DNS cannot tell apart, or cannot carry, get distinct valid labels', () => {
  const labels = ['a-b', 'A-b', 'a.b', 'a_b', 'a..b', 'x'.repeat(127), 'x'.repeat(128)].map(nodeLabel);
  expect(new Set(labels).size).toBe(labels.length);
  for (const label of labels) expect(label).toMatch(/^[a-z0-9-]{1,63}$/);
});
