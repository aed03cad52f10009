/** Texts for operators' orders: the reason stored with a change, and the errors for a refusal. */
import { describeIssues, type OperatorOrder, operatorRequestSchema } from '@muster/contracts';
import { describeRejection, type Rejection, type SingleOutcome } from '@muster/membership';
import { AppError } from '@muster/observability';

export const ORDERED: Readonly<Record<OperatorOrder, string>> = {
  cordon: 'cordoned',
  uncordon: 'uncordoned',
  drain: 'drained',
  evict: 'evicted',
  forget: 'forgotten',
};

export const unknownMember = (nodeId: string): AppError =>
  new AppError(
    'MEMBER_UNKNOWN',
    `no member is named '${nodeId.slice(0, 128)}': GET /cluster/members lists those that are known`,
    { statusCode: 404 },
  );

/**
 * The reason to store with the change. Throws an `AppError` for an invalid body. `speaksFor`: the user that a gateway
 * names; overrides the body. A JSON body is always required, because any web page can make a browser send a request
 * without one.
 */
export function orderReason(order: OperatorOrder, body: unknown, speaksFor?: string): string {
  if (typeof body !== 'object' || body === null)
    throw new AppError(
      'ORDER_INVALID',
      'the body must be a JSON object such as {"reason":"new kernel","by":"ada"}, or {}: send it with Content-Type application/json',
      { statusCode: 400 },
    );
  const parsed = operatorRequestSchema.safeParse(body);
  if (!parsed.success)
    throw new AppError(
      'ORDER_INVALID',
      `${describeIssues(parsed.error)}: the body takes reason (at most 256 characters) and by (at most 128)`,
      { statusCode: 400 },
    );
  const { reason } = parsed.data;
  const by = speaksFor?.slice(0, 128) ?? parsed.data.by;
  return `${ORDERED[order]} by ${by === '' ? 'an operator' : by}${reason === '' ? '' : `: ${reason}`}`;
}

/** Whether the order changed anything. Throws an `AppError` if it was refused. */
export function isCarriedOut(outcome: SingleOutcome, order: OperatorOrder, nodeId: string): boolean {
  if (outcome.kind !== 'rejected') return outcome.kind === 'changed';
  if (outcome.rejection.kind === 'already') return false;
  throw refused(outcome.rejection, order, nodeId);
}

/** Refuses to forget a DOWN member that still sends beats: it would rejoin at once, without its history. */
export const stillBeats = (nodeId: string, silenceMs: number): AppError =>
  alive(
    `${nodeId} was not forgotten: it is DOWN, and its process still beats (${(silenceMs / 1000).toFixed(1)} s ago)`,
    'Stop that process first',
  );

const alive = (what: string, remedy: string): AppError =>
  new AppError('MEMBER_ALIVE', `${what}. ${remedy}`, { statusCode: 409 });

function refused(rejection: Rejection, order: OperatorOrder, nodeId: string): AppError {
  const what = `${nodeId} was not ${ORDERED[order]}: ${describeRejection(rejection)}`;
  if (rejection.kind === 'unknown-member') return unknownMember(nodeId);
  if (rejection.kind === 'wrong-status' && order === 'forget')
    return alive(what, 'Only a member that is DOWN or LEFT can be forgotten: drain and stop it first, or evict it');
  if (rejection.kind === 'wrong-status')
    return new AppError(
      'MEMBER_GONE',
      `${what}. Only a running member can be drained; cordon it to keep its next boot from serving`,
      { statusCode: 409 },
    );
  return new AppError('CONFLICT', `${what}. Look at GET /cluster/members/${nodeId}, then decide`, { statusCode: 409 });
}
