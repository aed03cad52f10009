/** The web page's queries beyond the live view. */
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import {
  type ClusterEvent,
  clusterProblemsSchema,
  coordinatorsViewSchema,
  pastEventsSchema,
  type RaftStatus,
} from '@muster/contracts';
import type { RunningService } from '@muster/service-host';
import { until } from '@muster/testing';
import { reasonFields } from '@muster/wording';
import type { FakeCoordinator } from '../testing/fake-coordinator.js';
import { memberOf } from '../testing/members.js';
import { ask, type Gateways, gateways, isReady } from '../testing/running-gateway.js';

let all: Gateways;
beforeEach(() => (all = gateways()));
afterEach(() => all.close());

const say = (response: ServerResponse, body: object, statusCode = 200): void =>
  void response.writeHead(statusCode, { 'content-type': 'application/json' }).end(JSON.stringify(body));
const get = async (running: RunningService, path: string): Promise<unknown> => (await ask(running, path)).json();

const event = (index: number, to: 'DOWN' | 'HEALTHY', minutesAgo: number): ClusterEvent => {
  const {
    healthScore: _,
    healthTerms: __,
    phiScore: ___,
    lastHeartbeatTime: ____,
    vitals: _____,
    ...facts
  } = memberOf('a');
  const atUnixMs = Date.now() - minutesAgo * 60_000;
  return {
    specversion: '1.0',
    id: `muster/1/${index}`,
    source: '/muster/muster',
    type: to === 'DOWN' ? 'io.muster.member.down.v1' : 'io.muster.member.healthy.v1',
    subject: 'a',
    time: new Date(atUnixMs).toISOString(),
    datacontenttype: 'application/json',
    data: {
      from: to === 'DOWN' ? 'HEALTHY' : 'DOWN',
      to,
      member: { ...facts, v: 1, status: to, index, changedAtUnixMs: atUnixMs },
      silenceMs: null,
    },
  };
};

/** Answers like a coordinator that keeps these events, newest first, and has forgotten those before them. */
function keep(fake: FakeCoordinator, kept: readonly ClusterEvent[]): void {
  fake.answer = (path, response) => {
    const events = kept.slice(0, Number(new URL(path, 'http://here').searchParams.get('limit') ?? kept.length));
    const nextBefore = Number(events.at(-1)?.id.split('/')[2]);
    say(response, { events, nextBefore, missing: events.length < kept.length ? null : 'the rest is forgotten' });
  };
}

