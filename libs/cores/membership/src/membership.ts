/**
 * The replicated state machine of membership: applies committed commands, and returns changes or a rejection.
 * Deterministic: the same entries give the same state on every replica. Reads no clock; times and rules come from the
 * log. The history is also the outbox: changes after the published cursor are still to be published.
 */
import type { Brake } from '@muster/contracts';
import { PLAIN_WORDS, reasonFields, type Wording } from '@muster/wording';
import { AddressBook, type Revision } from './address-book.js';
import { ADDRESS_RULE_FROM } from './address-rule.js';
import { AgreedClock } from './agreed-clock.js';
import { Brakes, isProtectable, type Turn } from './brakes.js';
import type { Change, OfServices, Unnumbered } from './change.js';
import {
  type ActionCommand,
  type BrakeCommand,
  type FailureClass,
  LEAVES_BRAKE,
  type MemberCommand,
  type ReleaseCommand,
  type SingleCommand,
} from './command.js';
import { HOLDS_FROM } from './command-versions.js';
import type { DampingView } from './damping.js';
import { dampingViewOf } from './damping-view.js';
import { type Entry, requireApplicable } from './entry.js';
import { EXCLUSIONS_FROM } from './exclusion.js';
import { ExclusionBook } from './exclusion-book.js';
import { History } from './history.js';
import { invariant } from './invariant.js';
import { isGone, type Member } from './member.js';
import { afterAction } from './operator.js';
import { type Outcome, reject, rejectIfStale, type SingleOutcome } from './outcome.js';
import { registered } from './registration.js';
import {
  type Forgetting,
  forgettingOf,
  isReplaced,
  type Replacement,
  replacementOf,
  strengthOf,
} from './replacement.js';
import { isSameRules, type MembershipOptions, type MembershipRules, rulesIn } from './rules.js';
import { ServiceTally } from './service-tally.js';
import { type MembershipSnapshot, type MembershipSnapshotV1, readable, upgraded } from './snapshot.js';
import { type At, type Next, transition } from './transition.js';

type Kept = { readonly member: Member['record']; readonly effect: OfServices };
type Changed = Extract<SingleOutcome, { kind: 'changed' }>;

export class Membership {
  readonly wording: Wording;
  private readonly isAppliedOnce: boolean;
  private readonly members = new Map<string, Member>();
  readonly addresses = new AddressBook(this.members);
  readonly exclusions = new ExclusionBook(this.members, (version) => this.holds(version));
  private readonly services: ServiceTally;
  private readonly brakesHeld: Brakes;
  private readonly clock: AgreedClock;
  private readonly history: History;
  private agreedRules: MembershipRules;
  private rulesIndex = 0;
  private lastIndex = 0;
  private lastTerm = 0;
  private version = 1;
  /** Changes of the entry that is being applied. */
  private changes: Change[] = [];
  /** For each service that lost a member in this entry: how many were in service before the first loss. */
  private strengths = new Map<string, number>();

  /** `rules` hold until others are agreed; a snapshot brings its own. */
  constructor(
    rules: MembershipRules,
    snapshot?: MembershipSnapshot | MembershipSnapshotV1,
    { isAppliedOnce = false, wording = PLAIN_WORDS }: MembershipOptions = {},
  ) {
    [this.isAppliedOnce, this.wording] = [isAppliedOnce, wording];
    const state = snapshot === undefined ? undefined : upgraded(snapshot, rules);
    this.agreedRules = state?.rules ?? rules;
    this.brakesHeld = new Brakes(state?.brakes);
    this.clock = new AgreedClock(state?.time);
    this.history = new History(state);
    this.services = new ServiceTally(state?.members.map(({ record }) => record));
    if (state === undefined) return;
    for (const member of state.members) this.members.set(member.record.nodeId, member);
    for (const member of state.members) this.addresses.replace(undefined, member);
    this.version = state.stateVersion ?? 1;
    if (this.holds(EXCLUSIONS_FROM)) this.exclusions.open(state.environments);
    this.rulesIndex = state.rulesIndex;
    this.lastIndex = state.index;
    this.lastTerm = state.term;
  }

