/**
 * Sends frames to streams in order, and writes a long frame over several turns of the event loop.
 *
 * A snapshot of 10,000 members has 9 MB. When a leader dies, its watchers all ask the other coordinators for one, just
 * when the new leader has to handle its first operator actions.
 */
import { type EventStream, frame, type StreamEvent } from './event-stream.js';

/** Items that are serialised without a pause. */
const SLICE_ITEMS = 500;

/** The pieces of a frame. Other work may run between them. */
export type Slices = readonly (() => string)[];

type Receiver = Pick<EventStream, 'send' | 'isBehind'>;

interface Job {
  readonly kind: 'snapshot' | 'pulse' | 'news';
  readonly slices: Slices;
  readonly to: Receiver[];
}

export class FrameQueue {
  private readonly jobs: Job[] = [];
  /** The finished slices of the first job. */
  private written: Buffer[] = [];

  get hasPulse(): boolean {
    return this.jobs.some(({ kind }) => kind === 'pulse');
  }

  /** Sends at once if nothing waits and the frame is one slice. */
  add(job: Job): void {
    if (this.jobs.push(job) === 1) this.work(0);
  }

  /** Adds a receiver to a waiting snapshot and to all that follows it. False if no snapshot waits. */
  joinSnapshot(receiver: Receiver): boolean {
    const from = this.jobs.findIndex(({ kind }) => kind === 'snapshot');
    if (from === -1) return false;
    for (const { to } of this.jobs.slice(from)) to.push(receiver);
    return true;
  }

  get isEmpty(): boolean {
    return this.jobs.length === 0;
  }

  /** Sends all that waits, without a pause. */
  flush(): void {
    this.work(Infinity);
  }

  /** Works for as long as the rest of the loop did before, so that a busy loop at most doubles the time of a frame. */
  private work(forMs: number): void {
    const untilMs = performance.now() + forMs;
    const finished = new Map<Receiver, Buffer[]>();
    while (!this.isEmpty) if (!this.step(finished) && performance.now() >= untilMs) break;
    // Send as one message. Otherwise the changes queued behind a snapshot would make its reader look too slow.
    for (const [stream, parts] of finished) stream.send(parts);
    const pausedAtMs = performance.now();
    if (!this.isEmpty) setImmediate(() => this.work(performance.now() - pausedAtMs));
  }

  /** Writes one slice. If that completes a frame, adds it to `finished` and returns true. */
  private step(finished: Map<Receiver, Buffer[]>): boolean {
    const { kind, slices, to } = this.jobs[0] as Job;
    this.written.push(Buffer.from(slices[this.written.length]?.() ?? ''));
    if (this.written.length < slices.length) return false;
    for (const stream of to) {
      // Slow watchers skip a pulse: the next one supersedes it.
      if (kind === 'pulse' && stream.isBehind) continue;
      if (!finished.has(stream)) finished.set(stream, []);
      finished.get(stream)?.push(...this.written);
    }
    this.written = [];
    this.jobs.shift();
    return true;
  }
}

/**
 * The frame of an event whose data ends with a long array or object. In `event` that is left empty, and `collect` makes
 * its content from some of the items.
 */
export function slicedFrame<T>(event: StreamEvent, items: readonly T[], collect: (some: T[]) => object): Slices {
  const empty = frame(event);
  const gap = Math.max(empty.lastIndexOf('['), empty.lastIndexOf('{')) + 1;
  const count = Math.max(1, Math.ceil(items.length / SLICE_ITEMS));
  return Array.from({ length: count }, (_, at) => () => {
    const content = JSON.stringify(collect(items.slice(at * SLICE_ITEMS, (at + 1) * SLICE_ITEMS))).slice(1, -1);
    return (at === 0 ? empty.slice(0, gap) : ',') + content + (at === count - 1 ? empty.slice(gap) : '');
  });
}
