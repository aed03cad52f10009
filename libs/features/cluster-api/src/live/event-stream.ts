/**
 * One client of a stream of server-sent events, with a bounded buffer. A slow client is disconnected, and can resume
 * with `Last-Event-ID`.
 */
import type { IncomingMessage, ServerResponse } from 'node:http';

/** Buffer limit for a slow reader, on top of its largest message, so that one message always fits. Bytes. */
const WAITING_BYTES_MAX = 1024 * 1024;
/** How long a client should wait before it comes back. Milliseconds. */
const RETRY_MS = 1000;

export interface StreamEvent {
  /** Name of the event. */
  readonly event: string;
  /** Where a reader resumes; absent for events that nobody resumes from. */
  readonly id?: number | string;
  readonly data: unknown;
}

/** The event as bytes on the wire; made once for all readers. */
export function frame({ event, id, data }: StreamEvent): string {
  return `event: ${event}\n${id === undefined ? '' : `id: ${id}\n`}data: ${JSON.stringify(data)}\n\n`;
}

/**
 * The events of one log entry. Only the last has the id, so a reader that disconnects between them gets the whole entry
 * again instead of missing the rest.
 */
export function entryFrames(index: number, events: readonly Omit<StreamEvent, 'id'>[]): string {
  return events.map((event, at) => frame(at === events.length - 1 ? { ...event, id: index } : event)).join('');
}

export interface StreamLimit {
  /** Default: 1 MiB. Bytes. */
  readonly waitingBytesMax?: number;
  /** Called when a reader is disconnected for being slow. */
  readonly onDrop?: () => void;
}

export class EventStream {
  private isOpenNow = true;
  private largestBytes = 0;

  constructor(
    private readonly response: ServerResponse,
    onClose: () => void,
    private readonly limit: StreamLimit = {},
  ) {
    response.writeHead(200, {
      'Content-Type': 'text/event-stream; charset=utf-8',
      'Cache-Control': 'no-store',
      'X-Accel-Buffering': 'no',
      Connection: 'keep-alive',
    });
    response.write(`retry: ${RETRY_MS}\n\n`);
    response.once('close', () => {
      this.isOpenNow = false;
      onClose();
    });
    // The client is already gone, so `close` will not fire again.
    if (response.destroyed) {
      this.isOpenNow = false;
      queueMicrotask(onClose);
    }
    // A client that disconnects is not an error; `close` follows.
    response.on('error', () => undefined);
    // Node sends the headers of an answer to HEAD only when it ends.
    if ((response.req as IncomingMessage | undefined)?.method === 'HEAD') {
      this.isOpenNow = false;
      response.end();
    }
  }

  /** The parts of a list count as one message. */
  send(frames: string | Buffer | Buffer[]): void {
    if (!this.isOpenNow) return;
    let bytes = 0;
    for (const part of Array.isArray(frames) ? frames : [frames]) {
      bytes += part.length;
      this.response.write(part);
    }
    this.largestBytes = Math.max(this.largestBytes, bytes);
    const { waitingBytesMax = WAITING_BYTES_MAX, onDrop } = this.limit;
    if (this.response.writableLength <= waitingBytesMax + this.largestBytes) return;
    this.isOpenNow = false;
    this.response.destroy();
    onDrop?.();
  }

  /** True while the write buffer needs to drain. */
  get isBehind(): boolean {
    return this.response.writableNeedDrain;
  }

  get isOpen(): boolean {
    return this.isOpenNow;
  }

  /** Resolves when the reader has taken what was sent, or is gone. */
  async drained(): Promise<void> {
    if (!this.isOpenNow || !this.response.writableNeedDrain) return;
    await new Promise<void>((resolve) => {
      const done = (): void => {
        this.response.off('drain', done);
        this.response.off('close', done);
        resolve();
      };
      this.response.once('drain', done);
      this.response.once('close', done);
    });
  }

  end(): void {
    if (this.isOpenNow) this.response.end();
  }
}