  /** Applies an entry completely, or throws without applying any of it. */
  apply(entry: Entry): Outcome {
    requireApplicable(entry, this);
    this.lastIndex = entry.index;
    this.lastTerm = entry.term;
    this.changes = [];
    this.strengths.clear();
    const outcome = this.applyEntry(entry);
    this.history.push(this.changes);
    this.history.trim(this.agreedRules);
    return outcome;
  }

  /** Raises the state version, effective from the next entry. The version never falls. */
  raise(stateVersion: number): void {
    this.version = Math.max(this.version, stateVersion);
    if (this.holds(EXCLUSIONS_FROM)) this.exclusions.open();
  }

  /** Newer rules check this version, so that a replayed entry has its original outcome. */
  get stateVersion(): number {
    return this.version;
  }

  member(nodeId: string): Member | undefined {
    return this.members.get(nodeId);
  }

  all(): IterableIterator<Member> {
    return this.members.values();
  }

  get rules(): MembershipRules {
    return this.agreedRules;
  }

  /** True when `wanted` must be proposed: no rules were agreed in this log yet, or others were. */
  needsRules(wanted: MembershipRules): boolean {
    const known = (rules: MembershipRules): MembershipRules => rulesIn(this.version, rules);
    return this.rulesIndex === 0 || !isSameRules(known(this.agreedRules), known(wanted));
  }

  /** Active brakes: that of the cluster first, then by zone. */
  brakes(): readonly Brake[] {
    return this.brakesHeld.zones().map((zone) => this.brakeOf(zone));
  }

  /** Whether a brake protects the member, also after its hold. */
  isUnderBrake(nodeId: string): boolean {
    return this.brakesHeld.covers(nodeId);
  }

  /** The brake that would block a DOWN verdict on the member, and until when; null if none would. */
  braked(
    nodeId: string,
    nowUnixMs: number,
    failure: FailureClass = 'unreachable',
  ): { readonly zone: string | null; readonly untilUnixMs: number } | null {
    const member = this.members.get(nodeId);
    const turn = this.turnOf(failure) ?? 'unreachable';
    const barrier =
      member === undefined ? null : this.brakesHeld.barrier(nodeId, member.record.zone, turn, this.clock.at(nowUnixMs));
    return barrier === null ? null : { zone: barrier.zone, untilUnixMs: this.clock.unixMs(barrier.untilMs) };
  }

  damping(nodeId: string, nowUnixMs: number): DampingView {
    return dampingViewOf(this.members.get(nodeId), this.agreedRules, this.clock, nowUnixMs);
  }

  /** Members that have been DOWN or LEFT for so long that they may be forgotten, or were replaced. */
  reapable(nowUnixMs: number): Member[] {
    const { reapAfterMs } = this.agreedRules;
    const agreedMs = this.clock.at(nowUnixMs);
    return [...this.members.values()].filter(
      (member) =>
        isGone(member.record.status) &&
        (nowUnixMs - member.record.changedAtUnixMs >= reapAfterMs || isReplaced(this.replacementOf(member), agreedMs)),
    );
  }

  /** Null for a live or unknown member. */
  forgetting(nodeId: string): Forgetting | null {
    const member = this.members.get(nodeId);
    if (member === undefined || !isGone(member.record.status)) return null;
    const atUnixMs = member.record.changedAtUnixMs + this.agreedRules.reapAfterMs;
    return forgettingOf(this.replacementOf(member), atUnixMs, (agreedMs) => this.clock.unixMs(agreedMs));
  }

  /**
   * Changes after `index`, oldest first, at most `limit` (>= 1). An entry is never split, even if it alone exceeds the
   * limit. Some changes are missing if `index` is below `forgottenIndex`.
   */
  changesAfter(index: number, limit: number): readonly Change[] {
    return this.history.after(index, limit);
  }

  /** Changes that are not on the bus yet. Count. */
  get outboxLength(): number {
    return this.history.outboxLength;
  }

  /** Changes dropped unpublished because the outbox was full. Count. */
  get outboxDropped(): number {
    return this.history.outboxDropped;
  }

  /** Index of the latest change that was trimmed; 0 when all are kept. */
  get forgottenIndex(): number {
    return this.history.forgottenIndex;
  }

  /** Index of the last entry applied. */
  get index(): number {
    return this.lastIndex;
  }

