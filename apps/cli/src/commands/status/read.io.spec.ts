/** The commands that read a cluster, as they are typed, against one that answers as a test says. */
import { faultFields, reasonFields } from '@muster/explain';
import { Visit } from '../../../testing/visit.js';
import { EXIT } from '../../exit-codes.js';

const visit = new Visit();
const muster = (...args: string[]) => visit.muster(args);

/** A cluster that says this to whoever asks. */
const clusterThatSays = (body: object, code = 200) => visit.serve(() => [code, body]);

const member = (nodeId: string, status: string): object => ({
  nodeId,
  status,
  service: 'node',
  zone: 'zone-a',
  marks: [],
  ...reasonFields({ kind: 'text', text: 'the probe was refused' }),
  healthScore: 97.4,
  phiScore: 0.31,
  lastHeartbeatTime: new Date().toISOString(),
});
const status = (hasQuorum: boolean, ...members: object[]): object => ({
  cluster: 'muster',
  totalNodes: members.length,
  healthyNodes: 1,
  hasQuorum,
  leaderId: 'coordinator-1',
  index: 7,
  term: 2,
  ageMs: 0,
  brakes: [],
  membership: Object.fromEntries(members.map((each) => [(each as { nodeId: string }).nodeId, each])),
});

test('status of a healthy cluster ends with 0', async () => {
  const url = await clusterThatSays(status(true, member('a', 'HEALTHY')));
  const { code, out } = await muster('status', '--url', url);
  expect(code).toBe(EXIT.ok);
  expect(out).toContain('1 of 1 HEALTHY');
});

test.each([
  ['a member is DOWN', status(true, member('a', 'HEALTHY'), member('b', 'DOWN'))],
  ['a member is DEGRADED', status(true, member('a', 'DEGRADED'))],
  ['there is no quorum', status(false, member('a', 'HEALTHY'))],
  ['everybody has left', { ...status(true, member('a', 'LEFT')), healthyNodes: 0 }],
])('status ends with 4 when %s, also with --json', async (_name, body) => {
  const url = await clusterThatSays(body);
  expect((await muster('status', '--url', url)).code).toBe(EXIT.unhealthy);
  const { code, out } = await muster('status', '--json', '--url', url);
  expect(code).toBe(EXIT.unhealthy);
  expect(JSON.parse(out)).toEqual(body);
});

test('status says when whoever reaches a coordinator can change members', async () => {
  const well = status(true, member('a', 'HEALTHY'));
  const said = async (body: object) => (await muster('status', '--url', await clusterThatSays(body))).out;
  expect(await said({ ...well, isExposed: true })).toMatch(/access +open: .* docs\/operating\/security\.md/);
  expect(await said(well)).not.toContain('access');
});

test('members are listed by name, numbers in order of their value', async () => {
  const url = await clusterThatSays(status(true, member('node-10', 'HEALTHY'), member('node-9', 'SUSPECT')));
  const { out } = await muster('members', '--url', url);
  expect(out.split('\n').map((line) => line.split(/\s+/).slice(0, 6).join(' '))).toEqual([
    'NODE SERVICE ZONE STATUS SCORE PHI',
    'node-9 node zone-a SUSPECT 97 0.3',
    'node-10 node zone-a HEALTHY 97 0.3',
    '',
  ]);
});

test.each(['members', 'status'])('%s says when a gateway goes by gossip', async (command) => {
  const body = { ...status(false, member('a', 'HEALTHY')), source: 'gossip' };
  expect((await muster(command, '--url', await clusterThatSays(body))).out).toContain('gossip');
});

const FAILING = {
  ...member('b', 'DEGRADED'),
  failing: {
    cause: 'check',
    ...faultFields({ kind: 'check', name: 'db', detail: 'refused' }),
    isTotal: true,
    isOut: true,
    sinceUnixMs: 1,
  },
};

