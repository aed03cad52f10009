/**
 * The agreed view, continued by gossip while nothing arrives from a coordinator with a quorum.
 *
 * With a quorum gossip adds nothing new. What it adds has no index in the log, so listeners get it as snapshots, and it
 * is never saved.
 */
import { type ClusterStatus, isLive, type Logger, type MemberStatusView, type WatchMessage } from '@muster/contracts';
import type { Rumour } from '@muster/gossip-node';
import { Gauge, type Registry } from 'prom-client';
import { withExclusions, withGossip } from './gossip-overlay.js';
import type { MembershipView, ViewListener } from './membership-view.js';

/** How often gossip is polled while it updates the view. */
const POLL_MS = 250;
/** Time for a live member to refute a false report of its end, before that is shown. */
const OBJECTION_MS = 1000;
/** Returning coordinators show dead members as healthy until they have probed them. Maximum wait for those probes. */
const HANDOVER_MS = 15_000;

export interface GossipViewOptions {
  readonly agreed: MembershipView;
  /** What gossip reports about each member, except this gateway. */
  readonly rumours: () => readonly Rumour[];
  readonly cluster: string;
  /** Whether this gateway has tokens. It counts until the coordinators have said whether they require any. */
  readonly hasTokens?: boolean;
  /** Time without a quorum after which gossip updates the view. Milliseconds. */
  readonly quorumDoubtMs: number;
  readonly metrics: Registry;
  readonly logger: Logger;
}

type Changes = ReadonlyMap<string, MemberStatusView>;

export class GossipView implements MembershipView {
  private readonly agreed: MembershipView;
  /** Members that differ from the agreed view; null while gossip is not applied. */
  private changes: Changes | null = null;
  private latest: Parameters<ViewListener> = [[], []];
  /** When a quorum was last seen, and when one was last found missing. */
  private quorumAtMs = 0;
  private outageAtMs = 0;
  private timer: NodeJS.Timeout | undefined;
  private readonly subscribers = new Set<ViewListener>();
  private readonly listeners = new Set<(message: WatchMessage) => void>();
  private readonly gauge: Gauge;

  constructor(private readonly options: GossipViewOptions) {
    this.agreed = options.agreed;
    this.gauge = new Gauge({
      name: 'gateway_view_by_gossip',
      help: '1 while this gateway follows members by gossip, because it hears no coordinator with a quorum',
      registers: [options.metrics],
    });
    this.agreed.subscribe((...latest) => {
      this.latest = latest;
      this.notifySubscribers();
    });
    this.agreed.listen((message) => this.take(message));
  }

  start(): Promise<void> {
    this.quorumAtMs = performance.now();
    this.planPoll();
    return this.agreed.start();
  }

  close(): Promise<void> {
    clearTimeout(this.timer);
    return this.agreed.close();
  }

  subscribe(listener: ViewListener): void {
    this.subscribers.add(listener);
    listener(this.members(), this.latest[1]);
  }

  listen(listener: (message: WatchMessage) => void): void {
    this.listeners.add(listener);
  }

  status(): ClusterStatus | null {
    const agreed = this.agreed.status();
    if (this.changes === null) return agreed;
    const members = this.members();
    const { cluster, rumours } = this.options;
    const live = members.filter(({ status }) => isLive(status));
    const gossiping = new Set(rumours().map(({ nodeId }) => nodeId));
    return {
      ...(agreed ?? { cluster, leaderId: null, index: 0, term: 0, ageMs: Math.round(this.ageMs()), brakes: [] }),
      source: 'gossip',
      hasQuorum: agreed?.hasQuorum === true && this.quorumAtMs >= this.outageAtMs,
      totalNodes: live.length,
      // This gateway gossips too, and is not among the rumours.
      gossipNodes: Math.min(live.length, 1 + live.filter(({ nodeId }) => gossiping.has(nodeId)).length),
      healthyNodes: members.filter(({ status }) => status === 'HEALTHY').length,
      membership: Object.fromEntries(members.map((member) => [member.nodeId, member])),
    };
  }

  member(nodeId: string): MemberStatusView | null {
    return this.changes?.get(nodeId) ?? this.agreed.member(nodeId);
  }

  /** Age of the agreed view; with only gossip, the time since the start. */
  ageMs(): number {
    const ageMs = this.agreed.ageMs();
    return this.changes === null || Number.isFinite(ageMs) ? ageMs : performance.now() - this.quorumAtMs;
  }

  readiness(): { readonly ok: boolean; readonly detail: string } {
    const agreed = this.agreed.readiness();
    return this.changes === null ? agreed : { ok: true, detail: `following gossip; coordinators: ${agreed.detail}` };
  }

