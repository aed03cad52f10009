/** Compares the members of an operator's file with the agreed state. */
import { isGone, isRegisteredAs, type Member, type Membership, type Registered } from '@muster/membership';

/** The source of members that come from the file. */
export const FILE = 'file';

/** Whether the file has registered it, and would do so again. */
export const isListed = ({ record, registration }: Member): boolean =>
  registration !== undefined && record.checked?.source === FILE;

export type FileChange =
  | ({ readonly kind: 'register' } & Registered)
  | { readonly kind: 'deregister'; readonly nodeId: string };

/** `taken`: entries that have to wait, because a live member with an agent has their node id. */
export function fileChanges(
  wanted: readonly Registered[],
  members: Pick<Membership, 'member' | 'all'>,
): { readonly changes: FileChange[]; readonly taken: string[] } {
  const changes: FileChange[] = [];
  const taken: string[] = [];
  for (const entry of wanted) {
    const member = members.member(entry.nodeId);
    if (member !== undefined && member.registration === undefined && !isGone(member.record.status))
      taken.push(entry.nodeId);
    else if (!isRegisteredAs(member, entry)) changes.push({ kind: 'register', ...entry });
  }
  const listed = new Set(wanted.map(({ nodeId }) => nodeId));
  for (const member of members.all()) {
    const { nodeId } = member.record;
    if (isListed(member) && !listed.has(nodeId)) changes.push({ kind: 'deregister', nodeId });
  }
  return { changes, taken };
}
