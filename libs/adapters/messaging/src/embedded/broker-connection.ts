/**
 * The broker's side of one client connection, with bounded buffers.
 *
 * The broker stops reading from a client that does not read its answers. Invalid frames disconnect only their sender.
 * `serve` interprets the requests.
 */
import type { Socket } from 'node:net';
import { messageOf } from '@muster/base';
import { BusError } from '@muster/contracts';
import type { BrokerSettings } from './broker-options.js';
import { encodeFrame, type Frame, FrameError, FrameReader } from './frames.js';
import { ANSWER, FRAME_BYTES_MAX } from './protocol.js';

export class BrokerConnection {
  /** Monotonic time of the last bytes. Milliseconds. */
  lastSeenMs = performance.now();
  clientId = 'unnamed';
  readonly #reader = new FrameReader(FRAME_BYTES_MAX);
  /** Requests that were read but must wait until the client has read its answers. */
  #backlog: Frame[] = [];
  /** Ids of requests whose empty answers go out with the next frame. */
  readonly #owed: number[] = [];
  #waiting = 0;
  #isClosed = false;
  #isCorked = false;

  constructor(
    private readonly socket: Socket,
    private readonly settings: BrokerSettings,
    private readonly serve: (connection: BrokerConnection, frame: Frame) => void,
    private readonly onClosed: (connection: BrokerConnection) => void,
  ) {
    socket.on('data', (chunk) => this.#onData(chunk));
    socket.on('drain', () => this.guarded(() => this.#serveBacklog()));
    socket.on('error', (error) =>
      settings.logger.debug({ clientId: this.clientId, error: error.message }, 'a client of the bus went away'),
    );
    socket.on('close', () => {
      this.#isClosed = true;
      this.onClosed(this);
    });
  }

  answer(id: number, facts: object, body?: Uint8Array): void {
    this.#waiting--;
    this.notify(ANSWER.ok, facts, id, body);
  }

  /** Saves a wake-up of a client that does not wait for the answer. */
  answerWithNext(id: number): void {
    this.#owed.push(id);
  }

  refuse(id: number, error: unknown): void {
    this.#waiting--;
    const known = error instanceof BusError ? error : new BusError('BUS_FAILED', true, messageOf(error));
    this.notify(
      ANSWER.error,
      { code: known.code, retriable: known.retriable, message: known.message.slice(known.code.length + 2) },
      id,
    );
  }

  notify(kind: number, facts: object, id = 0, body?: Uint8Array): void {
    if (this.#isClosed) return;
    if (!this.#isCorked) {
      this.#isCorked = true;
      this.socket.cork();
      process.nextTick(() => {
        this.#isCorked = false;
        this.socket.uncork();
      });
    }
    for (const owed of this.#owed.splice(0)) this.answer(owed, {});
    this.socket.write(encodeFrame(kind, id, facts, body));
  }

  destroy(): void {
    this.socket.destroy();
  }

  #onData(chunk: Buffer): void {
    this.lastSeenMs = performance.now();
    this.guarded(() => {
      for (const frame of this.#reader.push(chunk)) {
        if (++this.#waiting > this.settings.requestsMax)
          throw new FrameError(`more than ${this.settings.requestsMax} requests wait for an answer`);
        this.#backlog.push(frame);
      }
      this.#serveBacklog();
    });
  }

  #serveBacklog(): void {
    const frames = this.#backlog;
    let served = 0;
    while (served < frames.length && this.socket.writableLength <= this.settings.unreadBytesMax)
      this.serve(this, frames[served++] as Frame);
    this.#backlog = frames.slice(served);
    if (this.#backlog.length > 0) this.socket.pause();
    else this.socket.resume();
  }

  /** Disconnects the client if `work` throws. */
  guarded(work: () => void): void {
    try {
      work();
    } catch (error) {
      this.settings.logger.warn(
        { clientId: this.clientId, error: messageOf(error) },
        'a client of the bus sent an invalid request and is disconnected',
      );
      this.#backlog = [];
      this.destroy();
    }
  }
}
