/**
 * Keeps a separate back-off for each recipient of one receiver, so that a mailbox which is temporarily refused does not
 * delay messages to the other mailboxes.
 */
import { type Backoff, backoffAfter, isDelivered, keepsFailing, NO_BACKOFF, type Reply } from './backoff.js';
import type { Outcome } from './receiver-log.js';

export class Recipients {
  private readonly backoffs = new Map<string, Backoff>();

  /** A receiver without separate recipients, such as a chat, is treated as having one recipient with an empty name. */
  constructor(readonly all: readonly string[] = ['']) {}

  /**
   * Says why the last attempt failed for any recipient. It is empty if the last attempt succeeded for all recipients.
   */
  get fault(): string {
    return this.all.map((recipient) => this.getBackoff(recipient).fault).find((fault) => fault !== '') ?? '';
  }

  /** True if every recipient has been failing for so long that the whole receiver counts as unreachable. */
  get keepFailing(): boolean {
    return this.all.every((recipient) => keepsFailing(this.getBackoff(recipient)));
  }

  isReady(recipient: string, nowMs: number): boolean {
    return nowMs >= this.getBackoff(recipient).notBeforeMs;
  }

  /**
   * Updates the back-offs after an attempt, and returns which recipients were reached and which were certainly missed.
   */
  note(recipients: readonly string[], reply: Reply, time: { startedMs: number; nowMs: number }): Outcome {
    const { startedMs, nowMs } = time;
    for (const recipient of recipients) {
      const backoff = backoffAfter(this.getBackoff(recipient), narrowReply(reply, recipient), nowMs, startedMs);
      this.backoffs.set(recipient, backoff);
    }
    const reached = recipients.filter((recipient) => isDelivered(narrowReply(reply, recipient)));
    const missed = reply.mayHaveArrived ? [] : recipients.filter((recipient) => !reached.includes(recipient));
    return { reached, missed };
  }

  /**
   * Records the reply to a test notification. A successful test ends a back-off, but a failed test does not prolong it.
   */
  noteTest(reply: Reply, nowMs: number): void {
    for (const recipient of this.all) {
      const result = backoffAfter(NO_BACKOFF, narrowReply(reply, recipient), nowMs);
      const hasSucceeded = result.failures === 0;
      this.backoffs.set(recipient, hasSucceeded ? result : { ...this.getBackoff(recipient), fault: result.fault });
    }
  }

  /**
   * Call this when nothing is due for a recipient. It resets the recipient's count of failures once the pause has
   * passed, so that old failures do not count against the next problem, which may come days later.
   */
  rest(recipient: string, nowMs: number): void {
    if (this.isReady(recipient, nowMs))
      this.backoffs.set(recipient, { ...NO_BACKOFF, fault: this.getBackoff(recipient).fault });
  }

  private getBackoff(recipient: string): Backoff {
    return this.backoffs.get(recipient) ?? NO_BACKOFF;
  }
}

/**
 * Returns the reply as it applies to one recipient. For a recipient that the server deferred,
 * it is a temporary failure.
 */
function narrowReply(reply: Reply, recipient: string): Reply {
  if (reply.status === null || !reply.deferred?.includes(recipient)) return reply;
  return { status: null, why: reply.partialFault ?? '' };
}
