/**
 * The facts about every node that follow from its heartbeats and from answered probes: rhythm, health, losses, and what
 * the node says of itself. Reads no clock, and judges nothing. What was agreed is in `membership`.
 */
import { type CheckReading, NO_READING } from '@muster/checks';
import type { Beat, MemberRecord, MemberStatus, Pulse } from '@muster/contracts';
import { type DetectorConfig, DetectorSet, type Reading } from '@muster/failure-detector';
import { HealthTracker, type Readings, type Rhythm, type ScoreConfig } from '@muster/health-score';
import { isGone, type Member, type Profile } from '@muster/membership';
import {
  ALL_RECEIVED,
  countLost,
  countMissing,
  countOutages,
  isUnsteadyNow,
  probationAfter,
  receivedTogether,
  streakOf,
  withNewer,
  withOlder,
} from './beat-history.js';
import { observationOfChecks, vitalsOf } from './checked.js';
import { isRelayed } from './entry-points.js';
import { faultIn } from './fault.js';
import type { Now } from './input.js';
import { isExcusable } from './last-contact.js';
import type { NewestBeat } from './newest-beats.js';
import { isKillExpected, isSameProfile, type NodeFacts, profileOf, stateOf, type WritableFacts } from './node-facts.js';
import {
  ANSWERS_WITHOUT_BEATS_MS,
  BEAT_UNDERWAY_MS,
  FIRST_BEAT_MS,
  LOSSY_LOSSES,
  LOSSY_PATH_OUTAGES,
  PROBATION_LOSSY_PATH,
  PROBATION_MS_MAX,
  NO_CONTACT_MS_MAX,
  WIDESPREAD_NODES_MIN,
  WIDESPREAD_ZONE_SHARE,
} from './policy.js';
import {
  areAllUnanswered,
  areMostlyUnanswered,
  isRecoveryUnproven,
  NO_PROBES,
  type ProbeOutcome,
  withProbe,
} from './probe-history.js';
import type { Observation } from './observation.js';

export interface NodeTableOptions {
  readonly detector: DetectorConfig;
  readonly score: ScoreConfig;
  /** The heartbeat interval assumed for members not seen since our start. Milliseconds. */
  readonly intervalMs: number;
  /** See `ObserverOptions`. */
  readonly partitionOf?: ((nodeId: string) => number | null) | undefined;
}

/** A pulse with the time of the last heartbeat as a number. Wall time, milliseconds since 1970. */
export type ObservedPulse = Omit<Pulse, 'lastHeartbeatTime' | 'next'> & { readonly lastBeatUnixMs: number };

const NO_RHYTHM: Rhythm = { suspicion: 1, irregularity: 0 };
const STEADY: Rhythm = { suspicion: 0, irregularity: 0 };

export class NodeTable {
  private readonly nodes = new Map<string, WritableFacts>();
  readonly detectors: DetectorSet;
  private lossyCount = 0;
  private readonly zones = new Map<string, { all: number; lossy: number }>();

  constructor(private readonly options: NodeTableOptions) {
    this.detectors = new DetectorSet(options.detector);
  }

  /** Adds a member that is only known from the agreed state: it gets a full deadline for its first heartbeat. */
  adopt(member: Member, now: Now): void {
    const { record } = member;
    const { nodeId, status } = record;
    // The wall clock may have jumped, so the time already waited is clamped to the admission period.
    const waitedMs = Math.min(Math.max(0, now.unixMs - record.changedAtUnixMs), member.admission.periodMs);
    const node = this.begin(record, stateOf(status), status === 'DEGRADED' ? 'DEGRADED' : 'HEALTHY', now);
    node.seq = member.seq;
    node.fault = record.failing === undefined ? null : faultIn(record.failing);
    node.lastBeatUnixMs = record.changedAtUnixMs;
    node.joiningSinceMs = now.ms - waitedMs;
    if (status === 'SUSPECT') node.suspectedAtMs = now.ms;
    if (record.checked !== undefined) {
      node.reading = NO_READING;
      this.detectors.forget(nodeId);
    } else if (!isGone(status)) this.detectors.watch(nodeId, { intervalMs: this.options.intervalMs, nowMs: now.ms });
  }

  /** Takes the reading of a checked member. `member` is its agreed state. */
  takeReading(node: WritableFacts, reading: CheckReading, member: Member, now: Now): void {
    const answers = reading.contact === 'answers';
    node.reading = reading;
    node.seq = Math.max(node.seq, member.seq) + (answers ? 1 : 0);
    node.vitals = vitalsOf(reading);
    if (answers) node.lastBeatUnixMs = now.unixMs;
  }

