/**
 * Everything that one coordinator knows of the nodes, and the only part that writes it: heartbeats, probes, lanes and
 * agreed changes go in here. It also decides whom to probe next. `findings.ts` judges the facts, and only reads them
 * (`known-facts.ts`).
 */
import type { CheckReading } from '@muster/checks';
import type { ProbeResult } from '@muster/contracts';
import { type Change, isGone, type Member, type Profile } from '@muster/membership';
import { DuplicateIds } from './duplicate-ids.js';
import type { Effect } from './effect.js';
import { doubtAboutEntry } from './entry-points.js';
import { ForgottenProcesses } from './forgotten-processes.js';
import { reachAfter, type Survey } from './gossip-evidence.js';
import type { Lane, Now, ObserverInput } from './input.js';
import type { Investigation } from './investigation.js';
import { Investigations } from './investigations.js';
import { Lanes } from './lanes.js';
import { isFromBeforeHangUp, MajorityContact } from './last-contact.js';
import type { NewestBeat } from './newest-beats.js';
import type { NodeFacts } from './node-facts.js';
import { NodeTable } from './node-table.js';
import {
  ABSENCE_INTERVALS,
  ABSENCE_MS_MIN,
  CLOSED_LANE_MS,
  CONFIRM_INTERVALS,
  CONFIRM_MS_MIN,
  CRASH_BATCH_MS_MAX,
  CRASH_BATCH_MS_MIN,
  DEAF_MS,
  INVESTIGATIONS_BEHIND_MAX,
  OPINION_MS_MAX,
  PROBER_LATE_MS_MAX,
  NO_CONTACT_MS_MAX,
  NO_CONTACT_PROBE_MS,
} from './policy.js';
import { ProbePlan } from './probe-plan.js';
import { Reception } from './reception.js';
import type { ObserverOptions } from './rules.js';
import { Serving } from './serving.js';

type Probed = Extract<ObserverInput, { kind: 'probed' }>;

/** Time that was not observed. Partition null: all of it. */
export interface Unobserved {
  readonly partition: number | null;
  readonly unobservedMs: number;
}

export class Facts {
  readonly nodes: NodeTable;
  readonly reception: Reception;
  readonly majority: MajorityContact;
  readonly plan: ProbePlan;
  readonly investigations = new Investigations();
  readonly duplicateIds = new DuplicateIds();
  private readonly forgotten = new ForgottenProcesses();
  private readonly lanes = new Lanes();
  private readonly serving: Serving;
  private resumedAtMs = -Infinity;
  /** When anything at all reached us: heartbeats, or answers of any kind. */
  private lastReceivedAtMs = -Infinity;
  private readonly witnessProfile = (nodeId: string): Profile | null =>
    this.isTrusted(nodeId) ? (this.nodes.get(nodeId)?.profile ?? null) : null;

  constructor(
    private readonly options: ObserverOptions,
    now: Now,
  ) {
    const { nodeId, intervalMs, rules } = options;
    this.nodes = new NodeTable(options);
    this.serving = new Serving(this.nodes, options.membership, (by) => this.isTrusted(by));
    this.reception = new Reception(intervalMs, this.nodes, this.lanes, now.ms);
    this.majority = new MajorityContact(options.membership, this.nodes);
    this.plan = new ProbePlan(nodeId, rules.probeTimeLimitMs);
    this.adoptMembers(now);
  }

  // ---- Input ----

  /**
   * Adds members that only the agreed state knows, because they joined before our start or reached only other
   * coordinators.
   */
  adoptMembers(now: Now): void {
    for (const member of this.options.membership.all()) {
      const { nodeId, incarnation, status } = member.record;
      const known = this.nodes.get(nodeId);
      if (known?.incarnation === incarnation && known.seq < member.seq && this.nodes.detectors.isLate(nodeId, now.ms)) {
        // Another coordinator received a later heartbeat. A verdict with our lower sequence number would be rejected.
        known.seq = member.seq;
        this.restartSuspicion(nodeId, now.ms);
      }
      if ((known?.incarnation ?? -1) >= incarnation) continue;
      this.nodes.adopt(member, now);
      if (!isGone(status)) this.plan.introduce(nodeId);
    }
  }

