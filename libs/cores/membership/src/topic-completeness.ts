/**
 * Decides when the topic of members may lack records, so that all members must be published again.
 *
 * Coordinators may write to the topic but not read it, so they judge by its offsets. The end offset grows by one with
 * each record, and compaction does not lower it. Nothing here is replicated: a new leader cannot know what happened to
 * the topic before its term, or whether its predecessor used the same Kafka, so it publishes all members once.
 */
import type { PartitionOffsets } from '@muster/contracts';

export type RepublishReason = 'new-leader' | 'records-lost';

export class TopicCompleteness {
  private reason: RepublishReason | null = null;
  private checkedTerm: number | null = null;
  /** The end offset at the last check. */
  private endOffset = 0n;
  /** The latest record of each member lies at this offset or after it. */
  private completeFromOffset = 0n;
  /** Records since the last check. Those of a failed attempt are unconfirmed: the topic may have them or not. */
  private sent = { acknowledged: 0n, unconfirmed: 0n };

  /** Null while the topic is taken to be complete. */
  get republishReason(): RepublishReason | null {
    return this.reason;
  }

  noteAcknowledged(recordCount: number): void {
    this.sent.acknowledged += BigInt(recordCount);
  }

  noteUnconfirmed(recordCount: number): void {
    this.sent.unconfirmed += BigInt(recordCount);
  }

  noteRepublished(): void {
    this.reason = null;
  }

  /** `offsets` were read while nothing was being sent. They are null if the bus could not tell them. */
  check(term: number, offsets: PartitionOffsets | null): void {
    if (term !== this.checkedTerm) {
      this.checkedTerm = term;
      this.requireRepublishing('new-leader', offsets?.end ?? 0n);
    } else if (offsets === null) return;
    else if (this.mayHaveLostRecords(offsets)) this.requireRepublishing('records-lost', offsets.end);
    this.endOffset = offsets?.end ?? 0n;
    this.sent = { acknowledged: 0n, unconfirmed: 0n };
  }

  private requireRepublishing(reason: RepublishReason, fromOffset: bigint): void {
    this.reason = reason;
    this.completeFromOffset = fromOffset;
  }

  private mayHaveLostRecords({ start, end }: PartitionOffsets): boolean {
    const { acknowledged, unconfirmed } = this.sent;
    const isShorterThanWritten = end < this.endOffset + acknowledged;
    // Failed attempts that were stored all the same can give a new topic the length of the old one.
    const mayHoldOnlyRecentRecords = unconfirmed > 0n && end <= acknowledged + unconfirmed;
    const isBeginningDeleted = start > this.completeFromOffset;
    return isShorterThanWritten || mayHoldOnlyRecentRecords || isBeginningDeleted;
  }
}
