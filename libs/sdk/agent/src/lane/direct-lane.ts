/**
 * The direct lane to one coordinator: an open connection on which each heartbeat is answered. Reconnects with back-off,
 * independently of other lanes. A connection on which answers stop is closed.
 */
import type { LookupFunction } from 'node:net';
import type { Timer, Timers } from '@muster/base';
import type { AgentMessage, Beat, BeatResult, CoordinatorMessage } from '@muster/contracts';
import type { TlsConnectOptions } from '@muster/net';
import { LaneBackOff } from './lane-back-off.js';
import { type ConnectionOptions, LaneConnection } from './lane-connection.js';
import { lookupWithFallback } from './lookup-with-fallback.js';

export interface DirectLaneOptions {
  /** Base URL of the coordinator, with a slash at its end. */
  readonly url: string;
  readonly wire: ConnectionOptions['wire'];
  readonly hello: () => AgentMessage;
  readonly token?: () => string | undefined;
  readonly tls?: () => TlsConnectOptions;
  readonly timers: Timers;
  /** Whether the coordinator learns of this node without the lane, so that reconnecting may wait. */
  readonly isSpare: () => boolean;
  readonly listener: LaneListener;
}

export type Welcome = Extract<CoordinatorMessage, { kind: 'welcome' }>;

export interface LaneListener {
  /** The coordinator accepted the lane or, if `isAgain`, reports its known incarnation again. */
  welcomed(lane: DirectLane, welcome: Welcome, isAgain: boolean): void;
  acknowledged(lane: DirectLane, seq: number, result: BeatResult): void;
  instructed(lane: DirectLane, message: Extract<CoordinatorMessage, { kind: 'probe' | 'drain' | 'outlier' }>): void;
  unread(): void;
  /** The address, token or certificate is wrong. Called once until the next welcome. */
  refused(lane: DirectLane, reason: string): void;
  /** A connection attempt failed, or the open lane closed. */
  ended(lane: DirectLane): void;
}

/** Limit of unanswered beats. */
const UNACKNOWLEDGED_MAX = 8;
/** A lane that leaves a beat unanswered this long counts as dead. Milliseconds. */
const SILENT_MS_MAX = 1500;
/** Limit of the spread that a coordinator may ask for. Milliseconds. */
const SPREAD_MS_MAX = 30_000;

export class DirectLane {
  /** The coordinator that answered last; null before the first answer. */
  coordinatorId: string | null = null;
  /** At least one connection attempt has succeeded or failed. */
  hasTried = false;
  /** From the latest welcome. */
  wantsCompactBeats = false;
  coordinatorCount: number | null = null;
  private readonly backOff = new LaneBackOff();
  private connection: LaneConnection | null = null;
  /** Null while it is not open. */
  private openedMs: number | null = null;
  private ackMs = 0;
  /** Send times by sequence number. */
  private readonly unacknowledged = new Map<number, number>();
  private retry: Timer | undefined;
  /** The reconnect spread from the latest answer. */
  private spreadMs = 0;
  /** The pending `retry` includes a random delay from the reconnect spread. */
  private isSpreading = false;
  private isResting = true;
  private isRefusalReported = false;
  private latestFault = 'it was not opened yet';
  private readonly lookup: LookupFunction;

  constructor(private readonly options: DirectLaneOptions) {
    this.lookup = lookupWithFallback(options.timers);
  }

  get isOpen(): boolean {
    return this.openedMs !== null;
  }

  /** True while the lane is suspended and does not reconnect. */
  get isAtRest(): boolean {
    return this.isResting;
  }

  /** Why the lane is not open. */
  get fault(): string {
    return `${this.origin}: ${this.latestFault}`;
  }

  get origin(): string {
    return new URL(this.options.url).origin;
  }

  /** When the coordinator last answered. */
  get lastAckMs(): number {
    return this.ackMs;
  }

  /** Starts connecting, also after `rest`. */
  open(): void {
    if (!this.isResting) return;
    this.isResting = false;
    this.dial();
  }

  /** False if the lane is not open or is backed up. */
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

  /** True if the message was sent. */
  say(message: AgentMessage): boolean {
    return this.connection?.send(message) ?? false;
  }

  /**
   * Closes an open lane that gets no answers; call it often. `lateMs`, the delay of this call, is not counted as
   * silence: timers run before socket reads, so answers may still be unread.
   */
  poll(nowMs: number, lateMs: number): void {
    const oldestMs = this.unacknowledged.values().next().value;
    if (oldestMs !== undefined && nowMs - lateMs - oldestMs > SILENT_MS_MAX)
      this.connection?.close(`no answer within ${SILENT_MS_MAX} ms`);
  }

  get isAnswerOwed(): boolean {
    return this.unacknowledged.size > 0;
  }

  /** Closes the lane and stops reconnecting until `open`. */
  rest(reason: string): void {
    this.isResting = true;
    this.isSpreading = false;
    this.retry?.cancel();
    this.connection?.close(reason);
    this.latestFault = reason;
  }

  /** Ends the wait for the spread if the lane is needed now. */
  hurry(): void {
    if (this.isSpreading && !this.options.isSpare()) this.dial();
  }

  private dial(): void {
    this.retry?.cancel();
    this.isSpreading = this.spreadMs > 0 && this.options.isSpare();
    const delayMs = this.backOff.delayMs(Math.random()) + (this.isSpreading ? Math.random() * this.spreadMs : 0);
    this.retry = this.options.timers.wakeAfter(delayMs, () => {
      this.isSpreading = false;
      this.connection = this.connect();
    });
  }

  private connect(): LaneConnection {
    const { url, wire, hello, token, tls, timers, listener } = this.options;
    return new LaneConnection({
      url,
      wire,
      timers,
      backlogMs: this.spreadMs,
      hello: hello(),
      token: token?.(),
      tls: tls?.(),
      lookup: this.lookup,
      onMessage: (message) => this.take(message),
      onUnread: () => listener.unread(),
      onRefused: (reason) => this.refused(reason),
      onEnd: (reason) => this.ended(reason),
    });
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
    this.unacknowledged.clear();
    this.latestFault = reason;
    this.hasTried = true;
    if (!this.isResting) this.dial();
    this.options.listener.ended(this);
  }
}