  /** Takes the reading of a checked member; null if it is about another process than the agreed one. */
  takeReading(nodeId: string, incarnation: number, reading: CheckReading, now: Now): NodeFacts | null {
    const member = this.options.membership.member(nodeId);
    if (member?.record.incarnation !== incarnation) return null;
    if ((this.nodes.get(nodeId)?.incarnation ?? -1) < incarnation) this.nodes.adopt(member, now);
    const node = this.nodes.get(nodeId);
    if (node?.incarnation !== incarnation) return null;
    this.nodes.takeReading(node, reading, member, now);
    return this.reviewChecked(member, now.ms);
  }

  /** Adds what others know of a checked member to its latest reading; null if there is none. */
  reviewChecked({ record, seq }: Member, nowMs: number): NodeFacts | null {
    const node = this.nodes.get(record.nodeId);
    if (node?.incarnation !== record.incarnation || node.reading === null || node.vitals === null) return null;
    node.seq = Math.max(node.seq, seq);
    this.nodes.describe(node, record);
    this.serving.update(node, node.vitals, nowMs);
    this.nodes.readHealth(node, { vitals: node.vitals, mainLagMs: 0 }, nowMs);
    return node;
  }

  /** To be called at every step. Returns the time in which this process did not run, after excusing it. */
  noteStep(nowMs: number): Unobserved | null {
    const awayMs = this.reception.selfCheck.noteStep(nowMs);
    if (awayMs === 0) return null;
    this.resumedAtMs = nowMs;
    this.reception.backlog.note('stalls', awayMs, nowMs);
    this.excuse(nowMs, awayMs);
    // Probes that were under way are inconclusive, so new ones begin at once.
    for (const investigation of this.investigations.all().values())
      if (investigation.probeAtMs !== Infinity) investigation.probeAtMs = nowMs;
    this.investigations.noLaterThan(nowMs);
    return { partition: null, unobservedMs: awayMs };
  }

  /** Takes a heartbeat; null when it is not new. */
  takeBeat(
    newest: NewestBeat,
    partition: number | null,
    now: Now,
  ): { readonly node: NodeFacts; readonly isNew: boolean } | null {
    const { nodeId } = this.options;
    const { beat } = newest;
    if (beat.nodeId === nodeId && partition !== null && beat.incarnation === this.nodes.get(nodeId)?.incarnation) {
      this.reception.selfCheck.canary(partition, beat.sentMonoMs, now.ms);
      this.lastReceivedAtMs = now.ms;
    }
    const before = partition === null ? undefined : this.nodes.get(beat.nodeId);
    if (before !== undefined && isFromBeforeHangUp(before, beat, now.ms)) return null;
    const taken = this.nodes.takeBeat(newest, partition, now);
    if (taken === null) return null;
    const delayMs = Math.max(this.nodes.detectors.underwayMs(beat.nodeId), this.reception.selfCheck.lagMs(partition));
    taken.node.clockOffsetMs = now.ms - delayMs - beat.sentMonoMs;
    if (partition === null) this.reception.entryPoints.heard(taken.node, now.ms);
    this.serving.takeBeat(taken.node, beat, taken.wasSeen, now.ms);
    this.nodes.readHealth(taken.node, beat, now.ms);
    if (nodeId !== beat.nodeId) this.lastReceivedAtMs = now.ms;
    if (taken.isNew && beat.nodeId === nodeId) this.reception.selfCheck.clockRestarted();
    if (this.investigations.size > 0) this.signOfLife(beat.nodeId, now.ms);
    return taken;
  }

  /** New heartbeats in a batch prove that its path works. */
  pathProven(lane: Lane, partition: number | null, nowMs: number, ageMs: number): Unobserved | null {
    const gaps = this.reception.pathProven(lane, partition, nowMs, ageMs);
    if (gaps !== null) this.excuse(nowMs, gaps.unobservedMs, gaps.partition);
    return gaps;
  }

  /** While the bus is away, checks whether direct lanes replace it. When they begin to, excuses what was not observed. */
  checkLanes(nowMs: number): readonly Unobserved[] {
    const gaps = this.reception.checkLanes(nowMs);
    for (const { partition, unobservedMs } of gaps) this.excuse(nowMs, unobservedMs, partition);
    return gaps;
  }