test.each(['members', 'status'])('%s shows the mark failing', async (command) => {
  const url = await clusterThatSays(status(true, member('a', 'HEALTHY'), FAILING));
  expect((await muster(command, '--url', url)).out).toMatch(/b .*DEGRADED +failing/);
});

test('services names member and cause, lists the worst first, and ends with 4', async () => {
  const other = { ...member('c', 'HEALTHY'), service: 'mail' };
  const url = await clusterThatSays(status(true, other, member('a', 'HEALTHY'), FAILING));
  const { code, out } = await muster('services', '--url', url);
  expect(out.split('\n')).toEqual([
    'SERVICE  STATE     TAKE REQUESTS  REASON',
    'node     degraded         1 of 2  b fails the check db: refused',
    'mail     serving          1 of 1  its only member serves',
    '',
  ]);
  expect(code).toBe(EXIT.unhealthy);
  const json: unknown = JSON.parse((await muster('services', '--json', '--url', url)).out);
  expect(json).toMatchObject({ hasQuorum: true, services: [{ faultyNodeIds: ['b'] }, { state: 'serving' }] });
});

test('services ends with 0 for a service that was shut down, and with 4 without a quorum', async () => {
  const run = async (body: object) => (await muster('services', '--url', await clusterThatSays(body))).code;
  expect(await run(status(true, member('a', 'LEFT')))).toBe(EXIT.ok);
  expect(await run(status(false, member('a', 'HEALTHY')))).toBe(EXIT.unhealthy);
});

test('marks have a column where there are any, and brakes a line of the status', async () => {
  const body = {
    ...status(true, { ...member('a', 'HEALTHY'), marks: ['cordoned', 'draining'] }, member('b', 'HEALTHY')),
    brakes: [
      {
        zone: 'zone-a',
        reason: '4 of 6 are silent',
        sinceUnixMs: 0,
        holdsUntilUnixMs: 1,
        nodeIds: ['x', 'y', 'z', 'w'],
      },
    ],
  };
  const url = await clusterThatSays(body);
  const lines = (await muster('members', '--url', url)).out.split('\n').map((line) => line.slice(0, 58));
  expect(lines.slice(0, 3)).toEqual([
    'NODE  SERVICE  ZONE    STATUS   MARKS              SCORE  ',
    'a     node     zone-a  HEALTHY  cordoned draining     97  ',
    'b     node     zone-a  HEALTHY                        97  ',
  ]);
  const { out } = await muster('status', '--url', url);
  expect(out).toMatch(
    /^ {2}brake {4}4 members of zone-a stopped sending heartbeats at once\. Since \d\d:\d\d:\d\d none of them is/m,
  );
  expect(out).toMatch(/^ {2}a {2}HEALTHY cordoned draining {2}An operator drained it\./m);
});

test('of several addresses the first with a quorum is believed, and without any the first that answers', async () => {
  const [joining, cutOff, well] = [
    await clusterThatSays(status(false)),
    await clusterThatSays(status(false, member('a', 'HEALTHY'))),
    await clusterThatSays(status(true, member('b', 'HEALTHY'))),
  ];
  expect((await muster('members', '--url', joining, cutOff, well)).out).toMatch(/^b /m);
  expect((await muster('members', '--url', cutOff, joining)).out).toMatch(/^a /m);
});

test('DOWN members count among all, and every member that is not HEALTHY has a line', async () => {
  const url = await clusterThatSays({
    ...status(true, member('a', 'HEALTHY'), member('b', 'DOWN'), member('c', 'LEFT'), member('d', 'JOINING')),
    totalNodes: 2,
  });
  const { out } = await muster('status', '--url', url);
  expect(out).toContain('members  1 of 3 HEALTHY');
  expect(out).toMatch(/^ {2}b {2}DOWN[^]*^ {2}c {2}LEFT[^]*^ {2}d {2}JOINING/m);
});

