/**
 * The server end of direct lanes, at a coordinator or at a gateway that keeps the members itself. Maps nodes to lanes
 * and passes messages both ways. A closed lane is only reported; detection decides what it means. Relayed lanes carry
 * the same messages, but are neither reported nor asked to probe.
 */
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import type { Socket } from 'node:net';
import type {
  AgentMessage,
  Beat,
  BeatResult,
  CoordinatorMessage,
  ErrorBody,
  LaneAnswer,
  LaneRequest,
  Logger,
  MemberRecord,
  MemberStatus,
  ProbeTarget,
} from '@muster/contracts';
import { CutLog } from './cut-log.js';
import { type CutReason, DirectLane, type HelperAnswer, type Lane, type LaneListener } from './lane.js';
import { LaneIndex } from './lane-index.js';
import { LaneOrigins } from './lane-origins.js';
import { acceptUpgrade, type LaneRoom, refuseUpgrade, whyNoLane, whyNoRoom } from './lane-upgrade.js';
import { reconnectSpread } from './reconnect-spread.js';
import { RelayedLane } from './relayed-lane.js';

/** States of a newer process that are reported to older ones with the same node id. */
const SENT_TO_OLDER: ReadonlySet<MemberStatus> = new Set(['JOINING', 'LEFT', 'DOWN']);

/** An agreed change. Only changes of a single member concern lanes. */
export type LaneUpdate =
  | { readonly kind: 'transition' | 'updated'; readonly member: MemberRecord; readonly reason?: string }
  | { readonly kind: 'removed' | 'brake' };

/** Counts what happens on lanes. */
export interface LaneCounts {
  laneMessage(kind: string, direction: 'received' | 'sent'): void;
  /** `address` is that of the agent. */
  laneRefused(code: string, address?: string): void;
  /** This side closed a lane. */
  laneCut(reason: CutReason): void;
}

export interface LanesOptions {
  /** The node id of this server. */
  readonly coordinatorId: string;
  readonly lanesMax: number;
  /** Called for each lane that is refused because `lanesMax` is reached. */
  readonly onFull?: () => void;
  /** Called for each lane or beat that is refused, with the code of the error. */
  readonly onRefused?: (refused: { code: string; hasToken: boolean; address: string | undefined }) => void;
  /** Advice for the error message when `lanesMax` is reached. Default: the advice for coordinators. */
  readonly whenFull?: string;
  /** Why this credential may not open a lane or act for these nodes; null if it may. */
  readonly whyNot: (authorization: string | undefined, nodeIds: readonly string[]) => ErrorBody | null;
  /** Why this credential may not announce what the beat says, such as its service; null if it may. Default: it may. */
  readonly whyNotBeat?: (authorization: string | undefined, beat: Beat) => ErrorBody | null;
  /** Takes a beat that came over a lane, with the credential of the lane. */
  readonly beat: (beat: Beat, authorization: string | undefined) => BeatResult;
  readonly knownIncarnation: (nodeId: string) => number | null;
  /** Whether that process of the node left or failed, and no operator took the node out. */
  readonly isGone: (nodeId: string, incarnation: number) => boolean;
  /** How many coordinators run, apart from that node. Omitted where one lane is enough. */
  readonly coordinatorCount?: (nodeId: string) => number;
  /** Called when a process opens a lane, and when its last one closes. */
  readonly changed: (nodeId: string, incarnation: number, is: 'open' | 'closed') => void;
  readonly member: (nodeId: string) => MemberRecord | null;
  readonly metrics: LaneCounts;
  readonly logger: Logger;
}

export class Lanes implements LaneListener {
  private readonly memory = { unfinishedBytes: 0 };
  private readonly connected = new Set<Lane>();
  /** A process may have one lane of each kind, so that a late relayed request does not displace its direct lane. */
  private readonly direct = new LaneIndex<DirectLane>();
  private readonly relayed = new LaneIndex<RelayedLane>();
  private readonly origins = new LaneOrigins();
  private state: LaneRoom['state'] = 'starting';
  private wantsCompactBeats = false;
  private kafkaPrefix: string | null = null;

  private readonly cutLog: CutLog;

  constructor(private readonly options: LanesOptions) {
    this.cutLog = new CutLog(options.logger);
  }

  /** Starts accepting lanes. */
  open(): void {
    this.state = 'open';
  }

  get count(): number {
    return this.connected.size;
  }

  /** Number of nodes with a direct lane. */
  get nodeCount(): number {
    return this.direct.nodeCount;
  }

  /** Answers an HTTP upgrade: with a lane, or with the reason why there is none. */
  upgrade(request: IncomingMessage, stream: Duplex, head: Buffer): void {
    const { whyNot, metrics } = this.options;
    const { authorization } = request.headers;
    const refusal = whyNoLane(request, this.room) ?? whyNot(authorization, []);
    if (refusal !== null) {
      if (refusal.code === 'LANES_EXHAUSTED') this.options.onFull?.();
      metrics.laneRefused(refusal.code, request.socket.remoteAddress);
      // A request without an agent's protocol is no attempt to join.
      if (request.headers.upgrade?.toLowerCase().startsWith('muster'))
        this.noteRefusal(refusal, { authorization, address: request.socket.remoteAddress });
      return refuseUpgrade(stream, refusal);
    }
    acceptUpgrade(stream);
    const lane = new DirectLane(stream as Socket, this, authorization, this.memory);
    this.connected.add(lane);
    lane.begin(head);
  }

