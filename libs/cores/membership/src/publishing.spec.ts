import { applying, joinFrom, many, rules } from '../testing/fixtures.js';
import { Membership } from './membership.js';
import { Publishing, type PublishingTask } from './publishing.js';

/** A publisher whose tasks the test settles by hand. */
function publishing(limits: { readonly historyMax?: number; readonly outboxMax?: number } = {}) {
  const { membership, apply } = applying(new Membership({ ...rules, ...limits }));
  const leaderState = { isLeader: true, term: 1 };
  const machine = new Publishing(() => ({ membership, leaderState }));
  const join = (...nodeIds: readonly string[]) => apply(many(...nodeIds.map((nodeId) => joinFrom('east', { nodeId }))));
  /** Settles tasks until none is left. Returns them in short. */
  const finish = (first: PublishingTask | null): string[] => {
    const done: string[] = [];
    for (let task = first; task !== null; task = machine.done()) {
      done.push(formatted(task));
      if (task.kind === 'propose') apply(task.command);
    }
    return done;
  };
  return { membership, leaderState, machine, join, finish };
}

function formatted(task: PublishingTask): string {
  switch (task.kind) {
    case 'changes':
      return `changes ${task.changes.map(({ index, ordinal }) => `${index}.${ordinal}`).join(' ')}`;
    case 'check':
      return 'check';
    case 'republish':
    case 'members':
      return `members ${task.members.map(({ nodeId }) => nodeId).join(' ')}`;
    case 'propose':
      return `published up to ${task.command.upToIndex}`;
    case 'pause':
      return `pause ${task.pauseMs} ms`;
  }
}

test('changes go out in their order, and then how far they got is agreed on', () => {
  const { machine, join, finish } = publishing();
  join('a', 'b');
  join('c');
  expect(finish(machine.wake())).toEqual(['changes 1.0 1.1 2.0', 'published up to 2']);
  expect(machine.wake()).toBeNull();
});

test('a change that is agreed on while a task is under way follows it', () => {
  const { machine, join, finish } = publishing();
  join('a');
  const task = machine.wake();
  join('b');
  expect(machine.wake()).toBeNull();
  expect(finish(task)).toEqual(['changes 1.0', 'published up to 1', 'changes 2.0', 'published up to 2']);
});

test('failed tasks are repeated after pauses that double up to five seconds, and only the first one is news', () => {
  const { machine, join } = publishing();
  join('a');
  machine.wake();
  const pauses = Array.from({ length: 7 }, () => {
    const pause = machine.failed();
    expect(machine.wake()).toBeNull();
    expect(machine.done()?.kind).toBe('changes');
    return pause;
  });
  expect(pauses.map((pause) => pause?.pauseMs)).toEqual([250, 500, 1000, 2000, 4000, 5000, 5000]);
  expect(pauses.map((pause) => pause?.isFirst)).toEqual([true, false, false, false, false, false, false]);
});

test('what the bus has is not published again while the log cannot take note of it', () => {
  const { machine, join, finish } = publishing();
  join('a');
  machine.wake();
  expect(machine.done()?.kind).toBe('propose');
  expect(machine.failed()?.pauseMs).toBe(250);
  expect(finish(machine.done())).toEqual(['published up to 1']);
});

test('without the right to lead nothing is published, and a failure is for the next leader to find out', () => {
  const { machine, leaderState, join, finish } = publishing();
  join('a');
  machine.wake();
  leaderState.isLeader = false;
  expect([machine.failed(), machine.wake(), machine.hurry()]).toEqual([null, null, null]);
  leaderState.isLeader = true;
  expect(finish(machine.hurry())).toEqual(['changes 1.0', 'published up to 1']);
});

test('a new term as leader ends a pause, and begins with a short one again', () => {
  const { machine, join } = publishing();
  join('a');
  machine.wake();
  machine.failed();
  machine.done();
  machine.failed();
  expect(machine.hurry()?.kind).toBe('changes');
  expect(machine.failed()).toMatchObject({ pauseMs: 250, isFirst: true });
});

test('after changes were dropped, the records of all members go out once, before the changes that are left', () => {
  const { membership, machine, join, finish } = publishing({ historyMax: 4, outboxMax: 4 });
  for (const nodeId of ['a', 'b', 'c', 'd', 'e', 'f']) join(nodeId);
  expect(membership.outboxDropped).toBeGreaterThan(0);
  expect(finish(machine.wake())).toEqual(['members a b c d e f', 'changes 3.0 4.0 5.0 6.0', 'published up to 6']);
  join('g');
  expect(finish(machine.wake())).toEqual(['changes 8.0', 'published up to 8']);
});

test('the next leader makes up for dropped changes only if no leader has done so', () => {
  const { membership, leaderState, machine, join, finish } = publishing({ historyMax: 4, outboxMax: 4 });
  const firstOfNextLeader = () => new Publishing(() => ({ membership, leaderState })).hurry()?.kind;
  for (const nodeId of ['a', 'b', 'c', 'd', 'e', 'f']) join(nodeId);
  const task = machine.wake();
  expect(firstOfNextLeader()).toBe('members');
  finish(task);
  join('g');
  expect(firstOfNextLeader()).toBe('changes');
});

test('a large backlog goes out in large tasks, and its rest in small ones', () => {
  const { machine, join, finish } = publishing();
  for (let entry = 0; entry < 27; entry++) join(...Array.from({ length: 100 }, (_, at) => `n-${entry}-${at}`));
  const cursors = finish(machine.wake()).filter((task) => task.startsWith('published'));
  expect(cursors).toEqual([25, 26, 27].map((index) => `published up to ${index}`));
});
