/** Holds the members of a system and their leader, which runs the real `step`. */
import { type Beat, type CallReport, DESTINATION } from '@muster/contracts';
import { MemoryLeader } from '@muster/problems';
import { reasonFields } from '@muster/wording';
import { drawBackground } from '../member/background.js';
import { type Clients, createGroup, createVisitors, findView } from '../member/clients.js';
import { Marks } from '../member/marks.js';
import { Member } from '../member/member.js';
import { UNROUTED, type Work } from '../member/work.js';
import { SeededRandom } from '../seeded-random.js';
import { type Period, unixMsOf } from '../week/calendar.js';
import { type Fate, listEndings } from './endings.js';
import { type Hop, nameDigest, type Operation, type System } from './system.js';

/** The defaults of a coordinator. */
export const SETTINGS = { receiver: 'r', closeAfterMs: 30_000, waitMs: 5000, repeatMs: 4 * 3_600_000 };
export const FACTS = { brakes: [], groups: [], kafkas: [], bus: null, minMembers: {}, graceMs: 60_000 };
const BYSTANDER = { work: { name: 'GET /items', answer: 200, ms: 10 }, perSecond: 5 };
const UNMATCHED: Work = { name: UNROUTED, answer: 404, ms: 1 };

const describeStray = (status: number): Work => ({
  name: 'POST /*',
  answer: { class: 'other', code: String(status) },
  ms: 1,
});
const describeBystander = (service: string): Hop => ({ service, memberCount: 1, hasHandlers: false });

export class Cluster {
  private readonly random: SeededRandom;
  /** The background has random numbers of its own, so that it is the same in all plays of a seed. */
  private readonly ofBackground: SeededRandom;
  private readonly marks = new Marks();
  /** The running members of each hop. */
  private readonly members: Member[][];
  private readonly bystanders: Member[][];
  private readonly departed: Member[] = [];
  private readonly endings = new Map<Operation, Map<Fate, (Work | undefined)[]>>();

  constructor(
    private readonly system: System,
    private readonly startedAt: number,
    private readonly onBeat?: (beat: Beat) => void,
    readonly leader = new MemoryLeader(SETTINGS),
  ) {
    this.random = new SeededRandom(system.seed).fork('members');
    this.ofBackground = this.random.fork('background');
    this.members = system.hops.map((hop) => this.start(hop, '1.0', startedAt));
    this.bystanders = Array.from({ length: system.bystanderCount }, (_, at) =>
      this.start(describeBystander(`other${at}`), '1.0', startedAt),
    );
  }

  /** Passes requests with the same fate through all hops. */
  serve(operation: Operation, fate: Fate, count: number, step: Period, clients: Clients): void {
    if (count === 0) return;
    const { hops, forwardsCredentials } = this.system;
    for (const [at, work] of this.findEndings(operation, fate).entries()) {
      const caller = forwardsCredentials ? undefined : hops[at - 1];
      if (work) this.deal(at, work, count, step, caller ? createGroup(caller.service, caller.memberCount) : clients);
    }
  }

  serveUnmatched(status: number, count: number, step: Period, clients: Clients): void {
    this.deal(0, status === UNMATCHED.answer ? UNMATCHED : describeStray(status), count, step, clients);
  }

  /** Replaces all members of a service. The new ones have no handlers for the operations named in `dropped`. */
  release(service: string, version: string, now: number, dropped: readonly string[] = []): void {
    const members = [...this.members, ...this.bystanders].find(([first]) => first?.record.service === service)!;
    for (const member of members) {
      this.hear(member.beat({ from: now - 1, until: now }, 'left'), now);
      member.record = {
        ...member.record,
        status: 'LEFT',
        ...reasonFields({ kind: 'left' }),
        changedAtUnixMs: unixMsOf(now),
      };
      this.departed.push(member);
    }
    const hop = this.system.hops.find((candidate) => candidate.service === service) ?? describeBystander(service);
    members.splice(0, Infinity, ...this.start(hop, version, now, dropped));
  }

  sendHeartbeats(step: Period): void {
    const { random } = this;
    for (const { work, count, clients } of drawBackground(this.system.seed, step, this.ofBackground))
      this.deal(0, work, count, step, clients);
    for (const member of this.bystanders.flat()) {
      const { work, perSecond } = BYSTANDER;
      const count = random.poisson(perSecond * (step.until - step.from));
      member.receive(work, count, step, createVisitors('others', perSecond));
      this.hear(member.play(step, random), step.until);
    }
    for (const peers of this.members)
      for (const member of peers)
        this.marks.take(member, peers, this.hear(member.play(step, random), step.until), unixMsOf(step.until));
  }

  evaluate(now: number): void {
    const members = [...this.members.flat(), ...this.bystanders.flat(), ...this.departed].map(({ record }) => record);
    const facts = { ...FACTS, sinceUnixMs: unixMsOf(this.startedAt), members };
    this.leader.tick({ nowMs: this.toMonotonicMs(now), nowUnixMs: unixMsOf(now), facts });
  }

  private toMonotonicMs(second: number): number {
    return 1000 * (second - this.startedAt);
  }

  private hear(beat: Beat, now: number): Beat {
    for (const call of beat.results?.calls ?? []) this.addTransport(call);
    this.onBeat?.(beat);
    this.leader.take({ kind: 'beat', nowMs: this.toMonotonicMs(now), beat });
    return beat;
  }

  /** Adds what the agent knows of the way of messages: their peer if they pass no broker, and a troubled pattern. */
  private addTransport(call: CallReport): void {
    const { transport, operations } = this.system;
    if (transport === undefined) return;
    const operation = operations.find((candidate) => call.to === `${DESTINATION}://${nameDigest(candidate)}`);
    if (operation === undefined) return;
    if (transport === 'tcp') call.peer = 'worker:4200';
    if (call.failures || call.overdue) call.destination = { name: operation.name, isTopic: transport === 'kafka' };
  }

  private start(hop: Hop, version: string, now: number, dropped: readonly string[] = []): Member[] {
    const { service, memberCount, hasHandlers } = hop;
    const departedCount = this.departed.filter(({ record }) => record.service === service).length;
    const handled = this.system.operations.filter(({ name }) => !dropped.includes(name));
    return Array.from({ length: memberCount }, (_, at) => {
      const nodeId = `${service}-${departedCount + at + 1}`;
      const subscriptions = hasHandlers ? handled.map(nameDigest).join('') : '';
      const view = findView(this.system.view, at);
      return new Member({ service, nodeId, tags: { version }, startedAt: now, view, subscriptions });
    });
  }

  /** Gives work to one hop alone. Each request goes to a random member of it. */
  deal(hop: number, work: Work, count: number, step: Period, clients: Clients): void {
    const members = this.members[hop]!;
    for (let at = 0, left = count; left > 0; at++) {
      const part = at === members.length - 1 ? left : this.random.binomial(left, 1 / (members.length - at));
      members[at]!.receive(work, part, step, clients);
      left -= part;
    }
  }

  private findEndings(operation: Operation, fate: Fate): (Work | undefined)[] {
    const byFate = this.endings.get(operation) ?? this.endings.set(operation, new Map()).get(operation)!;
    return byFate.get(fate) ?? byFate.set(fate, listEndings(this.system, operation, fate)).get(fate)!;
  }
}
