/**
 * The server end of one direct lane: its socket, the agent's identity and pending probe requests.
 *
 * Reads and writes messages and enforces the limits; the listener interprets the messages.
 */
import type { Socket } from 'node:net';
import { systemTimers, type Timer, type Timers } from '@muster/base';
import {
  AGENT_MESSAGE_FORMAT,
  type AgentMessage,
  BEAT_VALUES_MAX,
  type CoordinatorMessage,
  decodeAgentMessage,
  LANE_LINE_BYTES_MAX,
  type ProbeTarget,
  whyTooManyValues,
} from '@muster/contracts';
import { LineSplitter } from '@muster/net';
import { LaneRate } from './lane-rate.js';

/** Why this side closes a lane. */
export const CUT_REASONS = [
  'line-too-long',
  'not-json',
  'no-hello',
  'not-itself',
  'not-allowed',
  'flood',
  'slow-reader',
  'unreadable',
  'idle',
  'replaced',
  'ending',
] as const;
export type CutReason = (typeof CUT_REASONS)[number];

/** What direct and relayed lanes have in common. */
export interface Lane {
  /** The node at the other end; null before its hello. */
  identity: LaneIdentity | null;
  /** The drain state last sent to the agent; null if none. */
  toldDraining: boolean | null;
  /** The credential that it was opened with. */
  readonly authorization?: string | undefined;
  readonly address: string | undefined;
  send(message: CoordinatorMessage): void;
  /** Closes the lane from this side. */
  cut(reason: CutReason): void;
}

export interface LaneListener {
  message(lane: Lane, message: AgentMessage): void;
  /** A message could not be decoded and was skipped. */
  unreadable(lane: Lane, reason: string): void;
  /** Called once. `cut` is null unless this side closed the lane. */
  closed(lane: Lane, cut: CutReason | null): void;
}

/** A witness's probe result; `lateMs` is its own event-loop delay. */
export type HelperAnswer = Pick<Extract<AgentMessage, { kind: 'probed' }>, 'result' | 'mainLagMs' | 'lateMs'>;

export interface LaneIdentity {
  readonly nodeId: string;
  readonly incarnation: number;
}

/** Time limit for the hello, in which an agent identifies itself. Milliseconds. */
const HELLO_MS_MAX = 3000;
/** Unread bytes at which an agent is disconnected: far more than a few answers and all its pending probes need. */
const UNREAD_BYTES_MAX = 128 * 1024;
/** Pending probes per witness. Count. */
const PENDING_PROBES_MAX = 64;
/** Time allowed for a witness's answer beyond the probe's own limit. Milliseconds. */
const ANSWER_SLACK_MS = 250;
/** A lane is cut after this many undecodable messages. */
const UNREADABLE_MAX = 100;
/** Idle time before TCP keep-alive probes begin. Milliseconds. */
const KEEP_ALIVE_MS = 15_000;
/** A lane idle for this long is cut: a live agent sends a beat at least once a minute. Milliseconds. */
const IDLE_MS_MAX = 180_000;

/** Unfinished lines of all lanes together. Beyond it, a lane that holds more than an ordinary beat is cut. Bytes. */
const UNFINISHED_BYTES_MAX = 16 * 1024 * 1024;
const ORDINARY_LINE_BYTES = 4096;

/** The memory that all lanes of one server use together. */
export interface LaneMemory {
  unfinishedBytes: number;
}

export class DirectLane implements Lane {
  identity: LaneIdentity | null = null;
  toldDraining: boolean | null = null;
  private readonly lines = new LineSplitter(LANE_LINE_BYTES_MAX);
  private readonly rate = new LaneRate();
  private readonly pendingProbes = new Map<number, (answer: HelperAnswer | null) => void>();
  private readonly helloTimer: Timer;
  private probeCount = 0;
  private unreadableCount = 0;
  private cutReason: CutReason | null = null;
  private isOpen = true;

