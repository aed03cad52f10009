/**
 * Judges the partitions of one group by what brokers know. A partition is stuck when a record has waited in it for longer
 * than the group's own habits explain: how often it commits, how long it has taken before, and how much it has in hand.
 */
import type { ConsumerGroup, ConsumerVerdict, ConsumptionState, GroupPartition } from '@muster/contracts';
import { formatCount, formatPartition, formatVerdict, formatVerdictCause } from '@muster/wording';
import { BATCH_MS_MAX, StallTolerance, RECOVERY_MS } from '../stall-tolerance.js';
import { RANK, REASONS_MAX } from '../states.js';
import { type Doubt, PartitionTrack } from './partition-track.js';
import type { GroupReading, Owner, PartitionReading, Recognise } from './reading.js';

export const POLL_OUTSIDE_MS = 5000;
/** Reached at the fourth poll after records were first seen to wait. */
const STILL_MS_MIN = 18_000;
/** Until a group has shown how often it commits, it may be one that does so once a minute. */
const UNKNOWN_RHYTHM_MS = 150_000;
/** For a partition whose owner is busy with others, and for a rebalance. */
const TURN_MS_MAX = 2 * BATCH_MS_MAX;
/** Where records may not be read, a log that keeps growing is taken to hold some. */
const GROWTHS_MIN = 3;

const NO_OPINION = {
  rebalancing: 'the group is rebalancing',
  moving: 'it is being moved to another member',
  'newer-protocol': 'the brokers list the group, but describe it neither as a classic one nor as one of KIP-848',
  share: 'it is a share group, which Muster does not judge',
  streams: 'it is a streams group, which Muster does not judge',
  unlisted: 'the brokers no longer list it: it was deleted, or moves to another broker',
  refused: 'the brokers refuse to tell: allow Describe on the group and its topics',
  unavailable: 'the broker in charge does not answer',
  gone: 'the topic no longer exists',
  uncommitted: 'no committed offset is visible: the group keeps offsets elsewhere, or has finished no record yet',
  unread: 'the offsets that wait may be transaction markers: allow Read on the topic to find out',
  new: 'records wait, and no commit was seen yet',
} as const;

export class GroupJudge {
  /** To be resolved before the next poll. */
  doubts: Doubt[] = [];
  private readonly topics = new Map<string, PartitionTrack[]>();
  private tracks: PartitionTrack[] = [];
  private known = new Map<string, ReturnType<Recognise>>();
  private readonly tolerance = new StallTolerance(STILL_MS_MIN);
  private phase: GroupReading['phase'] = 'settled';
  private phaseSinceMs = 0;
  private commitGapMs = Infinity;
  private recordsPerMs = 0;
  private graceUntilMs = -Infinity;
  private nowMs = 0;

  constructor(readonly group: string) {}

  /** `nowMs` is observed time: it never jumps. */
  take({ phase, partitions }: Omit<GroupReading, 'group'>, nowMs: number, recognise: Recognise): void {
    this.nowMs = nowMs;
    if (phase !== this.phase) this.phaseSinceMs = nowMs;
    this.phase = phase;
    this.doubts = [];
    if (this.isBlind || partitions.some(({ log }) => log === 'unavailable')) this.graceUntilMs = nowMs + RECOVERY_MS;
    if (this.isBlind) return;
    const isExcused = phase !== 'settled' || nowMs < this.graceUntilMs;
    if (isExcused) for (const track of this.tracks) if (!track.isStuck) track.restart();
    this.follow(partitions);
    this.known = new Map();
    for (const [memberId, tracks] of Map.groupBy(this.tracks, ({ reading }) => reading.owner?.memberId)) {
      if (memberId === undefined) continue;
      const member = recognise(this.group, tracks[0]!.reading.owner!);
      this.known.set(memberId, member);
      if (!isExcused) this.judgeOwner(tracks, member?.says ?? null);
    }
  }

  /** Members of the cluster that hold a stuck partition, each with the verdict. */
  blamed(): Map<string, ConsumerVerdict> {
    const verdicts = new Map<string, ConsumerVerdict>();
    for (const track of this.isBlind ? [] : this.tracks) {
      const nodeId = track.isStuck ? this.memberOf(track.reading.owner)?.nodeId : undefined;
      if (nodeId === undefined || verdicts.has(nodeId)) continue;
      const standstill = this.standstill(track, track.stillMs(this.nowMs));
      const { committed, awaited } = track.reading;
      verdicts.set(
        nodeId,
        awaited === undefined
          ? { kind: 'uncommitted', ...standstill, offset: committed ?? -1 }
          : { kind: 'not-releasing', ...standstill },
      );
    }
    return verdicts;
  }

