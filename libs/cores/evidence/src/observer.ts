/**
 * One coordinator's part in detection, as a state machine: it records facts, judges them, and proposes commands.
 *
 * Inputs come with their time, and effects are returned as data. It reads no clock, sends nothing and holds no timer. The
 * agreed state is read from `membership`, and only changes through proposals.
 */
import { isListed, type KnownNode } from '@muster/checks';
import type { Beat, Why } from '@muster/contracts';
import { type Change, isGone, makeRoom, type SingleCommand } from '@muster/membership';
import { assess, type Assessment, hasMarks } from './assess.js';
import type { Backlog } from './backlog.js';
import { BrakeControl } from './brake-control.js';
import { isExpired } from './checked.js';
import { waitsForMoreCrashes } from './crash-batch.js';
import type { Proposal } from './decide.js';
import { duplicateReason } from './duplicate-ids.js';
import type { Effect, Note } from './effect.js';
import type { EntryPointOutage } from './entry-points.js';
import { Facts, type Unobserved } from './facts.js';
import { isSameFault } from './fault.js';
import { findingOf } from './findings.js';
import type { Now, ObserverInput, Role } from './input.js';
import { type Next, nextOf } from './next.js';
import type { NodeFacts } from './node-facts.js';
import type { ObservedPulse } from './node-table.js';
import { ADOPT_EVERY_MS, MAIN_LOOP_STALL_MS, REAP_EVERY_MS } from './policy.js';
import { Proposals } from './proposals.js';
import { reapReason } from './reap-reason.js';
import { Refusals } from './refusals.js';
import type { ObserverOptions } from './rules.js';
import { AWAITED, type Finding, FOLLOWS, type Observation, type Withheld } from './observation.js';
import { Verdicts } from './verdicts.js';
import { weaknessOf } from './weakness.js';
import { shownOf, whyOf } from './why.js';

const NOTHING: readonly Effect[] = [];

export class Observer {
  private readonly facts: Facts;
  private readonly proposals = new Proposals();
  private readonly brakes: BrakeControl;
  private readonly refusals = new Refusals();
  private readonly verdicts: Verdicts;
  private readonly withheld = new Map<string, Withheld>();
  private role: Role = { isLeader: false, term: 0 };
  private armedAtMs: number | null = null;
  private reapedAtMs: number;
  private adoptedAtMs: number;
  private effects: Effect[] = [];

  constructor(
    private readonly options: ObserverOptions,
    now: Now,
  ) {
    this.facts = new Facts(options, now);
    this.brakes = new BrakeControl(options, this.facts, this.proposals);
    this.verdicts = new Verdicts((nodeId, at) => {
      const node = this.facts.nodes.get(nodeId);
      return node === undefined ? null : shownOf(node, this.facts, options, at);
    });
    this.reapedAtMs = now.ms;
    this.adoptedAtMs = now.ms;
  }

  /** Takes one input. The effects are to be performed in their order. */
  step(input: ObserverInput, now: Now): readonly Effect[] {
    this.noteUnobserved(this.facts.noteStep(now.ms));
    const needsArming = this.take(input, now);
    this.flush(now);
    if (needsArming) this.arm(now.ms);
    if (this.effects.length === 0) return NOTHING;
    const { effects } = this;
    this.effects = [];
    return effects;
  }

  /**
   * The commands of a proposal that still hold, with the latest knowledge. They are to be appended in its place. A newer
   * heartbeat vetoes a verdict.
   */
  stillHolds(ticket: number, now: Now): readonly SingleCommand[] {
    const pending = this.proposals.get(ticket);
    if (pending === undefined) return [];
    this.brakes.changed();
    pending.appended = pending.commands.flatMap((command) => this.renewed(command, now) ?? []);
    return pending.appended;
  }

  // ---- Read-only queries ----

  /** Whether a heartbeat is newer than everything that is known of its node. */
  isNewBeat(beat: { readonly nodeId: string; readonly incarnation: number; readonly seq: number }): boolean {
    const node = this.facts.nodes.get(beat.nodeId);
    return (
      node === undefined ||
      beat.incarnation > node.incarnation ||
      (beat.incarnation === node.incarnation && beat.seq > node.seq)
    );
  }

  pulse(nodeId: string, nowMs: number): ObservedPulse | null {
    return this.facts.nodes.pulse(nodeId, nowMs);
  }

  /** What a member becomes if nothing changes; null if time alone changes nothing. */
  next(nodeId: string, now: Now): Next | null {
    const node = this.facts.nodes.get(nodeId);
    return node === undefined ? null : nextOf(node, this.facts, this.options, now);
  }

