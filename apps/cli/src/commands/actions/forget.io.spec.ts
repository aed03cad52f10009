/** `muster forget`, as it is typed. */
import { type ReceivedRequest, Visit } from '../../../testing/visit.js';
import { EXIT } from '../../exit-codes.js';

const visit = new Visit();
const muster = (...args: string[]) => visit.muster(args);
const HOUR_MS = 3_600_000;
const ALIVE = 'it is HEALTHY: drain and stop it first, or evict it';

/** A coordinator whose members have had their status for the given hours. It refuses to forget live members. */
async function cluster(members: Readonly<Record<string, readonly [status: string, hours: number]>>) {
  const actions: ReceivedRequest[] = [];
  const member = (nodeId: string): object => {
    const [status, hours] = members[nodeId] ?? ['', 0];
    const service = nodeId.replace(/-.*/, '');
    return { nodeId, service, status, marks: [], reason: '', changedAtUnixMs: Date.now() - hours * HOUR_MS };
  };
  const url = await visit.serve((asked) => {
    if (asked.path === '/cluster/status') {
      const membership = Object.fromEntries(Object.keys(members).map((nodeId) => [nodeId, member(nodeId)]));
      return [200, { totalNodes: 1, healthyNodes: 1, hasQuorum: true, membership }];
    }
    actions.push(asked);
    const nodeId = asked.path.split('/')[3] ?? '';
    const status = members[nodeId]?.[0];
    if (status === undefined) return [404, { statusCode: 404, code: 'MEMBER_UNKNOWN', message: 'unknown' }];
    return status === 'DOWN' || status === 'LEFT'
      ? [200, { changed: true, index: 9, term: 1, member: member(nodeId) }]
      : [409, { statusCode: 409, code: 'MEMBER_ALIVE', message: `${nodeId} was not forgotten: ${ALIVE}` }];
  });
  return { url, forgotten: () => actions.map(({ path }) => path.split('/')[3]), actions };
}

test('forgets those that are named, with reason and name, and goes on behind one that is refused', async () => {
  const { url, actions } = await cluster({
    'pod-1': ['DOWN', 1],
    'pod-2': ['HEALTHY', 1],
    'coordinator-3': ['LEFT', 1],
  });
  const ran = await muster('forget', 'pod-1', 'pod-2', 'coordinator-3', '--reason', 'replaced', '--url', url);
  expect(ran.code).toBe(EXIT.failed);
  expect(ran.out.trimEnd().split('\n')).toEqual([
    'pod-1 is forgotten. A process with that name joins as a new member.',
    expect.stringMatching(/^coordinator-3 is forgotten.*`muster raft peers remove coordinator-3` undoes that\.$/),
  ]);
  expect(ran.err).toBe(`muster: pod-2 was not forgotten: ${ALIVE}\n`);
  expect(actions[0]).toEqual({
    method: 'POST',
    path: '/cluster/members/pod-1/forget',
    body: { reason: 'replaced', by: 'ada' },
  });
});

test('--down forgets all that have been DOWN for that long, and nobody else', async () => {
  const members = { old: ['DOWN', 3], fresh: ['DOWN', 1], left: ['LEFT', 9], well: ['HEALTHY', 9] } as const;
  const { url, forgotten } = await cluster(members);
  expect(await muster('forget', '--down', '2h', '--url', url)).toMatchObject({
    code: EXIT.ok,
    out: expect.stringMatching(/^old is forgotten/),
  });
  expect(forgotten()).toEqual(['old']);
  expect(await muster('forget', '--down', '1d', '--url', url)).toMatchObject({
    code: EXIT.ok,
    out: 'No member has been DOWN for 24 h or longer.\n',
  });
});

test('--json says in one form who was forgotten and who was not', async () => {
  const { url } = await cluster({ a: ['DOWN', 1], b: ['HEALTHY', 1] });
  expect(JSON.parse((await muster('forget', 'a', 'b', '--json', '--url', url)).out)).toMatchObject({
    forgotten: [{ changed: true, member: { nodeId: 'a' } }],
    refused: [{ nodeId: 'b', message: expect.stringContaining(ALIVE) }],
  });
});

test.each([
  [[], /name the members to forget, or pass --down 1h/],
  [['--down', '2'], /Give it a number and a unit: 90s, 30m, 2h or 1d/],
  [['nobody'], /no member is named "nobody"/],
])('forget %j is a mistake of usage that is named', async (args, message) => {
  const { url } = await cluster({});
  expect(await muster('forget', ...args, '--url', url)).toMatchObject({
    code: EXIT.usage,
    err: expect.stringMatching(message),
  });
});

test.each(['forget', 'drain'])('%s with the name of a service names its members', async (command) => {
  const { url } = await cluster({ 'pod-2': ['DOWN', 1], 'pod-1': ['HEALTHY', 1], 'web-1': ['HEALTHY', 1] });
  expect(await muster(command, 'pod', '--url', url)).toMatchObject({
    code: EXIT.usage,
    err: expect.stringContaining('"pod" is a service; name one of its members: pod-1, pod-2\n'),
  });
});