  /** Takes the address and tags of a node. */
  describe(node: WritableFacts, profile: Profile): void {
    if (isSameProfile(node.profile, profile)) return;
    this.count(node, -1);
    node.profile = profileOf(profile);
    this.count(node, 1);
    node.isProfileAgreed = false;
  }

  /** Takes the newest heartbeat of one node that arrived in a batch; null when it is not new. */
  takeBeat(
    { beat, count: arrivedCount, came = receivedTogether(arrivedCount) }: NewestBeat,
    partition: number | null,
    now: Now,
  ): { readonly node: WritableFacts; readonly isNew: boolean; readonly wasSeen: boolean } | null {
    const { nodeId } = beat;
    const before = this.nodes.get(nodeId);
    if (before !== undefined && beat.incarnation < before.incarnation) return null;
    if (before?.incarnation === beat.incarnation && beat.seq <= before.seq) {
      before.received = withOlder(before.received, before.seq - beat.seq);
      return null;
    }
    const isNew = before === undefined || before.incarnation !== beat.incarnation;
    const node = isNew ? this.begin(beat, beat.state, 'HEALTHY', now) : before;
    const wasWatched = !isNew && this.detectors.has(nodeId);
    if (!wasWatched) this.detectors.watch(nodeId, { intervalMs: beat.intervalMs, nowMs: now.ms });
    // Some may be duplicates from another path, so the count is capped by the number sent.
    node.joiningBeats += isNew ? arrivedCount : Math.min(arrivedCount, beat.seq - node.seq);
    this.noteReceived(node, beat, came, now.ms);
    node.seq = beat.seq;
    node.state = beat.state;
    node.hasIgnoredStop ||= beat.hasIgnoredStop === true;
    if (isNew && before !== undefined && isKillExpected(before)) node.killedIncarnation = before.incarnation;
    this.describe(node, beat);
    const wasSeen = node.vitals !== null;
    node.vitals = beat.vitals;
    node.lastBeatUnixMs = now.unixMs;
    node.aliveAtMs = now.ms;
    node.excuses = 0;
    if (node.hungUpAtMs !== null && now.ms > node.hungUpAtMs + BEAT_UNDERWAY_MS) node.hungUpAtMs = null;
    node.answeringSinceMs = Infinity;
    node.mainLagMs = beat.mainLagMs;
    node.mainLagAtMs = now.ms;
    if (partition === null) node.directAtMs = now.ms;
    else [node.partition, node.isOnBus] = [partition, true];
    this.detectors.heartbeat(nodeId, beat, arrivedCount, now.ms, partition ?? undefined);
    // Through the bus, a delay concerns everybody: the bus is behind, or we are.
    node.isDelayed = partition === null && this.detectors.underwayMs(nodeId) > beat.intervalMs;
    return { node, isNew: !wasWatched, wasSeen };
  }

  /** Updates the score from a heartbeat, once its results and the node's fault have been taken. */
  readHealth(node: WritableFacts, beat: Readings, nowMs: number): void {
    const { health, results, fault } = node;
    const { vitals, mainLagMs } = beat;
    const errorRate = fault?.cause === 'errors' ? 1 : (results?.errorRate ?? vitals.errorRate);
    health.readSpeed(fault?.cause !== 'slow');
    const readings = errorRate === vitals.errorRate ? beat : { vitals: { ...vitals, errorRate }, mainLagMs };
    health.read(readings, this.rhythm(node, nowMs), nowMs);
  }

  /** A probe sent at `requestedAtMs` was answered by this process. Its silence ends, although heartbeats may be missing. */
  probeAnswered(nodeId: string, requestedAtMs: number, mainLagMs: number): void {
    const node = this.nodes.get(nodeId);
    if (node === undefined) return;
    node.isProbeable = true;
    node.aliveAtMs = Math.max(node.aliveAtMs, requestedAtMs);
    node.excuses = 0;
    if (requestedAtMs >= (node.hungUpAtMs ?? Infinity)) node.hungUpAtMs = null;
    if (requestedAtMs >= node.mainLagAtMs) {
      node.mainLagMs = mainLagMs;
      node.mainLagAtMs = requestedAtMs;
    }
    const wasLate = this.detectors.isLate(nodeId, requestedAtMs);
    const before = this.detectors.stage(nodeId, requestedAtMs);
    this.detectors.answered(nodeId, requestedAtMs);
    if (!wasLate) return;
    const wasSilent = before === 'overdue' || before === 'silent';
    node.answeringSinceMs = wasSilent ? requestedAtMs : Math.min(node.answeringSinceMs, requestedAtMs);
  }

