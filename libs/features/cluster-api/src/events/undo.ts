/** Decides whether an action on a member may still be taken back. Pure. */
import type { MemberRecord } from '@muster/contracts';
import type { Membership } from '@muster/membership';
import { AppError } from '@muster/service-host';

type Agreed = Pick<Membership, 'index' | 'member' | 'changesAfter' | 'forgottenIndex'>;

const listOperatorMarks = ({ marks }: MemberRecord): string => marks.filter((mark) => mark !== 'damped').join();

/**
 * Throws a 409 unless the action with the log index `undoes` is the latest on that member. The present marks cannot tell
 * that, because somebody may have lifted a cordon and set it again for a reason of their own.
 */
export function refuseOutdatedUndo(
  { nodeId, undoes }: { readonly nodeId: string; readonly undoes?: number | undefined },
  membership: Agreed,
): void {
  if (undoes === undefined) return;
  const refusal = (why: string): AppError =>
    new AppError('CONFLICT', `nothing was undone: ${why}`, { statusCode: 409 });
  const member = membership.member(nodeId);
  if (undoes > membership.index) throw refusal(`no action has the index ${undoes}`);
  if (member === undefined || member.record.index <= undoes) return;
  const records = membership
    .changesAfter(membership.forgottenIndex, Number.MAX_SAFE_INTEGER)
    .flatMap((change) =>
      'member' in change && change.member.nodeId === nodeId ? { ...change.member, index: change.index } : [],
    );
  const result = records.findLast(({ index }) => index <= undoes);
  if (result === undefined) throw refusal(`it is no longer known what has happened to ${nodeId} since that action`);
  const later = records.filter(({ index }) => index > undoes);
  const wasEvicted = member.isEvicted && result.status !== 'DOWN';
  if (wasEvicted || later.some((record) => listOperatorMarks(record) !== listOperatorMarks(result)))
    throw refusal(`a later action has changed ${nodeId}. Look at it, then decide`);
}
