/**
 * The system under the faults: the members of `shop`, one member of `billing`, and the database that both call.
 * Billing also has the consumer group and the job. The verdicts on crashes, groups and jobs are given.
 */
import { type Beat, type ConsumerGroup, PEERS_EVERY_MS, type Reason } from '@muster/contracts';
import type { Input, Tick } from '@muster/problems';
import { reasonFields } from '@muster/wording';
import { drawServiceView, findView, type ServiceView } from '../member/clients.js';
import { Marks } from '../member/marks.js';
import { Member } from '../member/member.js';
import type { SeededRandom } from '../seeded-random.js';
import { type Period, unixMsOf } from '../week/calendar.js';
import { type Faults, Requests } from './requests.js';
import { type Fault, findPart, type Part, type Sequence } from './sequence.js';

const DATABASE_URLS = { first: 'postgres://db:5432', second: 'postgres://pg-primary:5432' };
const DATABASE_IP = '10.0.0.5';
const SECONDS = { betweenReplacements: 4, joining: 3, untilForgotten: 60 };

/** The place of one member of the shop. */
interface Slot {
  member: Member;
  release: number;
  isBad: boolean;
}

export class Shop {
  private now = 0;
  private readonly faults: Map<Part, Fault> = new Map();
  private readonly members = new Map<string, Member>();
  private readonly slots: Slot[];
  private readonly billing: Member | undefined;
  private readonly marks = new Marks();
  private readonly requests: Requests;
  private readonly view: ServiceView;
  private readonly peersSentAt = new WeakMap<Member, number>();
  private databaseUrl = DATABASE_URLS.first;
  private release = 0;
  private startCount = 0;
  private replacedAt = -Infinity;

  /** Billing is left out of sequences that do not need it, because each member costs time. */
  constructor(
    scene: Sequence & { readonly hasBilling: boolean },
    private readonly random: SeededRandom,
    private readonly take: (input: Exclude<Input, Tick>) => void,
  ) {
    this.requests = new Requests(random, this.faults satisfies Faults, scene);
    this.view = drawServiceView(random.fork('clients'));
    this.slots = Array.from({ length: scene.memberCount }, () => this.startSlot(0, false));
    this.billing = scene.hasBilling ? this.start('billing', '1.0', 'billing-1') : undefined;
  }

  get facts(): Pick<Tick['facts'], 'members' | 'groups' | 'jobs'> {
    const members = Array.from(this.members.values(), ({ record }) => record);
    if (this.billing === undefined) return { members, groups: [] };
    return {
      members,
      groups: [describeGroup(this.faults.get('consumers'))],
      jobs: [describeJob(this.faults.get('job'))],
    };
  }

  breakPart(fault: Fault): void {
    this.faults.set(findPart(fault), fault);
  }

  repair(part: Part): void {
    this.faults.delete(part);
  }

  beginRelease(): void {
    this.release += 1;
  }

  useSecondName(): void {
    this.databaseUrl = DATABASE_URLS.second;
    for (const { member } of this.slots) this.peersSentAt.delete(member);
  }

  /** Plays the requests of that period, and sends the heartbeats at its end. */
  play(period: Period): void {
    this.crashAndRestart();
    this.replaceNextMember();
    const serving = this.slots.filter(({ member }) => member.isServing);
    this.requests.serveShop(
      serving.map((slot) => ({ ...slot, databaseUrl: this.databaseUrl })),
      period,
    );
    if (this.billing) this.requests.serveBilling(this.billing, DATABASE_URLS.second, period);
    this.now = period.until;
    const peers = serving.map(({ member }) => member);
    for (const member of this.members.values())
      if (member.isGone) this.forgetIfOld(member);
      else this.report(member, member === this.billing ? [] : peers, period);
  }

  private report(member: Member, peers: readonly Member[], period: Period): void {
    const nowUnixMs = unixMsOf(this.now);
    const beat = member.play(period, this.random);
    this.addPeers(member, beat);
    this.take({ kind: 'beat', nowMs: 1000 * this.now, beat });
    if (member.record.status !== 'JOINING') this.marks.take(member, peers, beat, nowUnixMs);
    else if (this.now - member.startedAt >= SECONDS.joining)
      this.setStatus(member, 'HEALTHY', { kind: 'text', text: '' });
  }

