/** The response of `/cluster/members`, for any source of membership. */
import type { ClusterStatus, MemberStatusView } from '@muster/contracts';

/** Sorted by node id. */
export const membersAnswer = (
  { membership }: Pick<ClusterStatus, 'membership'>,
  isRequested: (member: MemberStatusView) => boolean,
): { readonly members: readonly MemberStatusView[] } => ({
  members: Object.values(membership)
    .filter(isRequested)
    .toSorted((one, other) => (one.nodeId < other.nodeId ? -1 : 1)),
});
