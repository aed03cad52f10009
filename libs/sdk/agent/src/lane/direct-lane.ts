/**
 * Keeps the direct lane to one coordinator. A lane is an open connection on which each heartbeat is answered. The lane
 * closes its connection when answers stop, and reconnects with back-off, independently of other lanes.
 * If its address is that of a relay, requests take the place of the connection.
 */
import type { Timer, Timers } from '@muster/base';
import type { AgentMessage, Beat, BeatResult, CoordinatorMessage } from '@muster/contracts';
import { Connections, memberLookup, type TlsConnectOptions } from '@muster/net';
import { LaneBackOff } from './lane-back-off.js';
import { type Connection, type ConnectionOptions, LaneConnection } from './lane-connection.js';
import { type Relay, relayIn } from './relay-address.js';
import { RelayedConnection } from './relayed-connection.js';

export interface DirectLaneOptions {
  /** This is the coordinator's base URL, which ends with a slash. */
  readonly url: string;
  readonly wire: ConnectionOptions['wire'];
  readonly hello: () => AgentMessage;
  readonly token?: () => string | undefined;
  readonly tls?: () => TlsConnectOptions;
  readonly timers: Timers;
  /** Returns true if the coordinator hears of this node without this lane, in which case reconnecting may wait. */
  readonly isSpare: () => boolean;
  readonly listener: LaneListener;
}

export type Welcome = Extract<CoordinatorMessage, { kind: 'welcome' }>;

export interface LaneListener {
  /**
   * The coordinator has accepted the lane. With `isAgain`, the lane was already open and gets the known incarnation
   * again.
   */
  welcomed(lane: DirectLane, welcome: Welcome, isAgain: boolean): void;
  acknowledged(lane: DirectLane, seq: number, result: BeatResult): void;
  instructed(lane: DirectLane, message: Extract<CoordinatorMessage, { kind: 'probe' | 'drain' | 'outlier' }>): void;
  unread(): void;
  /**
   * The lane was refused because its address, token or certificate is wrong. This is called once until the next
   * welcome.
   */
  refused(lane: DirectLane, reason: string): void;
  /** A connection attempt failed, or the open lane closed. */
  ended(lane: DirectLane): void;
}

/** A lane takes no further heartbeat while this many heartbeats are unanswered. */
const UNACKNOWLEDGED_MAX = 8;
/** A lane counts as dead if a heartbeat stays unanswered for this long. */
const SILENT_MS_MAX = 1500;
/** A relayed lane is opened if a heartbeat stays unanswered for this long, so that the next one meets its deadline. */
const OVERDUE_MS = 600;
/** A coordinator may ask its agents to spread their reconnections over at most this time. */
const SPREAD_MS_MAX = 30_000;
/** Spare relayed lanes spread their attempts over this time, so that a lost coordinator does not flood the gateways. */
const RELAY_SPREAD_MS = 5000;
/** A relayed lane keeps an idle connection this long, which is less than proxies do. */
const RELAY_IDLE_MS_MAX = 10_000;

export class DirectLane {
  /** This is null unless a gateway relays the lane. */
  readonly relay: Relay | null;
  /** Names the coordinator that last answered on this lane. It is null before the first answer. */
  coordinatorId: string | null = null;
  /** This is true once a connection attempt has succeeded or failed. */
  hasTried = false;
  /** This field and the next two hold what the coordinator said in its latest welcome. */
  wantsCompactBeats = false;
  coordinatorCount: number | null = null;
  kafkaPrefix: Welcome['kafkaPrefix'];
  /** This is true while an answer is overdue, unless the coordinator has so many agents that it may just be busy. */
  isOverdue = false;
  private backOff = new LaneBackOff();
  private connections: Connections | undefined;
  private connection: Connection | null = null;
  /** Holds the time at which the lane opened, and is null while the lane is not open. */
  private openedMs: number | null = null;
  private ackMs = 0;
  /** Maps the sequence number of each unanswered heartbeat to the time at which it was sent. */
  private readonly unacknowledged = new Map<number, number>();
  private retry: Timer | undefined;
  /** In its latest answer, the coordinator asked its agents to spread their reconnections over this time. */
  private spreadMs = 0;
  /** This is true while the pending `retry` includes a random delay of up to `spreadMs`. */
  private isSpreading = false;
  private isResting = true;
  private isRefusalReported = false;
  private latestFault = 'it was not opened yet';

  constructor(private readonly options: DirectLaneOptions) {
    this.relay = relayIn(options.url);
  }

  get isOpen(): boolean {
    return this.openedMs !== null;
  }

  /** True while the lane is suspended and does not reconnect. */
  get isAtRest(): boolean {
    return this.isResting;
  }

  /** Returns the lane's address and the reason why the lane is not open. */
  get fault(): string {
    return `${this.origin}: ${this.latestFault}`;
  }

  get origin(): string {
    return new URL(this.options.url).origin;
  }

  /** Returns the time of the coordinator's last answer. */
  get lastAckMs(): number {
    return this.ackMs;
  }