  /** Number of members, whatever their status. */
  get size(): number {
    return this.members.size;
  }

  get term(): number {
    return this.lastTerm;
  }

  get publishedIndex(): number {
    return this.history.publishedIndex;
  }

  snapshot(): MembershipSnapshot {
    return {
      ...(this.version === 1 ? { v: 2 } : { v: 3, stateVersion: this.version }),
      index: this.lastIndex,
      term: this.lastTerm,
      rules: this.agreedRules,
      rulesIndex: this.rulesIndex,
      time: this.clock.snapshot(),
      members: [...this.members.values()],
      brakes: this.brakesHeld.snapshot(),
      ...this.exclusions.snapshot(),
      ...this.history.snapshot(),
    };
  }

  private applyEntry({ command: read, index, term }: Entry): Outcome {
    const command = readable(read);
    if (command.kind === 'many')
      return {
        kind: 'many',
        outcomes: command.commands.map((single) => this.applyOne(single, Math.min(single.term, command.term), term)),
      };
    if (command.kind !== 'published') return this.applyOne(command, command.term, term);
    const stale = rejectIfStale(command.term, term);
    if (stale !== null) return stale;
    this.history.publish(command.upToIndex, index);
    return { kind: 'noted' };
  }

  /** Applies a command, and then what follows from it for the members of the same service, and at the same address. */
  private applyOne(command: SingleCommand, seenTerm: number, term: number): SingleOutcome {
    if (!('nodeId' in command) || !this.holds(ADDRESS_RULE_FROM)) return this.applyAlone(command, seenTerm, term);
    const before = this.member(command.nodeId);
    const outcome = this.applyAlone(command, seenTerm, term);
    if (outcome.kind !== 'changed') return outcome;
    const revise = ({ member, reason }: Revision): Change[] => {
      const record = reason === null ? member.record : { ...member.record, index: this.lastIndex, term };
      const effect = this.store(record.nodeId, { ...member, record });
      return reason === null
        ? []
        : [
            this.number(
              { kind: 'updated', member: record, ...reasonFields(reason, this.wording), ...effect },
              command.atUnixMs,
            ),
          ];
    };
    const ofService = this.exclusions.takeRevisions().flatMap(revise);
    const step = { command, before, after: this.member(command.nodeId), nowMs: this.clock.nowMs };
    return {
      ...outcome,
      also: [...outcome.also, ...ofService, ...this.addresses.revisionsAfter(step).flatMap(revise)],
    };
  }

  private holds(fromVersion: number): boolean {
    return this.isAppliedOnce || this.version >= fromVersion;
  }

  private applyAlone(command: SingleCommand, seenTerm: number, term: number): SingleOutcome {
    const stale = rejectIfStale(seenTerm, term);
    if (stale !== null) return stale;
    const { version } = this;
    if (!this.holds(HOLDS_FROM[command.kind]))
      return reject({ kind: 'not-yet', command: command.kind, holdsFrom: HOLDS_FROM[command.kind], version });
    this.clock.advance(command.atUnixMs, term);
    const at: At = {
      index: this.lastIndex,
      term,
      agreedMs: this.clock.nowMs,
      unixMs: (agreedMs) => this.clock.unixMs(agreedMs),
      holds: (stateVersion) => this.holds(stateVersion),
      wording: this.wording,
    };
    switch (command.kind) {
      case 'cordon':
      case 'uncordon':
      case 'drain':
      case 'evict':
      case 'forget':
      case 'adopt':
      case 'note':
      case 'review':
      case 'verify':
        return this.applyAction(command, afterAction(this.member(command.nodeId), command, at), at);
      case 'register':
      case 'deregister':
      case 'maintain':
        return this.applyAction(command, registered(this.agreedRules, this.member(command.nodeId), command, at), at);
      case 'brake':
        return this.brake(command, at);
      case 'release':
        return this.release(command);
      case 'rules':
        this.agreedRules = command.rules;
        this.rulesIndex = this.lastIndex;
        return { kind: 'noted' };
      case 'join':
      case 'describe':
      case 'admit':
      case 'grade':
      case 'mark':
      case 'suspect':
      case 'clear':
      case 'down':
      case 'leave':
      case 'left':
      case 'reap':
        return this.judge(command, at);
    }
  }