  /** A direct lane was opened or closed. Probes the node at once if its last lane was closed. */
  laneChanged(nodeId: string, incarnation: number, is: 'open' | 'closed', nowMs: number): Effect[] {
    if (is === 'open') {
      this.lanes.opened(nodeId, incarnation);
      this.plan.witnesses.opened(nodeId);
      // A process that connects again lives, so the closed lane needs no more probes.
      const [node, investigation] = [this.nodes.get(nodeId), this.investigations.get(nodeId)];
      if (node?.incarnation !== incarnation) return [];
      node.hungUpAtMs = null;
      if (investigation?.laneClosedAtMs) this.investigations.close(nodeId);
      return [];
    }
    if (!this.lanes.closed(nodeId, incarnation)) return [];
    this.plan.witnesses.closed(nodeId);
    const node = this.nodes.get(nodeId);
    if (node?.incarnation !== incarnation) return [];
    node.hadLane = true;
    if (node.isProbeable) node.hungUpAtMs = nowMs;
    if (node.state === 'left' || !this.isWatched(nodeId)) return [];
    const investigation = this.investigations.begin(nodeId, incarnation, nowMs);
    investigation.laneClosedAtMs = nowMs;
    investigation.wasClosedWhileBehind = this.mayBeUnread(node, nowMs) && nowMs - node.aliveAtMs < NO_CONTACT_MS_MAX;
    investigation.isOurDelay = false;
    if (investigation.probeAtMs !== Infinity) investigation.probeAtMs = nowMs;
    this.investigations.noLaterThan(nowMs);
    return this.plan.probeNow({ node, investigation }, this.witnessProfile, nowMs);
  }

  /** Takes the result of a probe. Returns false when it says nothing about the present process. */
  takeProbe(input: Probed, nowMs: number): boolean {
    const { nodeId, by, result, mainLagMs } = input;
    this.plan.done(nodeId, by);
    const investigation = this.investigations.get(nodeId);
    const node = this.nodes.get(nodeId);
    const isOwn = by === this.options.nodeId;
    if (isOwn && result !== null && result !== 'silent') this.lastReceivedAtMs = nowMs;
    // A prober that stood still, or received nothing, sees silence everywhere. Other results are true all the same.
    const isDeaf = isOwn && this.lastReceivedAtMs < input.requestedAtMs - DEAF_MS;
    const wasAway = input.lateMs > PROBER_LATE_MS_MAX || isDeaf || (isOwn && input.requestedAtMs < this.resumedAtMs);
    const isDoubtful = wasAway && (result === 'silent' || result === 'accepted');
    const opinion = isDoubtful && !(isOwn && this.isSeconded(input, nowMs)) ? null : result;
    if (investigation !== undefined && isOwn) this.planNextProbe(investigation, opinion, nowMs);
    // If we were stalled meanwhile, the answer may be waiting unread.
    if (!isOwn && result === null && input.requestedAtMs >= this.resumedAtMs) investigation?.unanswered(by, nowMs);
    if (node?.incarnation !== input.incarnation || opinion === null) return false;
    if (opinion === 'answered' || (opinion === 'silent' && (isOwn || this.isTrusted(by))))
      this.nodes.probeReturned(
        node,
        { isAnswered: opinion === 'answered', isNewSilence: investigation?.isFirstProbe() === true },
        nowMs,
      );
    if (opinion === 'answered') {
      this.nodes.probeAnswered(nodeId, input.requestedAtMs, mainLagMs);
      node.hasAnsweredUs ||= isOwn;
      investigation?.signOfLife();
    }
    investigation?.addReport({ by, result: opinion, atMs: nowMs, mainLagMs });
    return true;
  }

  /** Takes the result of a survey, unless there has been a sign of life since the probe that caused it. */
  takeSurvey(survey: Survey, nowMs: number): void {
    const investigation = this.investigations.get(survey.nodeId);
    if (investigation?.incarnation !== survey.incarnation) return;
    if (investigation.opinion(this.options.nodeId)?.result !== 'silent') return;
    investigation.gossipReach = reachAfter(investigation.gossipReach, survey, (by) => this.isTrusted(by), nowMs);
  }

