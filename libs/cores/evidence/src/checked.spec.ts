/** Members that send no heartbeats, and are judged by their checks. */
import { type CheckReading, registeredOf } from '@muster/checks';
import { registrationSchema } from '@muster/contracts';
import { settled, until } from '../testing/settled.js';
import type { World } from '../testing/world.js';

const TIMEOUT_MS = 12_000;
const passing = { contact: 'answers', checks: [{ name: 'http', ok: true, critical: true }], isReady: true } as const;
const lost = (contact: CheckReading['contact']) => ({
  contact,
  detail: 'nothing answers',
  checks: [{ name: 'http', ok: false, detail: 'nothing answers', critical: true }],
  isReady: false,
});

function read(world: World, nodeId: string, more: object): void {
  const incarnation = world.membership.member(nodeId)?.record.incarnation ?? 0;
  const reading = { detail: '', sinceMs: world.nowMs, ...more } as CheckReading;
  world.step({ kind: 'checked', nodeId, incarnation, reading });
}

/** Two members with agents, and the HEALTHY checked members web-1, web-2 … */
function cluster(count = 1, more: object = {}): { world: World; names: string[] } {
  const world = settled({ nodes: 2, failureTimeoutMs: TIMEOUT_MS });
  world.membership.raise(3);
  const names = Array.from({ length: count }, (_, at) => `web-${at + 1}`);
  for (const nodeId of names) {
    const request = registrationSchema.parse({ nodeId, service: 'web', address: `http://${nodeId}`, ...more });
    const registered = registeredOf(request, { source: 'api', isAuthenticated: false });
    world.apply({
      kind: 'register',
      term: 1,
      atUnixMs: world.now.unixMs,
      reason: { kind: 'registered', source: 'api' },
      ...registered,
    });
    read(world, nodeId, passing);
  }
  world.runUntil(world.nowMs + 2000);
  expect(names.map((nodeId) => world.status(nodeId))).toEqual(names.map(() => 'HEALTHY'));
  return { world, names };
}
const recordOf = (world: World) => world.membership.member('web-1')?.record;

test('passing checks keep it HEALTHY without any heartbeat', () => {
  const { world } = cluster();
  expect(until(world, 'web-1', 'SUSPECT', 120_000)).toBe(Infinity);
  expect(recordOf(world)?.failing).toBeUndefined();
});

test('a refused check is DOWN at once, and an answer brings it back', () => {
  const { world } = cluster();
  read(world, 'web-1', lost('refused'));
  expect(until(world, 'web-1', 'DOWN', 5000)).toBeLessThan(300);
  read(world, 'web-1', passing);
  expect(until(world, 'web-1', 'HEALTHY', 60_000)).toBeLessThan(Infinity);
});

test.each(['silent', 'stalled'] as const)(
  'a %s check is SUSPECT, and DOWN only after the failure timeout',
  (contact) => {
    const { world } = cluster();
    const fromMs = world.nowMs;
    read(world, 'web-1', lost(contact));
    expect(until(world, 'web-1', 'SUSPECT', 5000)).toBeLessThan(300);
    expect(until(world, 'web-1', 'DOWN', 60_000)).toBeLessThan(Infinity);
    expect(world.nowMs - fromMs).toBeGreaterThanOrEqual(TIMEOUT_MS);
  },
);

test('one answer clears a suspicion', () => {
  const { world } = cluster();
  read(world, 'web-1', lost('silent'));
  until(world, 'web-1', 'SUSPECT', 5000);
  read(world, 'web-1', passing);
  expect(until(world, 'web-1', 'HEALTHY', 20_000)).toBeLessThan(1500);
});

test('a member that answers with errors is marked, and never DOWN', () => {
  const { world } = cluster(2);
  read(world, 'web-1', { ...lost('answers'), detail: '' });
  expect(until(world, 'web-1', 'DOWN', 120_000)).toBe(Infinity);
  expect(recordOf(world)?.failing).toMatchObject({ cause: 'check', isOut: true });
});

test('the brake holds when many fall silent together', () => {
  const { world, names } = cluster(10);
  for (const nodeId of names) read(world, nodeId, lost('silent'));
  world.runUntil(world.nowMs + 3 * TIMEOUT_MS);
  expect(names.map((nodeId) => world.status(nodeId))).toEqual(names.map(() => 'SUSPECT'));
});

test('it is deregistered once it has been DOWN for removeAfterMs', () => {
  const { world } = cluster(1, { removeAfterMs: 60_000 });
  read(world, 'web-1', lost('refused'));
  expect(until(world, 'web-1', 'LEFT', 120_000)).toBeGreaterThan(59_000);
  expect(recordOf(world)?.status).toBe('LEFT');
});

describe('another service at its address', () => {
  function register(world: World, nodeId: string, service: string): void {
    const request = registrationSchema.parse({ nodeId, service, address: 'http://web-1' });
    const registered = registeredOf(request, { source: 'api', isAuthenticated: false });
    world.apply({
      kind: 'register',
      term: 1,
      atUnixMs: world.now.unixMs,
      reason: { kind: 'registered', source: 'api' },
      ...registered,
    });
    read(world, nodeId, passing);
  }

  /** web-1 has just stopped answering. */
  function afterLoss(contact: CheckReading['contact']): World {
    const { world } = cluster();
    world.membership.raise(5);
    read(world, 'web-1', lost(contact));
    world.runUntil(world.nowMs + 1000);
    return world;
  }

  /** The statuses of web-1 while its check passes for 40 s. */
  function statusesWhilePassing(world: World): string[] {
    const statuses = Array.from({ length: 40 }, () => {
      read(world, 'web-1', passing);
      world.runUntil(world.nowMs + 1000);
      return world.status('web-1');
    });
    return [...new Set(statuses)];
  }

  test.each(['refused', 'silent'] as const)('keeps it DOWN after a %s check, until it registers again', (contact) => {
    const world = afterLoss(contact);
    register(world, 'admin-1', 'admin');
    expect(statusesWhilePassing(world)).toEqual(['DOWN']);
    expect(world.observer.why('web-1', world.now)?.withheld).toContain('its address now belongs to admin-1');
    register(world, 'web-1', 'web');
    expect(statusesWhilePassing(world).at(-1)).toBe('HEALTHY');
  });

  test.each(['refused', 'silent'] as const)(
    'ends at once a return from a %s check that it caused before it joined',
    (contact) => {
      const world = afterLoss(contact);
      read(world, 'web-1', passing);
      world.runUntil(world.nowMs + 2000);
      expect(['JOINING', 'HEALTHY']).toContain(world.status('web-1'));
      register(world, 'admin-1', 'admin');
      expect(until(world, 'web-1', 'DOWN', 5000)).toBeLessThan(300);
      expect(statusesWhilePassing(world)).toEqual(['DOWN']);
    },
  );

  test('holds it back only while it lives, and its last answers do not count afterwards', () => {
    const world = afterLoss('refused');
    register(world, 'admin-1', 'admin');
    statusesWhilePassing(world);
    read(world, 'admin-1', lost('refused'));
    expect(until(world, 'web-1', 'JOINING', 4000)).toBe(Infinity);
    expect(statusesWhilePassing(world).at(-1)).toBe('HEALTHY');
  });
});
