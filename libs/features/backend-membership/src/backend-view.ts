/**
 * Membership without coordinators: agents send beats to the gateways, which agree on members through a shared backend.
 *
 * This file makes no decisions: `judge` proposes commands and the `membership` core applies them. While the backend is
 * unavailable, nothing is decided and the view stays unchanged.
 */
import { messageOf } from '@muster/base';
import { noteChange } from '@muster/cluster-api';
import {
  type Beat,
  type BeatResult,
  type Brake,
  type ClusterStatus,
  isLive,
  type Logger,
  type MemberRecord,
  type MemberStatusView,
  type WatchMessage,
  type Why,
} from '@muster/contracts';
import { DuplicateIds, duplicateReason, type Now, profileOf } from '@muster/evidence';
import {
  type Change,
  DispensableCount,
  type Membership,
  type MembershipRules,
  nameSender,
  NO_TOKENS,
  type OperatorStep,
  Reviews,
  type SingleCommand,
  type SingleOutcome,
} from '@muster/membership';
import { probe, Reach } from '@muster/prober';
import type { SharedStore } from '@muster/shared-store';
import { Judge, Observations, TERM } from '@muster/sightings';
import { upgradeBeat } from '@muster/upgrade';
import { AddressWatch } from './address-watch.js';
import { AgreedMembers } from './agreed-members.js';
import { type GatewayFacts, readGatewayFacts } from './gateway-facts.js';
import { MemberViews } from './member-views.js';
import type { SeenNode } from './registry/node-table.js';
import { type BackendState, Registry } from './registry/registry.js';

export interface BackendViewOptions {
  /** Name of the cluster. */
  readonly cluster: string;
  readonly nodeId: string;
  readonly httpUrl: string;
  /** Holds the members and the gateway registry. Closed with the view. */
  readonly store: SharedStore;
  readonly heartbeatIntervalMs: number;
  readonly nodeTimeoutMs: number;
  /** This gateway's configured rules. */
  readonly rules: MembershipRules;
  /** Share of the members that may fall silent at once, and how long a brake protects them then. 0..1, milliseconds. */
  readonly brake: { readonly fraction: number; readonly holdMs: number };
  /** How often the backend is polled and members are judged. Milliseconds, > 0. Default 500. */
  readonly tickMs?: number;
  readonly quorumDoubtMs: number;
  /** Every heartbeat that reaches the view came with a token for its node. */
  readonly checksTokens: boolean;
  /** Anybody on the network can send heartbeats. */
  readonly isExposed: boolean;
  /** Two live processes were seen under one node id. */
  readonly onDuplicateId: () => void;
  /** Default: 10,000. */
  readonly membersMax?: number;
  /** A running node of that service was refused, because no departed member could give way to it. */
  readonly onFull?: (service: string) => void;
  readonly logger: Logger;
}

type ViewListener = (members: readonly MemberStatusView[], brakes: readonly Brake[]) => void;

const TICK_MS = 500;
/** A tick this late means that the process was stalled and received no beats. Milliseconds. */
const LATE_MS = 2000;
const PULSE_MS = 1000;
const PROBE_MS = 500;
/** Time allowed for other gateways to read a gateway's beat and its observations. Milliseconds. */
const HEARSAY_MS = 4000;
/** Maximum number of tracked nodes. Further ones replace departed members, or are rejected. */
const MEMBERS_MAX = 10_000;