  private judge(command: MemberCommand, at: At): SingleOutcome {
    const { nodeId } = command;
    const before = this.members.get(nodeId);
    const next = transition(this.agreedRules, before, command, at);
    if (next.kind === 'rejected')
      return next.rejection.kind === 'too-early' && this.isReplaced(before, at) ? this.forgotten(command, at) : next;
    if (next.kind === 'forgotten') return this.forgotten(command, at, { isQuiet: true });
    const turn = command.kind === 'down' ? this.turnOf(command.failure) : null;
    if (turn !== null) {
      const { zone } = next.member.record;
      const barrier = this.brakesHeld.barrier(nodeId, zone, turn, at.agreedMs);
      if (barrier !== null)
        return reject({ kind: 'braked', nodeId, zone: barrier.zone, untilUnixMs: at.unixMs(barrier.untilMs) });
      this.brakesHeld.removed(nodeId, zone, turn, at.agreedMs);
    }
    const { member, effect } = this.keep(before, next.member, command, at);
    if (command.kind === 'describe' || command.kind === 'mark')
      return this.changed({ kind: 'updated', member, ...this.worded(command), ...effect }, command);
    const silenceMs = command.kind === 'suspect' || command.kind === 'down' ? command.silenceMs : null;
    const failure = command.kind === 'down' ? command.failure : null;
    const from = before?.record.status ?? null;
    const outcome = this.changed({ kind: 'transition', from, member, silenceMs, failure, ...effect }, command);
    if (this.version < 3 || member.status !== 'HEALTHY') return outcome;
    return { ...outcome, also: [...outcome.also, ...this.markReplaced(member.service, command.atUnixMs, at)] };
  }

  /** Marks the DOWN members that the service no longer lacks, so that they do not impair it. */
  private markReplaced(service: string, atUnixMs: number, { index, term }: At): Change[] {
    const healthy = this.services.healthyIn(service);
    const why = reasonFields({ kind: 'replaced', service, healthy }, this.wording);
    return this.services.lostIn(service).flatMap((nodeId) => {
      const lost = this.members.get(nodeId);
      if (lost?.gone === undefined || healthy < lost.gone.strength) return [];
      const member = { ...lost.record, isReplaced: true, index, term };
      const effect = this.store(nodeId, { ...lost, record: member });
      return [this.number({ kind: 'updated', member, ...why, ...effect }, atUnixMs)];
    });
  }

  /** Stores what a command has made of a member. */
  private keep(before: Member | undefined, next: Member, command: SingleCommand, at: At): Kept {
    const kept = this.noted(before, this.exclusions.screen(before, next, command, at.agreedMs), at);
    return { member: kept.record, effect: this.store(kept.record.nodeId, kept) };
  }

  /** Sets or removes a member, and returns what that does to the state of services. */
  private store(nodeId: string, member: Member | undefined): OfServices {
    const services = this.services.replace(this.members.get(nodeId)?.record, member?.record, this.version);
    this.addresses.replace(this.members.get(nodeId), member);
    if (member === undefined) this.members.delete(nodeId);
    else this.members.set(nodeId, member);
    return this.version < 3 || services.length === 0 ? {} : { services };
  }

  /** Which rate limit of a brake applies to the verdict; null if brakes do not apply. */
  private turnOf(failure: FailureClass): Turn | null {
    if (failure === 'unreachable') return 'unreachable';
    return failure === 'hung' && this.version >= 2 ? 'still' : null;
  }

  private applyAction(command: ActionCommand, next: Next, at: At): SingleOutcome {
    const { nodeId } = command;
    const before = this.members.get(nodeId);
    if (next.kind === 'rejected') return next;
    if (next.kind === 'forgotten') return this.forgotten(command, at);
    const { member, effect } = this.keep(before, next.member, command, at);
    const from = before?.record.status ?? null;
    if (from === member.status && before?.record.incarnation === member.incarnation)
      return this.changed({ kind: 'updated', member, ...this.worded(command), ...effect }, command);
    const failure = command.kind === 'evict' ? 'evicted' : null;
    return this.changed({ kind: 'transition', from, member, silenceMs: null, failure, ...effect }, command);
  }