  sharedIds(nowMs: number): Record<string, string> {
    return this.facts.duplicateIds.listLive(nowMs);
  }

  /** The evidence behind a member's state; null if it is no member. */
  why(nodeId: string, now: Now): Why | null {
    const own = { lastVerdict: this.verdicts.get(nodeId), withheld: this.withheld.get(nodeId) };
    return whyOf(nodeId, this.facts, this.options, own, now);
  }

  /** Why this coordinator does not trust its own view; empty if it does. */
  doubtReason(nowMs: number): string {
    return this.facts.reception.selfCheck.reason(nowMs);
  }

  /** Null unless this coordinator has been behind for long. */
  backlog(nowMs: number): Backlog | null {
    return this.facts.reception.backlog.at(nowMs);
  }

  entryPointOutages(nowMs: number): EntryPointOutage[] {
    return this.facts.reception.entryPoints.outages(nowMs);
  }

  /** Highest known incarnation of a node; null if the node is unknown. */
  incarnation(nodeId: string): number | null {
    return this.facts.nodes.get(nodeId)?.incarnation ?? null;
  }

  /** The latest beat that is known of a node. */
  latest(nodeId: string): KnownNode['latestBeat'] {
    return this.facts.nodes.get(nodeId);
  }

  /**
   * The vitals of the node's latest beat; null if that is of another incarnation. Unlike `pulse`, it computes no score.
   */
  vitals(nodeId: string, incarnation: number): NodeFacts['vitals'] {
    const node = this.facts.nodes.get(nodeId);
    return node?.incarnation === incarnation ? node.vitals : null;
  }

  /** Known nodes. Count. */
  get size(): number {
    return this.facts.nodes.size;
  }

  /** Members under investigation, and probes under way. Counts. */
  get load(): { readonly questions: number; readonly probesUnderway: number } {
    return { questions: this.facts.investigations.size, probesUnderway: this.facts.plan.underway };
  }

  // ---- Input ----

  /** Returns whether a deadline may be nearer than before. */
  private take(input: ObserverInput, now: Now): boolean {
    switch (input.kind) {
      case 'beats':
        return this.beats(input, now);
      case 'tick':
        this.tick(now);
        return true;
      case 'alarm':
        this.armedAtMs = null;
        this.review(now);
        return true;
      case 'probed':
        this.probed(input, now);
        return true;
      case 'checked': {
        const node = this.facts.takeReading(input.nodeId, input.incarnation, input.reading, now);
        if (node !== null && !this.isAsAgreed(node)) this.consider(node, now);
        return false;
      }
      case 'surveyed':
        this.facts.takeSurvey(input, now.ms);
        return false;
      case 'lane':
        this.effects.push(...this.facts.laneChanged(input.nodeId, input.incarnation, input.is, now.ms));
        return true;
      case 'entry-checked':
        this.facts.reception.entryPoints.checked(input.url, input.hasPassed, now.ms);
        return false;
      case 'exit':
        this.facts.nodes.exitReported(input.nodeId, input.incarnation);
        return false;
      case 'bus':
        this.facts.reception.setBus(input.isUp);
        return false;
      case 'changes':
        this.brakes.changed();
        for (const change of input.changes) this.changed(change, now);
        return true;
      case 'settled':
        this.settled(input, now);
        return true;
      case 'role':
        this.role = { isLeader: input.isLeader, term: input.term };
        this.refusals.clear();
        this.adoptMembers(now);
        this.considerDepartures(now);
        return true;
    }
  }

  private beats(input: Extract<ObserverInput, { kind: 'beats' }>, now: Now): boolean {
    let needsArming = false;
    let hasChanges = false;
    let ageMs = Infinity;
    for (const newest of input.beats) {
      const { beat } = newest;
      const taken = this.facts.takeBeat(newest, input.partition, now);
      if (taken === null) {
        this.olderProcessBeat(beat, input.partition, now);
        continue;
      }
      if (beat.nodeId !== this.options.nodeId || input.lane === 'bus') hasChanges = true;
      ageMs = Math.min(ageMs, this.facts.nodes.detectors.underwayMs(beat.nodeId));
      needsArming ||= taken.isNew || this.facts.investigations.has(beat.nodeId);
      if (!this.isAsAgreed(taken.node)) this.consider(taken.node, now);
    }
    // Our own heartbeat is known already when it comes through the bus, and proves the partition all the same.
    const hasCanary = input.lane === 'bus' && this.facts.reception.hasCanaryNow(input.partition, now.ms);
    if (hasChanges || hasCanary)
      this.noteUnobserved(this.facts.pathProven(input.lane, input.partition, now.ms, hasCanary ? 0 : ageMs));
    return needsArming;
  }

