/** A connection between two threads over a message channel, with back-pressure. HTTP code can use it as a socket. */
import { Duplex } from 'node:stream';
import type { MessagePort } from 'node:worker_threads';

/** Data, the end of the data, or the number of bytes that the reader has taken. */
type Message = Uint8Array | null | number;

/** The writer waits while this much is unconfirmed. */
const WINDOW_BYTES = 256 * 1024;

export class PortStream extends Duplex {
  private unconfirmedBytes = 0;
  private receivedBytes = 0;
  private resumeWriter: (() => void) | null = null;
  private idle: NodeJS.Timeout | undefined;

  constructor(private readonly port: MessagePort) {
    super();
    port.on('message', (message: Message) => this.receive(message));
    port.once('close', () => {
      // Bytes that have arrived are still delivered.
      if (this.readableEnded) this.destroy();
      else this.once('end', () => this.destroy()).push(null);
    });
  }

  /** Emits `timeout` after that long without traffic, as a socket does; 0 turns it off. */
  setTimeout(idleMs: number, onTimeout?: () => void): this {
    clearTimeout(this.idle);
    this.idle = idleMs === 0 ? undefined : setTimeout(() => this.emit('timeout'), idleMs).unref();
    return onTimeout === undefined ? this : this.once('timeout', onTimeout);
  }

  /** TCP options belong to the client's real socket. */
  setNoDelay(): this {
    return this;
  }

  setKeepAlive(): this {
    return this;
  }

  override _read(): void {
    if (this.receivedBytes > 0) this.port.postMessage(this.receivedBytes);
    this.receivedBytes = 0;
  }

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    // A buffer may be a view of a much larger one, which would be sent whole.
    const copy = new Uint8Array(chunk);
    if (copy.length > 0) this.port.postMessage(copy, [copy.buffer]);
    this.unconfirmedBytes += chunk.length;
    if (this.unconfirmedBytes < WINDOW_BYTES) done();
    else this.resumeWriter = done;
  }

  override _final(done: () => void): void {
    this.port.postMessage(null);
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.setTimeout(0);
    this.port.close();
    done(error);
  }

  private receive(message: Message): void {
    this.idle?.refresh();
    if (typeof message !== 'number') {
      this.receivedBytes += message?.length ?? 0;
      this.push(message);
      return;
    }
    this.unconfirmedBytes -= message;
    if (this.unconfirmedBytes >= WINDOW_BYTES) return;
    const { resumeWriter } = this;
    this.resumeWriter = null;
    resumeWriter?.();
  }
}
