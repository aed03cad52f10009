/** The reason for removing a member that is gone from the list. */
import type { MemberRecord } from '@muster/contracts';
import type { Forgetting } from '@muster/membership';

export function reapReason({ status, service }: MemberRecord, forgetting: Forgetting | null): string {
  const others = forgetting?.others ?? null;
  const isReplaced = others !== null && others.healthy >= others.needed;
  if (status === 'LEFT' && !isReplaced) return 'forgotten: LEFT, and it has not come back';
  return isReplaced
    ? `forgotten: ${status}, and ${service} has ${others.healthy} HEALTHY members without it`
    : `${status} for long`;
}
