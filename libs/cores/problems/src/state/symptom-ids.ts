/**
 * When two symptoms are the same. An error with a place in the code has the id `BUG-ROUTE`, which names no line, and
 * the `legacyId` that release 1.3 computes from the line. Every other symptom has one id, the same in all releases.
 */
import type { ProblemSymptom, Silence } from '@muster/contracts';
import { bugIdIn, joinBugAndRoute, ROUTES_MAX } from '../text/symptom-list.js';

/** The ids that outlast a release which moves lines: one for each route. */
function listStableIds({ id, legacyId, routeIds = [] }: ProblemSymptom): string[] {
  if (legacyId === undefined) return [id];
  return [...new Set([id, ...routeIds.map((routeId) => joinBugAndRoute(bugIdIn(id), routeId))])];
}

/** A legacy id is the same for all classes of error on one line, so this further id says which of them was meant. */
const qualifyLegacyId = (legacyId: string, bugId = ''): string => `${legacyId}@${bugId}`;

/** All ids to store for a symptom, so that `isSymptomAmong` and release 1.3 find it again. 23 at most. */
export function idsOfSymptom(symptom: ProblemSymptom): string[] {
  const { id, legacyId } = symptom;
  if (legacyId === undefined) return [id];
  return [...listStableIds(symptom), legacyId, qualifyLegacyId(legacyId, bugIdIn(id))];
}

/**
 * Whether the symptom is one of those whose ids were stored, by this release or by 1.3. The same error on the same line
 * counts on any route, because a bug in a shared function is one bug.
 */
export function isSymptomAmong(symptom: ProblemSymptom, storedIds: readonly string[]): boolean {
  const { id, legacyId } = symptom;
  if (listStableIds(symptom).some((stableId) => storedIds.includes(stableId))) return true;
  if (legacyId === undefined || !storedIds.includes(legacyId)) return false;
  const qualifiedIds = storedIds.filter((storedId) => storedId.startsWith(qualifyLegacyId(legacyId)));
  const wasStoredByOlderRelease = qualifiedIds.length === 0;
  return wasStoredByOlderRelease || qualifiedIds.includes(qualifyLegacyId(legacyId, bugIdIn(id)));
}

export const isSameSymptom = (symptom: ProblemSymptom, other: ProblemSymptom | undefined): boolean =>
  other !== undefined && isSymptomAmong(symptom, idsOfSymptom(other));

/** Adds the routes of those that are the same symptom. Returns `symptom` itself if it gains none. */
export function withRoutesOf(symptom: ProblemSymptom, others: readonly ProblemSymptom[]): ProblemSymptom {
  const same = [symptom, ...others.filter((other) => isSameSymptom(symptom, other))];
  const routeIds = [...new Set(same.flatMap((each) => each.routeIds ?? []))].slice(0, ROUTES_MAX);
  return routeIds.length === (symptom.routeIds?.length ?? 0) ? symptom : { ...symptom, routeIds };
}

/** Gives a symptom that release 1.3 has stored the stable id of its current form. Returns any other symptom itself. */
export function upgradeSymptom(stored: ProblemSymptom, current: readonly ProblemSymptom[]): ProblemSymptom {
  const match = current.find(({ legacyId }) => legacyId === stored.id);
  if (match === undefined) return stored;
  // The id keeps to the stored routes, because a route that has only now begun to fail was never accepted.
  const [routeId] = stored.routeIds ?? [];
  const id = routeId === undefined ? match.id : joinBugAndRoute(bugIdIn(match.id), routeId);
  return { ...stored, id, legacyId: stored.id };
}

type SilencedSymptom = Pick<Silence, 'symptom'> & { readonly stableSymptomId?: string };

/** A silence stores the legacy id as the id of its symptom, because that is where a leader of release 1.3 looks. */
export const storeSymptom = ({ legacyId, ...symptom }: ProblemSymptom): SilencedSymptom =>
  legacyId === undefined ? { symptom } : { symptom: { ...symptom, id: legacyId }, stableSymptomId: symptom.id };

/** The reverse of `storeSymptom`. */
export const readSymptom = ({ symptom, stableSymptomId }: SilencedSymptom): ProblemSymptom | undefined =>
  symptom && stableSymptomId !== undefined ? { ...symptom, id: stableSymptomId, legacyId: symptom.id } : symptom;