  /** A change was agreed on. */
  changed(change: Change, nowMs: number): void {
    switch (change.kind) {
      case 'removed': {
        const node = this.nodes.get(change.nodeId);
        if (node !== undefined) this.forgotten.add(node, nowMs);
        return this.forget(change.nodeId);
      }
      case 'transition': {
        const { nodeId, incarnation, status } = change.member;
        const node = this.nodes.get(nodeId);
        if (node !== undefined) node.isProfileAgreed = false;
        if (node?.incarnation === incarnation && node.reading !== null)
          // Only an answer after the verdict counts against it.
          node.seq = this.options.membership.member(nodeId)?.seq ?? node.seq;
        else if (node?.incarnation === incarnation && status === 'DOWN')
          node.crashedSeq = change.failure === 'crashed' ? node.seq : 0;
        this.nodes.statusAgreed(change.member, change.from, nowMs);
        if (status === 'JOINING') this.plan.introduce(nodeId);
        return;
      }
      case 'updated': {
        const node = this.nodes.get(change.member.nodeId);
        if (node !== undefined) node.isProfileAgreed = false;
        // Answers from the time in which its address was taken must not bring a checked member back.
        if (node !== undefined && node.reading !== null && change.member.status === 'DOWN')
          node.seq = this.options.membership.member(node.nodeId)?.seq ?? node.seq;
        return;
      }
      case 'brake':
        // Members that the brake protected get a full deadline: they may be about to return with the others.
        if (change.step === 'released') for (const nodeId of change.brake.nodeIds) this.restartSuspicion(nodeId, nowMs);
    }
  }

  forget(nodeId: string): void {
    this.serving.forget(nodeId);
    this.nodes.forget(nodeId);
    this.investigations.close(nodeId);
    this.plan.forget(nodeId);
    this.duplicateIds.forget(nodeId);
  }

  // ---- Findings that later findings depend on ----

  /** Updates the score of a node that answers probes without sending heartbeats, if we would receive them. */
  gradeSilence(nodeId: string, nowMs: number): void {
    const node = this.nodes.get(nodeId);
    if (node === undefined || node.answeringSinceMs === Infinity || doubtAboutEntry(node, this, nowMs) !== '') return;
    if (this.reception.wouldReceive(node, node.answeringSinceMs, nowMs)) this.nodes.gradeRhythm(node, nowMs);
  }

  /** There is a finding against the node now, so it is not steady. */
  markUnsteady(nodeId: string, nowMs: number): void {
    const node = this.nodes.get(nodeId);
    if (node !== undefined) [node.steadySinceMs, node.lastFindingAtMs] = [nowMs, nowMs];
  }

  /** The node is well, and nothing is to be changed in the agreed record of that process. */
  profileAgreed(nodeId: string, isAgreed: boolean): void {
    const node = this.nodes.get(nodeId);
    if (node !== undefined) node.isProfileAgreed = isAgreed;
  }

  /** Notes whether a node is proved to be gone, and since when. */
  setProvenGone(nodeId: string, isProven: boolean, nowMs: number): void {
    const investigation = this.investigations.get(nodeId);
    if (investigation !== undefined)
      investigation.provenGoneAtMs = isProven ? (investigation.provenGoneAtMs ?? nowMs) : null;
  }

  /** A node was judged. Notes when time alone may change the result. */
  reviewed({ nodeId, suspectedAtMs }: NodeFacts, nowMs: number): void {
    const investigation = this.investigations.get(nodeId);
    if (investigation === undefined) return;
    let nextMs = this.nodes.detectors.deadlineMs(nodeId, nowMs) ?? Infinity;
    const consider = (atMs: number): void => {
      if (atMs > nowMs && atMs < nextMs) nextMs = atMs;
    };
    const { provenGoneAtMs, laneClosedAtMs } = investigation;
    if (provenGoneAtMs !== null) {
      const sinceMs = Math.max(provenGoneAtMs, laneClosedAtMs ?? 0);
      consider(sinceMs + CRASH_BATCH_MS_MIN);
      consider(sinceMs + CRASH_BATCH_MS_MAX);
    }
    if (suspectedAtMs !== Infinity) {
      consider(suspectedAtMs + this.confirmMs(nodeId));
      consider(this.plan.awaitedUntilMs(nodeId, investigation));
    }
    this.investigations.reviewed(investigation, nextMs, nowMs);
  }

