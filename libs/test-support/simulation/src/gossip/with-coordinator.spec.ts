import type { World } from '../world.js';
import type { GossipConditions } from './gossip-beside.js';
import { crashKnownMs, pairedRuns, settingsOf, settledWithGossip, timeUntil } from './with-coordinator.js';

const SETTINGS = settingsOf(1, 8);
const untilDown = (world: World): number =>
  timeUntil(world, () => world.membership.member('node-1')?.record.status === 'DOWN');
const liars = (lie: 'ack' | 'nack', ...numbers: number[]) => new Map(numbers.map((at) => [`node-${at}`, lie]));

function crash(world: World, how: 'process' | 'host'): World {
  for (const node of world.nodes.slice(0, 1)) world.end(node, how);
  return world;
}

/** A firewall drops heartbeats, lanes and probes of node-1, and lets gossip pass. */
function firewalled(conditions: GossipConditions = {}): World {
  const { world } = settledWithGossip(SETTINGS, { isSpared: true, ...conditions });
  world.network.changeBoth('node-1', { isCut: true });
  return world;
}

test('with a member that vouches for everybody and one that denies everybody, crashes are decided as without gossip', () => {
  const [run] = pairedRuns(SETTINGS, 3, ['crashes']);
  expect(run?.surveys).toBeGreaterThan(0);
  expect(run?.isSame).toBe(true);
});

test('a member that only gossip reaches stays SUSPECT for a minute, although one member denies it', () => {
  expect(untilDown(firewalled({ isSpared: false }))).toBeLessThan(5000);
  const ms = untilDown(firewalled({ liars: liars('nack', 2) }));
  expect(ms).toBeGreaterThan(58_000);
  expect(ms).toBeLessThan(62_000);
});

test('when its host then fails, it is DOWN as fast as any other', () => {
  const world = firewalled({ liars: liars('ack', 2) });
  world.runUntil(world.clock.nowMs() + 20_000);
  expect(world.membership.member('node-1')?.record.status).toBe('SUSPECT');
  expect(untilDown(crash(world, 'host'))).toBeLessThan(3000);
});

test.each([
  { how: 'host', numbers: [2, 3] },
  { how: 'process', numbers: [2, 3, 4, 5, 6, 7, 8] },
] as const)('the loss of a $how is not delayed by the lies of members $numbers', ({ how, numbers }) => {
  const downMs = (conditions: GossipConditions) => untilDown(crash(settledWithGossip(SETTINGS, conditions).world, how));
  expect(downMs({ liars: liars('ack', ...numbers) })).toBe(downMs({}));
});

test('the decision of the coordinator reaches all members before gossip alone finds the crash', () => {
  expect(crashKnownMs(SETTINGS, 'process', true)).toBeLessThan(700);
  expect(crashKnownMs(SETTINGS, 'process', false)).toBeGreaterThan(1500);
});