test.each([
  ['localhost:8080', /--url localhost:8080 is not an address to ask: did you mean http:\/\/localhost:8080\?/],
  ['gateway', /did you mean http:\/\/gateway\?/],
  ['kafka://host:9092', /it has to begin with http:\/\/ or https:\/\//],
])('an address that nobody can ask is a mistake of usage: %s', async (url, message) => {
  for (const command of ['status', 'members', 'watch'])
    expect(await muster(command, '--url', url)).toMatchObject({
      code: EXIT.usage,
      err: expect.stringMatching(message),
    });
});

test('a name with two addresses says of both why they do not answer', async () => {
  expect((await muster('status', '--url', 'http://localhost:9')).err).toMatch(
    /http:\/\/localhost:9: connect ECONNREFUSED/,
  );
});

test('a folder without a cluster is not answered with another cluster', async () => {
  for (const command of ['status', 'members', 'watch'])
    expect(await muster(command, '--data', 'nowhere')).toMatchObject({
      code: EXIT.noCluster,
      err: expect.stringMatching(/no local cluster is running there/),
    });
});

test('the next address is asked when one fails, and all are named when none answers', async () => {
  const bad = await clusterThatSays({ statusCode: 503, code: 'NOT_READY', message: 'no view yet' }, 503);
  const good = await clusterThatSays(status(true, member('a', 'HEALTHY')));
  expect((await muster('status', '--url', bad, good)).code).toBe(EXIT.ok);
  expect(await muster('status', '--url', bad, 'http://127.0.0.1:9')).toMatchObject({
    code: EXIT.noCluster,
    err: expect.stringMatching(/answered 503 \(no view yet\)[^]*127\.0\.0\.1:9: /),
  });
});

test.each([
  [401, 'UNAUTHENTICATED'],
  [403, 'FORBIDDEN'],
])('a cluster that answers %d is reported as closed, not as absent', async (statusCode, code) => {
  const url = await clusterThatSays({ statusCode, code, message: 'no' }, statusCode);
  for (const command of ['status', 'doctor'])
    expect(await muster(command, '--url', url)).toMatchObject({
      code: EXIT.noCluster,
      err: expect.stringMatching(/the cluster refuses[^]*--token-file FILE, or MUSTER_TOKEN/),
    });
});

test('status counts the members that have left in one line, and lists a cordoned one', async () => {
  const left = Array.from({ length: 17 }, (_, at) => member(`gone-${at}`, 'LEFT'));
  const cordoned = { ...member('kept', 'LEFT'), marks: ['cordoned'] };
  const url = await clusterThatSays(status(true, member('a', 'HEALTHY'), cordoned, ...left));
  const { code, out } = await muster('status', '--url', url);
  expect(code).toBe(EXIT.ok);
  expect(out).toMatch(/^ {2}left +17 members have shut down: 17 of node$/m);
  expect(out).toMatch(/^ {2}kept +LEFT cordoned/m);
  expect(out).not.toContain('gone-');
});

test('services lists the dependencies with their callers', async () => {
  const callers = [{ service: 'node', count: 9, failed: 9, overdue: 0, meanMs: 2, poolWaitMs: 0 }];
  const dependencies = [{ name: 'Redis at a:1', state: 'failing', reason: 'It refuses.', callers }];
  const url = await visit.serve(({ path }) => [
    200,
    path === '/cluster/dependencies' ? { dependencies } : status(true),
  ]);
  expect((await muster('services', '--url', url)).out).toContain(
    'Redis at a:1  failing  node    9 calls in 10 s, 9 failed, 2 ms each\n\nIt refuses.',
  );
});

test('services lists a service that has only jobs', async () => {
  const jobServices = [
    { name: 'backups', jobs: [{ name: 'job nightly', isMissed: false, ended: { isFailed: true } }] },
  ];
  const url = await visit.serve(({ path }) => [200, path === '/cluster/dependencies' ? { jobServices } : status(true)]);
  expect((await muster('services', '--url', url)).out).toMatch(/backups +only jobs +- +job nightly failed\n$/);
});