  private members(): readonly MemberStatusView[] {
    const {
      changes,
      latest: [agreed],
    } = this;
    return changes === null ? agreed : [...agreed.filter(({ nodeId }) => !changes.has(nodeId)), ...changes.values()];
  }

  private take(message: WatchMessage): void {
    const head = message.kind === 'snapshot' ? message.status : message;
    if ('hasQuorum' in head && head.hasQuorum) this.quorumAtMs = performance.now();
    const { changes } = this;
    if (changes === null) this.emit(message);
    else if (message.kind !== 'pulse') this.show(this.changesNow());
    else this.emit({ ...message, pulses: message.pulses.filter(({ nodeId }) => !changes.has(nodeId)) });
  }

  /** With a quorum, nothing can change before `quorumDoubtMs` has passed without one. */
  private planPoll(): void {
    const idleMs = this.changes === null ? this.quorumAtMs + this.options.quorumDoubtMs - performance.now() : 0;
    clearTimeout(this.timer);
    this.timer = setTimeout(() => this.poll(), Math.max(POLL_MS, idleMs)).unref();
  }

  private poll(): void {
    const changes = this.changesNow();
    if (textOf(changes) !== textOf(this.changes)) this.show(changes);
    this.planPoll();
  }

  private changesNow(): Changes | null {
    const nowMs = performance.now();
    if (nowMs - this.quorumAtMs > this.options.quorumDoubtMs) {
      this.outageAtMs = nowMs;
      return this.rumoured(nowMs);
    }
    if (this.changes === null || nowMs - this.outageAtMs > HANDOVER_MS) return null;
    const kept = [...(this.rumoured(nowMs) ?? [])].filter(([nodeId]) => this.isUndecided(nodeId));
    return kept.length === 0 ? null : new Map(kept);
  }

  /**
   * Gossip changed the member, and the coordinators have since had neither a heartbeat from it nor a decision on it.
   */
  private isUndecided(nodeId: string): boolean {
    const [shown, agreed] = [this.changes?.get(nodeId), this.agreed.member(nodeId)];
    if (shown === undefined) return false;
    if (agreed === null) return shown.status === 'JOINING';
    return agreed.index === shown.index && agreed.lastHeartbeatTime <= shown.lastHeartbeatTime;
  }

  private rumoured(nowMs: number): Changes | null {
    const rumours = this.options.rumours();
    // A gateway that reaches nobody by gossip may itself be cut off. It gets no more updates, and distrusts the
    // failures that it sees.
    const isAlone = !rumours.some(({ is }) => is === 'alive');
    if (isAlone && this.changes === null) return null;
    const rumoured: MemberStatusView[] = [];
    for (const rumour of rumours) {
      const isDoubted = nowMs - rumour.sinceMs < OBJECTION_MS || (isAlone && rumour.is === 'failed');
      const atUnixMs = Math.round(performance.timeOrigin + rumour.sinceMs);
      const agreed = this.agreed.member(rumour.nodeId);
      // Gossip remembers the dead for longer than coordinators may.
      if (agreed === null && rumour.is !== 'alive' && this.changes?.has(rumour.nodeId) !== true) continue;
      const member = withGossip(agreed, isDoubted ? { ...rumour, is: 'alive' } : rumour, atUnixMs);
      if (member !== null) rumoured.push(member);
    }
    const [all] = this.latest;
    const needsTokens =
      all.length === 0
        ? this.options.hasTokens === true
        : all.some(({ isAuthenticated }) => isAuthenticated !== undefined);
    return new Map(withExclusions(rumoured, all, needsTokens).map((member) => [member.nodeId, member]));
  }

  private show(changes: Changes | null): void {
    const { logger } = this.options;
    if (this.changes === null) logger.warn({}, 'no coordinator with a quorum is heard: following members by gossip');
    if (changes === null) logger.info({}, 'the coordinators decide again: gossip no longer counts');
    for (const { nodeId, status, reason } of changes?.values() ?? [])
      if (this.member(nodeId)?.status !== status) logger.info({ member: nodeId, status }, reason);
    this.changes = changes;
    this.gauge.set(changes === null ? 0 : 1);
    this.notifySubscribers();
    const status = this.status();
    if (status !== null) this.emit({ kind: 'snapshot', status });
  }

  private notifySubscribers(): void {
    const members = this.members();
    for (const subscriber of this.subscribers) subscriber(members, this.latest[1]);
  }

  private emit(message: WatchMessage): void {
    for (const listener of this.listeners) listener(message);
  }
}

/** A fingerprint of the fields whose change needs a new snapshot. */
const textOf = (changes: Changes | null): string | null =>
  changes === null
    ? null
    : JSON.stringify(
        [...changes.values()].map((one) => [
          one.nodeId,
          one.incarnation,
          one.status,
          one.marks,
          one.httpUrl,
          one.excluded,
        ]),
      );
