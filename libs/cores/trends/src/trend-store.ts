/** The last hour of all members, services and consumer groups. Every `nowMs` is of one monotonic clock, and >= 0. */
import type { ConsumerGroup, MemberStatusView, Pulse, TrendEvent, Trends, WatchMessage } from '@muster/contracts';
import { ANSWER_EVENTS_MAX, STEP_MS, stepAt, STEPS, TREND_LIMITS, type TrendLimits } from './limits.js';
import { TrackTable } from './track-table.js';
import { GroupTrack, type Period, Track } from './tracks.js';

export type Subject =
  | { readonly kind: 'member' | 'service'; readonly name: string }
  /** `kafka` null: the group of that name in any Kafka. */
  | { readonly kind: 'group'; readonly name: string; readonly kafka: string | null };

export type MemberOf = (nodeId: string) => Pick<MemberStatusView, 'service' | 'status' | 'checked'> | null;

/** A proxy's totals for one incarnation of a member. */
export interface RequestCounts {
  readonly nodeId: string;
  readonly incarnation: number;
  readonly service: string;
  /** Whole answers, including `errors`. */
  readonly answered: number;
  readonly errors: number;
  readonly unreachable: number;
  readonly broken: number;
  readonly silent: number;
  readonly latencyMs: number;
}

interface Totals {
  readonly incarnation: number;
  readonly requests: number;
  readonly failed: number;
}

interface KeptEvent {
  readonly atMs: number;
  readonly service: string;
  readonly facts: Omit<TrendEvent, 'atUnixMs'>;
}

export type TrendUsage = Readonly<Record<keyof TrendLimits, { readonly kept: number; readonly dropped: number }>>;

const groupKeyOf = (group: string, kafka: string | null): string => JSON.stringify([kafka, group]);

export class TrendStore {
  private readonly members: TrackTable<Track>;
  private readonly services: TrackTable<Track>;
  private readonly groups: TrackTable<GroupTrack>;
  private readonly events: KeptEvent[] = [];
  private eventsDropped = 0;
  private totals = new Map<string, Totals>();
  private step = -1;

  constructor(
    private readonly startedMs: number,
    private readonly limits: TrendLimits = TREND_LIMITS,
  ) {
    this.members = new TrackTable(limits.members, () => new Track());
    this.services = new TrackTable(limits.services, () => new Track());
    this.groups = new TrackTable(limits.groups, () => new GroupTrack());
  }

  /** A message of the live view. `memberOf` looks into the view, which has already applied the message. */
  noteMessage(message: WatchMessage, memberOf: MemberOf, nowMs: number): void {
    this.advance(nowMs);
    if (message.kind === 'pulse') for (const pulse of message.pulses) this.notePulse(pulse, memberOf(pulse.nodeId));
    if (message.kind !== 'member') return;
    const { from, update, updateFacts, member } = message;
    const { nodeId, service, status: to, reason, reasonFacts } = member;
    this.events.push({ atMs: nowMs, service, facts: { nodeId, from, to, reason, reasonFacts, update, updateFacts } });
    if (this.events.length <= this.limits.events) return;
    this.events.shift();
    this.eventsDropped += 1;
  }

  /** The totals of all members that the proxy knows. What was added since the last call counts for this step. */
  noteCounts(counts: readonly RequestCounts[], nowMs: number): void {
    this.advance(nowMs);
    const before = this.totals;
    this.totals = new Map();
    for (const { nodeId, incarnation, service, answered, errors, unreachable, broken, silent, latencyMs } of counts) {
      const unanswered = unreachable + broken + silent;
      const now = { incarnation, requests: answered + unanswered, failed: errors + unanswered };
      if (now.requests === 0) continue;
      this.totals.set(nodeId, now);
      const last = before.get(nodeId) ?? { incarnation, requests: 0, failed: 0 };
      // Just after a restart, the totals of several threads may still include the old process.
      if (last.incarnation !== incarnation || now.requests <= last.requests) continue;
      const requests = now.requests - last.requests;
      const failed = Math.min(requests, Math.max(0, now.failed - last.failed));
      for (const track of [this.members.open(nodeId, this.step), this.services.open(service, this.step)]) {
        track?.note('requests', requests);
        track?.note('failedRequests', failed);
        // Without good answers the router's estimate decays, which would look like a fast member.
        if (failed < requests && latencyMs > 0) track?.note('latencyMs', latencyMs);
      }
    }
  }

