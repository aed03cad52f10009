import { Rig } from '../../testing/rig.js';

let rig: Rig;

/** Each node holds the lease of its own name. */
const send = (nodeId: string, step: object) =>
  rig.keeper.perform({
    service: 'billing',
    nodeId,
    incarnation: 1,
    steps: [{ kind: 'renew', name: nodeId, owner: nodeId, ttlMs: 30_000, ...step }],
  });
const renew = (nodeId: string) => send(nodeId, {});

async function holdBoth(afterCrashMs: number | null): Promise<void> {
  rig = new Rig();
  for (const nodeId of ['a', 'b'])
    await rig.result(send(nodeId, { kind: 'acquire', requestId: nodeId, use: 'job', afterCrashMs }));
  await rig.pass(10_000);
}

test.each([
  [0, 'lost', null],
  [1000, 'lost', null],
  [null, 'renewed', 'a'],
])('with afterCrashMs %s, a renewal that waits for its batch during an exit is %s', async (afterMs, kind, holder) => {
  await holdBoth(afterMs);
  const answers = Promise.all([renew('a'), renew('b')]);
  await rig.pass(300);
  rig.exit('a');
  await rig.pass(1001);
  expect([rig.holderOf('a'), rig.holderOf('b')]).toEqual([holder, 'b']);
  expect(await answers).toMatchObject([[{ kind }], [{ kind: 'renewed' }]]);
});

test('a report of the exit that comes after the verdict starts the time of afterCrashMs', async () => {
  await holdBoth(500);
  rig.declareCrashed('a');
  await rig.pass(1000);
  expect(rig.holderOf('a')).toBe('a');
  rig.keeper.exitReported({ nodeId: 'a', incarnation: 1 });
  await rig.pass(499);
  expect(rig.holderOf('a')).toBe('a');
  await rig.pass(2);
  expect([rig.holderOf('a'), rig.holderOf('b')]).toEqual([null, 'b']);
});

test('a renewal that arrives after the verdict refutes it', async () => {
  await holdBoth(5000);
  rig.exit('a');
  await rig.pass(300);
  expect(await rig.result(renew('a'))).toEqual([{ kind: 'renewed' }]);
  await rig.pass(20_000);
  expect(rig.holderOf('a')).toBe('a');
});
