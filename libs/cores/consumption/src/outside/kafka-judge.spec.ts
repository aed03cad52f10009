import { POLL_OUTSIDE_MS } from './group-judge.js';
import { KafkaJudge } from './kafka-judge.js';
import type { GroupReading, Owner, PartitionReading } from './reading.js';

const OWNER: Owner = { memberId: 'm-1', clientId: 'billing-2', host: '10.0.0.2' };

/** One group with one partition, which has kept up for a minute. */
class Scene {
  readonly judge = new KafkaJudge();
  phase: GroupReading['phase'] = 'settled';
  owner: Owner | null = OWNER;
  says: string | null = null;
  content: 'records' | 'markers' | 'refused' = 'records';
  instead: Partial<PartitionReading> = {};
  beside: () => PartitionReading[] = () => [];
  committed = 0;
  start = 0;
  end = 0;
  nowMs = 0;

  constructor() {
    this.after(60, 100, 100);
  }

  /** `written` and `read`: records between two looks. */
  after(seconds: number, written: number, read: number) {
    for (let poll = 0; poll < (seconds * 1000) / POLL_OUTSIDE_MS; poll++) {
      this.end += written;
      this.committed = Math.min(this.end, this.committed + read);
      const { committed, start, end, owner, phase, says, content } = this;
      const partitions = [
        { topic: 'orders', partition: 3, committed, log: { start, end }, owner, ...this.instead },
        ...this.beside(),
      ];
      const reading = { groups: [{ group: 'billing', phase, partitions }], isComplete: true, problem: '' };
      for (const doubt of this.judge.take(reading, (this.nowMs += POLL_OUTSIDE_MS), () => ({
        nodeId: 'billing-2',
        says,
      })))
        doubt.resolve(
          content === 'refused'
            ? content
            : { offset: content === 'records' ? doubt.position : end, isRecord: content === 'records' },
        );
    }
    return this.judge.groups.get('billing')!.summary();
  }
}

test.each<[string, Partial<Scene>, number, number, string]>([
  ['nothing is written', {}, 0, 0, 'idle'],
  ['it keeps up', {}, 100, 100, 'flowing'],
  ['it reads half of what comes', {}, 100, 50, 'falling-behind'],
  ['it works off a burst', { end: 100_000 }, 100, 500, 'catching-up'],
  ['nobody holds it', { owner: null }, 100, 0, 'unowned'],
  ['it commits without joining', { owner: null }, 100, 100, 'flowing'],
  ['one offset is left', { end: 1201 }, 0, 0, 'idle'],
  ['only markers are left', { end: 1210, content: 'markers' }, 0, 0, 'idle'],
  ['what is left may not be read', { end: 1210, content: 'refused' }, 0, 0, 'unknown'],
  ['what may not be read keeps growing', { content: 'refused' }, 100, 0, 'stuck'],
  ['its agent says that it is paused', { says: 'paused' }, 100, 0, 'paused'],
  ['its agent believes that it is idle', { says: 'idle' }, 100, 0, 'stuck'],
  ['retention has passed it', { start: 5000, end: 6000, owner: null }, 0, 0, 'overtaken'],
])('after five minutes in which %s', (_, facts, written, read, state) => {
  expect(Object.assign(new Scene(), facts).after(300, written, read).state).toBe(state);
});

test.each<[string, Partial<Scene>]>([
  ['rebalancing', { phase: 'rebalancing' }],
  ['KIP-848', { phase: 'newer-protocol' }],
  ['share group', { phase: 'share' }],
  ['streams group', { phase: 'streams' }],
  ['being moved', { instead: { owner: null, awaited: [] } }],
  ['allow Describe', { phase: 'refused' }],
  ['does not answer', { instead: { log: 'unavailable' } }],
  ['no longer exists', { instead: { log: 'gone' } }],
  ['keeps offsets elsewhere', { instead: { committed: null } }],
])('there is no opinion, and it is said why: %s', (why, facts) => {
  expect(Object.assign(new Scene(), facts).after(300, 100, 0)).toMatchObject({
    state: 'unknown',
    detail: expect.stringContaining(why),
  });
});

