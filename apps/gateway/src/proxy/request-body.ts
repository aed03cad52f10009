/**
 * The body of a client's request, read only when a member takes it.
 *
 * An attempt that never got a connection leaves it untouched, so that the next attempt can have it. Destroying it does
 * not destroy the client's connection: there is still an answer to give.
 */
import type { IncomingMessage } from 'node:http';
import { Readable } from 'node:stream';
import { noteForwarded } from './spent-buffers.js';

/** False if the headers announce no body. */
export function hasBody(request: IncomingMessage): boolean {
  const length = request.headers['content-length'];
  return request.headers['transfer-encoding'] !== undefined || (length !== undefined && length !== '0');
}

/** The state of a request's body, shared by all its attempts. */
export interface BodyUse {
  /** Reading has begun, so the body cannot be sent again. */
  isUsed: boolean;
  /** It is larger than `bytesMax`. */
  isTooLarge: boolean;
  /** What has been read of it. Bytes. */
  readBytes: number;
  /** Bytes. */
  readonly bytesMax: number;
  /** Longest silence of the client within its body. It takes the place of a limit for the whole request. Milliseconds. */
  readonly pauseMsMax: number;
  /** Called when an upload or an answer has to wait for its reader. */
  readonly onBackPressure: () => void;
  /** The whole body, if it was read beforehand so that it can be sent again. */
  whole?: Buffer;
}

export class RequestBody extends Readable {
  private isAttached = false;
  private silence: NodeJS.Timeout | undefined;

  constructor(
    private readonly request: IncomingMessage,
    private readonly use: BodyUse,
  ) {
    super();
    // The caller of destroy() already has the error; an error event without a listener would end the process.
    this.on('error', () => {});
  }

  override _read(): void {
    if (!this.isAttached) this.attach();
    else this.request.resume();
    this.silence?.refresh();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    clearTimeout(this.silence);
    if (this.isAttached) {
      this.request
        .off('data', this.onData)
        .off('end', this.onEnd)
        .off('close', this.onClose)
        .off('error', this.onError);
      // What is left of the body is read and thrown away, or the client could not read the answer.
      this.request.on('error', () => {}).resume();
    }
    done(error);
  }

  private attach(): void {
    this.isAttached = true;
    this.use.isUsed = true;
    if (!this.request.complete) this.silence = setTimeout(this.onSilence, this.use.pauseMsMax);
    this.request.on('data', this.onData).on('end', this.onEnd).on('close', this.onClose).on('error', this.onError);
    this.request.resume();
  }

  private readonly onData = (chunk: Buffer): void => {
    this.silence?.refresh();
    noteForwarded(chunk);
    this.use.readBytes += chunk.length;
    if (this.use.readBytes > this.use.bytesMax) {
      this.use.isTooLarge = true;
      this.destroy(new Error(`the body is larger than ${this.use.bytesMax} bytes`));
      return;
    }
    if (this.push(chunk)) return;
    this.request.pause();
    this.use.onBackPressure();
  };

  /** While the request is paused, the member is the one that is slow. */
  private readonly onSilence = (): void => {
    if (!this.request.complete && !this.request.isPaused()) this.request.destroy();
  };

  private readonly onEnd = (): void => {
    this.push(null);
  };

  private readonly onError = (error: Error): void => {
    this.destroy(error);
  };

  /** The client went away in the middle. */
  private readonly onClose = (): void => {
    if (!this.request.readableEnded) this.destroy(new Error('the client closed the connection within its request'));
  };
}
