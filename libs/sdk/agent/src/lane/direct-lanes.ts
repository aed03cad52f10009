/**
 * Keeps a node's direct lanes, one to each coordinator, so that each coordinator has its own observations and can take
 * the lead at once. A heartbeat is sent on all open lanes, and counts as delivered when one coordinator accepts it.
 *
 * A relayed lane stands by for each direct one, and is in use while no direct lane to its coordinator answers.
 *
 * Queues are bounded: a lane holds a few unanswered heartbeats, and while no lane has room, only the newest heartbeat
 * waits.
 */
import type { Timers } from '@muster/base';
import type { AgentMessage, Beat, BeatResult, CoordinatorMessage, OutlierMessage } from '@muster/contracts';
import type { TlsConnectOptions } from '@muster/net';
import type { SharedCounters } from '../runtime/shared-counters.js';
import { DirectLane, type LaneListener, type Welcome } from './direct-lane.js';
import { chosenCoordinators, LANES_MAX } from './lane-choice.js';
import type { ConnectionOptions } from './lane-connection.js';
import { isRelayed } from './relay-address.js';

export interface DirectLanesOptions {
  readonly nodeId: string;
  readonly coordinators: readonly string[];
  readonly wire: ConnectionOptions['wire'];
  readonly incarnation: () => number;
  readonly token?: () => string | undefined;
  readonly tls?: () => TlsConnectOptions;
  readonly shared: SharedCounters;
  readonly timers: Timers;
  /** Returns whether heartbeats reach the coordinators over the bus. By default they are assumed not to. */
  readonly isOnBus?: () => boolean;
  /** The agent may use Kafka only if its coordinators read the topics with this prefix. Default: it always may. */
  readonly kafkaPrefix?: string | undefined;
  /**
   * Each welcome and answer calls this with the incarnation that the coordinator knows. `isGone` means that the process
   * with that incarnation has ended.
   */
  readonly onKnown: (knownIncarnation: number | null, coordinatorId: string, isGone: boolean) => void;
  /** This is called whenever a lane is welcomed or fails. */
  readonly onTried: () => void;
  /** This is called once per heartbeat, when the first coordinator accepts it or all coordinators have rejected it. */
  readonly onAck: (beat: Beat, result: BeatResult) => void;
  /** This is called once no lane is waiting for an answer to the heartbeat any more. */
  readonly onAnswered: (beat: Beat) => void;
  /** This is called if the address, token or certificate is wrong, once per coordinator until its next welcome. */
  readonly onRefused?: (coordinator: string, reason: string) => void;
  /** This is called when a coordinator asks for a probe. `answer` replies over the lane that the request came on. */
  readonly onProbe: (
    message: Extract<CoordinatorMessage, { kind: 'probe' }>,
    answer: (message: AgentMessage) => boolean,
  ) => void;
  /** This is called with the newest drain state, possibly several times with the same state. */
  readonly onDrain: (isDraining: boolean, reason: string) => void;
  readonly onOutlier: (message: OutlierMessage) => void;
  /** This is called when `via` changes. */
  readonly onVia?: (via: string | undefined) => void;
}

/** A heartbeat that waits for a lane is dropped after this time or after two intervals, whichever is longer. */
const WAITING_MS_MIN = 1000;

interface Underway {
  readonly beat: Beat;
  readonly awaiting: Set<DirectLane>;
  /** This is true once any coordinator has accepted the heartbeat. */
  isAccepted: boolean;
  rejection: BeatResult | null;
}

const isAnswering = ({ isOpen, isOverdue }: DirectLane): boolean => isOpen && !isOverdue;
const isOnStandby = ({ relay, isAtRest }: DirectLane): boolean => relay !== null && isAtRest;

export class DirectLanes implements LaneListener {
  /** Maps each coordinator's URL to its lane. */
  private readonly lanes = new Map<string, DirectLane>();
  /** Names the gateway through which a coordinator without a direct lane is reached. It keeps its value while no lane is open. */
  via: string | undefined;
  private chosen: readonly string[] = [];
  private readonly underway = new Map<number, Underway>();
  private waiting: Beat | null = null;
  private isOpened = false;
  private isClosed = false;
  /** The current drain state came from this index of the Raft log. */
  private drainIndex = 0;

