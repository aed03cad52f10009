/** The live view in brief, as the web page reads it. */
import { type BriefMessage, briefMessageSchema, type WatchMessage } from '@muster/contracts';
import type { RunningService } from '@muster/service-host';
import { until } from '@muster/testing';
import { createParser } from 'eventsource-parser';
import { memberOf } from '../testing/members.js';
import { ask, type Gateways, gateways, isReady } from '../testing/running-gateway.js';

let all: Gateways;
beforeEach(() => (all = gateways()));
afterEach(() => all.close());

interface Reader {
  readonly messages: BriefMessage[];
  /** As a browser keeps it. */
  lastEventId: string;
  leave(): void;
}

function reader(running: RunningService, lastEventId = ''): Reader {
  const leaving = new AbortController();
  const it: Reader = { messages: [], lastEventId, leave: () => leaving.abort() };
  all.open.push(async () => it.leave());
  const parser = createParser({
    onEvent: ({ id, data }) => {
      it.messages.push(briefMessageSchema.parse(JSON.parse(data)));
      if (id !== undefined) it.lastEventId = id;
    },
  });
  const headers = lastEventId === '' ? {} : { 'last-event-id': lastEventId };
  void (async () => {
    const answer = await ask(running, '/cluster/watch?detail=brief', { signal: leaving.signal, headers });
    const decoder = new TextDecoder();
    for await (const chunk of answer.body ?? []) parser.feed(decoder.decode(chunk, { stream: true }));
  })().catch(() => undefined);
  return it;
}

const pulseOf = (healthScore: number): WatchMessage => {
  const { nodeId, incarnation, healthTerms, phiScore, lastHeartbeatTime, vitals } = memberOf('a');
  const pulse = { nodeId, incarnation, healthScore, healthTerms, phiScore, lastHeartbeatTime, vitals };
  return { kind: 'pulse', hasQuorum: true, leaderId: 'c1', index: 12, term: 1, ageMs: 0, pulses: [pulse] };
};
const kinds = ({ messages }: Reader): string[] => messages.map(({ kind }) => kind);

test('behind a coordinator that knows no brief stream, readers get one, and one who comes back only what it missed', async () => {
  const fake = await all.coordinator(['a', {}]);
  const running = await all.gateway([fake.url]);
  await until('ready', isReady(running));
  const first = reader(running);
  await until('a snapshot', () => first.messages.length > 0);
  expect(first.messages[0]).toMatchObject({ kind: 'snapshot', status: { membership: { a: { worst: null } } } });
  fake.emit(pulseOf(42.4));
  await until('the score', () => kinds(first).includes('pulse') && first.lastEventId === '12');
  expect(first.messages.flatMap((message) => (message.kind === 'pulse' ? message.scores : []))).toEqual([['a', 42]]);
  first.leave();
  fake.emit({ kind: 'member', index: 13, term: 1, from: null, member: memberOf('b') });
  fake.emit({ kind: 'removed', index: 14, term: 1, nodeId: 'b' });
  await until(
    'the gateway knows',
    async () => (await ask(running, '/cluster/status')).headers.get('x-muster-index') === '14',
  );
  const again = reader(running, first.lastEventId);
  await until('what it missed', () => kinds(again).includes('pulse'));
  expect(again.messages.slice(0, 3)).toMatchObject([
    { kind: 'member', index: 13, from: null, member: { nodeId: 'b' } },
    { kind: 'removed', index: 14, nodeId: 'b' },
    { kind: 'pulse', index: 14, scores: [['a', 42]] },
  ]);
  const stranger = reader(running, '9999');
  await until('a snapshot', () => kinds(stranger)[0] === 'snapshot');
  expect(fake.watcherCount).toBe(1);
});

test('when the coordinator is lost and another one is followed, readers hear only what changed', async () => {
  const [first, second] = [await all.coordinator(['a', {}], ['b', {}]), await all.coordinator()];
  second.isMute = true;
  const running = await all.gateway([first.url, second.url]);
  await until('ready', isReady(running));
  const one = reader(running);
  await until('a snapshot', () => one.messages.length > 0);
  const { a, b } = first.status.membership;
  if (a === undefined || b === undefined) throw new Error('the coordinator has lost its members');
  second.status = {
    ...first.status,
    index: 20,
    membership: { a, b: { ...b, index: 20, status: 'DOWN', healthScore: 0 } },
  };
  second.isMute = false;
  await first.close();
  await until('it hears', () => kinds(one).includes('member'));
  expect(one.messages.filter(({ kind }) => kind !== 'pulse').slice(1)).toMatchObject([
    { kind: 'member', index: 20, from: 'HEALTHY', member: { nodeId: 'b', status: 'DOWN' } },
  ]);
});

test('an unknown detail, and a place that no stream gave, are refused with the remedy', async () => {
  const fake = await all.coordinator(['a', {}]);
  const running = await all.gateway([fake.url]);
  await until('ready', isReady(running));
  expect(await (await ask(running, '/cluster/watch?detail=tiny')).json()).toMatchObject({
    statusCode: 400,
    message: expect.stringContaining('give one of full, brief'),
  });
  const headers = { 'last-event-id': 'yesterday' };
  expect(await (await ask(running, '/cluster/watch?detail=brief', { headers })).json()).toMatchObject({
    statusCode: 400,
    message: expect.stringContaining('leave it out'),
  });
});