  /**
   * A heartbeat of a process that a newer one has replaced. If both run, that is logged, and written to the history as an
   * update of the member, which all releases understand.
   */
  private olderProcessBeat(beat: Beat, partition: number | null, now: Now): void {
    const { nodeId } = beat;
    const { duplicateIds, nodes } = this.facts;
    const node = nodes.get(nodeId);
    if (node === undefined || beat.incarnation >= node.incarnation) return;
    duplicateIds.olderBeat(beat, node, partition, now);
    const duplicate = duplicateIds.toReport(nodeId, now.ms);
    // While another command about the node is on its way, the next heartbeat repeats this.
    if (duplicate === null || this.proposals.isPending(nodeId) || this.proposals.isDrafted(nodeId)) return;
    duplicateIds.reported(nodeId, now.ms);
    this.note({ kind: 'doubled', nodeId, detail: duplicate.detail });
    const record = this.options.membership.member(nodeId)?.record;
    const isMember = record !== undefined && record.incarnation === node.incarnation && !isGone(record.status);
    if (this.role.isLeader && isMember)
      this.proposals.add(
        this.command(node, { kind: 'describe', profile: node.profile, reason: duplicateReason(duplicate) }, now),
      );
  }

  /** Fast path for nearly every heartbeat: the member is well, and the agreed state says so. */
  private isAsAgreed(node: NodeFacts): boolean {
    if (node.state !== 'running' || node.mainLagMs >= MAIN_LOOP_STALL_MS || !node.isProfileAgreed) return false;
    if (node.reading !== null && node.reading.contact !== 'answers') return false;
    if (this.withheld.has(node.nodeId) || this.facts.investigations.has(node.nodeId)) return false;
    const { membership } = this.options;
    const record = membership.member(node.nodeId)?.record;
    if (record?.incarnation !== node.incarnation || record.status !== node.health.grade) return false;
    if (record.addressTakenBy !== undefined) return false;
    return isSameFault(record.failing ?? null, node.fault) || !hasMarks(membership);
  }

  private tick(now: Now): void {
    for (const unobserved of this.facts.checkLanes(now.ms)) this.noteUnobserved(unobserved);
    // The alarm finds late members. Those under investigation are reviewed at ticks as well.
    this.brakes.isGrowing = true;
    if (this.facts.investigations.isReviewedAtTick(now.ms)) this.review(now);
    if (now.ms - this.adoptedAtMs >= ADOPT_EVERY_MS) this.reviewChecked(now);
    this.brakes.isGrowing = false;
    this.effects.push(...this.facts.routineProbes(now.ms));
    if (this.role.isLeader) this.brakes.release(this.role, now);
    if (now.ms - this.adoptedAtMs >= ADOPT_EVERY_MS) this.adoptMembers(now);
    if (now.ms - this.reapedAtMs >= REAP_EVERY_MS) this.reap(now);
  }

  private review(now: Now): void {
    for (const node of this.facts.updateInvestigations(now.ms)) this.consider(node, now);
    this.effects.push(...this.facts.dueProbes(now.ms));
  }

  /** Time, and the reports of gateways, may change the state of a checked member between two checks. */
  private reviewChecked(now: Now): void {
    for (const member of this.options.membership.all()) {
      const node = member.registration === undefined ? null : this.facts.reviewChecked(member, now.ms);
      if (node === null) continue;
      const { nodeId } = node;
      if (!this.isAsAgreed(node)) this.consider(node, now);
      const isFree = !this.proposals.isPending(nodeId) && !this.proposals.isDrafted(nodeId);
      if (!this.role.isLeader || !isFree || !isExpired(member, now.unixMs)) continue;
      const reason = { kind: 'deregistered', cause: 'expiry' } as const;
      this.proposals.add({ kind: 'deregister', nodeId, reason, term: this.role.term, atUnixMs: now.unixMs });
    }
  }

  private probed(input: Extract<ObserverInput, { kind: 'probed' }>, now: Now): void {
    const { nodeId, by, result } = input;
    this.note({ kind: 'probed', nodeId, by, isOwn: by === this.options.nodeId, result });
    const node = this.facts.nodes.get(nodeId);
    if (this.facts.takeProbe(input, now.ms) && node !== undefined) this.consider(node, now);
    this.effects.push(...this.facts.waitingProbes(now.ms));
  }

