/** Gateways' connection reports affect a member's health, never its liveness. */
import { settled, until } from '../testing/settled.js';
import type { World } from '../testing/world.js';

/** Members n1, n2 ..., and as many gateways, the last ones. */
function withGateways(gateways: number): { world: World; reports: (gateway: number, ...nodeIds: string[]) => void } {
  const world = settled({ nodes: 4 + gateways });
  const reports = (gateway: number, ...nodeIds: string[]): void => {
    const unreached = nodeIds.map((nodeId) => ({ nodeId, incarnation: 1, why: 'no-name' as const }));
    world.says.set(`n${4 + gateway}`, { service: 'gateway', ...(unreached.length === 0 ? {} : { unreached }) });
  };
  for (let gateway = 1; gateway <= gateways; gateway++) reports(gateway);
  world.runUntil(world.nowMs + 3000);
  return { world, reports };
}

test('a member that no gateway can connect to is DEGRADED with the reason within two beats, and HEALTHY when they can again', () => {
  const { world, reports } = withGateways(1);
  reports(1, 'n1');
  expect(until(world, 'n1', 'DEGRADED', 5000)).toBeLessThan(2500);
  expect(world.membership.member('n1')?.record.reasonFacts).toEqual({
    kind: 'failing',
    fault: { kind: 'unreached', by: ['n5'], url: 'http://10.0.0.1:8082', why: 'no-name' },
  });
  const why = world.observer.why('n1', world.now);
  expect(why?.now).toMatchObject({ class: 'overloaded', unreachedBy: [{ by: 'n5', why: 'no-name' }] });
  expect(world.observer.pulse('n1', world.nowMs)?.healthTerms).toContainEqual({ name: 'served', value: 0, weight: 0 });
  reports(1);
  expect(until(world, 'n1', 'HEALTHY', 5000)).toBeLessThan(2500);
  expect(world.observer.why('n1', world.now)?.now).not.toHaveProperty('unreachedBy');
});

test('however long and however many say so, it is no verdict of death', () => {
  const { world, reports } = withGateways(2);
  reports(1, 'n1', 'n2', 'n3', 'n4');
  reports(2, 'n1', 'n2', 'n3', 'n4');
  world.runUntil(world.nowMs + 120_000);
  expect(['n1', 'n2', 'n3', 'n4'].map((nodeId) => world.status(nodeId))).toEqual(Array(4).fill('DEGRADED'));
});

test('one gateway of three is shown, and not believed alone', () => {
  const { world, reports } = withGateways(3);
  reports(1, 'n1');
  world.runUntil(world.nowMs + 10_000);
  expect(world.status('n1')).toBe('HEALTHY');
  expect(world.observer.why('n1', world.now)?.now?.unreachedBy).toEqual([{ by: 'n5', why: 'no-name' }]);
  reports(2, 'n1');
  expect(until(world, 'n1', 'DEGRADED', 5000)).toBeLessThan(2500);
});

test('what a gateway said that is gone, and what was said of an earlier boot, counts for nothing', () => {
  const { world, reports } = withGateways(1);
  reports(1, 'n1', 'n2');
  expect(until(world, 'n1', 'DEGRADED', 5000)).toBeLessThan(2500);
  world.restart('n2');
  world.set('n5', 'killed');
  expect(until(world, 'n5', 'DOWN', 5000)).toBeLessThan(1000);
  expect(until(world, 'n1', 'HEALTHY', 5000)).toBeLessThan(2500);
  expect(until(world, 'n2', 'HEALTHY', 120_000)).toBeLessThan(120_000);
});
