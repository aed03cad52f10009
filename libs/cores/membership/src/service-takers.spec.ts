import { MEMBER_MARKS, MEMBER_STATUSES } from '@muster/contracts';
import fc from 'fast-check';
import type { ServiceMember } from './service-role.js';
import { servicesOf } from './service-status.js';
import { servingOf, takersOf } from './service-takers.js';
import { ServiceTally } from './service-tally.js';

const member = (nodeId: string, more: Partial<ServiceMember> = {}): ServiceMember => ({
  nodeId,
  service: 'shop',
  status: 'HEALTHY',
  marks: [],
  httpUrl: 'http://10.0.0.1:80',
  ...more,
});
const DRAINED: Partial<ServiceMember> = { marks: ['draining'] };

test.each<[string, Partial<ServiceMember>, Partial<ServiceMember>, string]>([
  ['a drained member beside a healthy one', DRAINED, {}, 'b'],
  ['two drained members', DRAINED, DRAINED, 'ab'],
  ['a drained member beside a dead one', DRAINED, { status: 'DOWN' }, 'a'],
  ['a drained member beside another service', DRAINED, { service: 'till' }, 'ab'],
  ['a drained server beside a worker', DRAINED, { httpUrl: null }, 'ab'],
  ['a drained worker', { ...DRAINED, httpUrl: null }, { status: 'LEFT' }, ''],
  ['a suspected member beside a dead one', { status: 'SUSPECT' }, { status: 'DOWN' }, 'a'],
  ['an excluded member beside a dead one', { excluded: { cause: 'token', detail: '' } }, { status: 'DOWN' }, ''],
])('who takes requests: %s', (_name, first, second, expected) => {
  expect(
    takersOf([member('a', first), member('b', second)])
      .map(({ nodeId }) => nodeId)
      .join(''),
  ).toBe(expected);
});

const anyMember = fc.record({
  nodeId: fc.constantFrom('a', 'b', 'c', 'd'),
  service: fc.constant('shop'),
  status: fc.constantFrom(...MEMBER_STATUSES),
  marks: fc.subarray([...MEMBER_MARKS]),
  httpUrl: fc.constantFrom(null, 'http://10.0.0.1:80'),
  excluded: fc.constantFrom(undefined, undefined, { cause: 'token', detail: '' }, { cause: 'environment', detail: '' }),
  failing: fc
    .constantFrom([], [false, false], [true, false], [true, true])
    .map(([isTotal, isOut = false]) =>
      isTotal === undefined ? undefined : { cause: 'check', detail: '', isTotal, isOut, sinceUnixMs: 0 },
    ),
});

test('the status of a service, and its state in events, follow from who takes requests', () => {
  fc.assert(
    fc.property(fc.array(anyMember, { minLength: 1, maxLength: 12 }), (changes) => {
      const [tally, latest] = [new ServiceTally(), new Map<string, ServiceMember>()];
      let announced: string | undefined;
      for (const change of changes) {
        announced = tally.replace(latest.get(change.nodeId), change, 7)[0]?.to ?? announced;
        const members = [...latest.set(change.nodeId, change).values()];
        expect(servicesOf(members)).toMatchObject([
          { state: announced, takingCount: takersOf(members).length, servingCount: servingOf(members).length },
        ]);
      }
    }),
  );
});
