import { ClusterView } from '@muster/cluster-watch';
import { clusterStatusSchema, type WatchMessage } from '@muster/contracts';
import type { Rumour } from '@muster/gossip-node';
import { Registry } from 'prom-client';
import { memberOf, pulseOf, statusOf } from '../../testing/members.js';
import { rumourOf } from '../../testing/rumours.js';
import { silentLogger } from '../../testing/silent-logger.js';
import { Catalogue } from '../discovery/catalogue.js';
import { GossipView } from './gossip-view.js';
import type { MembershipView, ViewListener } from './membership-view.js';

const clock = (import.meta as ImportMeta & { readonly jest: typeof jest }).jest;
const DOUBT_MS = 5000;
const SNAPSHOT: WatchMessage = { kind: 'snapshot', status: statusOf(memberOf('a'), memberOf('b')) };

beforeEach(() => void clock.useFakeTimers());
afterEach(() => void clock.useRealTimers());

/** A gateway whose coordinators say what the test gives to `hear`. */
async function gateway(rumours: Rumour[]) {
  const known = new ClusterView(DOUBT_MS);
  const hooks: { subscriber?: ViewListener; listener?: (message: WatchMessage) => void } = {};
  const agreed: MembershipView = {
    start: async () => {},
    close: async () => {},
    subscribe: (subscriber) => void (hooks.subscriber = subscriber),
    listen: (listener) => void (hooks.listener = listener),
    status: () => known.statusAt(performance.now()),
    member: (nodeId) => known.member(nodeId),
    ageMs: () => known.ageMs(performance.now()),
    readiness: () => ({ ok: known.isKnown, detail: '' }),
  };
  const parts = { cluster: 'muster', quorumDoubtMs: DOUBT_MS, metrics: new Registry(), logger: silentLogger };
  const view = new GossipView({ ...parts, agreed, rumours: () => rumours });
  const seen = { routed: '', messages: [] as WatchMessage[] };
  view.subscribe(
    (all) =>
      void (seen.routed = all
        .map((one) => `${one.nodeId} ${one.status}`)
        .toSorted()
        .join()),
  );
  view.listen((message) => seen.messages.push(message));
  await view.start();
  const hear = (message: WatchMessage): void => {
    known.apply(message, performance.now());
    hooks.subscriber?.(known.all(), known.brakes);
    hooks.listener?.(message);
  };
  const pulseFor = (seconds: number, hasQuorum: boolean): void => {
    for (let second = 0; second < seconds; second += 1) {
      clock.advanceTimersByTime(1000);
      hear(pulseOf(memberOf('b'), { hasQuorum }));
    }
  };
  return { view, seen, hear, pulseFor };
}

const lostB = (): Rumour[] => [rumourOf('a'), rumourOf('b', { is: 'failed' }), rumourOf('c')];

test('gossip changes nothing while there is a quorum, nor during an election', async () => {
  const { seen, hear, pulseFor } = await gateway(lostB());
  hear(SNAPSHOT);
  pulseFor(20, true);
  pulseFor(3, false);
  expect(seen.routed).toBe('a HEALTHY,b HEALTHY');
  expect(seen.messages.filter(({ kind }) => kind !== 'pulse')).toEqual([SNAPSHOT]);
});

test('without coordinators gossip continues the view, until 15 s after their return', async () => {
  const { view, seen, hear, pulseFor } = await gateway(lostB());
  hear(SNAPSHOT);
  clock.advanceTimersByTime(4 * DOUBT_MS);
  expect(seen.routed).toBe('a HEALTHY,b SUSPECT,c JOINING');
  expect(seen.messages.slice(1)).toMatchObject([{ status: { source: 'gossip', hasQuorum: false, healthyNodes: 1 } }]);
  pulseFor(2, true);
  expect([seen.routed, view.status()?.hasQuorum]).toEqual(['a HEALTHY,b SUSPECT,c JOINING', true]);
  pulseFor(15, true);
  expect(seen.routed).toBe('a HEALTHY,b HEALTHY');
  expect(seen.messages.findLast(({ kind }) => kind === 'snapshot')).toEqual({
    kind: 'snapshot',
    status: { ...SNAPSHOT.status, ageMs: expect.any(Number) },
  });
  expect(view.member('c')).toBeNull();
});

