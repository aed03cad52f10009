/**
 * Whether a server whose driver is not observed has stopped answering, by the byte counts of its sockets. A protocol
 * may have no answer for some requests, so this only explains work that has timed out.
 */
import type { Socket } from 'node:net';

export type Counted = Pick<Socket, 'bytesRead' | 'bytesWritten' | 'destroyed'>;

const SOCKETS_MAX = 1000;
/** So many samples with an answer show a protocol of requests and answers. */
const ANSWERS_MIN = 5;
const SILENT_MS_MIN = 3000;
const TIMES_LONGEST = 3;

export class Silence {
  private readonly sockets = new Map<Counted, { read: number; written: number }>();
  private answers = 0;
  /** Since when something written has had no answer on any socket. */
  private sinceMs: number | undefined;
  private longestMs = 0;

  opened(socket: Counted): void {
    if (this.sockets.size < SOCKETS_MAX) this.sockets.set(socket, { read: 0, written: 0 });
  }

  closed(socket: Counted): void {
    if (socket.bytesRead > (this.sockets.get(socket)?.read ?? Infinity)) this.sinceMs = undefined;
    this.sockets.delete(socket);
  }

  /** A driver may remove all listeners before it closes a socket, ours too. */
  hasOpenSocket(): boolean {
    for (const socket of this.sockets.keys()) if (socket.destroyed) this.closed(socket);
    return this.sockets.size > 0;
  }

  /** Returns whether the server has sent anything since the last sample. */
  sample(nowMs: number): boolean {
    if (this.sockets.size === 0) this.sinceMs = undefined;
    let [hasRead, hasWritten] = [false, false];
    for (const [{ bytesRead, bytesWritten }, before] of this.sockets) {
      hasRead ||= bytesRead > before.read;
      hasWritten ||= bytesWritten > before.written;
      [before.read, before.written] = [bytesRead, bytesWritten];
    }
    // A blocking read is renewed right after its answer, so it begins no silence.
    if (hasWritten && !hasRead) this.sinceMs ??= nowMs;
    if (!hasRead) return false;
    this.answers += 1;
    this.longestMs = Math.max(this.longestMs * 0.99, nowMs - (this.sinceMs ?? nowMs));
    this.sinceMs = undefined;
    return true;
  }

  isSilent(nowMs: number): boolean {
    const limitMs = Math.max(SILENT_MS_MIN, TIMES_LONGEST * this.longestMs);
    return this.answers >= ANSWERS_MIN && nowMs - (this.sinceMs ?? nowMs) >= limitMs;
  }
}