  exitReported(nodeId: string, incarnation: number): void {
    const node = this.nodes.get(nodeId);
    if (node?.incarnation === incarnation) node.hasReportedExit = true;
  }

  /** A new status was agreed on. It changes nothing if it is about an older process of the node. */
  statusAgreed({ nodeId, incarnation, status: to }: MemberRecord, from: MemberStatus | null, nowMs: number): void {
    const node = this.nodes.get(nodeId);
    if (node?.incarnation !== incarnation) return;
    node.suspectedAtMs = to === 'SUSPECT' ? nowMs : Infinity;
    if (to === 'SUSPECT' && this.hasLossyPath(node, nowMs))
      node.probationBeats = Math.max(node.probationBeats, PROBATION_LOSSY_PATH);
    if (to === 'SUSPECT' || to === 'DOWN') node.steadySinceMs = nowMs;
    if (to === 'LEFT') this.detectors.forget(nodeId);
    if (to !== 'JOINING') return;
    // After a suspicion or a DOWN, earlier heartbeats do not count for joining.
    if (from === 'SUSPECT' || from === 'DOWN') node.joiningBeats = 1;
    node.joiningSinceMs = nowMs;
  }

  /**
   * See `DetectorSet.excuse`. Time that was not observed does not count for joining, steadiness or suspicion either.
   */
  excuse(nowMs: number, unobservedMs: number, graceFromMs: number, partition?: number): void {
    const except = new Set<string>();
    for (const node of this.nodes.values()) {
      if (partition !== undefined && node.partition !== partition && node.partition !== -1) {
        // The detector knows only the partition through which it has had a heartbeat.
        if (!node.isOnBus) except.add(node.nodeId);
        continue;
      }
      if (!isExcusable(node, unobservedMs)) {
        except.add(node.nodeId);
        continue;
      }
      if (partition === undefined || node.partition === partition) node.excuses += 1;
      node.joiningSinceMs = Math.min(nowMs, node.joiningSinceMs + unobservedMs);
      node.steadySinceMs = Math.min(nowMs, node.steadySinceMs + unobservedMs);
      node.lastFindingAtMs = Math.min(nowMs, node.lastFindingAtMs + unobservedMs);
      if (node.suspectedAtMs !== Infinity) node.suspectedAtMs = Math.min(nowMs, node.suspectedAtMs + unobservedMs);
    }
    this.detectors.excuse(nowMs, unobservedMs, graceFromMs, partition, except);
  }

  /** Forgets silent nodes that never became members, because nobody else removes them. Returns their ids. */
  forgetStrangers(isKept: (nodeId: string) => boolean, nowMs: number): string[] {
    const gone: string[] = [];
    for (const nodeId of this.nodes.keys()) {
      const stage = this.detectors.stage(nodeId, nowMs) ?? 'silent';
      if (!isKept(nodeId) && (stage === 'overdue' || stage === 'silent')) gone.push(nodeId);
    }
    for (const nodeId of gone) this.forget(nodeId);
    return gone;
  }

  forget(nodeId: string): void {
    this.drop(nodeId);
    this.detectors.forget(nodeId);
  }

  /** Whether its heartbeats come on time, whatever its agreed status is. */
  isBeating(nodeId: string, nowMs: number): boolean {
    return (this.nodes.get(nodeId)?.vitals ?? null) !== null && this.detectors.stage(nodeId, nowMs) === 'alive';
  }

  get(nodeId: string): WritableFacts | undefined {
    return this.nodes.get(nodeId);
  }

  all(): IterableIterator<WritableFacts> {
    return this.nodes.values();
  }

  observation(node: NodeFacts, nowMs: number): Observation {
    const { nodeId } = node;
    const reading = this.detectors.reading(nodeId, nowMs);
    const isAnsweringOnly = reading === null || (reading.stage === 'alive' && reading.isBeatLate);
    const observation: Observation = {
      nodeId,
      incarnation: node.incarnation,
      seq: node.seq,
      state: node.state,
      profile: node.profile,
      stage: reading?.stage ?? 'silent',
      silenceMs: reading?.silenceMs ?? 0,
      phi: reading?.phi ?? 0,
      isBeatLate: reading?.isBeatLate ?? true,
      joiningBeats: node.joiningBeats,
      joiningMs: nowMs - node.joiningSinceMs,
      steadyMs: nowMs - node.steadySinceMs,
      grade: node.health.grade,
      score: node.health.score,
      unserved: node.unserved,
      fault: node.fault,
      isAnsweringOnly: isAnsweringOnly && reading !== null,
      isKillExpected: isKillExpected(node),
      hasHungUp: node.hungUpAtMs !== null,
      killedIncarnation: node.killedIncarnation,
    };
    return node.reading === null ? observation : { ...observation, ...observationOfChecks(node, node.reading, nowMs) };
  }