export class BackendView {
  private readonly registry: Registry<GatewayFacts>;
  private readonly agreed: AgreedMembers;
  private readonly observations: Observations;
  private readonly reach: Reach;
  private readonly addresses: AddressWatch;
  private readonly judge: Judge;
  private readonly shown: MemberViews;
  private readonly duplicateIds = new DuplicateIds();
  private readonly dispensable = new DispensableCount((nodeId) => this.observations.receivedOf(nodeId) !== undefined);
  private readonly listeners = new Set<ViewListener>();
  private readonly messageListeners = new Set<(message: WatchMessage) => void>();
  private readonly changeListeners = new Set<(changes: readonly Change[] | null) => void>();
  private readonly startedUnixMs = Date.now();
  private timer: NodeJS.Timeout | null = null;
  private ticking: Promise<void> = Promise.resolve();
  private isTicking = false;
  private tickedMs = performance.now();
  private pulsedMs = 0;
  private soundMs = Number.NEGATIVE_INFINITY;
  private areRulesAgreed = false;
  private allCheckTokens = false;
  /** Why the backend does not answer; empty while it does. */
  fault = 'not connected yet';

  constructor(private readonly options: BackendViewOptions) {
    const { store, nodeId, httpUrl, heartbeatIntervalMs, nodeTimeoutMs, rules, brake, logger } = options;
    const limits = {
      downAfterMs: nodeTimeoutMs,
      // Observations by other gateways arrive only with their beats, so allow for that delay.
      suspectAfterMs: Math.min(nodeTimeoutMs, Math.max(nodeTimeoutMs / 2, heartbeatIntervalMs + HEARSAY_MS)),
    };
    this.observations = new Observations(limits, performance.now());
    this.reach = new Reach([httpUrl]);
    this.agreed = new AgreedMembers(store, rules, (changes) => this.changed(changes));
    this.addresses = new AddressWatch(this.agreed, this.reach);
    const membership = (): Membership => this.members;
    this.shown = new MemberViews(membership, this.observations, (record) => this.isAuthenticated(record));
    this.judge = new Judge({
      membership,
      observations: this.observations,
      brakeFraction: brake.fraction,
      brakeHoldMs: brake.holdMs,
      membersMax: this.membersMax,
    });
    this.registry = new Registry({
      store,
      nodeId,
      facts: () => this.facts(),
      read: readGatewayFacts,
      heartbeatIntervalMs,
      nodeTimeoutMs,
      logger,
      onRead: () => this.mergeOtherGateways(),
    });
  }

  async start(): Promise<void> {
    this.timer = setInterval(() => this.tick(), this.options.tickMs ?? TICK_MS).unref();
    void this.registry.start();
    this.tick();
    await this.ticking;
  }

  async close(): Promise<void> {
    if (this.timer !== null) clearInterval(this.timer);
    await this.registry.close();
    await this.ticking;
    await this.options.store.close();
  }

  subscribe(listener: ViewListener): void {
    this.listeners.add(listener);
    listener(this.shown.all(), this.members.brakes());
  }

  listen(listener: (message: WatchMessage) => void): void {
    this.messageListeners.add(listener);
  }

  /** The listener gets the changes made by any gateway, or null if they cannot be listed completely. */
  onChange(listener: (changes: readonly Change[] | null) => void): void {
    this.changeListeners.add(listener);
  }

  status(): ClusterStatus | null {
    if (!this.isKnown) return null;
    const members = this.shown.all();
    return {
      cluster: this.options.cluster,
      totalNodes: members.filter(({ status }) => isLive(status)).length,
      healthyNodes: members.filter(({ status }) => status === 'HEALTHY').length,
      hasQuorum: this.hasQuorum,
      leaderId: null,
      index: this.members.index,
      term: TERM,
      ageMs: Math.round(this.ageMs()),
      ...(this.options.isExposed ? { isExposed: true } : {}),
      brakes: [...this.members.brakes()],
      membership: Object.fromEntries(members.map((member) => [member.nodeId, member])),
    };
  }

  member(nodeId: string): MemberStatusView | null {
    return this.shown.member(nodeId);
  }

  ageMs(): number {
    return this.isKnown ? performance.now() - this.soundMs : Number.POSITIVE_INFINITY;
  }

  readiness(): { ok: boolean; detail: string } {
    const { place } = this.options.store;
    if (!this.isKnown) return { ok: false, detail: `no view of the cluster yet: ${this.fault}` };
    if (this.fault !== '')
      return { ok: true, detail: `serving a view that is ${(this.ageMs() / 1000).toFixed(1)} s old: ${this.fault}` };
    return { ok: true, detail: `members are kept at ${place}` };
  }

