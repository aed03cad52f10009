/** This file is the account of the replies on one message pattern. A message is lost if its sender gives up waiting. */
import type { CallReport } from '@muster/contracts';
import { classifyFailure } from '../failure-class.js';
import { FailedWork } from '../failed-work.js';

export class ReplyAccount {
  private readonly account = new FailedWork('failed');
  private step = { count: 0, failed: 0 };

  constructor(private bookedAtMs: number) {}

  get isWidespread(): boolean {
    return this.account.isWidespread;
  }

  isBetweenFailures(nowMs: number): boolean {
    return this.account.isBetweenFailures(nowMs - this.bookedAtMs) === true;
  }

  /** `newShare` is the part of the sender's window that its previous heartbeat did not cover. */
  note({ n, failures }: CallReport, newShare: number): void {
    this.step.count += newShare * n;
    if (failures !== undefined && classifyFailure(failures) === 'timeout')
      this.step.failed += newShare * failures.failed;
  }

  review(nowMs: number): void {
    if (this.step.count === 0) return;
    this.account.advance({ ...this.step, ms: nowMs - this.bookedAtMs });
    this.step = { count: 0, failed: 0 };
    this.bookedAtMs = nowMs;
  }
}