  /**
   * Lowers the score of a node that answers probes and sends no heartbeats. Complete silence has its own status, and a
   * node that just returned will send one in a moment.
   */
  gradeRhythm(node: WritableFacts, nowMs: number): void {
    const reading = this.detectors.reading(node.nodeId, nowMs);
    const waitMs = node.vitals === null ? FIRST_BEAT_MS : ANSWERS_WITHOUT_BEATS_MS;
    if (reading?.stage === 'alive' && reading.isBeatOverdue && nowMs - node.answeringSinceMs >= waitMs)
      node.health.readRhythm(this.rhythmOf(reading));
  }

  /** A node's reading for people; the score reflects the silence up to now. */
  pulse(nodeId: string, nowMs: number): ObservedPulse | null {
    const node = this.nodes.get(nodeId);
    if (node === undefined) return null;
    const reading = this.detectors.reading(nodeId, nowMs);
    const { score, terms, gate } = node.health.shown(
      reading === null ? this.rhythm(node, nowMs) : this.rhythmOf(reading),
    );
    return {
      nodeId,
      incarnation: node.incarnation,
      healthScore: score,
      healthTerms: terms,
      phiScore: Math.round((reading?.phi ?? 0) * 1000) / 1000,
      lastBeatUnixMs: node.lastBeatUnixMs,
      vitals: node.vitals,
      healthGate: gate,
      isUnknown: this.isUnknown(node, nowMs),
    };
  }

  /** Whether the node is shown as "not known": a coordinator that kept up would have suspected it by now. */
  isUnknown({ nodeId, aliveAtMs }: NodeFacts, nowMs: number): boolean {
    const noContactMs = nowMs - aliveAtMs;
    return noContactMs > NO_CONTACT_MS_MAX && noContactMs > (this.detectors.rhythm(nodeId)?.suspectAfterMs ?? Infinity);
  }

  /** Whether so many nodes lose heartbeats, of all or of that zone, that the fault is ours or the network's. */
  isLossWidespread(fraction: number, zone: string): boolean {
    if (this.lossyCount < WIDESPREAD_NODES_MIN) return false;
    if (this.lossyCount > fraction * this.nodes.size) return true;
    const { all, lossy } = this.zones.get(zone) ?? { all: 0, lossy: 0 };
    return lossy >= WIDESPREAD_NODES_MIN && lossy > WIDESPREAD_ZONE_SHARE * all;
  }

  /** A probe of it was answered, or not. */
  probeReturned(node: WritableFacts, outcome: ProbeOutcome, nowMs: number): void {
    node.probeHistory = withProbe(node.probeHistory, outcome, nowMs);
  }

  /** Its heartbeats are lost repeatedly, and hardly a probe is answered: it exists, and the path to it is bad. */
  hasLossyPath(node: NodeFacts, nowMs: number): boolean {
    // If no probe was ever answered, a firewall may drop them all.
    if (!node.isProbeable || !areMostlyUnanswered(node.probeHistory, nowMs)) return false;
    // A late heartbeat is missing too, although no later one has shown that yet.
    const outages = countOutages(
      this.detectors.isLate(node.nodeId, nowMs) ? withNewer(node.received, 1, 0) : node.received,
    );
    return outages >= LOSSY_PATH_OUTAGES || (outages > 0 && areAllUnanswered(node.probeHistory));
  }

  /** Whether there was no finding against it for so long that probation ends. */
  isProbationOver(node: NodeFacts, nowMs: number): boolean {
    return nowMs - node.lastFindingAtMs >= PROBATION_MS_MAX;
  }

  /** Whether a suspect has not yet shown enough since its last outage to be trusted. */
  isOnProbation(node: NodeFacts, nowMs: number): boolean {
    if (node.answeringSinceMs !== Infinity)
      return isRecoveryUnproven(node.probeHistory, nowMs - node.answeringSinceMs, nowMs);
    return (
      node.probationBeats > 0 || node.isDelayed || (node.isProbeable && areMostlyUnanswered(node.probeHistory, nowMs))
    );
  }