  // ---- Probes ----

  /** Begins and ends investigations by what is late now. Returns the nodes that must be judged. */
  updateInvestigations(nowMs: number): NodeFacts[] {
    for (const nodeId of this.plan.expire(nowMs)) {
      const investigation = this.investigations.get(nodeId);
      if (investigation !== undefined) this.planNextProbe(investigation, null, nowMs);
    }
    const { detectors } = this.nodes;
    const late = detectors.late(nowMs);
    for (const [nodeId, investigation] of this.investigations.all()) {
      const { laneClosedAtMs, incarnation, probes } = investigation;
      const node = this.nodes.get(nodeId);
      const isLaneClosed = laneClosedAtMs !== null && nowMs - laneClosedAtMs < CLOSED_LANE_MS;
      const isOpen = isLaneClosed || detectors.isLate(nodeId, nowMs);
      if (!isOpen || !this.isWatched(nodeId) || node?.incarnation !== incarnation) this.investigations.close(nodeId);
      else
        investigation.isOurDelay =
          laneClosedAtMs === null && (probes[0]?.result ?? 'answered') === 'answered' && this.mayBeUnread(node, nowMs);
    }
    let passedOver = 0;
    for (const nodeId of late) {
      const node = this.investigations.has(nodeId) ? undefined : this.nodes.get(nodeId);
      if (node === undefined) continue;
      if (this.reception.isBehind(node, nowMs) && !this.isWorthInvestigatingBehind(node, nowMs)) passedOver += 1;
      else if (this.isWatched(nodeId))
        this.investigations.begin(nodeId, node.incarnation, nowMs).isOurDelay = this.mayBeUnread(node, nowMs);
    }
    return this.investigations.startReview(nowMs, passedOver).flatMap((nodeId) => this.nodes.get(nodeId) ?? []);
  }

  /** Probes that are due. */
  dueProbes(nowMs: number): Effect[] {
    const candidates = [];
    for (const [nodeId, investigation] of this.investigations.all()) {
      if (investigation.probeAtMs > nowMs) continue;
      const node = this.nodes.get(nodeId);
      if (node === undefined) continue;
      // Probing everybody whose heartbeats we have not read yet would put us further behind.
      const isUrgent = investigation.laneClosedAtMs !== null || nowMs - node.aliveAtMs >= NO_CONTACT_PROBE_MS;
      if (isUrgent || !this.reception.isBehind(node, nowMs)) candidates.push({ node, investigation });
    }
    return this.plan.probeDue(candidates, this.witnessProfile, nowMs);
  }

  /** Probes that had to wait, as far as there is room for them now. */
  waitingProbes(nowMs: number): Effect[] {
    return this.plan.probeWaiting(this.witnessProfile, nowMs);
  }

  /** First probes of new members, and checks of entry points. */
  routineProbes(nowMs: number): Effect[] {
    const watched = (nodeId: string) => (this.isWatched(nodeId) ? this.nodes.get(nodeId) : undefined);
    const late = [...this.investigations.all().keys()].flatMap((nodeId) => watched(nodeId) ?? []);
    return [...this.plan.firstProbes(watched, nowMs), ...this.reception.entryPoints.dueChecks(late, nowMs)];
  }

  // ---- Read-only queries ----

  /** When the next review is due; null when time alone changes nothing. */
  nextReviewMs(nowMs: number): number | null {
    const nextMs = this.investigations.nextMs(this.nodes.detectors.nextDeadlineMs(nowMs) ?? Infinity, nowMs);
    return nextMs === Infinity ? null : nextMs;
  }

  /** How long a suspicion must last before silence is confirmed. Milliseconds. */
  confirmMs(nodeId: string): number {
    return Math.max(CONFIRM_INTERVALS * (this.nodes.detectors.rhythm(nodeId)?.intervalMs ?? 0), CONFIRM_MS_MIN);
  }

  /** Whether the member counts as a witness: it is in service, and nothing speaks against it. */
  isTrusted(nodeId: string): boolean {
    if (this.investigations.get(nodeId)?.isOurDelay === false) return false;
    const status = this.options.membership.member(nodeId)?.record.status;
    return status === 'HEALTHY' || status === 'DEGRADED' || status === 'JOINING';
  }

