import type { Removal } from '@muster/consumption';
import type { Change } from '@muster/membership';
import { TestTimers } from '@muster/testing';
import { HandOver, type HandOverOptions } from './hand-over.js';

const quiet = (): void => undefined;
const member = { nodeId: 'billing-2', incarnation: 7, zone: 'a', status: 'DOWN', changedAtUnixMs: 1000 };

/** A coordinator that learns of the death of a process with a consumer in each of `groups`. */
class Scene {
  readonly timers = new TestTimers();
  readonly asked: string[] = [];
  readonly notes: string[] = [];
  groups = ['billing'];
  listed: string[] | null = null;
  isLeader = true;
  hasHungUp = false;
  haveOthersLost = true;
  heardIncarnation = 7;
  stateVersion = 3;
  answer: (group: string) => Promise<Removal> = () => Promise.resolve('removed');

  async die(failure: string): Promise<this> {
    const checks = this.groups.map((group) => ({ name: `consumes:${group}`, ok: true, detail: `idle as id-${group}` }));
    const kafka = {
      name: 'main',
      groupsReportedAs: (group: string) => (this.listed ?? this.groups).filter((it) => it === group),
      remove: (group: string, memberId: string) => (this.asked.push(memberId), this.answer(group)),
    };
    const handOver = new HandOver({
      cluster: {
        membership: { member: () => ({ record: member }), brakes: () => [] },
        stateVersion: this.stateVersion,
        leaderState: () => ({ term: 1 }),
        propose: ({ reason }: { reason: string }) => Promise.resolve(this.notes.push(reason)),
      },
      detection: {
        incarnation: () => this.heardIncarnation,
        pulse: () => ({ vitals: { checks } }),
        why: () => ({ lastVerdict: { index: 5, evidence: { hasHungUp: this.hasHungUp } } }),
      },
      members: () => [],
      kafkas: () => (this.isLeader ? [kafka] : []),
      haveOthersLost: () => Promise.resolve(this.haveOthersLost),
      timers: this.timers,
      logger: { debug: quiet, info: quiet, warn: quiet, error: quiet },
    } as unknown as HandOverOptions);
    handOver.follow([{ kind: 'transition', index: 5, member, failure } as unknown as Change]);
    await this.timers.advance(1);
    return this;
  }
}

const scene = (facts: Partial<Scene> = {}): Scene => Object.assign(new Scene(), facts);

test('ten consumers of one process are removed at once, whatever the brokers say of some, in one event', async () => {
  const groups = Array.from({ length: 10 }, (_, at) => `g${at}`);
  const odd: Record<string, Removal> = { g0: 'refused', g1: 'absent', g2: 'static' };
  const { asked, notes, timers } = await scene({
    groups,
    answer: (group) => Promise.resolve(odd[group] ?? 'removed'),
  }).die('crashed');
  expect([asked.length, timers.pendingCount]).toEqual([10, 0]);
  expect(notes).toEqual([{ kind: 'text', text: expect.stringContaining('groups "g3", "g4", "g5" and 4 more') }]);
});

test.each<[string, string, Partial<Scene>, number]>([
  ['a killed container', 'unreachable', { hasHungUp: true }, 1],
  ['silence', 'unreachable', {}, 0],
  ['a lane that only the leader lost', 'unreachable', { hasHungUp: true, haveOthersLost: false }, 0],
  ['a death after the next process was heard', 'crashed', { heardIncarnation: 8 }, 0],
  ['a crash that a follower sees', 'crashed', { isLeader: false }, 0],
])('%s', async (_, failure, facts, removals) => {
  const { asked, timers } = await scene(facts).die(failure);
  await timers.advance(31_000);
  expect([asked.length, timers.pendingCount]).toEqual([removals, 0]);
});

test.each<[string, Partial<Scene>, Partial<Scene>]>([
  ['it leads', { isLeader: false }, { isLeader: true }],
  ['the brokers list the group', { listed: [] }, { listed: null }],
  ['the brokers answer', { answer: () => Promise.reject(new Error('away')) }, { answer: new Scene().answer }],
])('a removal is made as soon as %s', async (_, before, after) => {
  const one = await scene(before).die('crashed');
  await one.timers.advance(10_000);
  expect(one.notes).toEqual([]);
  await Object.assign(one, after).timers.advance(500);
  expect([one.notes.length, one.timers.pendingCount]).toEqual([1, 0]);
});

test('before state version 3 it removes without an event', async () => {
  expect(await scene({ stateVersion: 2 }).die('crashed')).toMatchObject({ asked: ['id-billing'], notes: [] });
});