  /** The agreed members as of the last read of the backend. */
  get members(): Membership {
    return this.agreed.membership;
  }

  /** Why a silent member is not DOWN yet; empty if no verdict is withheld. */
  withheld(nodeId: string): string {
    const member = this.members.member(nodeId);
    return member === undefined ? '' : this.judge.withheld(member, now());
  }

  /** Null unless two live processes were seen under this node id lately. */
  duplicateId(nodeId: string): Why['doubled'] {
    return this.duplicateIds.get(nodeId, performance.now());
  }

  gateways(): readonly SeenNode<GatewayFacts>[] {
    return this.registry.nodes();
  }

  /** Writes this gateway's beat and reads the others at once. Never rejects. */
  readGateways(): Promise<void> {
    return this.registry.beat();
  }

  backend(): BackendState {
    return this.registry.backend();
  }

  /** Refreshes the agreed state. Rejects if the backend is unavailable. */
  async newest(): Promise<void> {
    await this.agreed.refresh();
    this.wasRead();
  }

  /** The latest beat of a node that this gateway or another one has received. */
  latest(nodeId: string): Pick<Beat, 'incarnation' | 'seq'> | undefined {
    return [this.observations.receivedOf(nodeId)?.beat, this.observations.reportedOf(nodeId)]
      .filter((one) => one !== undefined)
      .toSorted((one, other) => other.incarnation - one.incarnation || other.seq - one.seq)[0];
  }

  beat(beat: Beat): BeatResult {
    const known = this.members.member(beat.nodeId)?.record.incarnation ?? null;
    if (known === null && this.observations.receivedOf(beat.nodeId) === undefined && this.isFull) {
      if (beat.state === 'running') this.options.onFull?.(beat.service);
      return {
        nodeId: beat.nodeId,
        outcome: 'rejected',
        knownIncarnation: null,
        reason: `gateways without coordinators keep ${this.membersMax} members`,
      };
    }
    const isNew = this.observations.beat(nameSender(upgradeBeat(beat), this.members), performance.now(), Date.now());
    if (!isNew) this.olderBeat(beat);
    // Judge at once, so that a leave counts before the process exits and a new node joins without delay.
    if (isNew && (beat.state !== 'running' || known === null)) setImmediate(() => this.tick());
    return { nodeId: beat.nodeId, outcome: isNew ? 'accepted' : 'stale', knownIncarnation: known };
  }

  /** Rejects when the backend is unavailable. */
  async applyAction(...steps: readonly OperatorStep[]): Promise<SingleOutcome> {
    const [outcome] = await this.agreed.propose(() =>
      steps.map((step) => ({ ...step, term: TERM, atUnixMs: Date.now() })),
    );
    this.wasRead();
    if (outcome === undefined) throw new Error('one order has one outcome');
    return outcome;
  }

  /** Age of the last beat of a DOWN member that still sends beats; otherwise null. Milliseconds. */
  beatsOnMs(nodeId: string): number | null {
    const record = this.members.member(nodeId)?.record;
    const received = this.observations.receivedOf(nodeId);
    if (record?.status !== 'DOWN' || received?.beat.incarnation !== record.incarnation) return null;
    const silentMs = performance.now() - received.atMs;
    const isOn = received.atUnixMs > record.changedAtUnixMs && silentMs < this.observations.limits.suspectAfterMs;
    return isOn ? silentMs : null;
  }