test.each([
  ['decide about a member', memberOf('b', { status: 'DEGRADED', index: 11 })],
  ['hear a member', memberOf('b', { lastHeartbeatTime: '2026-01-01T00:01:00.000Z' })],
])('coordinators that return and %s overrule gossip at once', async (_, b) => {
  const { view, hear } = await gateway([rumourOf('a'), rumourOf('b', { is: 'failed' })]);
  hear(SNAPSHOT);
  clock.advanceTimersByTime(2 * DOUBT_MS);
  hear({ kind: 'snapshot', status: statusOf(memberOf('a'), b) });
  expect([view.member('b'), view.status()?.source]).toEqual([b, undefined]);
});

test('a coordinator without a quorum does not overrule gossip', async () => {
  const { seen, hear, pulseFor } = await gateway(lostB());
  hear(SNAPSHOT);
  pulseFor(7, false);
  expect(seen.messages.at(-1)).toMatchObject({ kind: 'pulse', pulses: [] });
  hear({ kind: 'snapshot', status: { ...SNAPSHOT.status, hasQuorum: false } });
  expect(seen.messages.at(-1)).toMatchObject({ status: { membership: { b: { status: 'SUSPECT' } } } });
});

test('a report of a failure is shown only after the member had a second to refute it', async () => {
  const rumours = [rumourOf('a'), rumourOf('b')];
  const { seen, hear } = await gateway(rumours);
  hear(SNAPSHOT);
  clock.advanceTimersByTime(2 * DOUBT_MS);
  rumours[1] = rumourOf('b', { is: 'failed', sinceMs: performance.now() });
  clock.advanceTimersByTime(900);
  expect(seen.routed).toBe('a HEALTHY,b HEALTHY');
  clock.advanceTimersByTime(400);
  expect(seen.routed).toBe('a HEALTHY,b SUSPECT');
});

test('a gateway that loses everybody in gossip suspects nobody', async () => {
  const rumours = [rumourOf('a'), rumourOf('b', { is: 'failed' })];
  const { seen, hear } = await gateway(rumours);
  hear(SNAPSHOT);
  clock.advanceTimersByTime(2 * DOUBT_MS);
  rumours[0] = rumourOf('a', { is: 'failed' });
  clock.advanceTimersByTime(1000);
  expect(seen.routed).toBe('a HEALTHY,b HEALTHY');
});

test('a gateway that never heard a coordinator becomes ready by gossip alone', async () => {
  const rumours: Rumour[] = [];
  const { view } = await gateway(rumours);
  clock.advanceTimersByTime(2 * DOUBT_MS);
  expect([view.status(), view.readiness().ok]).toEqual([null, false]);
  rumours.push(rumourOf('a'));
  clock.advanceTimersByTime(1000);
  expect(view.readiness().ok).toBe(true);
  expect(clusterStatusSchema.parse(view.status())).toMatchObject({ source: 'gossip', index: 0, totalNodes: 1 });
});

test('a dead member that the coordinators have forgotten is not shown, even when gossip loses everybody', async () => {
  const rumours = [rumourOf('a'), rumourOf('old', { is: 'failed' })];
  const { view, hear } = await gateway(rumours);
  hear(SNAPSHOT);
  clock.advanceTimersByTime(2 * DOUBT_MS);
  expect(view.member('old')).toBeNull();
  rumours[0] = rumourOf('a', { is: 'failed' });
  clock.advanceTimersByTime(1000);
  expect(view.member('old')).toBeNull();
});

test('discovery lists JOINING members as passing, also those that only gossip knows', async () => {
  const { view, hear } = await gateway([rumourOf('a'), rumourOf('new')]);
  const catalogue = new Catalogue(view);
  const listed = () => catalogue.instances().map(({ member, health }) => `${member.nodeId} ${health}`);
  hear({ kind: 'snapshot', status: statusOf(memberOf('a', { status: 'JOINING' })) });
  expect(listed()).toEqual(['a passing']);
  clock.advanceTimersByTime(2 * DOUBT_MS);
  expect(listed()).toEqual(['a passing', 'new passing']);
});

test('the status counts the members that gossip covers, this gateway among them', async () => {
  const { view, hear } = await gateway([rumourOf('a')]);
  hear({ kind: 'snapshot', status: statusOf(...['a', 'b', 'c', 'this-gateway'].map((name) => memberOf(name))) });
  clock.advanceTimersByTime(4 * DOUBT_MS);
  expect(view.status()).toMatchObject({ source: 'gossip', totalNodes: 4, gossipNodes: 2 });
});
