/**
 * The leader's replication state and flow control for one follower.
 *
 * - `probe`: one message at a time, until the logs are known to match.
 * - `replicate`: messages are pipelined within a window.
 * - `snapshot`: the needed entries were compacted, so the snapshot is sent in chunks.
 */
import type { Snapshot } from './types.js';

export type ProgressState = 'probe' | 'replicate' | 'snapshot';

interface InFlight {
  readonly lastIndex: number;
  readonly bytes: number;
}

export interface WindowLimits {
  /** Messages that may be unanswered. Count, >= 1. */
  readonly messagesMax: number;
  /** Bytes that may be unanswered. */
  readonly bytesMax: number;
}

export class Progress {
  state: ProgressState = 'probe';
  /** Highest index known to be durable on the follower. */
  match = 0;
  /** Next index to send. */
  next: number;
  /** Whether it has responded since the last quorum check. */
  isActive = false;
  /** Tick of the follower's last message. */
  lastSeenTick = 0;
  /** Latest round of heartbeats that it answered. */
  round = 0;
  /** The snapshot being sent, kept until the transfer ends, with its checksum and the acknowledged bytes. */
  snapshot: Snapshot | null = null;
  snapshotChecksum = 0;
  snapshotOffset = 0;
  /** Tick at which the last snapshot chunk was sent. */
  sentAtTick = 0;
  private isWaiting = false;
  private inFlight: InFlight[] = [];
  private inFlightBytes = 0;

  constructor(
    next: number,
    private readonly limits: WindowLimits,
  ) {
    this.next = next;
  }

  /** True while nothing more should be sent before an answer comes. */
  get isPaused(): boolean {
    switch (this.state) {
      case 'probe':
      case 'snapshot':
        return this.isWaiting;
      case 'replicate':
        return this.inFlight.length >= this.limits.messagesMax || this.inFlightBytes >= this.limits.bytesMax;
    }
  }

  /** An append with entries up to `lastIndex` was sent. */
  sent(lastIndex: number, bytes: number): void {
    if (this.state !== 'replicate') {
      this.isWaiting = true;
      return;
    }
    this.next = lastIndex + 1;
    this.inFlight.push({ lastIndex, bytes });
    this.inFlightBytes += bytes;
  }

  /** Allows one more message, because the previous one may have been lost. */
  resume(): void {
    this.isWaiting = false;
  }

  wait(): void {
    this.isWaiting = true;
  }

  /** Frees one slot, because a window full of lost messages would block for ever. */
  freeOldest(): void {
    if (this.state === 'replicate' && this.isPaused) this.free(this.inFlight[0]?.lastIndex ?? 0);
  }

  /** Records a match up to `index`. False if that was already known. */
  matched(index: number): boolean {
    this.free(index);
    this.next = Math.max(this.next, index + 1);
    const hasAdvanced = index > this.match;
    if (hasAdvanced) this.match = index;
    if (this.state === 'probe' || (this.state === 'snapshot' && this.match >= (this.snapshot?.index ?? 0)))
      this.become('replicate');
    return hasAdvanced;
  }

  /** Records a mismatch at `rejectedIndex`; the logs may match at `hintIndex`. False if the reply is stale. */
  rejected(rejectedIndex: number, hintIndex: number): boolean {
    if (this.state === 'replicate') {
      if (rejectedIndex <= this.match) return false;
      this.become('probe');
      return true;
    }
    if (this.state === 'snapshot' || this.next - 1 !== rejectedIndex) return false;
    this.next = Math.max(this.match + 1, Math.min(rejectedIndex, hintIndex + 1));
    this.isWaiting = false;
    return true;
  }

  become(state: ProgressState): void {
    this.state = state;
    this.isWaiting = false;
    this.inFlight = [];
    this.inFlightBytes = 0;
    if (state !== 'snapshot') this.snapshot = null;
    if (state !== 'snapshot') this.next = this.match + 1;
  }

  private free(upTo: number): void {
    let count = 0;
    for (const sent of this.inFlight) {
      if (sent.lastIndex > upTo) break;
      this.inFlightBytes -= sent.bytes;
      count += 1;
    }
    if (count > 0) this.inFlight.splice(0, count);
  }
}