  constructor(private readonly options: DirectLanesOptions) {
    this.keepTo(options.coordinators);
  }

  /** True if any lane is open. */
  get isOpen(): boolean {
    return this.openLanes.length > 0;
  }

  /** Returns the number of lanes, whether they are open or not. */
  get count(): number {
    return this.lanes.size;
  }

  /** Returns the number of coordinators that an open lane's welcome has named, or null if no welcome has named it. */
  get coordinatorCount(): number | null {
    return this.openLanes.find(({ coordinatorCount }) => coordinatorCount !== null)?.coordinatorCount ?? null;
  }

  /** True once every lane has connected or failed. */
  get haveAllTried(): boolean {
    return [...this.lanes.values()].every((lane) => lane.hasTried || isOnStandby(lane));
  }

  /** True while some lane is still making its first attempt to connect. */
  get isOpening(): boolean {
    return [...this.lanes.values()].some(({ hasTried, isAtRest }) => !hasTried && !isAtRest);
  }

  /** Returns the reasons why the closed lanes are closed, in one text. */
  get fault(): string {
    if (this.lanes.size === 0) return 'no coordinator is known';
    const closed = [...this.lanes.values()].filter((lane) => !lane.isOpen && !isOnStandby(lane));
    return [...new Set(closed.map(({ fault }) => fault))].join('; ');
  }

  /** Returns the time of the last answer on the open lane that has been silent the longest. */
  get lastAckMs(): number {
    return Math.min(...this.openLanes.map(({ lastAckMs }) => lastAckMs));
  }

  open(): void {
    this.isOpened = true;
    for (const lane of this.directLanes) lane.open();
    this.useRelays();
    this.emitCounts();
  }

  /** Sets the coordinator list. A lane to an unlisted coordinator is kept while it is open and there is room. */
  keepTo(urls: readonly string[]): void {
    if (this.isClosed) return;
    const direct = chosenCoordinators(
      this.options.nodeId,
      urls.filter((url) => !isRelayed(url)),
    );
    this.chosen = [...direct, ...chosenCoordinators(this.options.nodeId, urls.filter(isRelayed))];
    const added = this.chosen.filter((url) => !this.lanes.has(url));
    const unlisted = [...this.lanes].filter(([url]) => !this.chosen.includes(url));
    const room = LANES_MAX - direct.length;
    const kept = unlisted.filter(([, lane]) => lane.isOpen).slice(0, room);
    for (const [url, lane] of unlisted) if (!kept.some(([other]) => other === url)) this.letGo(url, lane);
    for (const url of added) {
      const lane = new DirectLane({
        url,
        wire: this.options.wire,
        hello: () => this.hello(),
        token: () => this.options.token?.(),
        tls: () => this.options.tls?.() ?? {},
        timers: this.options.timers,
        isSpare: () =>
          isRelayed(url) ? this.directLanes.some(isAnswering) : this.isOpen && this.options.isOnBus?.() === true,
        listener: this,
      });
      this.lanes.set(url, lane);
      if (this.isOpened && lane.relay === null) lane.open();
    }
    this.useRelays();
    this.emitCounts();
  }

  /**
   * Sends the heartbeat on all open lanes. If no lane takes it, it waits for a lane until a newer heartbeat replaces
   * it.
   */
  send(beat: Beat): void {
    if (this.lanes.size === 0) return;
    this.hurry();
    const awaiting = new Set([...this.lanes.values()].filter((lane) => lane.send(beat)));
    if (awaiting.size > 0)
      return void this.underway.set(beat.seq, { beat, awaiting, isAccepted: false, rejection: null });
    if (this.waiting !== null) this.options.shared.add('missed');
    this.waiting = beat;
  }

  /** Repeats the hello on every lane. Call it after the incarnation was raised. */
  greet(): void {
    for (const lane of this.lanes.values()) lane.say(this.hello());
  }