  /** Probes a member whose lane closed. A refused connection makes it DOWN without waiting for the timeout. */
  async lost(nodeId: string, incarnation: number): Promise<void> {
    const record = this.members.member(nodeId)?.record;
    if (record?.incarnation !== incarnation || !isLive(record.status)) return;
    const { probeUrl, httpUrl } = record;
    const { result } = await probe({ nodeId, incarnation, probeUrl, httpUrl }, PROBE_MS, this.reach);
    if (result !== 'refused') return;
    const isGone = (membership: Membership): SingleCommand[] => {
      const member = membership.member(nodeId);
      const command =
        member?.record.incarnation === incarnation ? this.judge.ended(member, this.options.nodeId, now()) : null;
      return command === null ? [] : [command];
    };
    // If the backend is unavailable, the timeout detects the failure later.
    await this.agreed.propose(isGone).catch(() => undefined);
  }

  private get isKnown(): boolean {
    return this.soundMs > Number.NEGATIVE_INFINITY;
  }

  /** Whether no active gateway has a lower node id. */
  private get isFirstGateway(): boolean {
    return !this.registry.nodes().some(({ nodeId, isActive }) => isActive && nodeId < this.options.nodeId);
  }

  private get hasQuorum(): boolean {
    return this.ageMs() <= this.options.quorumDoubtMs && this.fault === '';
  }

  /** Undefined without tokens. Beats that other gateways received count only if all of them check tokens. */
  private isAuthenticated(record: MemberRecord): boolean | undefined {
    if (!this.options.checksTokens) return undefined;
    if (this.observations.confirms(record)) return true;
    return this.allCheckTokens && this.observations.reportedOf(record.nodeId)?.incarnation === record.incarnation;
  }

  /** If a process goes on beating after a newer one took its node id, that is logged, counted and made an event. */
  private olderBeat(beat: Beat): void {
    const newer = this.observations.receivedOf(beat.nodeId);
    if (newer === undefined || beat.incarnation >= newer.beat.incarnation) return;
    const { nodeId, incarnation, seq } = newer.beat;
    const [profile, at] = [profileOf(newer.beat), now()];
    const node = { nodeId, incarnation, profile, directAtMs: newer.atMs, isOnBus: false, partition: -1 };
    this.duplicateIds.olderBeat(beat, node, null, at);
    const duplicate = this.duplicateIds.toReport(nodeId, at.ms);
    if (duplicate === null) return;
    const reason = duplicateReason(duplicate);
    this.duplicateIds.reported(nodeId, at.ms);
    this.options.logger.warn({ member: nodeId }, `${nodeId}: ${duplicate.detail}`);
    this.options.onDuplicateId();
    // While the backend is down there is no event, but the log and `why` still report the duplicate.
    this.agreed
      .propose(() => [{ kind: 'describe', nodeId, incarnation, seq, profile, reason, term: TERM, atUnixMs: at.unixMs }])
      .catch(() => undefined);
  }

  private facts(): GatewayFacts {
    return {
      url: this.options.httpUrl,
      startedUnixMs: this.startedUnixMs,
      checksTokens: this.options.checksTokens,
      heard: this.observations
        .sightings(performance.now())
        .map(({ nodeId, incarnation, seq, silentMs, healthScore }) => [
          nodeId,
          incarnation,
          seq,
          silentMs,
          healthScore,
        ]),
    };
  }

  private mergeOtherGateways(): void {
    this.allCheckTokens = this.registry.nodes().every(({ facts }) => facts.checksTokens);
    const sightings = this.registry
      .nodes()
      .filter(({ nodeId }) => nodeId !== this.options.nodeId)
      .flatMap(({ silentMs: sinceMs, facts }) =>
        facts.heard.map(([nodeId, incarnation, seq, silentMs, healthScore]) => ({
          nodeId,
          incarnation,
          seq,
          silentMs: silentMs + sinceMs,
          healthScore,
        })),
      );
    this.observations.setReported(sightings, performance.now());
  }

  private get membersMax(): number {
    return this.options.membersMax ?? MEMBERS_MAX;
  }

  private get isFull(): boolean {
    const excess = this.observations.size - this.membersMax;
    return excess >= 0 && excess >= this.dispensable.in(this.members);
  }