  /** Whether this process's member was forgotten, and the heartbeats received since may predate that. */
  mayHaveEnded(node: NodeFacts, nowMs: number): boolean {
    if (this.options.membership.member(node.nodeId) !== undefined) return false;
    return this.forgotten.mayHaveEnded(node, this.nodes.detectors.rhythm(node.nodeId)?.intervalMs ?? 0, nowMs);
  }

  /** Whether heartbeat loss is so widespread, in the cluster or the zone, that this node is not at fault. */
  isLossShared({ profile }: NodeFacts): boolean {
    return this.nodes.isLossWidespread(this.options.rules.brakeFraction, profile.zone);
  }

  laneOf(nodeId: string): 'open' | 'closed' | 'none' {
    if (this.lanes.has(nodeId)) return 'open';
    return this.nodes.get(nodeId)?.hadLane === true ? 'closed' : 'none';
  }

  // ---- Private ----

  /** A suspect gets a full deadline, and the confirming time, from now on; its stall counts from now on, too. */
  private restartSuspicion(nodeId: string, nowMs: number): void {
    const node = this.nodes.get(nodeId);
    if (node === undefined) return;
    node.stallCountsFromMs = nowMs;
    if (node.suspectedAtMs !== Infinity)
      node.suspectedAtMs = nowMs + (this.nodes.detectors.rhythm(nodeId)?.suspectAfterMs ?? 0);
  }

  /**
   * While we are behind with reading, only a node past its deadline is worth an investigation. Once hundreds are open,
   * it must also have missed a heartbeat that we would have read: we need the time to catch up.
   */
  private isWorthInvestigatingBehind(node: NodeFacts, nowMs: number): boolean {
    const { detectors } = this.nodes;
    if (detectors.stage(node.nodeId, nowMs) === 'late') return false;
    if (this.investigations.size < INVESTIGATIONS_BEHIND_MAX) return true;
    if (this.majority.isSilentAlone(node, nowMs)) return true;
    return this.reception.wouldReceive(node, detectors.missedAtMs(node.nodeId), nowMs);
  }

  /** Whether its missing heartbeat may be waiting in the bus. */
  private mayBeUnread(node: NodeFacts, nowMs: number): boolean {
    const dueAtMs = this.nodes.detectors.missedAtMs(node.nodeId);
    return this.reception.isBehind(node, nowMs) && !this.reception.wouldReceive(node, dueAtMs, nowMs);
  }

  /** Whether a witness has just had the same result. A coordinator that always runs late gets no better one. */
  private isSeconded({ nodeId, result, by }: Probed, nowMs: number): boolean {
    const witnesses = result && this.investigations.get(nodeId)?.witnessesOf(result, by, nowMs - OPINION_MS_MAX);
    return witnesses?.some((witness) => this.isTrusted(witness)) === true;
  }

  private isWatched(nodeId: string): boolean {
    const member = this.options.membership.member(nodeId);
    if (member === undefined || member.registration !== undefined) return false;
    return !isGone(member.record.status) && nodeId !== this.options.nodeId;
  }

  private planNextProbe(investigation: Investigation, result: ProbeResult | null, nowMs: number): void {
    this.plan.planNext(investigation, result, nowMs);
    this.investigations.noLaterThan(investigation.probeAtMs);
  }

  private signOfLife(nodeId: string, nowMs: number): void {
    const investigation = this.investigations.get(nodeId);
    if (investigation === undefined) return;
    const { laneClosedAtMs } = investigation;
    if (laneClosedAtMs === null || investigation.incarnation !== this.nodes.get(nodeId)?.incarnation) {
      this.investigations.close(nodeId);
      return;
    }
    // That heartbeat may have been sent before the lane was closed, so the node is probed again.
    investigation.signOfLife();
    investigation.laneClosedAtMs = laneClosedAtMs;
    if (investigation.probeAtMs !== Infinity) investigation.probeAtMs = nowMs;
    this.investigations.noLaterThan(nowMs);
  }

  private excuse(nowMs: number, unobservedMs: number, partition?: number): void {
    const absenceMs = Math.max(ABSENCE_INTERVALS * this.options.intervalMs, ABSENCE_MS_MIN);
    this.nodes.excuse(nowMs, unobservedMs, absenceMs, partition);
  }
}