  get size(): number {
    return this.nodes.size;
  }

  private drop(nodeId: string): void {
    const node = this.nodes.get(nodeId);
    if (node !== undefined) this.count(node, -1);
    this.nodes.delete(nodeId);
  }

  /** Adds a node to the counts, or takes it out before its zone or its losses change. */
  private count({ profile: { zone }, isLossy }: NodeFacts, by: 1 | -1): void {
    const { all, lossy } = this.zones.get(zone) ?? { all: 0, lossy: 0 };
    if (isLossy) this.lossyCount += by;
    if (all + by === 0) this.zones.delete(zone);
    else this.zones.set(zone, { all: all + by, lossy: isLossy ? lossy + by : lossy });
  }

  private begin(
    about: Beat | MemberRecord,
    state: Beat['state'],
    grade: 'HEALTHY' | 'DEGRADED',
    now: Now,
  ): WritableFacts {
    const node: WritableFacts = {
      nodeId: about.nodeId,
      incarnation: about.incarnation,
      health: new HealthTracker(this.options.score, grade),
      seq: 0,
      state,
      hasIgnoredStop: false,
      hasReportedExit: false,
      killedIncarnation: null,
      profile: profileOf(about),
      isProfileAgreed: false,
      vitals: null,
      received: ALL_RECEIVED,
      isLossy: false,
      isUnsteady: false,
      probationBeats: 0,
      probeHistory: NO_PROBES,
      isDelayed: false,
      lastBeatUnixMs: now.unixMs,
      aliveAtMs: now.ms,
      excuses: 0,
      hungUpAtMs: null,
      clockOffsetMs: NaN,
      joiningBeats: 0,
      joiningSinceMs: now.ms,
      steadySinceMs: now.ms,
      lastFindingAtMs: now.ms,
      stallCountsFromMs: -Infinity,
      unreachedBy: [],
      unserved: null,
      results: null,
      fault: null,
      suspectedAtMs: Infinity,
      mainLagMs: 0,
      mainLagAtMs: -Infinity,
      // Without this, the silence of a member that was never seen would need proof that every partition works.
      partition: this.options.partitionOf?.(about.nodeId) ?? -1,
      isOnBus: false,
      directAtMs: -Infinity,
      hadLane: false,
      answeringSinceMs: Infinity,
      isProbeable: false,
      hasAnsweredUs: false,
      crashedSeq: 0,
      reading: null,
    };
    this.drop(about.nodeId);
    this.nodes.set(about.nodeId, node);
    this.count(node, 1);
    return node;
  }

  /**
   * Updates which heartbeats were lost. Before the first one of a process, none can have been. Those that a proxy has lost
   * do not count, because they say nothing about the member.
   */
  private noteReceived(node: WritableFacts, beat: Beat, together: number, nowMs: number): void {
    const { seq, intervalMs } = beat;
    const sent = isRelayed(beat) ? 1 : seq - node.seq;
    const isFirst = node.vitals === null;
    if (!isFirst) {
      node.received = withNewer(node.received, sent, together);
      if (sent > 1)
        node.probationBeats = Math.max(node.probationBeats, probationAfter(countLost(sent, together), intervalMs));
      if (node.probationBeats > 0 && streakOf(node.received) >= node.probationBeats) node.probationBeats = 0;
    }
    node.isUnsteady = isUnsteadyNow(node.received, node.isUnsteady);
    const isLossy = node.isUnsteady || countMissing(node.received) >= LOSSY_LOSSES;
    if (isLossy !== node.isLossy) {
      this.count(node, -1);
      node.isLossy = isLossy;
      this.count(node, 1);
    }
    const stage = this.detectors.stage(node.nodeId, nowMs);
    // This also counts while it is DOWN: a node that is away again and again is not steady.
    const wasSilent = stage === 'overdue' || stage === 'silent';
    if ((node.received & 2) === 0 || wasSilent) node.steadySinceMs = nowMs;
    if (wasSilent) node.lastFindingAtMs = nowMs;
  }

  private rhythm({ nodeId, reading: checked }: NodeFacts, nowMs: number): Rhythm {
    if (checked !== null) return STEADY;
    const reading = this.detectors.reading(nodeId, nowMs);
    return reading === null ? NO_RHYTHM : this.rhythmOf(reading);
  }

  private rhythmOf({ phi, irregularity }: Reading): Rhythm {
    return { suspicion: phi / this.options.detector.phiThreshold, irregularity };
  }
}
