/**
 * Sends frames to streams in order, and writes a long frame over several turns of the event loop.
 *
 * A snapshot of 10,000 members has 9 MB. When a leader dies, its watchers all ask the other coordinators for one, just
 * when the new leader has to take its first orders.
 */
import { type EventStream, frame, type StreamEvent } from '@muster/observability';

/** Items that are serialised in one turn. */
const SLICE_ITEMS = 500;

/** The pieces of a frame. Each is computed in a turn of its own. */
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
    if (this.jobs.push(job) === 1) this.work();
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
    while (!this.isEmpty) this.step();
  }

  private work(): void {
    while (!this.isEmpty) if (!this.step()) return void setImmediate(() => this.work());
  }

  /** Writes one slice. True if that completed a frame. */
  private step(): boolean {
    const { kind, slices, to } = this.jobs[0] as Job;
    this.written.push(Buffer.from(slices[this.written.length]?.() ?? ''));
    if (this.written.length < slices.length) return false;
    const bytes = Buffer.concat(this.written);
    this.written = [];
    this.jobs.shift();
    // Slow watchers skip a pulse: the next one supersedes it.
    for (const stream of to) if (kind !== 'pulse' || !stream.isBehind) stream.send(bytes);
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
