import type { ConsumerGroups } from '@muster/contracts';
import { Visit } from '../../../testing/visit.js';
import { EXIT } from '../../exit-codes.js';

const visit = new Visit();
const stuck = { state: 'stuck', detail: 'it \u001B[2Jhangs', lagRecords: 4211, lagSeconds: 12 } as const;
const owner = { clientId: 'java', host: '10.0.0.2', nodeId: null };
const body: ConsumerGroups = {
  kafkas: [
    { name: 'main', problem: '' },
    { name: 'edge', problem: 'no answer' },
  ],
  groups: [
    {
      kafka: 'main',
      group: 'billing',
      ...stuck,
      stuckPartitions: 1,
      members: ['billing-2'],
      partitions: [{ topic: 'orders', partition: 3, ...stuck, offset: 7, owner }],
    },
  ],
};

test('a group is shown with its partitions, the reason as plain text, and what cannot be seen', async () => {
  const url = await visit.serve(() => [200, body]);
  const { out } = await visit.muster(['groups', 'billing', '--url', url]);
  expect(out).toMatch(/^billing \(main\) +stuck +4,211 +12 s +billing-2$/m);
  expect(out).toMatch(/^orders +3 +stuck +4,211 +12 s +7 +java at 10.0.0.2$/m);
  expect(out).toContain('Kafka "edge": no answer');
  expect(out).not.toContain('\u001B');
  expect(JSON.parse((await visit.muster(['groups', '--json', '--url', url])).out)).toEqual(body);
});

test('each consumer that stands still has its reason', async () => {
  const reasons = [
    { nodeId: 'billing-1', reason: 'it hangs' },
    { nodeId: null, reason: 'partition 2 has not moved' },
  ];
  const url = await visit.serve(() => [200, { ...body, groups: [{ ...body.groups[0], reasons }] }]);
  const { out } = await visit.muster(['groups', 'billing', '--url', url]);
  expect(out).toContain('billing (main): billing-1: it hangs\n\nbilling (main): partition 2 has not moved');
});

test('a group that nobody knows is an error, told together with the Kafka that does not answer', async () => {
  const url = await visit.serve(() => [200, { ...body, groups: [] }]);
  const { code, err } = await visit.muster(['groups', 'mail', '--url', url]);
  expect([code, err]).toEqual([EXIT.usage, expect.stringMatching(/no group is called 'mail'[^]*no answer/)]);
});

const NO_QUORUM = {
  code: 'NO_QUORUM',
  message: 'nothing was read: no majority. Take consistency=stale for what it knew last, or ask another one',
};

test('without a leader, the groups are shown as one coordinator knows them, with a warning', async () => {
  const url = await visit.serve(({ path }) => (path.endsWith('&consistency=stale') ? [200, body] : [503, NO_QUORUM]));
  const { code, out, err } = await visit.muster(['groups', 'billing', '--url', url]);
  expect([code, err]).toEqual([EXIT.ok, expect.stringContaining('there is no leader')]);
  expect(out).toContain('billing-2');
});

test('a refusal does not pass on a parameter of the API as advice', async () => {
  const url = await visit.serve(() => [503, NO_QUORUM]);
  const { code, err } = await visit.muster(['groups', '--url', url]);
  expect([code, err]).toEqual([EXIT.failed, expect.stringContaining('no majority.')]);
  expect(err).not.toContain('consistency');
});
