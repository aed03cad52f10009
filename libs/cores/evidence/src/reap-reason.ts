/** The reason for removing a member that is gone from the list. */
import type { MemberRecord, Reason } from '@muster/contracts';
import type { Forgetting } from '@muster/membership';

export function reapReason(record: MemberRecord, forgetting: Forgetting | null): Reason {
  const status = record.status === 'LEFT' ? 'LEFT' : 'DOWN';
  const others = forgetting?.others ?? null;
  return others !== null && others.healthy >= others.needed
    ? { kind: 'superseded', status, service: record.service, healthy: others.healthy }
    : { kind: 'expired', status };
}