test('a standstill is found in 25 s, outlasts the expulsion of its owner, and is not held against the next one', () => {
  const scene = new Scene();
  expect(scene.after(20, 100, 0).state).toBe('flowing');
  expect(scene.after(5, 100, 0)).toMatchObject({ state: 'stuck', lagRecords: 500, lagSeconds: 20, stuckPartitions: 1 });
  expect(scene.judge.groups.get('billing')?.blamed().get('billing-2')).toMatchObject({
    kind: 'uncommitted',
    stillMs: 20_000,
    waiting: 500,
  });
  scene.owner = null;
  expect(scene.after(60, 100, 0).state).toBe('stuck');
  scene.owner = { ...OWNER, memberId: 'm-2' };
  expect(scene.after(5, 100, 0).stuckPartitions).toBe(0);
});

test('a partition that its busy owner leaves out, and a rebalance without end, are stuck after ten minutes', () => {
  const busy = new Scene();
  busy.beside = () => [
    { topic: 'orders', partition: 0, committed: busy.end, log: { start: 0, end: busy.end }, owner: OWNER },
  ];
  for (const scene of [busy, Object.assign(new Scene(), { phase: 'rebalancing' })])
    expect([scene.after(590, 100, 0).stuckPartitions, scene.after(30, 100, 0).stuckPartitions]).toEqual([0, 1]);
});

test('lag in time is the age of the next record, also after hours', () => {
  expect(Math.abs((new Scene().after(7200, 100, 50).lagSeconds ?? 0) - 3600)).toBeLessThanOrEqual(10);
});

test('an offset that goes back is shown for a minute', () => {
  const scene = Object.assign(new Scene(), { committed: 0 });
  expect(scene.after(5, 0, 0).detail).toBe('partition 3 of "orders": the offset went back from 1200 to 0');
  expect(scene.after(60, 0, 600).state).toBe('idle');
});

test('a clock that jumps makes nobody stuck', () => {
  const scene = new Scene();
  scene.after(15, 100, 0);
  scene.nowMs += 3_600_000;
  expect(scene.after(5, 100, 0)).toMatchObject({ state: 'flowing', lagSeconds: 15 });
});

test('a group is forgotten only when all brokers have answered without it for 90 s', () => {
  const { judge } = new Scene();
  const without = (seconds: number, isComplete: boolean): number => {
    for (let poll = 0; poll < seconds / 5; poll++) judge.take({ groups: [], isComplete, problem: '' }, 0, () => null);
    return judge.groups.size;
  };
  expect([without(600, false), without(90, true), without(5, true)]).toEqual([1, 1, 0]);
});

test('a stuck group that no broker lists for a minute comes back with its history', () => {
  const scene = new Scene();
  scene.after(25, 100, 0);
  for (let poll = 0; poll < 12; poll++) scene.judge.take({ groups: [], isComplete: true, problem: '' }, 0, () => null);
  expect(scene.judge.groups.get('billing')?.summary().detail).toContain('no longer list it');
  expect(scene.after(5, 100, 0)).toMatchObject({ state: 'stuck', lagSeconds: 85 });
});

test('the summary of a group names each of its topics once', () => {
  const scene = new Scene();
  const partition = { committed: 0, log: { start: 0, end: 0 }, owner: OWNER };
  scene.beside = () => [0, 1].map((at) => ({ ...partition, topic: 'audit', partition: at }));
  expect(scene.after(1, 0, 0).topics).toEqual(['audit', 'orders']);
});

test('while a partition is moved the others are judged, and an owner that holds on to it is named', () => {
  const scene = new Scene();
  const other = { ...OWNER, memberId: 'm-2' };
  scene.beside = () => [
    { topic: 'orders', partition: 0, committed: scene.end, log: { start: 0, end: scene.end }, owner: other },
  ];
  scene.after(15, 100, 0);
  scene.instead = { owner: null, awaited: [OWNER.memberId] };
  expect(scene.after(20, 100, 0)).toMatchObject({ state: 'flowing', stuckPartitions: 0 });
  expect(scene.after(40, 100, 0).reasons).toEqual([
    {
      nodeId: 'billing-2',
      reason: expect.any(String),
      reasonFacts: expect.objectContaining({ kind: 'partition-withheld', partition: 3 }),
    },
  ]);
  expect(scene.judge.groups.get('billing')?.blamed().get('billing-2')).toMatchObject({ kind: 'not-releasing' });
});
