/** The web page's queries beyond the live view, also with coordinators of the previous release. */
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import {
  type ClusterEvent,
  clusterHistorySchema,
  clusterProblemsSchema,
  coordinatorsViewSchema,
  pastEventsSchema,
  type RaftStatus,
} from '@muster/contracts';
import type { RunningService } from '@muster/service-host';
import { until } from '@muster/testing';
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

/** Answers like the previous release: events by `since` only, and no history or coordinators routes. */
function older(fake: FakeCoordinator, events: readonly ClusterEvent[], missingUpToIndex: number | null): void {
  fake.answer = (path, response) => {
    const url = new URL(path, 'http://here');
    const since = Number(url.searchParams.get('since') ?? 0);
    if (url.pathname === '/cluster/events')
      return say(response, {
        events: events.filter(({ id }) => Number(id.split('/')[2]) > since),
        nextSince: Math.max(since, 10),
        missingUpToIndex: since < (missingUpToIndex ?? 0) ? missingUpToIndex : null,
      });
    return say(response, { statusCode: 404, code: 'NOT_FOUND', message: 'there is no such route' }, 404);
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
  older(fake, [event(8, 'HEALTHY', 20), event(10, 'DOWN', 1)], 7);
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
  older(fake, [event(8, 'HEALTHY', 20)], 7);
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

test('the last hour is counted from what an older coordinator tells', async () => {
  const fake = await all.coordinator(['a', { status: 'DOWN' }]);
  older(fake, [event(8, 'HEALTHY', 5), event(10, 'DOWN', 2)], 7);
  const running = await all.gateway([fake.url]);
  await until('ready', isReady(running));
  const { down } = clusterHistorySchema.parse(await get(running, '/cluster/history?minutes=10'));
  expect(down).toHaveLength(10);
  // A minute may end while we ask.
  expect(down.map((count) => count ?? '-').join('')).toMatch(/^-{3,4}0{3}1{3,4}$/);
  expect(await get(running, '/cluster/history?minutes=-1')).toMatchObject({ statusCode: 400, code: 'QUERY_INVALID' });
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
    coordinators: [{ nodeId: 'c1', state: 'silent' }],
  });
});

test('problems come from the view where coordinators are too old to know them, or do not answer', async () => {
  const fake = await all.coordinator(['a', { status: 'DOWN', reason: 'process is gone' }], ['b', {}]);
  fake.answer = (_, response) => say(response, { statusCode: 404, code: 'NOT_FOUND', message: 'no such route' }, 404);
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
