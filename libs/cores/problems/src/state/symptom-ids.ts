/**
 * Decides whether two symptoms are the same. An error with a known place in the code has two ids. Its stable id has the
 * form `BUG-ROUTE`, and does not depend on a line number. Its `legacyId` is the id that release 1.3 computes from the
 * line number. Every other symptom has a single id, which is the same in all releases.
 */
import type { ProblemSymptom, Silence } from '@muster/contracts';
import { extractBugId, joinBugAndRoute } from '../verdict/symptom-list.js';
import { ROUTES_MAX } from '../input/limits.js';

type SilencedSymptom = Pick<Silence, 'symptom'> & { readonly stableSymptomId?: string };

/**
 * Lists the ids of a symptom that stay the same when a deployment moves lines of code. A bug has one such id per route.
 */
function listStableIds({ id, legacyId, routeIds = [] }: ProblemSymptom): string[] {
  if (legacyId === undefined) return [id];
  return [...new Set([id, ...routeIds.map((routeId) => joinBugAndRoute(extractBugId(id), routeId))])];
}

/**
 * Appends a bug id to a legacy id. A legacy id alone cannot tell apart different errors that are
 * thrown on the same line.
 */
const qualifyLegacyId = (legacyId: string, bugId = ''): string => `${legacyId}@${bugId}`;

/** Lists all ids that must be stored for a symptom, so that both this release and release 1.3 recognise it later. */
export function listSymptomIds(symptom: ProblemSymptom): string[] {
  const { id, legacyId } = symptom;
  if (legacyId === undefined) return [id];
  return [...listStableIds(symptom), legacyId, qualifyLegacyId(legacyId, extractBugId(id))];
}

/**
 * True if the stored ids, which may come from release 1.3, include this symptom. The same error on the same line
 * matches on any route, because a bug in a function that several routes share is still one bug.
 */
export function isSymptomAmong(symptom: ProblemSymptom, storedIds: readonly string[]): boolean {
  const { id, legacyId } = symptom;
  if (listStableIds(symptom).some((stableId) => storedIds.includes(stableId))) return true;
  if (legacyId === undefined || !storedIds.includes(legacyId)) return false;
  const qualifiedIds = storedIds.filter((storedId) => storedId.startsWith(qualifyLegacyId(legacyId)));
  const wasStoredByOlderRelease = qualifiedIds.length === 0;
  return wasStoredByOlderRelease || qualifiedIds.includes(qualifyLegacyId(legacyId, extractBugId(id)));
}

export const isSameSymptom = (symptom: ProblemSymptom, other: ProblemSymptom | undefined): boolean =>
  other !== undefined && isSymptomAmong(symptom, listSymptomIds(other));

/**
 * Adds to a symptom the routes on which the same symptom appears in `others`. Returns the object `symptom` itself if
 * there is no route to add.
 */
export function addRoutes(symptom: ProblemSymptom, others: readonly ProblemSymptom[]): ProblemSymptom {
  const occurrences = [symptom, ...others.filter((other) => isSameSymptom(symptom, other))];
  const routeIds = [...new Set(occurrences.flatMap((occurrence) => occurrence.routeIds ?? []))].slice(0, ROUTES_MAX);
  return routeIds.length === (symptom.routeIds?.length ?? 0) ? symptom : { ...symptom, routeIds };
}

/**
 * Gives a stable id to a symptom that release 1.3 has stored, if that symptom is among the current symptoms. Any other
 * symptom is returned unchanged.
 */
export function upgradeSymptom(stored: ProblemSymptom, current: readonly ProblemSymptom[]): ProblemSymptom {
  const match = current.find(({ legacyId }) => legacyId === stored.id);
  if (match === undefined) return stored;
  // The new id is built from a route that the stored symptom already had. Otherwise a silence of this symptom could
  // extend to a route that began to fail only later.
  const [routeId] = stored.routeIds ?? [];
  const id = routeId === undefined ? match.id : joinBugAndRoute(extractBugId(match.id), routeId);
  return { ...stored, id, legacyId: stored.id };
}

/**
 * Converts a symptom to the fields that a silence stores. The legacy id goes into `symptom.id`, because a leader of
 * release 1.3 looks for it there, and the stable id goes into a separate field.
 */
export const storeSymptom = ({ legacyId, ...symptom }: ProblemSymptom): SilencedSymptom =>
  legacyId === undefined ? { symptom } : { symptom: { ...symptom, id: legacyId }, stableSymptomId: symptom.id };

/**
 * Restores a symptom from the fields that a silence stores. Returns undefined if the silence is not about a symptom.
 */
export const readSymptom = ({ symptom, stableSymptomId }: SilencedSymptom): ProblemSymptom | undefined =>
  symptom && stableSymptomId !== undefined ? { ...symptom, id: stableSymptomId, legacyId: symptom.id } : symptom;
