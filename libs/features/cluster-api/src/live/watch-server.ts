/** Serves `/cluster/watch` at a coordinator or gateway: limits the streams, sends frames in order, and closes them. */
import type { ServerResponse } from 'node:http';
import { AppError } from '@muster/service-host';
import { EventStream, type StreamLimit } from './event-stream.js';
import { FrameQueue, type Slices } from './frame-queue.js';
import { LiveWatch, type LiveWatchOptions } from './live-watch.js';

export interface WatchServerOptions extends LiveWatchOptions, StreamLimit {
  readonly service: 'coordinator' | 'gateway';
  /** Streams at once. Count, >= 0. */
  readonly streamsMax: number;
}

export class WatchServer {
  /** Serves the readers that name a level of detail. */
  readonly live: LiveWatch;
  /** The readers that name no level of detail. Each begins with a snapshot. */
  private readonly plain = new Set<EventStream>();
  private readonly queue = new FrameQueue();
  private isEnding = false;

  constructor(private readonly options: WatchServerOptions) {
    this.live = new LiveWatch(options);
  }

  get count(): number {
    return this.plain.size + this.live.count;
  }

  /**
   * Whether `send` has any effect. A queued snapshot counts even without readers, because new ones can still join it.
   */
  get isWatched(): boolean {
    return this.plain.size > 0 || !this.queue.isEmpty;
  }

  get hasPulseWaiting(): boolean {
    return this.queue.hasPulse;
  }

  /** Throws if no further stream can be opened. Call it before the response is taken over. */
  admit(otherStreamCount = 0): void {
    const { service, streamsMax } = this.options;
    const count = this.count + otherStreamCount;
    const ending = `this ${service} is shutting down: use another one`;
    if (this.isEnding && service === 'gateway') throw new AppError('GATEWAY_ENDING', ending, { statusCode: 503 });
    if (this.isEnding) throw new AppError('COORDINATOR_ENDING', ending, { statusCode: 503 });
    if (count >= streamsMax)
      throw new AppError(
        'STREAMS_EXHAUSTED',
        `${count} streams are open, at most ${streamsMax} are served: close some, or raise ${service}.watchersMax`,
        { statusCode: 503 },
      );
  }

  /** Readers that come while a snapshot is being written share it. */
  add(response: ServerResponse, snapshot: () => Slices): void {
    const stream = this.open(response);
    if (!this.queue.joinSnapshot(stream)) this.queue.add({ kind: 'snapshot', slices: snapshot(), to: [stream] });
  }

  /** Adds a reader with a snapshot of its own, which bypasses the queue because the queued frames are older. */
  addWith(response: ServerResponse, snapshotFrame: string): void {
    this.open(response).send(snapshotFrame);
  }

  /** Sends to the readers without a level of detail. A slow one skips a `pulse`, because the next one supersedes it. */
  send(kind: 'pulse' | 'news', slices: Slices): void {
    this.queue.add({ kind, slices, to: [...this.plain] });
  }

  end(): void {
    this.isEnding = true;
    this.queue.flush();
    for (const stream of this.plain) stream.end();
    this.live.end();
  }

  private open(response: ServerResponse): EventStream {
    const onClose = (): void => {
      this.plain.delete(stream);
      this.options.onLeave?.();
    };
    const stream = new EventStream(response, onClose, this.options);
    this.plain.add(stream);
    return stream;
  }
}
