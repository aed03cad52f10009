/**
 * Membership without coordinators: agents beat to the gateways, which agree on members through a shared backend.
 *
 * Decides nothing: what follows from beats and silence is in `judge`, what may become of it in the core `membership`. While the
 * backend is away nothing is decided, and the view stays as it is.
 */
import { probe, Reach } from '@muster/agent';
import {
  type Beat,
  type BeatResult,
  type ClusterStatus,
  isLive,
  type Logger,
  type MemberRecord,
  type MemberStatusView,
  type WatchMessage,
  type Why,
} from '@muster/contracts';
import { type BackendState, noteChange, Registry, type SeenNode } from '@muster/registry';
import { DuplicateIds, type Now, profileOf } from '@muster/evidence';
import type {
  Change,
  Membership,
  MembershipRules,
  OperatorCommand,
  SingleCommand,
  SingleOutcome,
} from '@muster/membership';
import type { SharedStore } from '@muster/shared-store';
import type { MembershipView, ViewListener } from '../view/membership-view.js';
import { AgreedMembers, TERM } from './agreed-members.js';
import { type GatewayFacts, readGatewayFacts } from './gateway-facts.js';
import { Judge } from './judge.js';
import { MemberViews } from './member-views.js';
import { Sight } from './sight.js';

export interface BackendViewOptions {
  /** Name of the cluster. */
  readonly cluster: string;
  readonly nodeId: string;
  readonly httpUrl: string;
  /** Members, and the gateways. Closed with the view. */
  readonly store: SharedStore;
  readonly heartbeatIntervalMs: number;
  readonly nodeTimeoutMs: number;
  /** Those that this gateway was started with. */
  readonly rules: MembershipRules;
  /** Share of the members that may fall silent at once, and how long a brake protects them then. 0..1, milliseconds. */
  readonly brake: { readonly fraction: number; readonly holdMs: number };
  /** How often the backend is asked for news, and members are judged. Milliseconds, > 0. Default 500. */
  readonly tickMs?: number;
  readonly quorumDoubtMs: number;
  /** Every heartbeat that reaches the view came with a token for its node. */
  readonly checksTokens: boolean;
  /** Anybody on the network can send heartbeats. */
  readonly isExposed: boolean;
  /** Two live processes were seen under one node id. */
  readonly onDuplicateId: () => void;
  readonly logger: Logger;
}

const TICK_MS = 500;
/** A tick so late says that this process stood still, and heard nobody. Milliseconds. */
const LATE_MS = 2000;
const PULSE_MS = 1000;
const PROBE_MS = 500;
/** From the beat of a gateway until the others have read it, and what it heard just before. Milliseconds. */
const HEARSAY_MS = 4000;
/** Nodes that are heard. Count: further ones are turned away. */
const MEMBERS_MAX = 10_000;

