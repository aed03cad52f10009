/** Carries out operator actions on a shared backend. Responses match those of coordinators. */
import type { BackendView } from '@muster/backend-membership';
import { isCarriedOut, PAST_TENSE, actionReason, stillBeats, unknownMember } from '@muster/cluster-api';
import { OPERATOR_ACTIONS, type OperatorResult } from '@muster/contracts';
import { AppError } from '@muster/service-host';
import { TERM } from '@muster/sightings';
import { withBackend } from './backend-error.js';

/** `path`: `/cluster/members/NODE/ACTION`. Throws an `AppError` if the action is not carried out. */
export async function carryOut(view: BackendView, path: string, body: unknown): Promise<OperatorResult> {
  const [, , , nodeId = '', name] = path.split(/[/?]/).map((part) => decodeURIComponent(part));
  const action = OPERATOR_ACTIONS.find((known) => known === name);
  if (action === undefined)
    throw new AppError('NOT_FOUND', `there is no such action: give ${OPERATOR_ACTIONS.join(', ')}`, {
      statusCode: 404,
    });
  const reason = actionReason(action, body ?? {});
  await withBackend(`it is not known what ${nodeId} is now`, () => view.newest());
  const before = view.member(nodeId);
  if (before === null) throw unknownMember(nodeId);
  const { incarnation } = before;
  const beatsOnMs = action === 'forget' ? view.beatsOnMs(nodeId) : null;
  if (beatsOnMs !== null) throw stillBeats(nodeId, beatsOnMs);
  // Evict, forget and adopt apply to this incarnation, not to one that replaces it meanwhile.
  const about = action === 'evict' || action === 'forget' || action === 'adopt' ? { incarnation } : {};
  const outcome = await withBackend(`it is not known whether ${nodeId} was ${PAST_TENSE[action]}`, () =>
    view.applyAction({ kind: action, nodeId, reason, ...about }),
  );
  const changed = isCarriedOut(outcome, action, nodeId);
  return { changed, index: view.members.index, term: TERM, member: view.member(nodeId) ?? before };
}