  private replacementOf(member: Member): Replacement | null {
    return replacementOf(member, this.services.healthyIn(member.record.service), this.agreedRules, this.version);
  }

  private isReplaced(member: Member | undefined, { agreedMs }: At): boolean {
    return member !== undefined && isReplaced(this.replacementOf(member), agreedMs);
  }

  /** Adds `gone` if the member has just become DOWN or LEFT. Call before storing `next`. */
  private noted(before: Member | undefined, next: Member, { agreedMs }: At): Member {
    const { service, status } = next.record;
    if (this.version < 2 || !isGone(status) || before === undefined || isGone(before.record.status)) return next;
    const listPeers = (): Member[] => this.services.nodeIdsIn(service).flatMap((nodeId) => this.member(nodeId) ?? []);
    const strength = this.strengths.get(service) ?? strengthOf(listPeers(), this.agreedRules, agreedMs);
    this.strengths.set(service, strength);
    return { ...next, gone: { atMs: agreedMs, strength } };
  }

  /** Emits an `updated` change that carries the reason, then the removal. `isQuiet`: only if a service changes. */
  private forgotten(command: MemberCommand | ActionCommand, { index, term }: At, { isQuiet = false } = {}): Changed {
    const { nodeId, atUnixMs } = command;
    const known = this.members.get(nodeId);
    invariant(known !== undefined, 'only a member is forgotten', { nodeId });
    const effect = this.store(nodeId, undefined);
    this.exclusions.forget(known, this.clock.nowMs);
    if (isQuiet && effect.services === undefined) return this.changed({ kind: 'removed', nodeId }, command);
    const member = { ...known.record, index, term };
    const change = this.number(
      { kind: 'updated', member, ...this.worded(command), isRemoved: true, ...effect },
      atUnixMs,
    );
    return { kind: 'changed', change, also: [this.number({ kind: 'removed', nodeId }, atUnixMs)] };
  }

  private brake(command: BrakeCommand, { agreedMs }: At): SingleOutcome {
    const { zone } = command;
    const nodeIds = [...new Set(command.nodeIds)].filter((nodeId) => isProtectable(this.member(nodeId)?.record, zone));
    const step = this.brakesHeld.engage({ ...command, ...this.worded(command) }, nodeIds, agreedMs);
    if (step === null) return reject({ kind: 'nobody-to-protect', zone });
    return this.changed({ kind: 'brake', step, brake: this.brakeOf(zone), ...this.worded(command) }, command);
  }

  private release(command: ReleaseCommand): SingleOutcome {
    const { zone } = command;
    if (!this.brakesHeld.has(zone)) return reject({ kind: 'no-brake', zone });
    const brake = this.brakeOf(zone);
    this.brakesHeld.release(zone);
    return this.changed({ kind: 'brake', step: 'released', brake, ...this.worded(command) }, command);
  }

  private worded({ reason }: SingleCommand): ReturnType<typeof reasonFields> {
    return reasonFields(reason, this.wording);
  }

  /** Numbers the change, and what follows from it: a brake that protects nobody any more ends. */
  private changed(change: Unnumbered, command: SingleCommand): Changed {
    const numbered = this.number(change, command.atUnixMs);
    if (!LEAVES_BRAKE.has(command.kind) || !('nodeId' in command))
      return { kind: 'changed', change: numbered, also: [] };
    const also = this.brakesHeld.heldOnlyFor(command.nodeId).map((zone) => {
      const why = reasonFields({ kind: 'none-suspected' }, this.wording);
      const ended = this.number(
        { kind: 'brake', step: 'released', brake: this.brakeOf(zone), ...why },
        command.atUnixMs,
      );
      this.brakesHeld.release(zone);
      return ended;
    });
    this.brakesHeld.leave(command.nodeId);
    return { kind: 'changed', change: numbered, also };
  }

  private number(change: Unnumbered, atUnixMs: number): Change {
    const numbered: Change = {
      ...change,
      index: this.lastIndex,
      term: this.lastTerm,
      ordinal: this.changes.length,
      atUnixMs,
    };
    this.changes.push(numbered);
    return numbered;
  }

  private brakeOf(zone: string | null): Brake {
    return this.brakesHeld.view(zone, (agreedMs) => this.clock.unixMs(agreedMs));
  }
}