  private addPeers(member: Member, { results }: Beat): void {
    const agoMs = 1000 * (this.now - (this.peersSentAt.get(member) ?? -Infinity));
    if (results?.calls === undefined || agoMs < PEERS_EVERY_MS) return;
    results.peers = { outbound: results.calls.map(({ to }) => ({ to, ips: [DATABASE_IP] })), inbound: [] };
    this.peersSentAt.set(member, this.now);
  }

  private forgetIfOld({ record: { nodeId, status, changedAtUnixMs } }: Member): void {
    if (status !== 'LEFT' || unixMsOf(this.now - SECONDS.untilForgotten) < changedAtUnixMs) return;
    this.members.delete(nodeId);
    this.take({ kind: 'forget', nodeIds: [nodeId] });
  }

  /** The first members crash, and the last ones get the bad version. */
  private crashAndRestart(): void {
    const crash = this.faults.get('members');
    const downCount = crash?.kind === 'crash' ? crash.count : 0;
    for (const [at, slot] of this.slots.entries()) {
      const { member } = slot;
      if (at < downCount && !member.isGone)
        this.setStatus(member, 'DOWN', { kind: 'crashed', seenBy: [], hasHungUp: false, silenceMs: 0 });
      if (at < downCount || !member.isGone) continue;
      slot.member = this.start('shop', member.version, member.record.nodeId);
      this.setStatus(slot.member, 'JOINING', { kind: 'returned', after: 'DOWN' });
      slot.member.record = { ...slot.member.record, failedAtUnixMs: member.record.changedAtUnixMs };
    }
  }

  private replaceNextMember(): void {
    const { slots, now, release } = this;
    if (now - this.replacedAt < SECONDS.betweenReplacements) return;
    const shouldBeBad = (at: number): boolean => this.faults.has('version') && at >= slots.length / 2;
    const at = slots.findIndex(
      (slot, index) => !slot.member.isGone && (slot.release !== release || slot.isBad !== shouldBeBad(index)),
    );
    const old = slots[at]?.member;
    if (old === undefined) return;
    this.take({ kind: 'beat', nowMs: 1000 * now, beat: old.beat({ from: now - 1, until: now }, 'left') });
    this.setStatus(old, 'LEFT', { kind: 'left' });
    slots[at] = this.startSlot(release, shouldBeBad(at));
    this.replacedAt = now;
  }

  private startSlot(release: number, isBad: boolean): Slot {
    const version = `${isBad ? 2 : 1}.${release}`;
    return { member: this.start('shop', version, `shop-${++this.startCount}`), release, isBad };
  }

  private start(service: string, version: string, nodeId: string): Member {
    const view = findView(this.view, this.startCount);
    const member = new Member({ service, nodeId, tags: { version }, startedAt: this.now, view });
    this.members.set(nodeId, member);
    return member;
  }

  private setStatus(member: Member, status: Member['record']['status'], reason: Reason): void {
    member.record = {
      ...member.record,
      status,
      ...reasonFields(reason),
      failing: undefined,
      changedAtUnixMs: unixMsOf(this.now),
    };
    member.isServing = !member.isGone;
  }
}

function describeGroup(fault: Fault | undefined): ConsumerGroup {
  const group = { kafka: 'main', group: 'invoices', members: ['billing-1'], detail: '', stuckPartitions: 0 };
  if (fault?.kind !== 'consumers') return { ...group, state: 'flowing', lagRecords: 0, lagSeconds: 0 };
  const behind = { ...group, lagRecords: 900, lagSeconds: 90 };
  if (fault.condition === 'lagging') return { ...behind, state: 'falling-behind' };
  const reason = 'it has made no progress on partition 3 of "orders" in group "invoices" for 7 s';
  const reasons = [{ nodeId: 'billing-1', reason }];
  return { ...behind, state: 'stuck', stuckPartitions: 1, detail: `billing-1: ${reason}`, reasons };
}

function describeJob(fault: Fault | undefined): NonNullable<Tick['facts']['jobs']>[number] {
  const job = { service: 'billing', name: 'reminders', holder: 'billing-1' };
  if (fault?.kind !== 'job') return { ...job, failure: null, isWell: true, hasFitCandidate: true };
  const failure = { nodeId: 'billing-1', count: 3, error: 'Error: no template' };
  return { ...job, failure, isWell: false, hasFitCandidate: fault.canMove };
}
