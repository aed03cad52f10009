/**
 * Maintains the live view: applies the watcher's messages, notifies subscribers and saves to the cache.
 *
 * Starts from the saved view if there is one, so that requests are served before a coordinator answers.
 */
import { CoordinatorList, type CoordinatorSource } from '@muster/agent';
import { ClusterView } from '@muster/cluster-watch';
import type { ClusterStatus, Logger, MemberStatusView, WatchMessage } from '@muster/contracts';
import type { ClientTls } from '@muster/net';
import { Counter, Gauge, type Registry } from 'prom-client';
import type { MembershipView, ViewListener } from './membership-view.js';
import type { ViewCache } from './view-cache.js';
import { Watcher } from './watcher.js';

export interface ViewKeeperOptions {
  /** Sent to coordinators, which may require it for reads. */
  readonly token?: (() => string | undefined) | undefined;
  readonly tls?: ClientTls | undefined;
  readonly coordinators: CoordinatorSource;
  readonly cache: ViewCache;
  readonly quorumDoubtMs: number;
  readonly watchSilenceMs: number;
  readonly cacheSaveMs: number;
  readonly metrics: Registry;
  readonly logger: Logger;
}

/** A save writes all members, so a large view is saved less often. */
const SAVE_PAUSE_MS_PER_MEMBER = 2;

export class ViewKeeper implements MembershipView {
  private readonly view: ClusterView;
  private readonly coordinators: CoordinatorList;
  private readonly watcher: Watcher;
  private readonly listeners = new Set<ViewListener>();
  private readonly messageListeners = new Set<(message: WatchMessage) => void>();
  private savedAtMs = Number.NEGATIVE_INFINITY;
  private isSaving = false;
  private isCacheReported = false;
  private readonly messages: Counter<'kind'>;

  constructor(private readonly options: ViewKeeperOptions) {
    const { metrics, logger, coordinators, token, tls, watchSilenceMs, quorumDoubtMs } = options;
    this.view = new ClusterView(quorumDoubtMs);
    const registers = [metrics];
    this.messages = new Counter({
      name: 'gateway_watch_messages_total',
      help: 'Messages from coordinators, by kind; `unreadable` was left out',
      labelNames: ['kind'],
      registers,
    });
    const streamsLost = new Counter({
      name: 'gateway_watch_ended_total',
      help: 'Streams to coordinators that ended or could not be opened',
      registers,
    });
    const current = () => this.view.statusAt(performance.now());
    new Gauge({
      name: 'gateway_view_age_seconds',
      help: 'Time since the last message of a coordinator; -1 before the first',
      registers,
      collect() {
        this.set((current()?.ageMs ?? -1000) / 1000);
      },
    });
    new Gauge({
      name: 'gateway_view_healthy_nodes',
      help: 'Members that are HEALTHY in the view of this gateway',
      registers,
      collect() {
        this.set(current()?.healthyNodes ?? 0);
      },
    });
    new Gauge({
      name: 'gateway_view_has_quorum',
      help: '1 while the coordinators have a quorum, as far as this gateway knows',
      registers,
      collect() {
        this.set(current()?.hasQuorum === true ? 1 : 0);
      },
    });
    const changes = new Counter({
      name: 'gateway_coordinator_changes_total',
      help: 'Times that the gateway began to follow another coordinator, including the first',
      registers,
    });
    this.coordinators = new CoordinatorList({
      source: coordinators,
      isShort: () => this.watcher.source === null,
      onChange: () => {},
      logger,
    });
    this.watcher = new Watcher({
      coordinators: () => this.coordinators.urls,
      token,
      tls,
      shown: current,
      shownMembers: () => this.view.size,
      shownIndex: () => this.view.index,
      silenceMs: watchSilenceMs,
      logger,
      onMessage: (message) => this.take(message),
      onChange: () => changes.inc(),
      onEnd: () => streamsLost.inc(),
      onUnreadable: () => this.messages.inc({ kind: 'unreadable' }),
    });
  }

  /** Starts watching once the coordinators are resolved. Uses the saved view if it loads before one answers. */
  async start(): Promise<void> {
    void this.coordinators.start().then(() => this.watcher.start());
    try {
      const saved = await this.options.cache.load();
      if (saved === null) return;
      // This compares two wall clocks, so clamp the age at zero.
      const asOfMs = performance.now() - Math.max(0, Date.now() - saved.asOfUnixMs);
      if (this.view.restore({ ...saved.status, ageMs: 0 }, asOfMs)) {
        this.options.logger.info(
          { ageMs: Math.round(this.view.ageMs(performance.now())) },
          'started from the saved view',
        );
        this.notify();
      }
    } catch (error) {
      this.reportCache(error);
    }
  }

  async close(): Promise<void> {
    this.coordinators.close();
    await this.watcher.close();
    await this.options.cache.close();
  }

  /** Called at each change, and once now. */
  subscribe(listener: ViewListener): void {
    this.listeners.add(listener);
    listener(this.view.all(), this.view.brakes);
  }

  /** Called with each message of a coordinator, after the view has taken it. */
  listen(listener: (message: WatchMessage) => void): void {
    this.messageListeners.add(listener);
  }

  status(): ClusterStatus | null {
    return this.view.statusAt(performance.now());
  }

  member(nodeId: string): MemberStatusView | null {
    return this.view.member(nodeId);
  }

  ageMs(): number {
    return this.view.ageMs(performance.now());
  }

  /** Base URLs of the coordinators, the followed one first. */
  coordinatorUrls(): readonly string[] {
    return this.watcher.ranked();
  }

  /** Ready with a view of any age: taking the gateway out of service would not refresh it. */
  readiness(): { ok: boolean; detail: string } {
    const ageMs = this.ageMs();
    if (!this.view.isKnown) return { ok: false, detail: `no view of the cluster yet: ${this.watcher.fault}` };
    if (this.watcher.source === null)
      return { ok: true, detail: `serving a view that is ${(ageMs / 1000).toFixed(1)} s old: ${this.watcher.fault}` };
    return { ok: true, detail: `following ${this.watcher.source}` };
  }

  private take(message: WatchMessage): void {
    this.messages.inc({ kind: message.kind });
    if (this.view.apply(message, performance.now())) this.notify();
    for (const listener of this.messageListeners) listener(message);
    void this.save();
  }

  private notify(): void {
    const members = this.view.all();
    for (const listener of this.listeners) listener(members, this.view.brakes);
  }

  /** At most one at a time and one per `cacheSaveMs`; what happens meanwhile is saved with the next message. */
  private async save(): Promise<void> {
    const nowMs = performance.now();
    const pauseMs = Math.max(this.options.cacheSaveMs, this.view.size * SAVE_PAUSE_MS_PER_MEMBER);
    if (this.isSaving || nowMs - this.savedAtMs < pauseMs) return;
    const status = this.view.statusAt(nowMs);
    if (status === null) return;
    this.isSaving = true;
    this.savedAtMs = nowMs;
    try {
      await this.options.cache.save({ v: 1, asOfUnixMs: Math.round(Date.now() - status.ageMs), status });
      this.isCacheReported = false;
    } catch (error) {
      this.reportCache(error);
    } finally {
      this.isSaving = false;
    }
  }

  private reportCache(error: unknown): void {
    if (!this.isCacheReported)
      this.options.logger.warn({ err: error }, 'the view cannot be kept for the next start; going on without');
    this.isCacheReported = true;
  }
}