/** A consumer with these stored events, newest first. */
async function consumer(items: readonly ClusterEvent[]): Promise<{ url: string; asked: string[] }> {
  const asked: string[] = [];
  const server = createServer((request, response) => {
    asked.push(request.url ?? '');
    if (request.url?.endsWith('/nobody') === true)
      say(response, { code: 'HISTORY_UNKNOWN', message: 'no history' }, 404);
    else say(response, { items, nextCursor: null });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  all.open.push(async () => {
    server.closeAllConnections();
    await new Promise((resolve) => server.close(resolve));
  });
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, asked };
}

test('past events go back beyond what coordinators keep, to where consumers store them', async () => {
  const stored = await consumer([event(6, 'DOWN', 30), event(5, 'HEALTHY', 40)]);
  const fake = await all.coordinator(['consumer-1', { httpUrl: stored.url }]);
  keep(fake, [event(10, 'DOWN', 1), event(8, 'HEALTHY', 20)]);
  const running = await all.gateway([fake.url]);
  await until('ready', isReady(running));
  const page = pastEventsSchema.parse(await get(running, '/cluster/events?format=json&before=11&limit=3&nodeId=a'));
  expect(page.events.map(({ id }) => id)).toEqual(['muster/1/10', 'muster/1/8', 'muster/1/6']);
  expect(page).toMatchObject({ nextBefore: 6, missing: null });
  expect(stored.asked).toEqual(['/events?limit=51&before=8&nodeId=a']);
  const kept = pastEventsSchema.parse(await get(running, '/cluster/events?format=json&before=11&limit=1'));
  expect([kept.events.length, kept.nextBefore, stored.asked.length]).toEqual([1, 10, 1]);
});

test('history comes from the next consumer when the best one fails, and so does a refusal', async () => {
  const stored = await consumer([]);
  const fake = await all.coordinator(
    ['consumer-1', { httpUrl: 'http://127.0.0.1:1' }],
    ['consumer-2', { httpUrl: stored.url, healthScore: 50 }],
  );
  const running = await all.gateway([fake.url]);
  await until('ready', isReady(running));
  expect((await ask(running, '/cluster/history/services/billing?from=30d')).status).toBe(200);
  expect(stored.asked).toEqual(['/history/services/billing?from=30d']);
  expect(await get(running, '/cluster/history/members/nobody')).toMatchObject({
    statusCode: 404,
    message: 'no history',
  });
});

test('where no consumer answers the list says where it ends, and why', async () => {
  const fake = await all.coordinator(['consumer-1', { httpUrl: 'http://127.0.0.1:1' }]);
  keep(fake, [event(8, 'HEALTHY', 20)]);
  const running = await all.gateway([fake.url]);
  await until('ready', isReady(running));
  expect(await get(running, '/cluster/events?format=json&before=11')).toMatchObject({
    events: [{ id: 'muster/1/8' }],
    missing: expect.stringMatching(/before index 8 is stored by consumers, and none of them answers \(.*127.0.0.1:1/),
  });
  expect(await get(running, '/cluster/history/services')).toMatchObject({ statusCode: 503, code: 'NO_MEMBER' });
  await fake.close();
  expect(await get(running, '/cluster/events?format=json&nodeId=a')).toMatchObject({
    events: [],
    nextBefore: null,
    missing: expect.stringContaining('none of them answers'),
  });
});

test('coordinators are told as their leader knows them, and as silent when none answers', async () => {
  const fake = await all.coordinator(['c1', { service: 'coordinator', httpUrl: 'http://127.0.0.1:8081' }], ['a', {}]);
  const peer = { storeId: '0b1ee2a4-5a54-4c67-9d0c-0f9d5d0c7c11', raftUrl: 'raft://127.0.0.1:7081', voter: true };
  const raft: RaftStatus = {
    cluster: 'muster',
    nodeId: 'c1',
    storeId: peer.storeId,
    clusterId: null,
    state: 'leader',
    detail: '',
    term: 7,
    leaderId: 'c1',
    commitIndex: 9,
    appliedIndex: 9,
    lastIndex: 9,
    snapshotIndex: 0,
    hasQuorum: true,
    contactAgeMs: 1,
    peers: [{ ...peer, nodeId: 'c1', httpUrl: 'http://127.0.0.1:8081', matchIndex: 9, silentMs: 0, rttMs: null }],
  };
  fake.answer = (_, response) => say(response, raft);
  const running = await all.gateway([fake.url]);
  await until('ready', isReady(running));
  const group = coordinatorsViewSchema.parse(await get(running, '/cluster/coordinators'));
  expect(group).toMatchObject({ leaderId: 'c1', mayFail: 0, coordinators: [{ nodeId: 'c1', state: 'leader' }] });
  expect(fake.asked).toEqual(['/raft/status?consistency=leader']);
  await fake.close();
  expect(coordinatorsViewSchema.parse(await get(running, '/cluster/coordinators'))).toMatchObject({
    leaderId: null,
    hasQuorum: false,
    coordinators: [{ nodeId: 'c1', state: 'silent', silentMs: null }],
  });
});

test('problems come from the view where coordinators have no leader, or do not answer', async () => {
  const fake = await all.coordinator(
    ['a', { status: 'DOWN', ...reasonFields({ kind: 'crashed', seenBy: [], hasHungUp: false, silenceMs: 0 }) }],
    ['b', {}],
  );
  fake.answer = (_, response) => say(response, { statusCode: 503, code: 'NO_LEADER', message: 'no leader' }, 503);
  const running = await all.gateway([fake.url]);
  await until('ready', isReady(running));
  const problems = async () => clusterProblemsSchema.parse(await get(running, '/cluster/problems'));
  expect(await problems()).toMatchObject({ problems: [{ title: 'a crashed' }], receivers: null });
  await fake.close();
  const alone = await until('the loss is a problem', async () =>
    (await problems()).problems.find(({ kind }) => kind === 'majority'),
  );
  expect(alone.key).toBe('cluster/majority');
});

test('a health check is run anew, or told again with its age', async () => {
  const fake = await all.coordinator(['a', {}]);
  const running = await all.gateway([fake.url]);
  await until('ready', isReady(running));
  const check = async (query: string) =>
    (await get(running, `/api/cluster/health-check${query}`)) as { checked_at: string };
  const first = await check('?fresh=false');
  expect(Date.now() - Date.parse(first.checked_at)).toBeLessThan(60_000);
  expect(await check('?fresh=false')).toEqual(first);
  for (const query of ['?fresh=true', '']) expect((await check(query)).checked_at).not.toBe(first.checked_at);
  expect(await check('?fresh=maybe')).toMatchObject({ code: 'QUERY_INVALID' });
});