export class BackendView implements MembershipView {
  private readonly registry: Registry<GatewayFacts>;
  private readonly agreed: AgreedMembers;
  private readonly sight: Sight;
  private readonly reach: Reach;
  private readonly judge: Judge;
  private readonly shown: MemberViews;
  private readonly duplicateIds = new DuplicateIds();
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
      // What only others hear comes with their beats.
      suspectAfterMs: Math.min(nodeTimeoutMs, Math.max(nodeTimeoutMs / 2, heartbeatIntervalMs + HEARSAY_MS)),
    };
    this.sight = new Sight(limits, performance.now());
    this.reach = new Reach([httpUrl]);
    this.agreed = new AgreedMembers(store, rules, (changes) => this.changed(changes));
    const membership = (): Membership => this.members;
    this.shown = new MemberViews(membership, this.sight, (record) => this.isAuthenticated(record));
    this.judge = new Judge({
      membership,
      sight: this.sight,
      brakeFraction: brake.fraction,
      brakeHoldMs: brake.holdMs,
    });
    this.registry = new Registry({
      store,
      nodeId,
      facts: () => this.facts(),
      read: readGatewayFacts,
      heartbeatIntervalMs,
      nodeTimeoutMs,
      logger,
      onRead: () => this.hearOthers(),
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

  /** Told what was agreed, by whichever gateway; null when too much changed at once. */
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

  /** As agreed when the backend was last asked. */
  get members(): Membership {
    return this.agreed.membership;
  }

  /** Why a silent member is not given up yet; empty when nothing is held back. */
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

  /** Beats, and reads the others, now. Never rejects. */
  readGateways(): Promise<void> {
    return this.registry.beat();
  }

  backend(): BackendState {
    return this.registry.backend();
  }

  /** What is agreed now. Rejects when the backend is away. */
  async newest(): Promise<void> {
    await this.agreed.refresh();
    this.wasRead();
  }

  beat(beat: Beat): BeatResult {
    const known = this.members.member(beat.nodeId)?.record.incarnation ?? null;
    if (known === null && this.sight.heardOf(beat.nodeId) === undefined && this.sight.size >= MEMBERS_MAX)
      return {
        nodeId: beat.nodeId,
        outcome: 'rejected',
        knownIncarnation: null,
        reason: `gateways without coordinators keep ${MEMBERS_MAX} members`,
      };
    const isNews = this.sight.beat(beat, performance.now(), Date.now());
    if (!isNews) this.olderBeat(beat);
    // A last word is heard before its sender is gone, and a first one makes a member at once.
    if (isNews && (beat.state !== 'running' || known === null)) setImmediate(() => this.tick());
    return { nodeId: beat.nodeId, outcome: isNews ? 'accepted' : 'stale', knownIncarnation: known };
  }

  /** Rejects when the backend is away. */
  async order(order: Pick<OperatorCommand, 'kind' | 'nodeId' | 'reason' | 'incarnation'>): Promise<SingleOutcome> {
    const [outcome] = await this.agreed.propose(() => [{ ...order, term: TERM, atUnixMs: Date.now() }]);
    this.wasRead();
    if (outcome === undefined) throw new Error('one order has one outcome');
    return outcome;
  }

  /** Before how long a process beat that was declared dead before that; null for one that did not. Milliseconds. */
  beatsOnMs(nodeId: string): number | null {
    const record = this.members.member(nodeId)?.record;
    const heard = this.sight.heardOf(nodeId);
    if (record?.status !== 'DOWN' || heard?.beat.incarnation !== record.incarnation) return null;
    const silentMs = performance.now() - heard.atMs;
    const isOn = heard.atUnixMs > record.changedAtUnixMs && silentMs < this.sight.limits.suspectAfterMs;
    return isOn ? silentMs : null;
  }

  /** The connection to a process broke: where nobody listens any more it is gone, and nobody waits for a time-out. */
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
    // Without the backend the time-out tells it later.
    await this.agreed.propose(isGone).catch(() => undefined);
  }

  private get isKnown(): boolean {
    return this.soundMs > Number.NEGATIVE_INFINITY;
  }

  private get hasQuorum(): boolean {
    return this.ageMs() <= this.options.quorumDoubtMs && this.fault === '';
  }

  /** Undefined without tokens. What other gateways heard counts only if all of them check tokens. */
  private isAuthenticated(record: MemberRecord): boolean | undefined {
    if (!this.options.checksTokens) return undefined;
    if (this.sight.confirms(record)) return true;
    return this.allCheckTokens && this.sight.toldOf(record.nodeId)?.incarnation === record.incarnation;
  }

  /** If a process goes on beating after a newer one took its node id, that is logged, counted and made an event. */
  private olderBeat(beat: Beat): void {
    const newer = this.sight.heardOf(beat.nodeId);
    if (newer === undefined || beat.incarnation >= newer.beat.incarnation) return;
    const { nodeId, incarnation, seq } = newer.beat;
    const [profile, at] = [profileOf(newer.beat), now()];
    const node = { nodeId, incarnation, profile, directAtMs: newer.atMs, isOnBus: false, partition: -1 };
    this.duplicateIds.olderBeat(beat, node, null, at);
    const reason = this.duplicateIds.toReport(nodeId, at.ms)?.detail;
    if (reason === undefined) return;
    this.duplicateIds.reported(nodeId, at.ms);
    this.options.logger.warn({ member: nodeId }, `${nodeId}: ${reason}`);
    this.options.onDuplicateId();
    // While the backend is away there is no event; the log and `why` still tell.
    this.agreed
      .propose(() => [{ kind: 'describe', nodeId, incarnation, seq, profile, reason, term: TERM, atUnixMs: at.unixMs }])
      .catch(() => undefined);
  }

  private facts(): GatewayFacts {
    return {
      url: this.options.httpUrl,
      startedUnixMs: this.startedUnixMs,
      checksTokens: this.options.checksTokens,
      heard: this.sight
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

  private hearOthers(): void {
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
    this.sight.tell(sightings, performance.now());
  }

  private tick(): void {
    const nowMs = performance.now();
    if (nowMs - this.tickedMs > TICK_MS + LATE_MS) this.sight.doubt(nowMs);
    this.tickedMs = nowMs;
    this.pulse(nowMs);
    if (this.isTicking) return;
    this.isTicking = true;
    this.ticking = this.look().finally(() => (this.isTicking = false));
  }

  private async look(): Promise<void> {
    const { nodeId, logger } = this.options;
    try {
      await this.agreed.refresh();
      this.wasRead();
      if (!this.areRulesAgreed) await this.agreed.agreeOnRules(nodeId, Date.now());
      this.areRulesAgreed = true;
      // Others judged without what we heard meanwhile, and we without what they did.
      if (this.fault !== '') this.sight.doubt(performance.now());
      if (this.judge.commands(now()).length > 0) await this.agreed.propose(() => this.judge.commands(now()));
      this.sight.forgetStrangers((id) => this.members.member(id) !== undefined, performance.now());
      this.duplicateIds.forgetOld(performance.now());
      this.fault = '';
    } catch (error) {
      const fault = error instanceof Error ? error.message : String(error);
      if (this.fault === '')
        logger.warn({ fault }, 'the backend is away: members stay as they are, and nothing is decided');
      this.fault = fault;
    }
  }

  /** What is shown is right, whether or not the backend takes anything new: Redis may be full. */
  private wasRead(): void {
    const isFirst = !this.isKnown;
    this.soundMs = performance.now();
    if (isFirst) this.tell();
  }

  private changed(changes: readonly Change[] | null): void {
    this.judge.changed();
    for (const change of changes ?? []) noteChange(this.options.logger, change, false);
    this.noteAgreed(changes);
    this.tell();
    const status = this.status();
    const messages: WatchMessage[] =
      changes !== null ? this.shown.messages(changes) : status === null ? [] : [{ kind: 'snapshot', status }];
    for (const message of messages) for (const listener of this.messageListeners) listener(message);
    for (const listener of this.changeListeners) listener(changes);
  }

  /** That somebody agreed on a member as live is a sign of its life, also for who does not hear it. */
  private noteAgreed(changes: readonly Change[] | null): void {
    const nowMs = performance.now();
    const records =
      changes?.flatMap((change) => (change.kind === 'transition' ? [change.member] : [])) ??
      [...this.members.all()].map(({ record }) => record);
    for (const { nodeId, incarnation, status } of records)
      if (status === 'JOINING' || status === 'HEALTHY' || status === 'DEGRADED')
        this.sight.agreed(nodeId, incarnation, nowMs);
    for (const change of changes ?? []) if (change.kind === 'removed') this.sight.forget(change.nodeId);
  }

  /** Scores change with every beat, and with silence. */
  private pulse(nowMs: number): void {
    if (!this.isKnown || nowMs - this.pulsedMs < PULSE_MS) return;
    this.pulsedMs = nowMs;
    this.tell();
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

  private tell(): void {
    const members = this.shown.all();
    const brakes = this.members.brakes();
    for (const listener of this.listeners) listener(members, brakes);
  }
}

const now = (): Now => ({ ms: performance.now(), unixMs: Date.now() });
