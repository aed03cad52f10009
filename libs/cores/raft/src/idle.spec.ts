/** What lets an idle group sleep: slower heartbeats, and knowing the next tick that matters. */
import { Group } from '../testing/group.js';
import { settingsOf } from './options.js';

function idleGroup(seed = 1): Group {
  const settings = { electionTicks: 50, heartbeatTicks: 5, idleHeartbeatTicks: 10 };
  const group = new Group({ voters: ['a', 'b', 'c'], seed, settings });
  group.elect('a');
  return group;
}

function heartbeatsDuring(group: Group, ticks: number): number {
  let count = 0;
  group.lets = ({ kind, to }) => {
    if (kind === 'heartbeat' && to === 'b') count += 1;
    return true;
  };
  group.run(ticks);
  return count;
}

test('heartbeats are slow while all members have the whole log, and quick while one has not', () => {
  const group = idleGroup();
  expect(heartbeatsDuring(group, 100)).toBe(10);
  group.crash('c');
  group.propose('a', 'x');
  expect(heartbeatsDuring(group, 100)).toBe(20);
});

test.each([
  [25, 5],
  [39, 7],
  [500, 10],
])('an election timeout of %d ticks allows an idle heartbeat every %d', (electionTicks, idleHeartbeatTicks) => {
  const settings = settingsOf({ id: 'a', electionTicks, heartbeatTicks: 5, random: () => 0 });
  expect(settings).toMatchObject({ idleHeartbeatTicks });
});

test.each([1, 2, 3])('no member acts before the tick that it names, and a follower acts at it (seed %d)', (seed) => {
  const group = idleGroup(seed);
  group.raft('c').peerGone('a');
  for (const id of ['a', 'b', 'c'])
    for (let sleep = 0; sleep < 20; sleep++) {
      const { role, ticksUntilDue } = group.raft(id);
      group.wire.length = 0;
      group.tick(id, ticksUntilDue - 1);
      expect([group.raft(id).role, group.wire]).toEqual([role, []]);
      group.tick(id);
      expect(role === 'leader' || group.wire.length > 0).toBe(true);
    }
});
