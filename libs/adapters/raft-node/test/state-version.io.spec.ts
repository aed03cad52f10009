/** The version of the agreed state in groups of real members on loopback: who may raise it, and who is refused then. */
import { readFileSync } from 'node:fs';
import { until } from '@muster/testing';
import { type Coordinator, Coordinators } from '../testing/coordinators.js';

let all: Coordinators;
beforeEach(() => (all = new Coordinators()));
afterEach(() => all.stopAll());

/** As a coordinator of the first release. */
const OLD = { stateVersionMax: 1 };

async function three(old: readonly string[]): Promise<void> {
  await Promise.all(['a', 'b', 'c'].map((nodeId) => all.start(nodeId, old.includes(nodeId) ? OLD : {})));
  await all.settled(3);
}

async function restart(nodeId: string, build = {}): Promise<Coordinator> {
  await all.stop(nodeId);
  return all.start(nodeId, build);
}

const allHave = (version: number): Promise<unknown> =>
  until(`all have version ${version}`, () =>
    [...all.running.values()].every(({ group }) => group.status().stateVersion === version),
  );

/** The leader's reason for refusing an upgrade. */
const hindrance = (): Promise<string> =>
  all.atLeader(({ group }) =>
    group.upgrade().then(
      () => 'nothing',
      (error: Error & { readonly code?: string }) => {
        if (error.code === 'refused') return error.message;
        throw error;
      },
    ),
  );

test('a group that is founded by builds that read the newest version begins with it', async () => {
  await three([]);
  await allHave(7);
});

test('one that was founded with an older build is raised by order, once each member reads that', async () => {
  await three(['b', 'c']);
  await restart('b');
  await all.settled(3);
  const older = "version 2 of the agreed state has to wait: 'c' reads up to version 1: start it with a later release";
  await until('a leader of this build knows where b is now, and names c alone', async () => {
    // c's build knows no newer version, so as leader it would find nothing to raise.
    const leader = await all.leader();
    if (leader.nodeId === 'c') await leader.group.transfer('a').catch(() => null);
    return (await hindrance()) === older;
  });
  await all.stop('c');
  expect(await hindrance()).toMatch(
    /'c' does not report which versions it supports \(http.*\): start it, or remove it from the group$/,
  );
  await allHave(1);
  const { door } = await all.start('c');
  await all.settled(3);
  await until('all know where c is now', () =>
    [...all.running.values()].every(({ group }) => group.status().peers.some(({ httpUrl }) => httpUrl === door.url)),
  );
  expect(await all.atLeader(({ group }) => group.upgrade())).toEqual({ from: 1, stateVersion: 7 });
  expect(await all.atLeader(({ group }) => group.upgrade())).toEqual({ from: 7, stateVersion: 7 });
  await allHave(7);
});

test('an older build does not start on the store of a newer state, says what to start instead, and leaves it as it is', async () => {
  await three([]);
  await allHave(7);
  await all.commit('x');
  await all.stop('c');
  const before = readFileSync(all.storeOf('c'));
  await expect(all.start('c', OLD)).rejects.toThrow(
    /raft\.db cannot be opened: the agreed state has version 7, and this release reads it up to version 1: start the newer release again/,
  );
  expect(readFileSync(all.storeOf('c')).equals(before)).toBe(true);
  const back = await all.start('c');
  await all.settled(3);
  await until('it knows what it knew', () => back.machine.texts.join() === 'x');
});

test('an older build is not taken into a group with a newer state, and both sides say why', async () => {
  await three([]);
  await allHave(7);
  const reason = "'d' reads the agreed state up to version 1, and the group has version 7";
  const d = await all.start('d', OLD);
  await until('it says so', () => d.group.status().detail.includes(reason));
  const leader = await all.leader();
  expect(leader.said).toContain('A coordinator was not admitted to the Raft group');
  expect(leader.group.status().peers.map(({ nodeId }) => nodeId)).toEqual(['a', 'b', 'c']);
  await restart('d');
  await all.settled(4);
});
