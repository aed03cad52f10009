/**
 * Decides whether two symptoms are the same. An error of a route has two ids. Its stable id has the form `BUG-ROUTE`,
 * and survives a deployment that moves lines. Its `legacyId` comes from the line of the error, and is the same on all
 * routes that share the line. Every other symptom has a single id.
 */
import type { ProblemSymptom } from '@muster/contracts';
import { extractBugId, joinBugAndRoute } from '../verdict/symptom-list.js';
import { ROUTES_MAX } from '../input/limits.js';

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

/** Lists all ids that must be stored for a symptom, so that it is recognised on another line or on another route. */
export function listSymptomIds(symptom: ProblemSymptom): string[] {
  const { id, legacyId } = symptom;
  if (legacyId === undefined) return [id];
  return [...listStableIds(symptom), legacyId, qualifyLegacyId(legacyId, extractBugId(id))];
}

/**
 * True if the stored ids include this symptom. The same error on the same line
 * matches on any route, because a bug in a function that several routes share is still one bug.
 */
export function isSymptomAmong(symptom: ProblemSymptom, storedIds: readonly string[]): boolean {
  const { id, legacyId } = symptom;
  if (listStableIds(symptom).some((stableId) => storedIds.includes(stableId))) return true;
  if (legacyId === undefined || !storedIds.includes(legacyId)) return false;
  const qualifiedIds = storedIds.filter((storedId) => storedId.startsWith(qualifyLegacyId(legacyId)));
  const isKnownByLineOnly = qualifiedIds.length === 0;
  return isKnownByLineOnly || qualifiedIds.includes(qualifyLegacyId(legacyId, extractBugId(id)));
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
