/** Texts for operator actions: the reason stored with a change, and the errors for a refusal. */
import {
  describeIssues,
  type EraseTextsRequest,
  eraseTextsRequestSchema,
  type MuteRequest,
  muteRequestSchema,
  type OperatorAction,
  operatorRequestSchema,
  problemKeyFault,
  type Reason,
  type ResolveRequest,
  resolveRequestSchema,
  type SilenceRequest,
  silenceRequestSchema,
  type TestNotificationRequest,
  testNotificationRequestSchema,
  type UnsilenceRequest,
  unsilenceRequestSchema,
} from '@muster/contracts';
import { describeRejection, type Rejection, type SingleOutcome } from '@muster/membership';
import { AppError } from '@muster/service-host';
import { PAST_TENSE } from '@muster/wording';
import { z } from 'zod';

export { PAST_TENSE };

export const unknownMember = (nodeId: string): AppError =>
  new AppError(
    'MEMBER_UNKNOWN',
    `no member is named '${nodeId.slice(0, 128)}': GET /cluster/members lists those that are known`,
    { statusCode: 404 },
  );

/** The author of an action, as far as known from outside the request body. Empty if no credential is required. */
export interface ActionAuthor {
  /** The user that a gateway names; overrides the body. */
  readonly person?: string | undefined;
  /** The token that came with the action. */
  readonly token?: { readonly name?: string | undefined } | undefined;
}

const UNVERIFIED = ' (unverified)';
/** With `UNVERIFIED` and the longest token name, this fits the 128 characters of `by`. */
const CLAIM_CHARACTERS_MAX = 48;

/** Names the holder of a token. Idempotent, so a gateway and a coordinator may both apply it. */
export function holderOf(tokenName: string | undefined, claimed: string): string {
  const token = tokenName === undefined ? '' : `token ${tokenName}`;
  if (claimed === '' || claimed === token) return token;
  const [name = ''] = claimed.split(UNVERIFIED, 1);
  // A colon would make `UNVERIFIED` look like a part of the reason.
  const claim = name.slice(0, CLAIM_CHARACTERS_MAX).toWellFormed().replaceAll(':', ' ');
  return `${claim}${UNVERIFIED}${token === '' ? '' : ` with ${token}`}`;
}

/** `claimed`: the `by` of the body. Empty if nobody is named. */
export const authorName = (claimed: string, { person, token }: ActionAuthor): string =>
  person?.slice(0, 128) ?? (token === undefined ? claimed : holderOf(token.name, claimed));

/**
 * Who asks for an action, and why. Throws an `AppError` for an invalid body. A JSON body is always required, because
 * any web page can make a browser send a request without one.
 */
function parseOrder(body: unknown, author: ActionAuthor = {}): { readonly by: string; readonly comment: string } {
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
  return { by: authorName(parsed.data.by, author), comment: parsed.data.reason };
}

/** The note to store with an action on a problem. Throws an `AppError` for an invalid body. */
export function actionReason(action: 'mute' | 'erase' | 'resolve', body: unknown, author?: ActionAuthor): string {
  const { by, comment } = parseOrder(body, author);
  const done = { mute: 'muted', erase: 'erased', resolve: 'resolved' }[action];
  return `${done} by ${by === '' ? 'an operator' : by}${comment === '' ? '' : `: ${comment}`}`;
}

const invalid = (message: string): AppError => new AppError('ORDER_INVALID', message, { statusCode: 400 });

const markRequestSchema = operatorRequestSchema.extend({
  /** The `index` of the action that this one takes back. It is refused if a later action has changed the member. */
  undoes: z.int().min(1).optional(),
});

const uncordonRequestSchema = markRequestSchema.extend({
  /** Leaves this mark in place, and lifts only the other. Absent: lifts both. */
  keep: z.enum(['cordoned', 'draining']).optional(),
});

export function requestSchemaOf(
  action: OperatorAction,
): typeof operatorRequestSchema | typeof markRequestSchema | typeof uncordonRequestSchema {
  if (action === 'uncordon') return uncordonRequestSchema;
  return action === 'cordon' || action === 'drain' ? markRequestSchema : operatorRequestSchema;
}

export interface MemberOrder extends Pick<z.infer<typeof uncordonRequestSchema>, 'keep' | 'undoes'> {
  readonly action: OperatorAction;
  readonly nodeId: string;
  readonly reason: Reason;
}

/** Throws an `AppError` for an invalid body. */
export function parseMemberOrder(
  action: OperatorAction,
  nodeId: string,
  body: unknown,
  author?: ActionAuthor,
): MemberOrder {
  const parsed: z.infer<typeof uncordonRequestSchema> | undefined = requestSchemaOf(action).safeParse(body).data;
  if (parsed === undefined)
    return { action, nodeId, reason: { kind: 'operator', action, ...parseOrder(body, author) } };
  const { keep, undoes, ...given } = parsed;
  return { action, nodeId, keep, undoes, reason: { kind: 'operator', action, ...parseOrder(given, author) } };
}