  noteGroups(groups: readonly ConsumerGroup[], memberOf: MemberOf, nowMs: number): void {
    this.advance(nowMs);
    for (const group of groups) {
      const key = groupKeyOf(group.group, group.kafka);
      this.groups.open(key, this.step)?.note(group, nowMs);
      for (const nodeId of group.members) {
        this.members.get(nodeId)?.consumesIn(key);
        this.services.get(memberOf(nodeId)?.service ?? '')?.consumesIn(key);
      }
    }
  }

  /** A subject that is not known has no series. */
  read(subject: Subject, nowMs: number, nowUnixMs: number): Trends {
    const lastStep = stepAt(nowMs);
    const firstStep = Math.max(stepAt(this.startedMs), lastStep - STEPS + 1);
    // In whole seconds, so that two answers give a step the same time.
    const offsetMs = Math.round((nowUnixMs - nowMs) / 1000) * 1000;
    const period: Period = { firstStep, lastStep, toUnixMs: (ms) => Math.round(ms + offsetMs) };
    const frame = {
      fromUnixMs: period.toUnixMs(firstStep * STEP_MS),
      stepMs: STEP_MS,
      steps: lastStep - firstStep + 1,
    };
    if (subject.kind === 'group') return { ...frame, ...this.readGroup(subject.name, subject.kafka, period) };
    const { kind, name } = subject;
    const table = kind === 'member' ? this.members : this.services;
    const track = table.get(name);
    return {
      ...frame,
      isOverLimit: track === undefined && table.isFull(),
      ...track?.read(period),
      groups: (track?.groupKeys ?? [])
        .flatMap((key) => this.groups.get(key) ?? [])
        // While its Kafka is not watched, as after a change of leader, a group is known without that Kafka's name.
        .filter((one, _, all) => one.kafka !== null || !all.some((other) => other !== one && other.group === one.group))
        .toSorted((one, other) => Number(one.trouble === null) - Number(other.trouble === null))
        .map((group) => group.read(period)),
      events: this.eventsOf(({ service, facts }) => name === (kind === 'member' ? facts.nodeId : service), period),
    };
  }

  usage(): TrendUsage {
    const { members, services, groups, events } = this;
    return {
      members: { kept: members.size, dropped: members.refused },
      services: { kept: services.size, dropped: services.refused },
      groups: { kept: groups.size, dropped: groups.refused },
      events: { kept: events.length, dropped: this.eventsDropped },
    };
  }

  private notePulse({ nodeId, healthScore, vitals }: Pulse, member: ReturnType<MemberOf>): void {
    if (member === null || member.status === 'DOWN' || member.status === 'LEFT') return;
    // A member that has not been seen yet is shown with a score of 0, which is no reading.
    if (healthScore === 0 && vitals === null && member.checked === undefined) return;
    // The vitals of a suspected member are those of its last heartbeat.
    const hasErrorRate = vitals !== null && vitals.unmeasured?.errors !== true && member.status !== 'SUSPECT';
    for (const track of [this.members.open(nodeId, this.step), this.services.open(member.service, this.step)]) {
      track?.note('score', healthScore);
      if (hasErrorRate) track?.note('errorRate', vitals.errorRate);
    }
  }

  private readGroup(
    name: string,
    kafka: string | null,
    period: Period,
  ): Pick<Trends, 'isOverLimit' | 'groups' | 'events'> {
    const [track] = [...this.groups.all()]
      .filter((one) => one.group === name && (kafka === null || one.kafka === kafka))
      .toSorted(
        (one, other) => other.notedStep - one.notedStep || Number(other.kafka === null) - Number(one.kafka === null),
      );
    if (track === undefined) return { isOverLimit: this.groups.isFull(), groups: [], events: [] };
    const key = groupKeyOf(track.group, track.kafka);
    const isOfGroup = ({ facts }: KeptEvent): boolean =>
      this.members.get(facts.nodeId)?.groupKeys.includes(key) === true;
    return { isOverLimit: false, groups: [track.read(period)], events: this.eventsOf(isOfGroup, period) };
  }

  private eventsOf(isWanted: (event: KeptEvent) => boolean, { firstStep, toUnixMs }: Period): TrendEvent[] {
    return this.events
      .filter((event) => event.atMs >= firstStep * STEP_MS && isWanted(event))
      .slice(-ANSWER_EVENTS_MAX)
      .map(({ atMs, facts }) => ({ atUnixMs: toUnixMs(atMs), ...facts }));
  }

  /** Forgets what is older than an hour, once in each step. */
  private advance(nowMs: number): void {
    const step = stepAt(nowMs);
    if (step <= this.step) return;
    this.step = step;
    for (const table of [this.members, this.services, this.groups]) table.expire(step);
    this.events.splice(0, this.events.findLastIndex(({ atMs }) => stepAt(atMs) <= step - STEPS) + 1);
  }
}
