import { type BriefMessage, briefMessageSchema } from '@muster/contracts';
import { memberAt } from '../../testing/fake-watch-server.js';
import { readUpdate } from './read-update.js';

const at = { index: 7, term: 1 };
const member = memberAt('http://10.0.0.7:9000/', { marks: ['draining'], status: 'DEGRADED', healthScore: 40 });
const known = {
  nodeId: 'billing-1',
  incarnation: 1,
  service: 'billing',
  url: 'http://10.0.0.7:9000',
  zone: 'default',
  tags: {},
  status: 'DEGRADED',
  reason: 'it beats',
  healthScore: 40,
  marks: ['draining'],
};

test.each<[BriefMessage, object]>([
  [
    { kind: 'member', ...at, from: null, member },
    { kind: 'member', index: 7, member: known },
  ],
  [
    { kind: 'removed', ...at, nodeId: 'billing-1' },
    { kind: 'removed', index: 7, nodeId: 'billing-1' },
  ],
  [
    { kind: 'pulse', ...at, hasQuorum: true, leaderId: null, ageMs: 5, scores: [['billing-1', 40]] },
    { kind: 'pulse', index: 7, hasQuorum: true, ageMs: 5, scores: [['billing-1', 40]] },
  ],
])('what the contract calls $kind is read', (message, update) => {
  expect(readUpdate(JSON.stringify(briefMessageSchema.parse(message)))).toEqual(update);
});

test.each([
  '',
  'null',
  '[]',
  '{"kind":"snapshot"}',
  '{"kind":"member","index":1,"member":{"nodeId":1}}',
  '{"kind":"new"}',
])('%s is left out', (data) => {
  expect(readUpdate(data)).toBeNull();
});

const read = (facts: Parameters<typeof memberAt>[1]): unknown =>
  readUpdate(JSON.stringify({ kind: 'member', ...at, from: null, member: memberAt('http://h:1', facts) }));

test('the path of an address is kept beside its origin', () => {
  expect(read({ httpUrl: 'http://h:1/api/' })).toMatchObject({ member: { url: 'http://h:1', basePath: '/api' } });
});

test.each([
  ['check', true, true],
  ['errors', false, false],
  ['unreached', true, false],
])('the mark failing with the cause %s and isOut %s means isOut %s for a client', (cause, isOut, isOutHere) => {
  const failing = { cause, detail: 'why', isOut, isTotal: true, sinceUnixMs: 1 };
  expect(read({ failing })).toMatchObject({ member: { failing: { cause, detail: 'why', isOut: isOutHere } } });
});

test('it is read who has taken the address of a member, so that the router leaves that member out', () => {
  const taken = { ...member, status: 'SUSPECT', addressTakenBy: 'admin-1' };
  const message = briefMessageSchema.parse({ kind: 'member', ...at, from: null, member: taken });
  expect(readUpdate(JSON.stringify(message))).toMatchObject({ member: { addressTakenBy: 'admin-1' } });
});
