import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually, failureOf, until } from '@muster/testing';
import { type BackendGateway, backendGateway, BeatingMember } from '../../testing/backend-gateways.js';
import { membershipViewContract, type ViewFixture } from '../../testing/membership-view-contract.js';

const folder = mkdtempSync(join(tmpdir(), 'muster-view-'));
const redisUrl = process.env['REDIS_URL'] ?? '';
const backends: [name: string, url: string][] = [
  ['SQLite', `sqlite:${join(folder, 'members.db')}`],
  ['files', `file:${join(folder, 'members')}`],
];
if (redisUrl === '') test.todo('gateways keep members in Redis (set REDIS_URL=redis://host:port to run it)');
else backends.push(['Redis', redisUrl]);
afterAll(() => rmSync(folder, { recursive: true, force: true }));

let count = 0;
const freshCluster = (): string => `view-${process.pid}-${count++}`;

/** `others`: further gateways, which hear the members too. The last of them is cut off from the backend. */
async function fixture(url: string, others: readonly string[] = []): Promise<ViewFixture> {
  const cluster = freshCluster();
  const gateway = await backendGateway(url, cluster, 'gateway-1');
  const further = await Promise.all(others.map((nodeId) => backendGateway(url, cluster, nodeId)));
  further.at(-1)?.cut();
  const { view } = gateway;
  const views = [view, ...further.map((one) => one.view)];
  const members = new Map<string, BeatingMember>();
  return {
    view,
    join: async (nodeId) => void members.set(nodeId, new BeatingMember(nodeId, views)),
    mark: async (nodeId, mark) =>
      void (await view.applyAction({
        nodeId,
        kind: mark === 'draining' ? 'drain' : 'cordon',
        reason: { kind: 'text', text: 'for a test' },
      })),
    fail: async (nodeId) => members.get(nodeId)?.kill(),
    cut: () => gateway.cut(),
    mend: async () => gateway.mend(),
    close: async () => {
      for (const member of members.values()) member.kill();
      await Promise.all(views.map((one) => one.close()));
    },
  };
}

for (const [name, url] of backends) membershipViewContract(`gateways that share ${name}`, () => fixture(url));

const sharedUrl = redisUrl === '' ? (backends[0]?.[1] ?? '') : redisUrl;
membershipViewContract('three gateways of which one is cut off', () => fixture(sharedUrl, ['gateway-2', 'gateway-3']));

describe('three gateways that share a backend', () => {
  let cluster = '';
  let gateways: readonly [BackendGateway, BackendGateway, BackendGateway];
  const members: BeatingMember[] = [];
  const member = (nodeId: string, ...receivers: readonly BackendGateway[]): BeatingMember => {
    const made = new BeatingMember(
      nodeId,
      receivers.map(({ view }) => view),
    );
    members.push(made);
    return made;
  };
  const shows = ({ view }: BackendGateway, nodeId: string, status: string) =>
    eventually(
      `${nodeId} is ${status}`,
      () => view.member(nodeId),
      (seen) => seen?.status === status,
    );
  beforeEach(async () => {
    cluster = freshCluster();
    const open = (nodeId: string) => backendGateway(sharedUrl, cluster, nodeId, true);
    gateways = [await open('gateway-1'), await open('gateway-2'), await open('gateway-3')];
  });
  afterEach(async () => {
    for (const one of members.splice(0)) one.kill();
    await Promise.all(gateways.map(({ view }) => view.close()));
  });

  test('all show the same members, and one that only one of them hears stays HEALTHY with its score', async () => {
    const [one, two, three] = gateways;
    member('everywhere', one, two, three);
    member('at one', one);
    for (const gateway of gateways) {
      await shows(gateway, 'everywhere', 'HEALTHY');
      await shows(gateway, 'at one', 'HEALTHY');
    }
    await until('its score is told', () => three.view.member('at one')?.healthScore === 100);
    await until('all are told apart', () => two.view.gateways().filter(({ isActive }) => isActive).length === 3);
    const events = two.view.members
      .changesAfter(0, Number.MAX_SAFE_INTEGER)
      .flatMap((change) => (change.kind === 'transition' ? [change] : []));
    expect(events.filter(({ member: { status } }) => status === 'SUSPECT')).toEqual([]);
  });

  test('one that is cut off shows what it knew, decides nothing, and catches up', async () => {
    const [one, two, three] = gateways;
    const a = member('a', one, two, three);
    member('b', one, two, three);
    for (const gateway of gateways) await shows(gateway, 'b', 'HEALTHY');
    three.cut();
    await until('it has no quorum', () => three.view.status()?.hasQuorum === false);
    expect(
      await failureOf(three.view.applyAction({ nodeId: 'b', kind: 'cordon', reason: { kind: 'text', text: '' } })),
    ).toMatchObject({
      message: 'cut off for a test',
    });
    expect(
      await one.view.applyAction({ nodeId: 'b', kind: 'drain', reason: { kind: 'text', text: 'by ada' } }),
    ).toMatchObject({
      kind: 'changed',
    });
    a.kill();
    await shows(two, 'a', 'DOWN');
    expect(two.view.status()).toMatchObject({ hasQuorum: true, membership: { b: { marks: ['draining'] } } });
    expect(three.view.status()).toMatchObject({ membership: { a: { status: 'HEALTHY' }, b: { marks: [] } } });
    three.mend();
    await shows(three, 'a', 'DOWN');
    expect(three.view.status()).toMatchObject({ hasQuorum: true, membership: { b: { marks: ['draining'] } } });
  });

  test('a member that only others hear is authenticated as long as all gateways check tokens', async () => {
    const [one, two] = gateways;
    member('a', one);
    await until('the other believes it', () => two.view.member('a')?.isAuthenticated === true);
    const open = await backendGateway(sharedUrl, cluster, 'without-tokens');
    try {
      await until('the other doubts it', () => two.view.member('a')?.isAuthenticated === false);
      expect(one.view.member('a')?.isAuthenticated).toBe(true);
    } finally {
      await open.view.close();
    }
  });

  test('a backend that was emptied is told again what was agreed', async () => {
    const [one, two] = gateways;
    member('a', one, two);
    await shows(two, 'a', 'HEALTHY');
    await one.view.applyAction({ nodeId: 'a', kind: 'cordon', reason: { kind: 'text', text: 'by ada' } });
    await until('both know', () => two.view.member('a')?.marks.join() === 'cordoned');
    await one.store.delete('members');
    await until('it is there again', async () => (await one.store.get('members')) !== undefined);
    expect(two.view.member('a')).toMatchObject({ status: 'HEALTHY', marks: ['cordoned'] });
  });
});