  private tick(): void {
    const nowMs = performance.now();
    if (nowMs - this.tickedMs > TICK_MS + LATE_MS) this.observations.doubt(nowMs);
    this.tickedMs = nowMs;
    this.pulse(nowMs);
    if (this.isTicking) return;
    this.isTicking = true;
    this.ticking = this.poll().finally(() => (this.isTicking = false));
  }

  private async poll(): Promise<void> {
    const { nodeId, logger } = this.options;
    try {
      await this.agreed.refresh();
      this.wasRead();
      if (!this.areRulesAgreed) await this.agreed.agreeOnRules(nodeId, Date.now());
      this.areRulesAgreed = true;
      // Observations were not exchanged during the outage, so restart the silence timers.
      if (this.fault !== '') this.observations.doubt(performance.now());
      await this.addresses.proposeWithProof(() => this.judge.commands(now()));
      await this.addresses.review(this.isFirstGateway);
      if (this.reviewsIn(this.members).length > 0) await this.agreed.propose((newest) => this.reviewsIn(newest));
      this.observations.forgetStrangers((id) => this.members.member(id) !== undefined, performance.now());
      this.duplicateIds.forgetOld(performance.now());
      this.fault = '';
    } catch (error) {
      const fault = messageOf(error);
      if (this.fault === '')
        logger.warn({ fault }, 'the backend is unavailable: members stay as they are, and nothing is decided');
      this.fault = fault;
    }
  }

  /** Finds the members that an older gateway has stored. No heartbeat gets here without the token that is required. */
  private reviewsIn(membership: Membership): SingleCommand[] {
    return new Reviews(NO_TOKENS).due(membership, { term: TERM, atUnixMs: Date.now() }, performance.now());
  }

  /** A successful read makes the view fresh, even if writes fail, as on a full Redis. */
  private wasRead(): void {
    const isFirst = !this.isKnown;
    this.soundMs = performance.now();
    if (isFirst) this.emitState();
  }

  private changed(changes: readonly Change[] | null): void {
    this.judge.changed();
    for (const change of changes ?? []) noteChange(this.options.logger, change, false);
    this.noteAgreed(changes);
    this.emitState();
    const status = this.status();
    const messages: WatchMessage[] =
      changes !== null ? this.shown.messages(changes) : status === null ? [] : [{ kind: 'snapshot', status }];
    for (const message of messages) for (const listener of this.messageListeners) listener(message);
    for (const listener of this.changeListeners) listener(changes);
  }

  /** An agreed healthy, degraded or joining status is a sign of life, even if this gateway gets no beats. */
  private noteAgreed(changes: readonly Change[] | null): void {
    const nowMs = performance.now();
    const records =
      changes?.flatMap((change) => (change.kind === 'transition' ? [change.member] : [])) ??
      [...this.members.all()].map(({ record }) => record);
    for (const { nodeId, incarnation, status } of records)
      if (status === 'JOINING' || status === 'HEALTHY' || status === 'DEGRADED')
        this.observations.agreed(nodeId, incarnation, nowMs);
    for (const change of changes ?? []) if (change.kind === 'removed') this.observations.forget(change.nodeId);
  }

  /** Scores change with every beat, and with silence. */
  private pulse(nowMs: number): void {
    if (!this.isKnown || nowMs - this.pulsedMs < PULSE_MS) return;
    this.pulsedMs = nowMs;
    this.emitState();
    const message: WatchMessage = {
      kind: 'pulse',
      hasQuorum: this.hasQuorum,
      leaderId: null,
      index: this.members.index,
      term: TERM,
      ageMs: Math.round(this.ageMs()),
      pulses: this.shown.pulses(),
    };
    for (const listener of this.messageListeners) listener(message);
  }

  private emitState(): void {
    const members = this.shown.all();
    const brakes = this.members.brakes();
    for (const listener of this.listeners) listener(members, brakes);
  }
}

const now = (): Now => ({ ms: performance.now(), unixMs: Date.now() });
