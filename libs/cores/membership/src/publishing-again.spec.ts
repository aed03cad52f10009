import fc from 'fast-check';
import { applying, joinFrom, many, rules } from '../testing/fixtures.js';
import { Membership } from './membership.js';
import { Publishing, type PublishingTask } from './publishing.js';

/** More members than the old topic has records. */
const NEWCOMERS = Array.from({ length: 10 }, (_, number) => `new-${number}`);

type Fate = 'acknowledged' | 'lost' | 'stored without acknowledgement';
interface Stored {
  readonly nodeId: string;
  readonly index: number;
}

/** A leader and the topic of members. Tasks are performed one by one, so that anything can happen between two. */
class World {
  readonly agreed = applying(new Membership(rules));
  readonly leaderState = { isLeader: true, term: 1 };
  /** Null while the topic does not exist. The position of a record is its offset. */
  topic: Stored[] | null = [];
  startOffset = 0;
  canTellOffsets = true;
  readonly performed: string[] = [];
  private plan = this.newPlan();
  private task: PublishingTask | null = null;

  change(...nodeIds: readonly string[]): void {
    const { membership, apply } = this.agreed;
    const commandFor = (nodeId: string) =>
      membership.member(nodeId) === undefined
        ? joinFrom('east', { nodeId })
        : joinFrom('east', { nodeId, incarnation: 10 + membership.index });
    apply(many(...nodeIds.map(commandFor)));
    this.task ??= this.plan.wake();
  }

  recreate(): void {
    this.topic = [];
    this.startOffset = 0;
  }

  tick(): void {
    this.plan.requestCheck();
    this.task ??= this.plan.wake();
  }

  /** Another process leads, or the same one in a later term. */
  elect(isSameProcess: boolean): void {
    this.leaderState.term += 1;
    if (isSameProcess) return;
    this.plan = this.newPlan();
    this.task = this.plan.hurry();
  }

  step(fate: Fate = 'acknowledged'): void {
    const { task, plan, topic } = this;
    if (task === null) return;
    this.performed.push(task.kind === 'republish' ? `republish ${task.members.length}: ${task.reason}` : task.kind);
    if (task.kind === 'propose') this.agreed.apply({ ...task.command, term: 1 });
    if (task.kind === 'check') {
      const isAnswered = topic !== null && this.canTellOffsets && fate !== 'lost';
      plan.checked(isAnswered ? { start: BigInt(this.startOffset), end: BigInt(topic.length) } : null);
    }
    const records = recordsOf(task);
    if (fate !== 'lost') topic?.push(...records);
    const hasFailed = records.length > 0 && (topic === null || fate !== 'acknowledged');
    this.task = hasFailed ? plan.failed() : plan.done();
  }

  finish(): void {
    while (this.task !== null) this.step();
  }

  /** Returns the tasks that one periodic check leads to. */
  check(): string[] {
    this.finish();
    this.performed.length = 0;
    this.tick();
    this.finish();
    return [...this.performed];
  }

  private newPlan(): Publishing {
    return new Publishing(() => ({ membership: this.agreed.membership, leaderState: this.leaderState }));
  }
}

function recordsOf(task: PublishingTask): readonly Stored[] {
  if (task.kind === 'changes') return task.changes.flatMap((change) => ('member' in change ? [change.member] : []));
  return task.kind === 'members' || task.kind === 'republish' ? task.members : [];
}

function expectComplete(world: World): void {
  const latest = new Map(world.topic?.slice(world.startOffset).map(({ nodeId, index }) => [nodeId, index]));
  const members = Array.from(world.agreed.membership.all(), ({ record }) => [record.nodeId, record.index] as const);
  expect(latest).toEqual(new Map(members));
}

function settledWorld(): World {
  const world = new World();
  world.change('a', 'b', 'c');
  expect(world.check()).toEqual(['check', 'republish 3: new-leader']);
  return world;
}

test('an intact topic is only checked, also after changes and failures', () => {
  const world = settledWorld();
  expect(world.check()).toEqual(['check']);
  world.change('d');
  world.step('lost');
  expect(world.check()).toEqual(['check']);
});

test('a recreated topic is noticed although changes have made it longer than the old one', () => {
  const world = settledWorld();
  world.recreate();
  world.change(...NEWCOMERS);
  expect(world.check()).toEqual(['check', 'republish 13: records-lost']);
  expectComplete(world);
});

test('a recreated topic is noticed although unacknowledged attempts have filled it', () => {
  const world = settledWorld();
  world.recreate();
  world.change(...NEWCOMERS);
  world.step('stored without acknowledgement');
  expect(world.check()).toEqual(['check', 'republish 13: records-lost']);
});

test('records that retention deletes are published again, once', () => {
  const world = settledWorld();
  world.startOffset = 3;
  expect(world.check()).toEqual(['check']);
  world.startOffset = 4;
  expect(world.check()).toEqual(['check', 'republish 3: records-lost']);
  expect(world.check()).toEqual(['check']);
});

test('a member with a waiting change is left to that change, so that its records keep their order', () => {
  const world = settledWorld();
  world.recreate();
  world.tick();
  world.change('a');
  world.change('a');
  world.finish();
  expect(world.topic?.map(({ nodeId }) => nodeId)).toEqual(['b', 'c', 'a', 'a']);
});

test('changes go first after a failure, so that a missing topic of members does not hold back their events', () => {
  const world = settledWorld();
  world.topic = null;
  world.elect(false);
  world.tick();
  world.change('d');
  for (let steps = 0; steps < 4; steps++) world.step();
  expect(world.performed.slice(-4)).toEqual(['check', 'republish 3: new-leader', 'pause', 'changes']);
});

test('without offsets, all members are published once in each term', () => {
  const world = settledWorld();
  world.canTellOffsets = false;
  expect(world.check()).toEqual(['check']);
  world.elect(true);
  expect(world.check()).toEqual(['check', 'republish 3: new-leader']);
  expect(world.check()).toEqual(['check']);
});

test('a follower checks nothing', () => {
  const world = settledWorld();
  world.leaderState.isLeader = false;
  expect(world.check()).toEqual([]);
});

test('after any sequence of changes, deletions, elections and failures, one check makes the topic complete', () => {
  const fates = fc.constantFrom<Fate>('acknowledged', 'acknowledged', 'lost', 'stored without acknowledgement');
  const events = fc.oneof(
    fc
      .subarray(['a', 'b', 'c', 'd', 'e', 'f'], { minLength: 1 })
      .map((nodeIds) => (world: World) => world.change(...nodeIds)),
    { weight: 5, arbitrary: fates.map((fate) => (world: World) => world.step(fate)) },
    fc.boolean().map((isSameProcess) => (world: World) => world.elect(isSameProcess)),
    fc.constant((world: World) => world.tick()),
    fc.constantFrom(
      (world: World) => world.recreate(),
      (world: World) => void (world.topic = null),
      (world: World) => void (world.startOffset = world.topic?.length ?? 0),
    ),
  );
  fc.assert(
    fc.property(fc.array(events, { maxLength: 80, size: 'max' }), (sequence) => {
      const world = new World();
      for (const happen of sequence) happen(world);
      if (world.topic === null) world.recreate();
      world.check();
      expectComplete(world);
      expect(world.check()).toEqual(['check']);
    }),
  );
});