  private changed(change: Change, now: Now): void {
    this.facts.changed(change, now.ms);
    if (change.kind === 'brake') this.refusals.clear();
    if (change.kind === 'updated' && change.member.addressTakenBy !== undefined) {
      const node = this.facts.nodes.get(change.member.nodeId);
      if (node !== undefined && node.reading !== null) this.consider(node, now);
    }
    if (change.kind === 'removed') {
      this.forget(change.nodeId);
      this.verdicts.forget(change.nodeId);
    }
  }

  private settled(input: Extract<ObserverInput, { kind: 'settled' }>, now: Now): void {
    const pending = this.proposals.close(input.ticket);
    if (pending === undefined) return;
    this.brakes.changed();
    if (input.outcome !== null)
      for (const note of this.verdicts.committed(pending, input.outcome, now)) this.note(note);
    this.verdicts.dropped(input.ticket);
    if (input.result === 'unavailable') return;
    // A rejected command is considered again later; after any other, the node may need the next one at once.
    const refused = this.verdicts.refused(pending, input.outcome);
    for (const command of pending.commands) {
      if (!('seq' in command)) continue;
      const { nodeId } = command;
      const refusal = refused.get(nodeId);
      if (refusal !== undefined) {
        this.refusals.refused(refusal.attempt, this.options.membership.member(nodeId), refusal.why, now.ms);
        continue;
      }
      if (input.result === 'applied') this.refusals.forget(nodeId);
      const node = this.facts.nodes.get(nodeId);
      if (node !== undefined) this.consider(node, now);
    }
  }

  private adoptMembers(now: Now): void {
    this.adoptedAtMs = now.ms;
    this.facts.adoptMembers(now);
  }

  /** A node that announced its end sends nothing more, so a new leader considers what it received as a follower. */
  private considerDepartures(now: Now): void {
    if (!this.role.isLeader) return;
    for (const node of this.facts.nodes.all()) if (node.state !== 'running') this.consider(node, now);
  }

  // ---- Judging and proposing ----

  /** Judges one node, and drafts the command that follows, unless one about it is on its way. */
  private consider(node: NodeFacts, now: Now): void {
    const { nodeId } = node;
    if (this.proposals.isPending(nodeId) || this.proposals.isDrafted(nodeId)) return;
    if (this.facts.mayHaveEnded(node, now.ms)) return;
    const { observation, finding } = this.judged(node, now);
    const isProvenGone = finding.kind === 'crashed' && node.reading === null;
    this.facts.setProvenGone(nodeId, isProvenGone, now.ms);
    this.facts.reviewed(node, now.ms);
    if (isProvenGone && waitsForMoreCrashes(this.facts, this.proposals, this.options.nodeId, now.ms)) return;
    const { proposal, withheld } = this.assessed(node, observation, finding, now);
    const held =
      proposal === null
        ? withheld
        : (this.brakes.holdsUp(node, proposal, this.role, now) ??
          this.leftToLeader(proposal) ??
          this.refusedLately(node, proposal, now));
    this.withhold(nodeId, held);
    if (proposal === null || held !== null || !this.role.isLeader) return;
    this.proposals.add(this.command(node, proposal, now));
  }

  private judged(node: NodeFacts, now: Now): { readonly observation: Observation; readonly finding: Finding } {
    this.facts.gradeSilence(node.nodeId, now.ms);
    const observation = this.facts.nodes.observation(node, now.ms);
    return { observation, finding: findingOf(node, observation, this.facts, this.options, now.ms) };
  }

  /** Also records what the finding means for later judgements. */
  private assessed(node: NodeFacts, observation: Observation, finding: Finding, now: Now): Assessment {
    const { membership } = this.options;
    if (finding.kind !== 'well') this.facts.markUnsteady(node.nodeId, now.ms);
    const assessment = assess({ node, observation, finding }, this.facts, membership, now);
    if (finding.kind === 'well' && assessment.proposal === null)
      this.facts.profileAgreed(node.nodeId, membership.member(node.nodeId)?.record.incarnation === node.incarnation);
    return assessment;
  }

  private leftToLeader({ kind }: Proposal): Withheld | null {
    return !this.role.isLeader && (kind === 'suspect' || kind === 'down') ? FOLLOWS : null;
  }

  private refusedLately({ nodeId, incarnation, seq }: NodeFacts, { kind }: Proposal, now: Now): Withheld | null {
    return this.refusals.held({ nodeId, kind, incarnation, seq }, this.options.membership.member(nodeId), now.ms);
  }

