/** @slow */
import { CRASH, SILENCE, T0, World } from '../testing/world.js';

/** Builds ten services with ten members in each of three zones. Returns the members of each zone. */
function fleet(): { world: World; zones: [string[], string[], string[]] } {
  const world = new World();
  const zoneOf = (zone: string): string[] =>
    Array.from({ length: 10 }, (_, at) => world.add(`s${at}`, 10, { zone, tags: { minMembers: '25' } })).flat();
  return { world, zones: [zoneOf('zone-a'), zoneOf('zone-b'), zoneOf('zone-c')] };
}
const brakeOn = (world: World, zone: string | null, nodeIds: string[]): void => {
  world.facts = { ...world.facts, brakes: [{ zone, nodeIds, reason: '', sinceUnixMs: T0, holdsUntilUnixMs: T0 }] };
};

test('a zone of 100 members that dies within seconds is one message, and its slow return is another', () => {
  const { world, zones } = fleet();
  const lost = zones[1];
  for (let from = 0; from < 100; from += 25) {
    world.set(lost.slice(from, from + 25), 'DOWN', CRASH);
    world.run(1);
  }
  world.run(600, 2);
  expect(world.sent).toEqual(['opened zone/zone-b']);
  expect(world.messages[0]!.atUnixMs - T0).toBeLessThan(10_000);
  expect(world.open).toMatchObject([{ title: 'All 100 members of zone-b are down', memberCount: 100, zone: 'zone-b' }]);
  for (let from = 0; from < 100; from += 10) {
    world.set(lost.slice(from, from + 10), 'JOINING', { kind: 'returned', after: 'DOWN' });
    world.run(10);
    world.set(lost.slice(Math.max(0, from - 30), Math.max(0, from - 20)), 'HEALTHY');
  }
  world.set(lost, 'HEALTHY');
  world.run(100);
  expect(world.sent).toEqual(['opened zone/zone-b', 'closed zone/zone-b']);
  expect(world.state.closed[0]).toMatchObject({ key: 'zone/zone-b', severity: 'critical', memberCount: 100 });
});

test.each(['zone-b', null])(
  'a silent zone is one problem, under the brake of %s and while it is given up',
  (braked) => {
    const { world, zones } = fleet();
    const lost = [...zones[1], ...world.add('coordinator', 1, { zone: 'zone-b' })];
    world.set(lost, 'SUSPECT', SILENCE);
    brakeOn(world, braked, lost);
    world.run(60);
    expect(world.open[0]).toMatchObject({
      title: 'All 101 members of zone-b stopped sending heartbeats',
      reason: expect.stringMatching(
        /No member is left for coordinator\. Muster itself has lost coordinator-1\. .*one shared failure/,
      ),
    });
    for (const nodeId of lost) {
      world.set(nodeId, 'DOWN', SILENCE);
      world.run(2);
    }
    brakeOn(world, braked, []);
    world.run(60);
    expect(world.sent).toEqual(['opened zone/zone-b']);
  },
);

test('silence in all zones is one problem of the cluster', () => {
  const { world, zones } = fleet();
  world.set(zones.flat(), 'SUSPECT', SILENCE);
  brakeOn(world, null, zones.flat());
  world.run(60);
  expect(world.sent).toEqual(['opened cluster/silence']);
});

test('without zones, the title of a mass failure names no service that is whole', () => {
  const world = new World();
  const lost = ['cart', 'mail'].flatMap((service) => world.add(service, 6, { zone: 'default' }));
  world.add('billing', 2, { zone: 'default' });
  world.set(lost, 'SUSPECT', SILENCE);
  brakeOn(world, 'default', lost);
  world.run(60);
  expect(world.open.map(({ title }) => title)).toEqual(['All 12 members of cart and mail stopped sending heartbeats']);
});

test('a service that crashes everywhere is no problem of the zones that it fills', () => {
  const world = new World();
  for (const zone of ['a', 'b']) {
    world.set(world.add('web', 10, { zone }), 'DOWN', CRASH);
    world.add('gateway', 1, { zone });
  }
  world.run(60);
  expect(world.open.map(({ title }) => title)).toEqual(['web is down: 20 members crashed']);
});

test("a problem that was sent is merged into that of its zone without a closing, and is sent again if it outlasts the zone's", () => {
  const { world, zones } = fleet();
  const [first = '', ...others] = zones[1];
  world.set(first, 'DOWN', CRASH);
  world.run(60);
  world.set(others, 'DOWN', CRASH);
  world.run(60);
  expect(world.open.map(({ key }) => key)).toEqual(['zone/zone-b']);
  world.set(others, 'HEALTHY');
  world.run(60);
  expect(world.sent).toEqual(['opened service/s0', 'opened zone/zone-b', 'reminder service/s0', 'closed zone/zone-b']);
  expect(world.open[0]?.openedAtUnixMs).toBe(T0);
});
