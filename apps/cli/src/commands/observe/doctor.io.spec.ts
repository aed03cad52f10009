/** `muster doctor`, as it is typed. */
import { join } from 'node:path';
import { freePort } from '@muster/testing';
import { FakeRaft } from '../../../testing/fake-raft.js';
import { Visit } from '../../../testing/visit.js';
import { EXIT } from '../../exit-codes.js';
import { writeState } from '../../local-cluster/state-file.js';

const visit = new Visit();
const METRICS = `muster_service_info{node_version="v24.0.0",version="0.2.0"} 1
raft_disk_free_bytes 5e10
coordinator_canary_age_seconds{partition="0"} 0.4
`;

/** A coordinator of three, with one member behind the same address. */
async function cluster(facts: {
  readonly status?: string;
  readonly marks?: readonly string[];
  readonly isReady?: boolean;
  /** The HTTP status of a program that has no readiness report. */
  readonly readyStatus?: number;
  readonly isExposed?: boolean;
  readonly lag?: number;
  /** Metrics in addition to those of a healthy service. */
  readonly metrics?: string;
  readonly probeUrl?: string;
  /** The answer about consumer groups. */
  readonly groups?: object;
  /** The sentence about work that the member's service does not count. */
  readonly uncounted?: string;
  /** Further fields of the member. */
  readonly member?: object;
  /** The tags of a second member. */
  readonly peer?: object;
}) {
  const raft = await FakeRaft.start();
  visit.afterwards(() => raft.stop());
  const { status = 'HEALTHY', marks = [], isReady = true, isExposed = false, lag = 0 } = facts;
  const url = await visit.serve(({ path }) => {
    if (path === '/health/ready' && facts.readyStatus !== undefined) return [facts.readyStatus, 'plain text'];
    if (path === '/health/ready')
      return [
        isReady ? 200 : 503,
        { status: 'ready', checks: [{ name: 'database', ok: isReady, detail: 'no answer from it' }] },
      ];
    if (path === '/cluster/groups' && facts.groups !== undefined) return [200, facts.groups];
    if (path === '/cluster/dependencies' && facts.uncounted !== undefined)
      return [200, { uncounted: [{ service: 'chat', text: facts.uncounted }] }];
    if (path === '/stats') return [200, { lag }];
    if (path === '/metrics') return [200, METRICS + (facts.metrics ?? '')];
    const member = {
      nodeId: 'consumer-1',
      service: 'consumer',
      status,
      marks,
      tags: {},
      httpUrl: url,
      probeUrl: facts.probeUrl ?? null,
      reason: 'silent',
      healthTerms: [],
      vitals: null,
      healthScore: 90,
      changedAtUnixMs: 0,
      ...facts.member,
    };
    return path === '/cluster/status'
      ? [
          200,
          {
            totalNodes: 1,
            healthyNodes: 1,
            hasQuorum: true,
            isExposed,
            membership: {
              'consumer-1': member,
              ...(facts.peer && { peer: { ...member, nodeId: 'peer', tags: facts.peer } }),
            },
          },
        ]
      : [404, { code: 'NOT_FOUND' }];
  });
  return ['--url', ...raft.urls, url];
}

test('a cluster that is well gets a line for each thing that was looked at', async () => {
  const { code, out } = await visit.muster(['doctor', ...(await cluster({}))]);
  expect(
    out
      .trim()
      .split('\n')
      .map((line) => line.trim().split(/ +/).slice(0, 2)),
  ).toEqual([
    ['✓', 'coordinators'],
    ['✓', 'release'],
    ['✓', 'members'],
    ['✓', 'services'],
    ['✓', 'ports'],
    ['✓', 'clocks'],
    ['✓', 'disk'],
    ['✓', 'topics'],
    ['✓', 'records'],
    ['✓', 'access'],
  ]);
  expect(code).toBe(EXIT.ok);
});

test('work that Muster cannot see is named, and does not fail the command', async () => {
  const facts = { member: { service: 'chat' }, uncounted: 'Muster cannot see work that comes through the package ws.' };
  const { code, out } = await visit.muster(['doctor', ...(await cluster(facts))]);
  expect(out).toContain(`? unseen work   chat: ${facts.uncounted}`);
  expect(code).toBe(EXIT.ok);
});