  /** Answers one request of a relayed lane, and opens that lane if need be. The caller has checked the credential. */
  exchange(
    { nodeId, incarnation, isFirst, messages }: LaneRequest,
    { authorization, address }: Pick<Lane, 'authorization' | 'address'>,
  ): LaneAnswer | ErrorBody {
    const known = this.relayed.get({ nodeId, incarnation });
    if (known !== undefined && !isFirst && known.authorization === authorization)
      return { messages: known.exchange(messages) };
    known?.cut('replaced');
    const refusal = whyNoRoom(this.room);
    if (refusal !== null) {
      if (refusal.code === 'LANES_EXHAUSTED') this.options.onFull?.();
      this.options.metrics.laneRefused(refusal.code, address);
      return refusal;
    }
    const lane = new RelayedLane(this, authorization, address);
    this.connected.add(lane);
    return { messages: lane.exchange([{ v: 1, kind: 'hello', nodeId, incarnation }, ...messages]) };
  }

  /** Asks member `by` to probe `target`. Null if it has no lane here or gives no answer. */
  ask(by: string, target: ProbeTarget, timeLimitMs: number): Promise<HelperAnswer | null> {
    const lane = this.laneOf(by);
    if (lane === null) return Promise.resolve(null);
    this.options.metrics.laneMessage('probe', 'sent');
    return lane.ask(target, timeLimitMs);
  }

  /** Sends drain requests to members, and notifies a process when a newer one with its node id joins or ends. */
  follow(changes: readonly LaneUpdate[]): void {
    for (const change of changes) {
      if (change.kind !== 'updated' && change.kind !== 'transition') continue;
      const { nodeId, incarnation, marks } = change.member;
      const isForOlder = change.kind === 'transition' && SENT_TO_OLDER.has(change.member.status);
      for (const [other, lane] of this.lanesOf(nodeId)) {
        if (isForOlder && other < incarnation) this.welcome(lane, nodeId);
        if (other === incarnation)
          this.sendDraining(lane, {
            isDraining: marks.includes('draining'),
            reason: change.kind === 'updated' ? (change.reason ?? '') : '',
            index: change.member.index,
          });
      }
    }
  }

  /** Does nothing if that process has no lane here. */
  send(nodeId: string, incarnation: number, message: CoordinatorMessage): void {
    for (const [other, lane] of this.lanesOf(nodeId)) if (other === incarnation) this.say(lane, message);
  }

  /** Asks all agents, those that connect later too, for compact beats on the bus. */
  askForCompactBeats(): void {
    if (this.wantsCompactBeats) return;
    this.wantsCompactBeats = true;
    this.welcomeAll();
  }

  /** Tells all agents the prefix of the Kafka topics that are read here; null if there are none. */
  announceKafka(prefix: string | null): void {
    if (this.kafkaPrefix === prefix) return;
    this.kafkaPrefix = prefix;
    this.welcomeAll();
  }

  /** Call after tokens changed. Closes the lanes whose token is no longer valid; their agents may reconnect. */
  judgeAgain(): void {
    for (const lane of this.connected) if (!this.mayStay(lane, lane.identity?.nodeId)) lane.cut('not-allowed');
  }

  /** Closes all lanes and refuses new ones, so that agents turn to another coordinator at once. */
  close(): void {
    this.state = 'ending';
    for (const lane of this.connected) lane.cut('ending');
  }

  message(lane: Lane, message: AgentMessage): void {
    this.options.metrics.laneMessage(message.kind, 'received');
    switch (message.kind) {
      case 'hello':
        return this.greet(lane, message.nodeId, message.incarnation);
      case 'beat':
        return this.say(lane, {
          v: 1,
          kind: 'heard',
          seq: message.beat.seq,
          result: this.take(lane, message.beat),
          ...reconnectSpread(this.count),
        });
      case 'probed':
        if (lane instanceof DirectLane) lane.answered(message.id, message);
    }
  }

  unreadable(lane: Lane, reason: string): void {
    this.options.metrics.laneMessage('unreadable', 'received');
    this.options.logger.debug({ member: lane.identity?.nodeId, reason }, 'a message on a direct lane was skipped');
  }

  closed(lane: Lane, cut: CutReason | null): void {
    this.connected.delete(lane);
    this.origins.forget(lane);
    if (cut !== null) {
      this.options.metrics.laneCut(cut);
      this.cutLog.note(cut, lane.identity?.nodeId, performance.now());
    }
    // Our own shutdown is no evidence about a member.
    this.leave(lane, cut !== 'ending');
  }

