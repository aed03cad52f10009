/** Sums up the excluded members for `muster doctor` and the page: one message for all that share a reason. */
import type { Exclusion, MemberRecord } from '@muster/contracts';
import { formatNames, plain } from '@muster/wording';
import { exclusionRemedy, formatWithheld } from './exclusions.js';

export interface ExclusionGroup {
  readonly cause: string;
  /** `shop-2 gets no requests or leases: it names the environment staging, and shop is in production`. */
  readonly text: string;
  readonly remedy: string;
}

type Listed = Pick<MemberRecord, 'nodeId' | 'status' | 'service' | 'excluded'>;
type Excluded = Listed & { readonly excluded: Exclusion };

/** Leaves out members that are gone, because nobody expects them to get requests. */
export function exclusionGroupsOf(members: readonly Listed[], onlyService?: string): ExclusionGroup[] {
  const running = members.filter(
    (member): member is Excluded =>
      member.excluded !== undefined &&
      member.status !== 'DOWN' &&
      member.status !== 'LEFT' &&
      member.service === (onlyService ?? member.service),
  );
  const groups = [...Map.groupBy(running, ({ excluded }) => excluded.detail).values()] as [Excluded, ...Excluded[]][];
  return groups.map((group) => {
    const [{ nodeId, excluded }] = group;
    const subject = formatNames(group.map((member) => member.nodeId));
    const lacks = formatWithheld(excluded);
    const text =
      group.length === 1
        ? `${subject} gets ${lacks}: ${excluded.detail}`
        : `${subject} get ${lacks}, each because ${excluded.detail}`;
    return { cause: excluded.cause, text: plain(text), remedy: exclusionRemedy(excluded, `muster adopt ${nodeId}`) };
  });
}
