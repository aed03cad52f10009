/**
 * Gives reads a slice of each turn of the event loop, so that timers, heartbeats and writes never wait behind more
 * than one slice (ADR 031). Flows take turns, so a flood delays mostly its own reads.
 */
import type { Timers } from '@muster/base';

export type ShedReason = 'full' | 'expired' | 'abandoned';

export interface Read {
  /** Reads of one flow are served in the order of their arrival. */
  readonly flow: string;
  isAbandoned(): boolean;
  serve(): void;
  shed(reason: ShedReason): void;
}

/** No further read starts in a turn after this time. Milliseconds. */
const SLICE_MS = 10;
const SLICE_READS_MAX = 64;
const WAIT_MS_MAX = 1000;
/** A turn adds at most this to the age of reads: a pause of the process is not a sign of overload. Milliseconds. */
const TURN_MS_MAX = 250;
/** This many reads never count as overload, however slow the machine is. They do not expire. */
export const FEW_READS = 32;
export const FLOW_READS_MAX = 512;
export const READS_MAX = 4096;
/** New connections postpone the next slice by at most this multiple of the last one. */
const ACCEPT_SLICES_MAX = 3;

export class ReadQueue {
  /** Each read with `agedMs` at its arrival, the oldest first. */
  private readonly waiting = new Map<Read, number>();
  /** The first flow is served next. None is empty. */
  private readonly flows = new Map<string, Set<Read>>();
  /** The clock by which reads age. */
  private agedMs = 0;
  private turnEndedMs = 0;
  private isScheduled = false;
  private slice: { readonly fromMs: number; readonly flow: string } | null = null;
  private hasAccepted = false;
  private acceptsUntilMs = 0;

  constructor(private readonly timers: Pick<Timers, 'nowMs' | 'immediately'>) {}

  get length(): number {
    return this.waiting.size;
  }

  add(read: Read): void {
    const flow = this.flows.get(read.flow) ?? new Set();
    // When floods have filled half of the queue, the other half is kept for callers that ask for little.
    const flowMax = this.length < READS_MAX / 2 ? FLOW_READS_MAX : FEW_READS;
    if (flow.size >= flowMax || this.length >= READS_MAX) return read.shed('full');
    this.flows.set(read.flow, flow.add(read));
    this.waiting.set(read, this.agedMs);
    if (this.isScheduled) return;
    this.turnEndedMs = this.timers.nowMs();
    this.schedule();
  }

  /**
   * Call it for each new connection. Node accepts one per turn, so with a slice in every turn, lanes and health checks
   * would wait in the kernel's backlog behind the connections of a flood.
   */
  accepted(): void {
    this.hasAccepted = true;
  }

  /** Handlers do their work in promises. These run between two immediates, so each read needs one to be timed. */
  private schedule(): void {
    this.isScheduled = true;
    for (let left = Math.min(this.length, SLICE_READS_MAX); left > 0; left--) this.timers.immediately(this.serveNext);
    this.timers.immediately(this.endTurn);
  }

  private readonly serveNext = (): void => {
    const nowMs = this.timers.nowMs();
    if (this.hasAccepted && nowMs < this.acceptsUntilMs) return;
    if (this.slice !== null && nowMs - this.slice.fromMs >= SLICE_MS) return;
    const read = this.flows.values().next().value?.values().next().value;
    if (read === undefined) return;
    this.remove(read);
    if (read.isAbandoned()) return read.shed('abandoned');
    this.slice = { fromMs: this.slice?.fromMs ?? nowMs, flow: read.flow };
    read.serve();
  };

  private readonly endTurn = (): void => {
    const nowMs = this.timers.nowMs();
    if (this.slice !== null) {
      this.acceptsUntilMs = nowMs + ACCEPT_SLICES_MAX * Math.min(nowMs - this.slice.fromMs, WAIT_MS_MAX);
      this.moveToEnd(this.slice.flow);
    }
    this.agedMs += Math.min(nowMs - this.turnEndedMs, TURN_MS_MAX);
    this.turnEndedMs = nowMs;
    this.slice = null;
    this.hasAccepted = false;
    this.isScheduled = false;
    this.expire();
    if (this.length > 0) this.schedule();
  };

  private expire(): void {
    for (const [read, arrivedMs] of this.waiting) {
      if (this.length <= FEW_READS || this.agedMs - arrivedMs < WAIT_MS_MAX) return;
      this.remove(read);
      read.shed(read.isAbandoned() ? 'abandoned' : 'expired');
    }
  }

  private moveToEnd(name: string): void {
    const flow = this.flows.get(name);
    this.flows.delete(name);
    if (flow !== undefined) this.flows.set(name, flow);
  }

  private remove(read: Read): void {
    this.waiting.delete(read);
    const flow = this.flows.get(read.flow);
    flow?.delete(read);
    if (flow?.size === 0) this.flows.delete(read.flow);
  }
}
