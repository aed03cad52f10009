/**
 * Batches the loop's messages, so that a turn wakes the main thread once.
 *
 * Results are sent before a write, which may be slow; everything else at the end of the turn. `appended` waits for the
 * next message, because it is of no use before its entry is applied.
 */
import type { FromLoop } from './messages.js';

export class MessageBatcher {
  private waiting: FromLoop[] = [];
  private isInTurn = false;

  constructor(private readonly post: (messages: readonly FromLoop[]) => void) {}

  /** Outside a turn, the message is sent at once. */
  emit(message: FromLoop): void {
    this.waiting.push(message);
    if (!this.isInTurn) this.speak();
  }

  turnBegins(): void {
    this.isInTurn = true;
  }

  /** The thread is about to block. */
  writeBegins(): void {
    if (this.waiting.some(({ kind }) => kind === 'apply' || kind === 'readable')) this.speak();
  }

  turnEnds(): void {
    this.isInTurn = false;
    if (this.waiting.some(({ kind }) => kind !== 'appended')) this.speak();
  }

  private speak(): void {
    const messages = this.waiting;
    this.waiting = [];
    this.post(messages);
  }
}
