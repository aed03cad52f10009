/** Turns the changes of members into spans of time with one condition each. */
import type { Condition, MemberChange, MemberRecord, MemberStatus, Period } from '@muster/contracts';
import { conditionOf, type PossibleTaker } from '@muster/membership';

export interface StoredChange extends Omit<MemberChange, 'excluded'> {
  /** The group of coordinators that agreed on it. */
  readonly source: string;
  readonly incarnation: number;
  readonly index: number;
  /** Position among the changes of one log entry. */
  readonly ordinal: number;
  /** Copied from the current state because its event is missing. What led up to it is unknown. */
  readonly isSnapshot: boolean;
  /** The change removed the member from the cluster. */
  readonly isRemoved?: boolean | undefined;
  /** The other fields of its record that decide whether it takes requests. Absent for the usual member. */
  readonly standing?:
    | Partial<Pick<MemberRecord, 'excluded' | 'isReplaced' | 'addressTakenBy' | 'httpUrl' | 'tags'>>
    | undefined;
}

export interface Span extends Period {
  readonly condition: Condition;
  /** The change that began the span. The span before a member's first change has that change. */
  readonly change: StoredChange;
}

/** The spans of each member under each group of coordinators are adjacent and in order. */
export function memberSpans(changes: readonly StoredChange[]): Span[] {
  const chains = Map.groupBy(changes, ({ nodeId, source }) => `${nodeId} ${source}`);
  return [...chains.values()].flatMap(spansOfChain);
}

export const isGone = (status: MemberStatus): boolean => status === 'DOWN' || status === 'LEFT';

export const takerIn = ({ nodeId, to: status, marks, failing, standing }: StoredChange): PossibleTaker => ({
  nodeId,
  status,
  marks,
  failing,
  ...standing,
});

/** True if the member was removed from the cluster. A removal that has no event is stored as a snapshot. */
export const isForgetting = ({ to, isRemoved }: StoredChange): boolean => isGone(to) && isRemoved === true;

/** Nothing is expected of a member that is excluded, replaced or forgotten, so its outage ends there. */
function conditionAfter(change: StoredChange): Condition {
  const { to: status, marks, failing, standing } = change;
  if (standing?.excluded !== undefined || standing?.isReplaced === true || isForgetting(change)) return 'off';
  return conditionOf({ status, marks, failing });
}

/** The log gives the order, since the clocks of two leaders may differ. No change begins later than its successor. */
function spansOfChain(chain: StoredChange[]): Span[] {
  chain.sort(
    (one, other) => other.incarnation - one.incarnation || other.index - one.index || other.ordinal - one.ordinal,
  );
  const spans: Span[] = [];
  let toUnixMs = Infinity;
  let next: StoredChange | undefined;
  for (const change of chain) {
    const fromUnixMs = Math.min(change.atUnixMs, toUnixMs);
    const condition = next === undefined || follows(next, change) ? conditionAfter(change) : 'unknown';
    // A restart that was faster than its detection is an outage without a length.
    if (next !== undefined && isSuddenRestart(next, change))
      spans.push({ fromUnixMs: toUnixMs, toUnixMs, condition: 'down', change: next });
    spans.push({ fromUnixMs, toUnixMs, condition, change });
    toUnixMs = fromUnixMs;
    next = change;
  }
  if (next !== undefined && !isArrival(next))
    spans.push({ fromUnixMs: -Infinity, toUnixMs, condition: 'unknown', change: next });
  return spans.reverse();
}

/** False if changes between the two must be missing. */
function follows(next: StoredChange, before: StoredChange): boolean {
  if (next.isSnapshot) return isForgetting(next) && isGone(before.to);
  if (next.from === null) return isGone(before.to);
  return next.from === before.to && (next.incarnation === before.incarnation || next.to === 'JOINING');
}

const isArrival = ({ from, isSnapshot }: StoredChange): boolean => !isSnapshot && (from === null || from === 'LEFT');

const isSuddenRestart = (next: StoredChange, before: StoredChange): boolean =>
  next.incarnation !== before.incarnation && follows(next, before) && !isGone(before.to) && before.to !== 'LEAVING';