  /** Closes open lanes that get no answers; see `DirectLane.poll`. */
  poll(nowMs: number, lateMs: number): void {
    let hasChanged = false;
    for (const lane of this.lanes.values()) {
      const wasOverdue = lane.isOverdue;
      lane.poll(nowMs, lateMs);
      hasChanged ||= lane.isOverdue !== wasOverdue;
    }
    if (hasChanged) this.useRelays();
  }

  get isAnswerOwed(): boolean {
    return [...this.lanes.values()].some((lane) => lane.isAnswerOwed);
  }

  close(): void {
    this.isClosed = true;
    for (const lane of this.lanes.values()) lane.rest('the agent stopped');
  }

  welcomed(lane: DirectLane, { knownIncarnation, isGone = false }: Welcome, isAgain: boolean): void {
    if (!isAgain) this.opened(lane);
    this.useRelays();
    this.noteVia();
    this.emitCounts();
    if (lane.coordinatorId !== null && !lane.isAtRest)
      this.options.onKnown(knownIncarnation, lane.coordinatorId, isGone);
    this.options.onTried();
    this.sendWaiting();
  }

  acknowledged(lane: DirectLane, seq: number, result: BeatResult): void {
    if (lane.coordinatorId !== null) this.options.onKnown(result.knownIncarnation, lane.coordinatorId, false);
    const underway = this.underway.get(seq);
    if (underway?.awaiting.delete(lane) === true) {
      if (result.outcome === 'rejected') underway.rejection = result;
      else this.took(underway, result);
      this.settle(underway);
    }
    this.sendWaiting();
  }

  instructed(lane: DirectLane, message: Extract<CoordinatorMessage, { kind: 'probe' | 'drain' | 'outlier' }>): void {
    if (message.kind === 'probe') return this.options.onProbe(message, (answer) => lane.say(answer));
    if (message.kind === 'outlier') return this.options.onOutlier(message);
    const index = message.index ?? 0;
    // A drain state with an older index is ignored, because its coordinator lags behind or has no state yet.
    if (index < this.drainIndex) return;
    this.drainIndex = index;
    this.options.onDrain(message.isDraining, message.reason);
  }

  unread(): void {
    this.options.shared.add('laneMessagesDropped');
  }

  refused(lane: DirectLane, reason: string): void {
    this.options.onRefused?.(lane.origin, reason);
  }

  ended(lane: DirectLane): void {
    this.emitCounts();
    if (this.isClosed) return;
    // The drain index is forgotten when no lane is open, because a re-created cluster starts its log from the
    // beginning.
    if (!this.isOpen) this.drainIndex = 0;
    this.hurry();
    this.keepNewestOf(lane);
    if (!lane.isAtRest) this.wakeTwinsOf(lane);
    for (const [url, other] of this.lanes) if (other === lane && !this.chosen.includes(url)) this.letGo(url, lane);
    this.useRelays();
    this.noteVia();
    this.options.onTried();
    if (this.isOpen) this.sendWaiting();
  }

  private hurry(): void {
    for (const lane of this.lanes.values()) lane.hurry();
  }

  private opened(lane: DirectLane): void {
    this.options.shared.add('laneOpens');
    if (lane.coordinatorId === this.options.nodeId) lane.rest('it leads to this node itself');
    if (lane.relay !== null) {
      for (const direct of this.directLanes) if (direct.coordinatorId === lane.coordinatorId) direct.retryNow();
      return;
    }
    // The older lane to the same coordinator is suspended, because a coordinator with two addresses keeps only the
    // newer lane.
    for (const other of this.openLanes)
      if (other !== lane && other.coordinatorId === lane.coordinatorId)
        other.rest(`${lane.coordinatorId} is reached under another address`);
  }

  /** Reopens the lanes that were suspended because they lead to the same coordinator as the given lane. */
  private wakeTwinsOf(lane: DirectLane): void {
    if (lane.relay !== null) return;
    for (const other of this.directLanes)
      if (other !== lane && other.isAtRest && other.coordinatorId === lane.coordinatorId && this.isOpened) other.open();
  }

