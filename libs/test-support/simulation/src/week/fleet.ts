/** The members of the week and their leader, from the real cores. The verdicts on leaves and crashes are given. */
import type { Beat, Reason } from '@muster/contracts';
import { MemoryLeader, StepState } from '@muster/problems';
import { reasonFields } from '@muster/wording';
import { drawServiceView, findView } from '../member/clients.js';
import { Marks } from '../member/marks.js';
import { Member } from '../member/member.js';
import type { SeededRandom } from '../seeded-random.js';
import { DAY, MINUTE, type Period, unixMsOf } from './calendar.js';
import { bug, SERVICES } from './services.js';

/** The defaults of a coordinator. */
const SETTINGS = { receiver: 'r', closeAfterMs: 30_000, waitMs: 5000, repeatMs: 4 * 3_600_000 };
const FACTS = {
  sinceUnixMs: unixMsOf(0),
  brakes: [],
  groups: [],
  kafkas: [],
  bus: null,
  minMembers: {},
  graceMs: 60_000,
};
const FORGOTTEN_AFTER = { replaced: 5 * MINUTE, last: DAY };

export class Fleet {
  now = 0;
  readonly stepState = new StepState();
  readonly leader = new MemoryLeader(SETTINGS, this.stepState);
  private readonly members = new Map<string, Member>();
  private readonly byService = new Map<string, Member[]>();
  private readonly marks = new Marks();
  private startCount = 0;

  constructor(
    private readonly random: SeededRandom,
    private readonly onBeat?: (beat: Beat) => void,
  ) {
    for (const [service, { size }] of Object.entries(SERVICES))
      for (let at = 0; at < size; at++) this.start(service, '1.0');
  }

  /** The oldest first. */
  serving(service: string): Member[] {
    return (this.byService.get(service) ?? []).filter(({ isServing }) => isServing);
  }

  start(
    service: string,
    version = this.serving(service)[0]?.version ?? '1.0',
    nodeId = `${service}-${++this.startCount}`,
  ): Member {
    const { work } = SERVICES[service]!;
    const member = new Member({
      service,
      nodeId,
      tags: { version },
      startedAt: this.now,
      view: findView(drawServiceView(this.random.fork(service)), this.startCount),
      usesKafka: work.some(({ reads, sends }) => reads ?? sends),
      subscriptions: work.map(({ digest = '' }) => digest).join(''),
    });
    this.members.set(nodeId, member);
    this.byService.set(service, [...this.serving(service), member]);
    return member;
  }

  stop(member: Member): void {
    if (!member.hasIgnoredStop) this.hear(member.beat({ from: this.now - 1, until: this.now }, 'left'));
    this.end(member, 'LEFT', { kind: 'left' });
  }

  crash(member: Member): void {
    const { nodeId, service, incarnation } = member.record;
    const { error, at: frames } = bug('config');
    const exit = { nodeId, service, incarnation, error, frames, cause: 'exception', class: 'bug', isAtStart: false };
    this.leader.take({ kind: 'exit', nowMs: 1000 * this.now, exit });
    this.end(member, 'DOWN', { kind: 'crashed', seenBy: [], hasHungUp: false, silenceMs: 0 });
  }

  /** Planned work, from now on. */
  announce(key: string, seconds: number): void {
    this.leader.silence({ kind: 'maintenance', key, forMs: 1000 * seconds }, unixMsOf(this.now));
  }

  /** Every member sends a heartbeat, and the leader evaluates. */
  report(step: Period): void {
    const nowUnixMs = unixMsOf((this.now = step.until));
    for (const [nodeId, member] of this.members) {
      const peers = this.serving(member.record.service);
      const keptMs = 1000 * FORGOTTEN_AFTER[peers.length > 0 ? 'replaced' : 'last'];
      if (!member.isGone) this.marks.take(member, peers, this.hear(member.play(step, this.random)), nowUnixMs);
      else if (nowUnixMs - member.record.changedAtUnixMs > keptMs && this.members.delete(nodeId))
        this.leader.take({ kind: 'forget', nodeIds: [nodeId] });
    }
    const members = Array.from(this.members.values(), ({ record }) => record);
    this.leader.tick({ nowMs: 1000 * this.now, nowUnixMs, facts: { ...FACTS, members } });
  }

  private hear(beat: Beat): Beat {
    this.onBeat?.(beat);
    this.leader.take({ kind: 'beat', nowMs: 1000 * this.now, beat });
    return beat;
  }

  private end(member: Member, status: 'LEFT' | 'DOWN', reason: Reason): void {
    member.isServing = false;
    member.record = {
      ...member.record,
      status,
      ...reasonFields(reason),
      failing: undefined,
      changedAtUnixMs: unixMsOf(this.now),
    };
  }
}