  /**
   * The newest connection under a node id gets its lane, because a process must be able to reconnect while its old
   * connection still looks open. An impostor gains little: a lost lane only triggers a probe, and the real process
   * reconnects. One connection can claim only one node id.
   */
  private greet(lane: Lane, nodeId: string, incarnation: number): void {
    const { member, changed, coordinatorId } = this.options;
    // This server's own agent found it in the coordinator list; its beats arrive without a lane.
    if (nodeId === coordinatorId) return this.welcome(lane, nodeId);
    if (!this.mayStay(lane, nodeId)) return lane.cut('not-allowed');
    const claimed = lane.identity;
    if (claimed !== null && (claimed.nodeId !== nodeId || claimed.incarnation > incarnation))
      return lane.cut('not-itself');
    if (claimed?.incarnation !== incarnation) this.leave(lane, true);
    lane.identity = { nodeId, incarnation };
    const before = this.indexOf(lane).set(lane.identity, lane);
    if (before !== lane) before?.cut('replaced');
    this.welcome(lane, nodeId);
    const { marks = [], index } = member(nodeId) ?? {};
    lane.toldDraining = null;
    this.sendDraining(lane, { isDraining: marks.includes('draining'), reason: 'as agreed before', index });
    if (before === undefined && lane instanceof DirectLane) changed(nodeId, incarnation, 'open');
  }

  private get room(): LaneRoom {
    const { lanesMax, whenFull = 'use another coordinator, or raise coordinator.lanesMax' } = this.options;
    return { state: this.state, isFull: this.connected.size >= lanesMax, lanesMax, whenFull };
  }

  private indexOf(lane: Lane): LaneIndex<Lane> {
    return lane instanceof DirectLane ? this.direct : this.relayed;
  }

  private lanesOf(nodeId: string): [number, Lane][] {
    return [...this.direct.of(nodeId), ...this.relayed.of(nodeId)];
  }

  private mayStay(lane: Lane, nodeId: string | undefined): boolean {
    return (
      this.noteRefusal(this.options.whyNot(lane.authorization, nodeId === undefined ? [] : [nodeId]), lane) === null
    );
  }

  /** Returns the refusal that it is given. */
  private noteRefusal(
    refusal: ErrorBody | null,
    { authorization, address }: Pick<Lane, 'authorization' | 'address'>,
  ): ErrorBody | null {
    if (refusal !== null) this.options.onRefused?.({ code: refusal.code, hasToken: Boolean(authorization), address });
    return refusal;
  }

  private welcomeAll(): void {
    for (const lane of this.connected) if (lane.identity !== null) this.welcome(lane, lane.identity.nodeId);
  }

  private welcome(lane: Lane, nodeId: string): void {
    const { coordinatorId, isGone, coordinatorCount } = this.options;
    const knownIncarnation = this.options.knownIncarnation(nodeId);
    const wasLeft = knownIncarnation !== null && isGone(nodeId, knownIncarnation);
    this.say(lane, {
      v: 1,
      kind: 'welcome',
      coordinatorId,
      knownIncarnation,
      kafkaPrefix: this.kafkaPrefix,
      ...(wasLeft ? { isGone: true } : {}),
      ...(this.wantsCompactBeats ? { wantsCompactBeats: true } : {}),
      ...(coordinatorCount === undefined ? {} : { coordinatorCount: coordinatorCount(nodeId) }),
    });
  }

  private leave(lane: Lane, shouldNotify: boolean): void {
    const { identity } = lane;
    // If the lane was replaced, the process is still connected.
    if (identity === null || !this.indexOf(lane).delete(identity, lane)) return;
    if (shouldNotify && lane instanceof DirectLane)
      this.options.changed(identity.nodeId, identity.incarnation, 'closed');
  }

  private take(lane: Lane, beat: Beat): BeatResult {
    const reason =
      beat.nodeId === lane.identity?.nodeId
        ? this.noteRefusal(this.options.whyNotBeat?.(lane.authorization, beat) ?? null, lane)?.message
        : `this lane belongs to '${lane.identity?.nodeId}': each node opens its own`;
    if (reason !== undefined) return { nodeId: beat.nodeId, outcome: 'rejected', knownIncarnation: null, reason };
    const result = this.options.beat(beat, lane.authorization);
    const warning = result.outcome !== 'rejected' && this.connected.has(lane) && this.origins.take(lane, beat);
    return warning ? { ...result, warning } : result;
  }

  /** `index` is the action's log index. Agents need it because every coordinator sends the action, and some lag. */
  private sendDraining(
    lane: Lane,
    {
      isDraining,
      reason,
      index,
    }: { readonly isDraining: boolean; readonly reason: string; readonly index: number | undefined },
  ): void {
    const before = lane.toldDraining;
    if (before === isDraining) return;
    lane.toldDraining = isDraining;
    this.say(lane, {
      v: 1,
      kind: 'drain',
      isDraining,
      reason: isDraining || before !== null ? reason : '',
      ...(index === undefined ? {} : { index }),
    });
  }

  private laneOf(nodeId: string): DirectLane | null {
    const [newest] = this.direct.of(nodeId).sort(([a], [b]) => b - a);
    return newest?.[1] ?? null;
  }

  private say(lane: Lane, message: CoordinatorMessage): void {
    this.options.metrics.laneMessage(message.kind, 'sent');
    lane.send(message);
  }
}