  partitions(): GroupPartition[] {
    return this.tracks.map((track) => {
      const { topic, partition, committed, log, owner } = track.reading;
      const [state, detail] = this.stateOf(track);
      const isKnown = !this.isBlind && committed !== null && typeof log !== 'string';
      return {
        topic,
        partition,
        state,
        detail,
        lagRecords: isKnown ? track.lag : null,
        lagSeconds: isKnown ? Math.round(track.lagMs(this.nowMs) / 1000) : null,
        offset: committed,
        owner: owner && { clientId: owner.clientId, host: owner.host, nodeId: this.memberOf(owner)?.nodeId ?? null },
      };
    });
  }

  summary(): Omit<ConsumerGroup, 'kafka'> {
    const partitions = this.partitions();
    const measured = partitions.filter(({ lagRecords }) => lagRecords !== null);
    const worst = partitions.reduce((a, b) => (a && RANK[a.state] <= RANK[b.state] ? a : b), partitions[0]);
    const detail = worst?.detail ?? NO_OPINION[this.phase === 'settled' ? 'uncommitted' : this.phase];
    const stuck = partitions.filter(({ state }) => state === 'stuck');
    return {
      group: this.group,
      state: worst?.state ?? 'unknown',
      detail:
        worst === undefined || worst.state === 'unknown' || detail === ''
          ? detail
          : `${formatPartition(worst)}: ${detail}`,
      lagRecords: measured.length === 0 ? null : measured.reduce((sum, it) => sum + (it.lagRecords ?? 0), 0),
      lagSeconds: measured.length === 0 ? null : measured.reduce((most, it) => Math.max(most, it.lagSeconds ?? 0), 0),
      stuckPartitions: stuck.length,
      ...(stuck.length === 0 ? {} : { reasons: this.reasons() }),
      members: [...new Set([...this.known.values()].flatMap((member) => member?.nodeId ?? []))],
      topics: [...new Set(partitions.map(({ topic }) => topic))].toSorted(),
    };
  }

  private get isBlind(): boolean {
    return this.phase === 'unavailable' || this.phase === 'refused' || this.phase === 'unlisted';
  }

  private get limitMs(): number {
    return Math.max(this.tolerance.limitMs, Math.min(UNKNOWN_RHYTHM_MS, 2.5 * this.commitGapMs));
  }

  private memberOf(owner: Owner | null): ReturnType<Recognise> {
    return (owner && this.known.get(owner.memberId)) ?? null;
  }

  private follow(partitions: readonly PartitionReading[]): void {
    let waitedMs = -1;
    const before = this.tracks;
    this.tracks = partitions.map((given) => {
      let ofTopic = this.topics.get(given.topic);
      if (ofTopic === undefined) this.topics.set(given.topic, (ofTopic = []));
      const track = (ofTopic[given.partition] ??= new PartitionTrack(given));
      const reading = withHolder(given, track.reading.owner);
      // A wait that ends because another consumer took over must not be learnt as normal for the group.
      const isSameOwner = track.reading.owner?.memberId === reading.owner?.memberId;
      const step = track.take(reading, this.nowMs);
      if (step === null) return track;
      if (isSameOwner) waitedMs = Math.max(waitedMs, step.waitedMs);
      this.commitGapMs = Math.min(this.commitGapMs, step.gapMs);
      this.recordsPerMs = Math.max(this.recordsPerMs, step.recordsPerMs);
      return track;
    });
    if (waitedMs >= 0) this.tolerance.learn(waitedMs, this.nowMs);
    if (before.every(({ seenAtMs }) => seenAtMs === this.nowMs)) return;
    const present = new Set(partitions.map(({ topic }) => topic));
    for (const topic of this.topics.keys()) if (!present.has(topic)) this.topics.delete(topic);
  }