  /** Opens the relayed lanes that are needed, and suspends the others. A direct lane gets its first attempt before. */
  private useRelays(): void {
    if (!this.isOpened || this.isClosed) return;
    const isFirstAttempt = this.directLanes.some(({ hasTried, isAtRest }) => !hasTried && !isAtRest);
    for (const lane of this.lanes.values()) {
      if (lane.relay === null) continue;
      const others = this.openLanes.filter((other) => other !== lane && isAnswering(other));
      const isReached = others.some(({ coordinatorId }) => coordinatorId === lane.relay?.coordinatorId);
      if (isReached || others.length >= LANES_MAX) lane.rest('its coordinator is reached otherwise');
      else if (!isFirstAttempt) lane.open();
    }
    this.emitCounts();
  }

  private noteVia(): void {
    const direct = this.directLanes.flatMap(({ isOpen, coordinatorId }) => (isOpen ? [coordinatorId] : []));
    const via = this.openLanes.find(({ coordinatorId }) => !direct.includes(coordinatorId))?.relay?.gateway;
    if (!this.isOpen || via === this.via) return;
    this.via = via;
    this.options.onVia?.(via);
  }

  private letGo(url: string, lane: DirectLane): void {
    this.lanes.delete(url);
    if (!lane.isAtRest) lane.rest('it is not among the coordinators any more');
    this.wakeTwinsOf(lane);
    this.emitCounts();
  }

  private took(underway: Underway, result: BeatResult): void {
    if (underway.isAccepted) return;
    underway.isAccepted = true;
    this.options.onAck(underway.beat, result);
  }

  private settle({ beat, awaiting, isAccepted, rejection }: Underway): void {
    if (awaiting.size > 0) return;
    this.underway.delete(beat.seq);
    if (!isAccepted && rejection !== null) this.options.onAck(beat, rejection);
    this.options.onAnswered(beat);
  }

  /**
   * Queues again the newest heartbeat that was in flight only on the ended lane, because that heartbeat may be lost.
   */
  private keepNewestOf(lane: DirectLane): void {
    let newest: Beat | null = null;
    for (const underway of this.underway.values()) {
      if (!underway.awaiting.delete(lane)) continue;
      if (underway.awaiting.size === 0 && !underway.isAccepted && underway.rejection === null) newest = underway.beat;
      this.settle(underway);
    }
    this.waiting ??= newest;
  }

  private sendWaiting(): void {
    const beat = this.waiting;
    if (beat === null) return;
    this.waiting = null;
    const isOld = this.options.timers.nowMs() - beat.sentMonoMs > Math.max(WAITING_MS_MIN, 2 * beat.intervalMs);
    if (isOld || beat.incarnation !== this.options.incarnation()) this.options.shared.add('missed');
    else this.send(beat);
  }

  private emitCounts(): void {
    const open = this.openLanes;
    // Without an open lane the bus gets JSON, because its readers are then unknown and every release reads JSON.
    this.options.shared.set('compactBeats', open.length > 0 && open.every((lane) => lane.wantsCompactBeats) ? 1 : 0);
    const { kafkaPrefix } = this.options;
    const isRead = (lane: DirectLane): boolean => lane.kafkaPrefix === undefined || lane.kafkaPrefix === kafkaPrefix;
    // The last answer holds while no lane is open, because Kafka is then the only way to the coordinators.
    if (kafkaPrefix === undefined || open.length > 0)
      this.options.shared.set('kafkaAllowed', kafkaPrefix === undefined || open.some(isRead) ? 1 : 0);
    this.options.shared.set('isDirect', open.length > 0 && open.every(({ relay }) => relay === null) ? 1 : 0);
    this.options.shared.set('lanesOpen', open.length);
    this.options.shared.set('lanesWanted', [...this.lanes.values()].filter(({ isAtRest }) => !isAtRest).length);
  }

  private get directLanes(): readonly DirectLane[] {
    return [...this.lanes.values()].filter(({ relay }) => relay === null);
  }

  private get openLanes(): readonly DirectLane[] {
    return [...this.lanes.values()].filter(({ isOpen }) => isOpen);
  }

  private hello(): AgentMessage {
    return { v: 1, kind: 'hello', nodeId: this.options.nodeId, incarnation: this.options.incarnation() };
  }
}