  /** The same command with the latest knowledge; null if it would not be proposed any more. */
  private renewed(command: SingleCommand, now: Now): SingleCommand | null {
    if (command.kind === 'brake') return this.brakes.stillHolds(command, now.ms) ? command : null;
    if (command.kind !== 'suspect' && command.kind !== 'down') return command;
    const node = this.facts.nodes.get(command.nodeId);
    if (node?.incarnation !== command.incarnation) return null;
    const { observation, finding } = this.judged(node, now);
    const { proposal } = this.assessed(node, observation, finding, now);
    if (proposal?.kind !== command.kind) return null;
    if (proposal.kind === 'down' && command.kind === 'down' && proposal.failure !== command.failure) return null;
    return this.command(node, proposal, now);
  }

  private command(node: NodeFacts, proposal: Proposal, now: Now): SingleCommand {
    const { nodeId, incarnation, seq } = node;
    const isByScore = proposal.kind === 'grade' && proposal.to === 'DEGRADED' && proposal.reason.kind === 'score';
    const reason = isByScore
      ? { ...proposal.reason, ...weaknessOf(node, this.facts.nodes.pulse(nodeId, now.ms)) }
      : proposal.reason;
    return { nodeId, incarnation, seq, ...proposal, reason, term: this.role.term, atUnixMs: now.unixMs };
  }

  /** Forgets silent non-members, and proposes to remove members that have long been gone or must make room. */
  private reap(now: Now): void {
    this.reapedAtMs = now.ms;
    this.facts.duplicateIds.forgetOld(now.ms);
    const { membership, membersMax = Infinity } = this.options;
    const isKept = (nodeId: string): boolean =>
      membership.member(nodeId) !== undefined || this.proposals.isPending(nodeId);
    for (const nodeId of this.facts.nodes.forgetStrangers(isKept, now.ms)) {
      this.facts.forget(nodeId);
      this.forget(nodeId);
    }
    if (!this.role.isLeader) return;
    for (const { record, seq } of membership.reapable(now.unixMs).filter((member) => !isListed(member))) {
      const { nodeId, incarnation } = record;
      // A member that still sends heartbeats would join again at once, and the reason for its state would be lost.
      if (this.proposals.isPending(nodeId) || this.facts.nodes.isBeating(nodeId, now.ms)) continue;
      const { term } = this.role;
      const reason = reapReason(record, membership.forgetting(nodeId));
      this.proposals.add({ kind: 'reap', term, atUnixMs: now.unixMs, nodeId, incarnation, seq, reason });
    }
    for (const command of makeRoom(membership, membersMax, { term: this.role.term, atUnixMs: now.unixMs }))
      if (!this.proposals.isPending(command.nodeId) && !this.proposals.isDrafted(command.nodeId))
        this.proposals.add(command);
  }

  private forget(nodeId: string): void {
    this.withheld.delete(nodeId);
    this.refusals.forget(nodeId);
  }

  // ---- Effects ----

  private flush(now: Now): void {
    for (const pending of this.proposals.propose(now.ms)) {
      this.verdicts.proposed(pending, now);
      this.effects.push({ kind: 'propose', ticket: pending.ticket, commands: pending.commands });
    }
  }

  private arm(nowMs: number): void {
    const atMs = this.facts.nextReviewMs(nowMs);
    if (atMs === this.armedAtMs) return;
    this.armedAtMs = atMs;
    this.effects.push({ kind: 'arm', atMs });
  }

  private withhold(nodeId: string, withheld: Withheld | null): void {
    const before = this.withheld.get(nodeId);
    if (withheld === null) {
      // Keep the cause `blind` after an answered probe. Otherwise it would be reported again before each probe.
      if (before?.cause === 'blind' && this.facts.investigations.get(nodeId)?.isOurDelay) return;
      if (before !== undefined) this.withheld.delete(nodeId);
      return;
    }
    if (withheld === AWAITED && before !== undefined) return;
    this.withheld.set(nodeId, withheld);
    const isNew = before?.cause !== withheld.cause || before.isRoutine !== withheld.isRoutine;
    if (isNew && withheld.isRoutine !== true)
      this.note({ kind: 'withheld', nodeId, cause: withheld.cause, detail: withheld.detail });
  }

  private noteUnobserved(unobserved: Unobserved | null): void {
    if (unobserved !== null) this.note({ kind: 'unobserved', ...unobserved });
  }

  private note(note: Note): void {
    this.effects.push({ kind: 'report', note });
  }
}
