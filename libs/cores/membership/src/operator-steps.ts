/** Turns an operator's request into the commands of one log entry. */
import type { MemberRecord, OperatorAction, Reason } from '@muster/contracts';
import { accountOf } from './account.js';
import type { OperatorCommand } from './command.js';

export type OperatorStep = Pick<OperatorCommand, 'kind' | 'nodeId' | 'reason' | 'incarnation'>;

interface Order {
  readonly action: OperatorAction;
  readonly reason: Reason;
  /** The mark that `uncordon` leaves in place. */
  readonly keep?: 'cordoned' | 'draining' | undefined;
}

/**
 * The first step is the requested one. `uncordon` lifts both marks, so a mark that is to stay is set again in the same
 * entry. There is no step if only that mark is set.
 */
export function listOperatorSteps(
  { action, reason, keep }: Order,
  record: MemberRecord,
  membership: Parameters<typeof accountOf>[0],
): OperatorStep[] {
  const { nodeId, incarnation, marks } = record;
  // Evict, forget and adopt target this incarnation, not one that replaces it meanwhile. Marks apply to the node.
  const step = { kind: action, nodeId, reason, ...(['evict', 'forget', 'adopt'].includes(action) && { incarnation }) };
  if (keep === undefined || !marks.includes(keep)) return [step];
  const [kind, lifted] = keep === 'cordoned' ? (['cordon', 'draining'] as const) : (['drain', 'cordoned'] as const);
  if (!marks.includes(lifted)) return [];
  const earlier = accountOf(membership, record, 0).marked?.find(({ mark }) => mark === keep)?.reasonFacts;
  const isOrder = earlier?.kind === 'operator' || earlier?.kind === 'maintenance';
  const order = isOrder ? earlier : ({ kind: 'operator', action: kind, by: '', comment: '' } as const);
  return [step, { kind, nodeId, reason: { ...order, isKept: true } }];
}