test.each([
  [{ status: 'SUSPECT' }, /✗ members +consumer-1 is SUSPECT: .*`muster why consumer-1 --url http/],
  [{ isReady: false }, /✗ services +consumer-1 is not ready: database: no answer from it/],
  [{ lag: 50_000 }, /✗ records +consumer-1 has 50000 still to store {2}→ start more consumers/],
  [{ metrics: 'muster_service_info{version="0.1.0"} 1' }, /✗ release +0.2.0 on .*; 0.1.0 on .*→ finish the upgrade/],
  [{ metrics: 'raft_disk_free_bytes 90000000' }, /✗ disk .* only 90 MB free {2}→ free space/],
  [
    { metrics: 'coordinator_canary_age_seconds{partition="1"} +Inf' },
    /✗ topics +1 of 2 heartbeat .*→ check that the bus runs/,
  ],
  [
    { metrics: 'messaging_topic_replicas_missing{topic="logs.records"} 2' },
    /✗ topics +too few replicas .*logs\.records/,
  ],
  [
    { metrics: 'messaging_topic_missing{topic="cluster.membership"} 1' },
    /✗ topics +cluster\.membership is missing, or hidden from .*→ create it/,
  ],
  [{ metrics: 'coordinator_agent_refused{address="10.0.0.7"} 1' }, /✗ access +agents at 10\.0\.0\.7 are refused/],
])('%j is told with what to do', async (facts, line) => {
  expect(await visit.muster(['doctor', ...(await cluster(facts))])).toMatchObject({
    code: EXIT.unhealthy,
    out: expect.stringMatching(line),
  });
});

test('access that was opened by a setting is a note', async () => {
  expect(await visit.muster(['doctor', ...(await cluster({ isExposed: true }))])).toMatchObject({
    code: EXIT.ok,
    out: expect.stringMatching(/✓ access +open by access\.open.*→ keep others away, or set tokens/),
  });
});

test('an announced port on which nothing listens is named', async () => {
  const probeUrl = `tcp://127.0.0.1:${await freePort()}`;
  expect(await visit.muster(['doctor', ...(await cluster({ probeUrl }))])).toMatchObject({
    code: EXIT.unhealthy,
    out: expect.stringContaining(`consumer-1 announces ${probeUrl}, which refuses connections`),
  });
});

test('the closed port of a suspect is not blamed on its settings', async () => {
  const probeUrl = `tcp://127.0.0.1:${await freePort()}`;
  const { out } = await visit.muster(['doctor', ...(await cluster({ probeUrl, status: 'SUSPECT' }))]);
  expect(out.match(/✗ \w+/g)).toEqual(['✗ members']);
});

test('a local cluster without its coordinators is first told what to start', async () => {
  const url = await visit.serve(({ path }) =>
    path === '/cluster/status'
      ? [200, { totalNodes: 0, healthyNodes: 0, hasQuorum: false, membership: {} }]
      : [404, {}],
  );
  const gone = { nodeId: null, pid: null, httpUrl: null, startToken: null, state: 'killed' } as const;
  writeState(join(visit.cwd, '.muster'), {
    version: 1,
    up: { pid: process.pid, startToken: '', startedAtUnixMs: 0 },
    controlSocket: '',
    urls: [url],
    processes: [{ ...gone, name: 'coordinator-1', role: 'coordinator' }],
  });
  expect(await visit.muster(['doctor'])).toMatchObject({
    code: EXIT.unhealthy,
    out: expect.stringMatching(/^ +✗ processes .*`muster start coordinator-1`\n +✗ coordinators +no quorum/),
  });
});

test('a service of yours without /health/ready is named, and no fault', async () => {
  expect(await visit.muster(['doctor', ...(await cluster({ readyStatus: 404 }))])).toMatchObject({
    code: EXIT.ok,
    out: expect.stringMatching(/\? services +not checked: consumer-1 \(no answer at GET \/health\/ready/),
  });
  expect(await visit.muster(['doctor', ...(await cluster({ readyStatus: 500 }))])).toMatchObject({
    code: EXIT.unhealthy,
    out: expect.stringContaining('consumer-1 is not ready: it answers 500'),
  });
});

test('where gateways track the members, nobody asks for coordinators', async () => {
  const url = await visit.serve(({ path }) =>
    path === '/cluster/status'
      ? [200, { totalNodes: 0, healthyNodes: 0, hasQuorum: true, leaderId: null, membership: {} }]
      : [404, { code: 'NOT_FOUND' }],
  );
  expect((await visit.muster(['doctor', '--url', url])).out).toMatch(/✓ coordinators +none are needed/);
  expect((await visit.muster(['status', '--url', url])).out).toMatch(/leader +none needed/);
});

const doctor = async (facts: Parameters<typeof cluster>[0]) => {
  const { code, out } = await visit.muster(['doctor', ...(await cluster(facts))]);
  return { code, out: out.replaceAll(/\s+/g, ' ') };
};

test('a member that is joining is no problem', async () => {
  expect(await doctor({ status: 'JOINING' })).toEqual({
    code: 0,
    out: expect.stringContaining('0 HEALTHY, 1 JOINING'),
  });
});

test('a failing member is named with the cause', async () => {
  const detail = 'it fails the check database: refused';
  const failing = { cause: 'check', detail, isOut: true, isTotal: true, sinceUnixMs: 0 };
  const { code, out } = await doctor({ status: 'DEGRADED', member: { failing, reason: detail } });
  expect(code).not.toBe(0);
  expect(out).toMatch(/consumer-1 is DEGRADED, failing: .*fails the check database: refused/);
});

test('a member without a valid token is named', async () => {
  const { code, out } = await doctor({
    member: { excluded: { cause: 'token', detail: 'it has shown no valid token' } },
  });
  expect(code).not.toBe(0);
  expect(out).toMatch(/✗ access +consumer-1 gets no requests: it has shown no valid token[^]*MUSTER_TOKEN/);
});

test('a closed port beside a failing check is blamed on the server, not on the announced address', async () => {
  const vitals = { checks: [{ name: 'nginx', ok: false }] };
  const { out } = await doctor({ probeUrl: `http://127.0.0.1:${await freePort()}`, member: { vitals } });
  expect(out).toContain('start the server that should listen there');
});

test('a right that the hand-over lacks, a stuck group and a consumer without a probe port are named', async () => {
  const kafkas = [{ name: 'main', problem: '', handOver: { problem: 'allow Read on "billing"' } }];
  const groups = { kafkas, groups: [{ kafka: 'main', group: 'orders', state: 'stuck', members: ['consumer-1'] }] };
  const { code, out } = await visit.muster(['doctor', ...(await cluster({ groups, member: { httpUrl: null } }))]);
  expect(code).toBe(EXIT.unhealthy);
  expect(out).toMatch(/✗ groups +stuck: orders[^]*✗ groups +Kafka "main": allow Read on "billing"/);
  expect(out).toContain('no probe port at consumer-1');
});

test.each([
  ['muster-environment', /✗ environments +consumer has members in a and in b .*MUSTER_ENVIRONMENT/, EXIT.unhealthy],
  ['muster-program', /\? programs +consumer is the name of different programs.*MUSTER_SERVICE/, EXIT.ok],
])('members that differ in %s get a warning', async (tag, line, exitCode) => {
  const urls = await cluster({ member: { tags: { [tag]: 'a' } }, peer: { [tag]: 'b' } });
  expect(await visit.muster(['doctor', ...urls])).toMatchObject({ code: exitCode, out: expect.stringMatching(line) });
});

test('excluded members get one message, with the step that adopts them', async () => {
  const excluded = { cause: 'environment', detail: 'it names the environment a, and consumer is in b' };
  const member = { tags: { 'muster-environment': 'a' }, excluded };
  const { code, out } = await visit.muster([
    'doctor',
    ...(await cluster({ member, peer: { 'muster-environment': 'b' } })),
  ]);
  expect(code).toBe(EXIT.unhealthy);
  expect(out).toMatch(
    /✗ environments +consumer-1 and peer get no requests or leases, each because it names [^]*muster adopt consumer-1/,
  );
  expect(out.match(/environments/g)).toHaveLength(1);
});
