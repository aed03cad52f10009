/**
 * Passes pulses from the Raft thread to the main thread through shared memory. In an idle group the pulse is the only
 * message, and posting it would wake the main thread ten times a second.
 *
 * A pulse must not overtake messages. So it carries the number of posts before it, and is read only when exactly those
 * have arrived. Neither thread waits for the other.
 */
import type { Pulse } from '@muster/raft-group';

const [STATE, POSTS, LENGTH] = [0, 1, 2];
const [EMPTY, FULL, IN_USE] = [0, 1, 2];
const HEAD_BYTES = 3 * Int32Array.BYTES_PER_ELEMENT;
const TEXT_BYTES = 8192;

export class PulseBoard {
  private readonly head: Int32Array;
  private readonly text: Buffer;
  private posts = 0;

  constructor(readonly memory = new SharedArrayBuffer(HEAD_BYTES + TEXT_BYTES)) {
    this.head = new Int32Array(memory, 0, 3);
    this.text = Buffer.from(memory, HEAD_BYTES);
  }

  /** The writer calls this for each post that it sends, and the reader for each that it receives. */
  countPost(): void {
    this.posts = (this.posts + 1) | 0;
  }

  /** False if the pulse does not fit or the board is being read. It must then be posted. */
  put(pulse: Pulse): boolean {
    const text = JSON.stringify(pulse);
    if (Buffer.byteLength(text) > TEXT_BYTES || Atomics.exchange(this.head, STATE, IN_USE) === IN_USE) return false;
    this.head[POSTS] = this.posts;
    this.head[LENGTH] = this.text.write(text);
    Atomics.store(this.head, STATE, FULL);
    return true;
  }

  /** Null if there is no new pulse. */
  take(): Pulse | null {
    if (Atomics.compareExchange(this.head, STATE, FULL, IN_USE) !== FULL) return null;
    const text = this.head[POSTS] === this.posts ? this.text.toString('utf8', 0, this.head[LENGTH]) : null;
    Atomics.store(this.head, STATE, text === null ? FULL : EMPTY);
    return text === null ? null : (JSON.parse(text) as Pulse);
  }
}