  constructor(
    private readonly socket: Socket,
    private readonly listener: LaneListener,
    readonly authorization?: string,
    private readonly memory: LaneMemory = { unfinishedBytes: 0 },
    private readonly timers: Timers = systemTimers,
  ) {
    this.helloTimer = this.deadline(HELLO_MS_MAX, () => {
      if (this.identity === null) this.cut('no-hello');
    });
    socket
      .setNoDelay(true)
      .setKeepAlive(true, KEEP_ALIVE_MS)
      .setTimeout(IDLE_MS_MAX, () => this.cut('idle'));
    socket.on('data', (bytes: Buffer) => this.read(bytes));
    // The agent has closed its side and reads nothing more.
    socket.on('end', () => socket.destroy());
    socket.on('error', () => socket.destroy());
    socket.on('close', () => this.end());
  }

  get address(): string | undefined {
    return this.socket.remoteAddress;
  }

  /** Reads the bytes that arrived with the upgrade request. */
  begin(head: Buffer): void {
    if (head.length > 0) this.read(head);
  }

  send(message: CoordinatorMessage): void {
    if (!this.isOpen || this.socket.destroyed) return;
    this.socket.write(`${JSON.stringify(message)}\n`);
    if (this.socket.writableLength > UNREAD_BYTES_MAX) this.cut('slow-reader');
  }

  /** Asks the agent to probe a member. Null if it cannot be asked or does not answer in time. */
  ask(target: ProbeTarget, timeLimitMs: number): Promise<HelperAnswer | null> {
    if (!this.isOpen || this.pendingProbes.size >= PENDING_PROBES_MAX) return Promise.resolve(null);
    const id = this.probeCount++;
    return new Promise((resolve) => {
      const timer = this.deadline(timeLimitMs + ANSWER_SLACK_MS, () => this.answered(id, null));
      this.pendingProbes.set(id, (answer) => {
        timer.cancel();
        resolve(answer);
      });
      this.send({ v: 1, kind: 'probe', id, target, timeLimitMs });
    });
  }

  /** Late and unrequested answers are dropped. */
  answered(id: number, answer: HelperAnswer | null): void {
    const resolve = this.pendingProbes.get(id);
    this.pendingProbes.delete(id);
    resolve?.(answer);
  }

  /** Closes the lane from this side; the agent notices immediately. */
  cut(reason: CutReason): void {
    this.cutReason ??= reason;
    this.socket.destroy();
    this.end();
  }

  /** After a stall of this process, timers run before sockets are read. What has arrived meanwhile still counts. */
  private deadline(delayMs: number, expire: () => void): Timer {
    return this.timers.wakeAfter(delayMs, () => this.timers.immediately(expire));
  }

  private read(bytes: Buffer): void {
    if (!this.isOpen) return;
    const before = this.lines.unfinishedBytes;
    const lines = this.lines.push(bytes);
    this.memory.unfinishedBytes += this.lines.unfinishedBytes - before;
    if (lines === null) return this.cut('line-too-long');
    if (this.memory.unfinishedBytes > UNFINISHED_BYTES_MAX && this.lines.unfinishedBytes > ORDINARY_LINE_BYTES)
      return this.cut('flood');
    if (!this.rate.take(lines.length, bytes.length, performance.now())) return this.cut('flood');
    for (const line of lines) {
      if (!this.isOpen) return;
      this.take(line);
    }
  }

  private take(line: string): void {
    const tooMany = whyTooManyValues(AGENT_MESSAGE_FORMAT.name, line, BEAT_VALUES_MAX);
    if (tooMany !== null) return this.skip(tooMany);
    let json: unknown;
    try {
      json = JSON.parse(line);
    } catch {
      return this.cut('not-json');
    }
    const message = decodeAgentMessage(json);
    if (message.kind === 'ok') {
      // The protocol requires a hello first.
      if (this.identity === null && message.value.kind !== 'hello') return this.cut('no-hello');
      return this.listener.message(this, message.value);
    }
    this.skip(message.reason);
  }

  private skip(reason: string): void {
    this.listener.unreadable(this, reason);
    if (++this.unreadableCount >= UNREADABLE_MAX) this.cut('unreadable');
  }

  private end(): void {
    if (!this.isOpen) return;
    this.isOpen = false;
    this.memory.unfinishedBytes -= this.lines.unfinishedBytes;
    this.helloTimer.cancel();
    for (const id of this.pendingProbes.keys()) this.answered(id, null);
    this.listener.closed(this, this.cutReason);
  }
}
