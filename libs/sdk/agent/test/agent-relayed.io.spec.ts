/** An agent whose lanes a gateway relays. */
import { VIA_TAG } from '@muster/contracts';
import { until } from '@muster/testing';
import { agentFixture, recorder } from '../testing/agents.js';
import { FakeRelay } from '../testing/fake-relay.js';

const { agentWith, coordinator } = agentFixture();
let relay: FakeRelay;
beforeEach(async () => {
  relay = await FakeRelay.start();
});
afterEach(() => relay.inbox.close());

test('it sends heartbeats that name the gateway, is drained, and says goodbye', async () => {
  const drains: boolean[] = [];
  const agent = agentWith({
    coordinators: [relay.urlOf('c1')],
    token: 'secret',
    onDrain: (is) => void drains.push(is),
  });
  await agent.start();
  relay.waiting.push({ v: 1, kind: 'drain', isDraining: true, reason: 'for a test' });
  await until('the drain', () => drains.includes(true));
  await until('a tagged heartbeat', () => relay.beats.at(-1)?.tags[VIA_TAG] === `${relay.inbox.url}/`);
  await agent.leave();
  expect(relay.beats.at(-1)?.state).toBe('left');
  expect(relay.inbox.received.every(({ headers }) => headers.authorization === 'Bearer secret')).toBe(true);
});

test.each([
  [502, 'heartbeats cannot be delivered'],
  [401, 'it wants a token with the role agent, and none is set'],
])('after answers with %i it says "%s", and carries on once they end', async (status, text) => {
  const logger = recorder();
  relay.status = status;
  await agentWith({ coordinators: [relay.urlOf('c1')], logger }).start();
  await until('the warning', () => logger.lines.some((line) => line.includes(text)));
  relay.status = 200;
  await until('the recovery', () => logger.lines.includes(`sending heartbeats through ${relay.inbox.url}/`));
  expect(relay.beats).not.toEqual([]);
});

test('it uses the relay only while its direct lane is closed', async () => {
  const direct = await coordinator(0, 'c1');
  await agentWith({ coordinators: [direct.url, relay.urlOf('c1')] }).start();
  await until('heartbeats on the direct lane', () => direct.beats.length > 3);
  expect(relay.inbox.received).toEqual([]);
  direct.answers = 'with-a-page';
  direct.breakLanes();
  await until('relayed heartbeats', () => relay.beats.some(({ tags }) => VIA_TAG in tags));
  direct.beats.length = 0;
  direct.answers = 'well';
  await until('the direct lane again', () => direct.beats.length > 3);
  const relayed = relay.beats.length;
  await until('more heartbeats', () => direct.beats.length > 8);
  expect([relay.beats.length, direct.beats.at(-1)?.tags[VIA_TAG]]).toEqual([relayed, undefined]);
});

test('a direct lane that falls silent is covered by the relay', async () => {
  const direct = await coordinator(0, 'c1');
  await agentWith({ coordinators: [direct.url, relay.urlOf('c1')] }).start();
  await until('a heartbeat on the direct lane', () => direct.beats.length > 0);
  direct.answers = 'no-heard';
  await until('relayed heartbeats', () => relay.beats.length > 0);
  expect(relay.beats[0]?.nodeId).toBe('node-1');
});

test('the address of a gateway is all that an agent in code needs', async () => {
  await agentWith({ coordinators: undefined, url: relay.inbox.url }).start();
  await until('relayed heartbeats', () => relay.beats.length > 0);
  expect(() => agentWith({ coordinators: undefined, url: 'muster' })).toThrow('write it as http://host:port');
});
