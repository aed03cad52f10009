/** The back-off of each recipient of one receiver, so that a mailbox that is refused for the moment delays no other. */
import { type Backoff, backoffAfter, isDelivered, keepsFailing, NO_BACKOFF, type Reply } from './backoff.js';
import type { Outcome } from './receiver-log.js';

export class Recipients {
  private readonly backoffs = new Map<string, Backoff>();

  /** The default is for a receiver that has no recipients of its own, such as a chat. */
  constructor(readonly all: readonly string[] = ['']) {}

  /** Why the last attempt failed, wholly or in part; empty if it did not. */
  get fault(): string {
    return this.all.map((one) => this.backoffOf(one).fault).find((fault) => fault !== '') ?? '';
  }

  /** Whether none of them can be reached. */
  get keepFailing(): boolean {
    return this.all.every((one) => keepsFailing(this.backoffOf(one)));
  }

  isReady(recipient: string, nowMs: number): boolean {
    return nowMs >= this.backoffOf(recipient).notBeforeMs;
  }

  note(recipients: readonly string[], reply: Reply, time: { startedMs: number; nowMs: number }): Outcome {
    for (const one of recipients)
      this.backoffs.set(one, backoffAfter(this.backoffOf(one), replyFor(one, reply), time.nowMs, time.startedMs));
    const reached = recipients.filter((one) => isDelivered(replyFor(one, reply)));
    return { reached, missed: reply.mayHaveArrived ? [] : recipients.filter((one) => !reached.includes(one)) };
  }

  /** A test notification that succeeds ends a back-off. One that fails does not prolong it. */
  noteTest(reply: Reply, nowMs: number): void {
    for (const one of this.all) {
      const after = backoffAfter(NO_BACKOFF, replyFor(one, reply), nowMs);
      this.backoffs.set(one, after.failures === 0 ? after : { ...this.backoffOf(one), fault: after.fault });
    }
  }

  /** Nothing is due for this recipient. Its old failures must not count against the next problem, which may be days away. */
  rest(recipient: string, nowMs: number): void {
    if (this.isReady(recipient, nowMs))
      this.backoffs.set(recipient, { ...NO_BACKOFF, fault: this.backoffOf(recipient).fault });
  }

  private backoffOf(recipient: string): Backoff {
    return this.backoffs.get(recipient) ?? NO_BACKOFF;
  }
}

const replyFor = (recipient: string, reply: Reply): Reply =>
  reply.status !== null && reply.deferred?.includes(recipient)
    ? { status: null, why: reply.partialFault ?? '' }
    : reply;
