/** The state of one gossip member. Only this library's functions change it. */
import { TimerQueue, type Entry } from './timer-queue.js';
import { ORIGIN } from './coordinates.js';
import type { Survey, Due } from './due.js';
import type { Effect, Report } from './effect.js';
import { Members, type Member } from './members.js';
import type { Address, Intent, Message, Broadcast, Query, UserEvent } from './message.js';
import { BroadcastQueue } from './broadcast-queue.js';
import type { Settings } from './options.js';
import { Recent } from './recent.js';
import { Zones } from './zones.js';

export interface Probe {
  readonly member: Member;
  readonly incarnation: number;
  readonly sentMs: number;
  /** When helpers are asked. */
  readonly late: Entry<Due>;
  readonly end: Entry<Due>;
  readonly deadlineMs: number;
  /** Numbers of nacks expected from helpers, and received. */
  nacksExpected: number;
  nacks: number;
}

/** A ping on behalf of another member. */
export interface ProxyPing {
  readonly to: Address;
  readonly seq: number;
  readonly wantsNack: boolean;
}

/** Worst local health score. */
const SCORE_MAX = 7;
/** Limit on queued membership broadcasts. */
const BROADCASTS_MAX = 4096;
/** Limit on queued events and queries. */
const EVENTS_MAX = 1024;
/** First version of memberlist's protocol with checksums. */
const CHECKSUM_VERSION = 5;

export class State {
  readonly members: Members;
  readonly timerQueue = new TimerQueue<Due>();
  /** Membership broadcasts. */
  readonly broadcasts: BroadcastQueue;
  /** Events and queries. They use the space that membership broadcasts leave. */
  readonly userBroadcasts: BroadcastQueue;
  /** What a relay has yet to pass to the other zones. */
  readonly relayedBroadcasts: BroadcastQueue;
  readonly zones: Zones;
  readonly surveys = new Map<string, Survey>();
  readonly probes = new Map<number, Probe>();
  readonly proxyPings = new Map<number, ProxyPing>();
  coordinate = ORIGIN;
  incarnation: number;
  meta: Uint8Array;
  is: 'here' | 'leaving' | 'gone' = 'here';
  /** Lifeguard's local health score; 0 is healthy. */
  score = 0;
  /** When we last received anything. */
  lastReceivedAtMs = Number.NEGATIVE_INFINITY;
  seeds: readonly Address[] = [];
  /** Current back-off between join attempts while alone. */
  joinRetryMs = 0;
  reconnection: Entry<Due> | null = null;
  /** When we last began a regular exchange, and whether somebody came or went since. */
  exchangedAtMs = Number.NEGATIVE_INFINITY;
  hasChurned = false;
  isGossipDue = false;
  gossipedAtMs = Number.NEGATIVE_INFINITY;
  effects: Effect[] = [];
  /** Lamport clocks of intents, events and queries: the next time of each. */
  time = 1;
  eventTime = 1;
  queryTime = 1;
  ownIntentTime = 0;
  readonly earlyIntents = new Map<string, Intent>();
  readonly recentEvents = new Recent<UserEvent>();
  readonly recentQueries = new Recent<Query>();
  private lastSeq = 0;

  constructor(readonly settings: Settings) {
    this.members = new Members(settings.random);
    this.broadcasts = new BroadcastQueue(settings.sizeOf, BROADCASTS_MAX);
    this.userBroadcasts = new BroadcastQueue(settings.sizeOf, EVENTS_MAX);
    this.relayedBroadcasts = new BroadcastQueue(settings.sizeOf, BROADCASTS_MAX);
    this.zones = new Zones(settings, this.members);
    this.incarnation = settings.incarnation;
    this.meta = settings.meta;
  }

  get name(): string {
    return this.settings.name;
  }

  /** Number of live members, including this one. */
  get clusterSize(): number {
    return this.members.liveCount + 1;
  }

  nextSeq(): number {
    this.lastSeq = (this.lastSeq + 1) >>> 0;
    return this.lastSeq;
  }

  doubt(by: number): void {
    this.score = Math.min(SCORE_MAX, Math.max(0, this.score + by));
  }

  report(report: Report): void {
    if (report.kind === 'member' && ['joined', 'failed', 'left'].includes(report.is)) this.hasChurned = true;
    this.effects.push({ kind: 'report', report });
  }

  send(to: { readonly address: Address; readonly versions: readonly number[] }, messages: readonly Message[]): void {
    const isChecked = (to.versions[1] ?? 0) >= CHECKSUM_VERSION;
    this.effects.push({ kind: 'send', to: to.address, messages, isChecked });
  }

  /** Takes the queued broadcasts that fit into `bytesMax`. */
  takeBroadcasts(bytesMax: number, timesMax: number): Broadcast[] {
    const broadcasts = this.broadcasts.take(bytesMax, timesMax);
    const bytesLeft = bytesMax - broadcasts.reduce((bytes, one) => bytes + this.settings.sizeOf(one) + 2, 0);
    return this.userBroadcasts.size === 0
      ? broadcasts
      : [...broadcasts, ...this.userBroadcasts.take(bytesLeft, timesMax)];
  }
}