/** Throws an `AppError` for an invalid body. */
export function parseMuteRequest(body: unknown): Required<MuteRequest> {
  const parsed = muteRequestSchema.safeParse(body);
  if (!parsed.success)
    throw invalid(
      `${describeIssues(parsed.error)}: the body is JSON such as {"key":"service/billing","forMs":3600000,"reason":"migration"}`,
    );
  // An older release may have stored a mute of any key, and that mute can be ended.
  const fault = parsed.data.forMs === 0 ? null : problemKeyFault(parsed.data.key);
  if (fault !== null) throw invalid(fault);
  return parsed.data;
}

export function parseSilenceRequest(body: unknown): SilenceRequest {
  const parsed = silenceRequestSchema.safeParse(body);
  if (!parsed.success)
    throw invalid(
      `${describeIssues(parsed.error)}: the body is JSON such as {"kind":"maintenance","key":"service/billing","forMs":3600000}`,
    );
  // The other kinds need a problem with that key.
  const fault = parsed.data.kind === 'maintenance' ? problemKeyFault(parsed.data.key) : null;
  if (fault !== null) throw invalid(fault);
  return parsed.data;
}

export function parseUnsilenceRequest(body: unknown): UnsilenceRequest {
  const parsed = unsilenceRequestSchema.safeParse(body);
  if (parsed.success) return parsed.data;
  throw invalid(`${describeIssues(parsed.error)}: the body is JSON such as {"id":"5f3a9c01"}`);
}

export function parseResolveRequest(body: unknown): Required<ResolveRequest> {
  const parsed = resolveRequestSchema.safeParse(body);
  if (parsed.success) return parsed.data;
  throw invalid(`${describeIssues(parsed.error)}: the body is JSON such as {"key":"job/billing/invoices"}`);
}

export function parseEraseTextsRequest(body: unknown): Required<EraseTextsRequest> {
  const parsed = eraseTextsRequestSchema.safeParse(body);
  if (parsed.success) return parsed.data;
  throw new AppError(
    'ORDER_INVALID',
    `${describeIssues(parsed.error)}: the body is JSON such as {"key":"service/billing"}, or {"key":null} for all problems`,
    { statusCode: 400 },
  );
}

/** Also refuses a request without a JSON body, which any web page could make a browser send. */
export function parseTestNotificationRequest(body: unknown): TestNotificationRequest {
  const parsed = testNotificationRequestSchema.safeParse(body);
  if (parsed.success) return parsed.data;
  throw new AppError(
    'ORDER_INVALID',
    `${describeIssues(parsed.error)}: the body is JSON such as {"receiver":"slack"}, or {} for all receivers`,
    { statusCode: 400 },
  );
}

/** Whether the action changed anything. Throws an `AppError` if it was refused. */
export function isCarriedOut(outcome: SingleOutcome, action: OperatorAction, nodeId: string): boolean {
  if (outcome.kind !== 'rejected') return outcome.kind === 'changed';
  if (outcome.rejection.kind === 'already') return false;
  throw refused(outcome.rejection, action, nodeId);
}

/** Refuses to forget a DOWN member that still sends beats: it would rejoin at once, without its history. */
export const stillBeats = (nodeId: string, silenceMs: number): AppError =>
  alive(
    `${nodeId} was not forgotten: it is DOWN, and its process still beats (${(silenceMs / 1000).toFixed(1)} s ago)`,
    'Stop that process first',
  );

const alive = (what: string, remedy: string): AppError =>
  new AppError('MEMBER_ALIVE', `${what}. ${remedy}`, { statusCode: 409 });

function refused(rejection: Rejection, action: OperatorAction, nodeId: string): AppError {
  const what = `${nodeId} was not ${PAST_TENSE[action]}: ${describeRejection(rejection)}`;
  if (rejection.kind === 'unknown-member') return unknownMember(nodeId);
  if (rejection.kind === 'wrong-status' && action === 'forget')
    return alive(what, 'Only a member that is DOWN or LEFT can be forgotten: drain and stop it first, or evict it');
  if (rejection.kind === 'wrong-status')
    return new AppError(
      'MEMBER_GONE',
      `${what}. Only a running member can be drained; cordon it to keep its next boot from serving`,
      { statusCode: 409 },
    );
  return new AppError('CONFLICT', `${what}. Look at GET /cluster/members/${nodeId}, then decide`, { statusCode: 409 });
}
