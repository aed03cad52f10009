/** Carries out operator actions on a shared backend. Responses match those of coordinators. */
import type { BackendView } from '@muster/backend-membership';
import {
  isCarriedOut,
  parseMemberOrder,
  PAST_TENSE,
  refuseOutdatedUndo,
  stillBeats,
  unknownMember,
} from '@muster/cluster-api';
import { OPERATOR_ACTIONS, type OperatorResult } from '@muster/contracts';
import { listOperatorSteps } from '@muster/membership';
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
  const order = parseMemberOrder(action, nodeId, body ?? {});
  await withBackend(`it is not known what ${nodeId} is now`, () => view.newest());
  const [before, record] = [view.member(nodeId), view.members.member(nodeId)?.record];
  if (before === null || record === undefined) throw unknownMember(nodeId);
  const beatsOnMs = action === 'forget' ? view.beatsOnMs(nodeId) : null;
  if (beatsOnMs !== null) throw stillBeats(nodeId, beatsOnMs);
  refuseOutdatedUndo(order, view.members);
  const steps = listOperatorSteps(order, record, view.members);
  const doubt = `it is not known whether ${nodeId} was ${PAST_TENSE[action]}`;
  const changed =
    steps.length > 0 && isCarriedOut(await withBackend(doubt, () => view.applyAction(...steps)), action, nodeId);
  return { changed, index: view.members.index, term: TERM, member: view.member(nodeId) ?? before };
}
