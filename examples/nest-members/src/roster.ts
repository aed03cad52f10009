import { Injectable } from '@nestjs/common';
import type { MemberRecord, MembershipChange } from 'muster-agent/contracts';

/** The members of the cluster, for any provider to inject. */
@Injectable()
export class Roster {
  private readonly records = new Map<string, MemberRecord>();

  /** The last record of a member counts, so a change that comes twice does no harm. */
  apply(change: MembershipChange): void {
    if (change.kind === 'removed') this.records.delete(change.nodeId);
    else this.records.set(change.nodeId, change.member);
  }

  members(): MemberRecord[] {
    return [...this.records.values()];
  }
}
