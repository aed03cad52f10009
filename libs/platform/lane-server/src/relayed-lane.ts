/**
 * The server end of one relayed lane. It has no connection of its own: messages for the agent wait for its next request.
 * Its end says nothing about the agent, because any proxy on the way may have stopped.
 */
import { systemTimers, type Timer } from '@muster/base';
import { type CoordinatorMessage, decodeAgentMessage } from '@muster/contracts';
import type { CutReason, Lane, LaneIdentity, LaneListener } from './lane.js';

/** A lane without requests is forgotten after this time. The next request opens another. Milliseconds. */
const IDLE_MS_MAX = 15_000;
/** A lane is cut when more messages wait. The welcome of the next one tells the agent what holds then. */
const WAITING_MAX = 64;

export class RelayedLane implements Lane {
  identity: LaneIdentity | null = null;
  toldDraining: boolean | null = null;
  private waiting: CoordinatorMessage[] = [];
  private idle: Timer | undefined;
  private isOpen = true;

  constructor(
    private readonly listener: LaneListener,
    readonly authorization: string | undefined,
    readonly address: string | undefined,
  ) {}

  /** Takes the messages of one request, and returns those for its answer. */
  exchange(messages: readonly unknown[]): CoordinatorMessage[] {
    for (const json of messages) {
      if (!this.isOpen) break;
      const message = decodeAgentMessage(json);
      if (message.kind === 'ok') this.listener.message(this, message.value);
      else this.listener.unreadable(this, message.reason);
    }
    this.idle?.cancel();
    if (this.isOpen) this.idle = systemTimers.wakeAfter(IDLE_MS_MAX, () => this.cut('idle'), { holdsProcess: false });
    return this.waiting.splice(0);
  }

  send(message: CoordinatorMessage): void {
    if (!this.isOpen) return;
    // Each outlier message replaces the one before, and a member that has gone does not fetch them.
    if (message.kind === 'outlier') this.waiting = this.waiting.filter(({ kind }) => kind !== 'outlier');
    if (this.waiting.push(message) > WAITING_MAX) this.cut('slow-reader');
  }

  cut(reason: CutReason): void {
    if (!this.isOpen) return;
    this.isOpen = false;
    this.idle?.cancel();
    this.listener.closed(this, reason);
  }
}