  private judgeOwner(tracks: readonly PartitionTrack[], says: string | null): void {
    // Its agent knows what brokers cannot: the consumer stands still on purpose.
    if (says === 'paused' || says === 'waiting') return tracks.forEach((track) => track.restart());
    const { nowMs } = this;
    const movedAtMs = tracks.reduce((latest, track) => Math.max(latest, track.movedAtMs), -Infinity);
    const batch = tracks.reduce((most, track) => Math.max(most, track.inHand(movedAtMs, nowMs)), 0);
    if (batch === 0) return;
    // A rate measured in whole polls may be twice the true one. The batch includes what arrived during one more poll.
    const batchMs = (2.2 * batch) / this.recordsPerMs - POLL_OUTSIDE_MS;
    const limitMs = Math.max(this.limitMs, Math.min(BATCH_MS_MAX, batchMs));
    const isBusy = says === 'working' || says === 'flowing' || nowMs - movedAtMs < limitMs;
    for (const track of tracks) {
      const stillMs = track.stillMs(nowMs);
      if (track.proof === 'none' && stillMs > this.limitMs / 2) this.doubts.push(track);
      const isProven = track.proof === 'record' || (track.proof === 'refused' && track.growths >= GROWTHS_MIN);
      if (isProven && stillMs >= (isBusy ? Math.max(limitMs, TURN_MS_MAX) : limitMs)) track.isStuck = true;
    }
  }

  private standstill({ topic, partition, lag }: PartitionTrack, stillMs: number) {
    return { group: this.group, topic, partition, stillMs: Math.round(stillMs), waiting: lag };
  }

  /** Null unless the partition is stuck. It stays so when the group expels its owner, until it moves or another takes it. */
  private verdictOn(track: PartitionTrack): ConsumerVerdict | null {
    const { owner, awaited } = track.reading;
    if (track.isStuck) {
      const kind = awaited === undefined || owner === null ? 'partition-still' : 'partition-withheld';
      return { kind, ...this.standstill(track, track.stillMs(this.nowMs)) };
    }
    const forMs = this.nowMs - Math.max(this.phaseSinceMs, track.movedAtMs);
    const isEndless = this.phase === 'rebalancing' && awaited === undefined && forMs > TURN_MS_MAX && track.lag > 1;
    return isEndless ? { kind: 'rebalancing', ...this.standstill(track, forMs) } : null;
  }

  /** The first stuck partition of each owner. */
  private reasons(): NonNullable<ConsumerGroup['reasons']> {
    const byOwner = new Map<string | null, NonNullable<ConsumerGroup['reasons']>[number]>();
    for (const track of this.tracks) {
      const { owner } = track.reading;
      const nodeId = this.memberOf(owner)?.nodeId ?? null;
      const key = owner && (nodeId ?? `${owner.clientId} ${owner.host}`);
      const verdict = !byOwner.has(key) && this.stateOf(track)[0] === 'stuck' ? this.verdictOn(track) : null;
      if (verdict !== null) byOwner.set(key, { nodeId, reason: formatVerdict(verdict), reasonFacts: verdict });
    }
    return [...byOwner.values()].slice(0, REASONS_MAX);
  }

  private stateOf(track: PartitionTrack): readonly [ConsumptionState, string] {
    const { nowMs, phase } = this;
    const { log, committed, owner, awaited } = track.reading;
    if (phase !== 'settled' && phase !== 'rebalancing') return ['unknown', NO_OPINION[phase]];
    if (typeof log === 'string') return ['unknown', NO_OPINION[log]];
    if (committed === null) return ['unknown', NO_OPINION.uncommitted];
    const verdict = this.verdictOn(track);
    if (verdict !== null) return ['stuck', formatVerdictCause(verdict)];
    if (awaited !== undefined) return ['unknown', NO_OPINION.moving];
    if (phase === 'rebalancing') return ['unknown', NO_OPINION[phase]];
    const notice = track.recentNotice(nowMs);
    if (notice !== null) return notice;
    if (track.lag <= 1) return [track.flowState(nowMs), ''];
    if (nowMs - track.movedAtMs >= this.limitMs) {
      if (owner === null)
        return ['unowned', `nobody holds it, and ${formatCount(track.lag, 'record waits', 'records wait')}`];
      if (this.memberOf(owner)?.says === 'paused') return ['paused', ''];
      if (track.proof === 'refused') return ['unknown', NO_OPINION.unread];
    }
    return track.movedAtMs === -Infinity ? ['unknown', NO_OPINION.new] : [track.flowState(nowMs), ''];
  }
}

/** Brokers show no owner for a partition that its owner was told to give up, and still holds. */
const withHolder = (reading: PartitionReading, before: Owner | null): PartitionReading =>
  reading.owner === null && before !== null && reading.awaited?.includes(before.memberId) === true
    ? { ...reading, owner: before }
    : reading;
