/** @slow */
import { until } from '../testing/settled.js';
import { World } from '../testing/world.js';

const VIA = 'https://muster.example/';
/** What our probes find at the members' addresses: the members, a firewall, or somebody else's closed port. */
const PROBES = ['answered', 'dropped', 'refused'] as const;
/** The longest pause of an agent between two attempts. */
const BACK_OFF_MS = 5000;

interface Setting {
  readonly nodes: number;
  readonly probes: (typeof PROBES)[number];
  readonly isCheckable?: boolean;
  readonly via?: string;
}

function behindProxy({ nodes, probes, isCheckable = true, via = VIA }: Setting) {
  const world = new World({ nodes, lanes: false, via });
  let backAtMs = -Infinity;
  for (const nodeId of world.nodes.keys())
    if (probes !== 'answered') (probes === 'dropped' ? world.mutes : world.refuses).add(nodeId);
  // The first member is the last to reconnect, so that the others prove the entry point meanwhile.
  world.relays = (nodeId) => world.nowMs >= backAtMs + (nodeId === 'n1' ? BACK_OFF_MS : 0);
  world.passesCheck = () => isCheckable && world.nowMs >= backAtMs;
  world.runUntil(40_000);
  expect(world.status('n1')).toBe('HEALTHY');
  world.commits.length = 0;
  return { world, stopFor: (pauseMs: number) => void (backAtMs = world.nowMs + pauseMs) };
}

const SETTINGS = [1, 4].flatMap((nodes) => PROBES.map((probes) => ({ nodes, probes })));

describe.each(SETTINGS)('with $nodes members behind a proxy, and probes $probes', (setting) => {
  test.each([
    { isCheckable: true, pausesMs: [200, 2000, 5000, 20_000, 1000, 1000, 1000, 150_000] },
    { isCheckable: false, pausesMs: [200, 2000, 5000, 20_000, 1000, 1000, 1000, 50_000] },
  ])('restarts of the proxy change no status; it can be checked: $isCheckable', ({ isCheckable, pausesMs }) => {
    const { world, stopFor } = behindProxy({ ...setting, isCheckable });
    for (const pauseMs of pausesMs) {
      stopFor(pauseMs);
      world.runUntil(world.nowMs + pauseMs + BACK_OFF_MS + 3000);
    }
    world.runUntil(world.nowMs + 30_000);
    expect(world.commits).toEqual([]);
  });

  test('a killed member is DOWN within 15 s', () => {
    const { world } = behindProxy(setting);
    world.set('n1', 'killed');
    expect(until(world, 'n1', 'DOWN', 60_000)).toBeLessThan(setting.probes === 'answered' ? 3000 : 15_000);
  });

  test('a member that is killed during an outage of the proxy is DOWN soon after it, and no other', () => {
    const { world, stopFor } = behindProxy(setting);
    stopFor(30_000);
    world.runUntil(world.nowMs + 10_000);
    world.set('n1', 'killed');
    expect(until(world, 'n1', 'DOWN', 60_000)).toBeLessThan(setting.probes === 'answered' ? 3000 : 35_000);
    expect(world.commits.flat().filter((line) => !line.startsWith('n1 '))).toEqual([]);
  });
});

test.each([
  { nodes: 4, via: VIA, fromMs: 8000, toMs: 15_000 },
  { nodes: 1, via: VIA, fromMs: 60_000, toMs: 66_000 },
  { nodes: 4, via: 'http://localhost:8080/', fromMs: 60_000, toMs: 66_000 },
])('where $via cannot be checked, the killed one of $nodes is DOWN before $toMs ms', ({ fromMs, toMs, ...setting }) => {
  const { world } = behindProxy({ ...setting, probes: 'dropped', isCheckable: false });
  world.set('n1', 'killed');
  const tookMs = until(world, 'n1', 'DOWN', 120_000);
  expect(tookMs).toBeGreaterThan(fromMs);
  expect(tookMs).toBeLessThan(toMs);
});

test('a blocked event loop that was reported just before an outage is not taken for a hang', () => {
  const { world, stopFor } = behindProxy({ nodes: 1, probes: 'dropped' });
  world.set('n1', 'frozen');
  world.runUntil(world.nowMs + 2000);
  stopFor(90_000);
  world.set('n1', 'well');
  expect(until(world, 'n1', 'DOWN', 120_000)).toBe(Infinity);
  expect(world.status('n1')).toBe('HEALTHY');
});

test('an outage names its entry point and members while it lasts, and a dead member is no outage', () => {
  const { world, stopFor } = behindProxy({ nodes: 2, probes: 'dropped' });
  const outagesIn = (waitMs: number) => {
    world.runUntil(world.nowMs + waitMs);
    return world.observer.entryPointOutages(world.nowMs);
  };
  stopFor(40_000);
  expect(outagesIn(30_000)).toMatchObject([{ url: VIA, nodeIds: ['n1', 'n2'] }]);
  expect(world.observer.why('n1', world.now)?.doubt).toBe(`it reports through ${VIA}, which does not answer`);
  expect(outagesIn(20_000)).toEqual([]);
  for (const nodeId of world.nodes.keys()) world.set(nodeId, 'killed');
  expect(outagesIn(7000)).toEqual([]);
});