  /** Starts connecting. This also resumes a lane that `rest` has suspended. */
  open(): void {
    if (!this.isResting) return;
    this.isResting = false;
    // A relayed lane takes over from a direct one, which must not wait for failures of long ago.
    if (this.relay !== null) this.backOff = new LaneBackOff();
    this.dial();
  }

  /** Makes the next attempt now, because the coordinator is known to run. */
  retryNow(): void {
    if (this.isResting || this.connection !== null) return;
    this.retry?.cancel();
    this.isSpreading = false;
    this.connection = this.connect();
  }

  /** Sends a heartbeat. Returns false if the lane is not open, or too much is unanswered or unsent. */
  send(beat: Beat): boolean {
    if (
      !this.isOpen ||
      this.unacknowledged.size >= UNACKNOWLEDGED_MAX ||
      this.connection?.send({ v: 1, kind: 'beat', beat }) !== true
    )
      return false;
    this.unacknowledged.set(beat.seq, this.options.timers.nowMs());
    return true;
  }

  /** Sends a message that is no heartbeat, and returns whether it was sent. */
  say(message: AgentMessage): boolean {
    return this.connection?.send(message) ?? false;
  }

  /**
   * Closes the lane if it gets no answers. Call it often. `lateMs` is the delay of this call, and does not count as
   * silence, because timers run before socket reads and so answers may still be unread.
   */
  poll(nowMs: number, lateMs: number): void {
    const oldestMs = this.unacknowledged.values().next().value;
    const silentMs = oldestMs === undefined ? 0 : nowMs - lateMs - oldestMs;
    this.isOverdue = silentMs > OVERDUE_MS && this.spreadMs === 0;
    if (silentMs > SILENT_MS_MAX) this.connection?.close(`no answer within ${SILENT_MS_MAX} ms`);
  }

  get isAnswerOwed(): boolean {
    return this.unacknowledged.size > 0;
  }

  /** Closes the lane, and stops reconnecting until `open` is called. */
  rest(reason: string): void {
    this.isResting = true;
    this.isSpreading = false;
    this.retry?.cancel();
    this.connection?.close(reason);
    this.latestFault = reason;
  }

  /** Reconnects without the random delay of the spread if the lane is now needed for heartbeats. */
  hurry(): void {
    if (this.isSpreading && !this.options.isSpare()) this.dial();
  }

  private dial(): void {
    this.retry?.cancel();
    const spreadMs = Math.max(this.spreadMs, this.relay === null ? 0 : RELAY_SPREAD_MS);
    this.isSpreading = spreadMs > 0 && this.options.isSpare();
    const delayMs = this.backOff.delayMs(Math.random()) + (this.isSpreading ? Math.random() * spreadMs : 0);
    this.retry = this.options.timers.wakeAfter(delayMs, () => {
      this.isSpreading = false;
      this.connection = this.connect();
    });
  }

  private connect(): Connection {
    const { url, wire, hello, token, tls, timers, listener } = this.options;
    const options: ConnectionOptions = {
      url,
      wire,
      timers,
      backlogMs: this.spreadMs,
      hello: hello(),
      token: token?.(),
      tls: tls?.(),
      lookup: memberLookup,
      onMessage: (message) => this.take(message),
      onUnread: () => listener.unread(),
      onRefused: (reason) => this.refused(reason),
      onEnd: (reason) => this.ended(reason),
    };
    if (this.relay === null) return new LaneConnection(options);
    return new RelayedConnection(options, (this.connections ??= new Connections(RELAY_IDLE_MS_MAX)));
  }

  private take(message: CoordinatorMessage): void {
    const { listener } = this.options;
    switch (message.kind) {
      case 'welcome':
        return this.welcomed(message);
      case 'heard':
        this.ackMs = this.options.timers.nowMs();
        this.spreadMs = Math.min(message.reconnectSpreadMs ?? 0, SPREAD_MS_MAX);
        if (this.unacknowledged.delete(message.seq)) listener.acknowledged(this, message.seq, message.result);
        return;
      case 'probe':
      case 'drain':
      case 'outlier':
        return listener.instructed(this, message);
    }
  }

  private welcomed(welcome: Welcome): void {
    const isAgain = this.isOpen;
    this.wantsCompactBeats = welcome.wantsCompactBeats === true;
    this.coordinatorCount = welcome.coordinatorCount ?? null;
    this.kafkaPrefix = welcome.kafkaPrefix;
    if (!isAgain) {
      this.openedMs = this.options.timers.nowMs();
      this.ackMs = this.openedMs;
      this.coordinatorId = welcome.coordinatorId;
      this.hasTried = true;
      this.isRefusalReported = false;
    }
    this.options.listener.welcomed(this, welcome, isAgain);
  }

  private refused(reason: string): void {
    if (!this.isRefusalReported) this.options.listener.refused(this, reason);
    this.isRefusalReported = true;
  }

  private ended(reason: string): void {
    this.backOff.ended(this.openedMs === null ? 0 : this.options.timers.nowMs() - this.openedMs);
    this.connection = null;
    this.openedMs = null;
    this.isOverdue = false;
    this.unacknowledged.clear();
    this.latestFault = reason;
    this.hasTried = true;
    if (!this.isResting) this.dial();
    this.options.listener.ended(this);
  }
}
