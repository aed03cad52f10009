/**
 * Says how much work an incident loses, and which series meets which error. The silence of a recurring warning compares
 * these values, because the listed symptoms are too coarse for it: one symptom stands for a whole server, or for one
 * error on any route.
 */
import type { Failures } from '@muster/contracts';
import { identifyError } from '@muster/reports';
import { identifyBug } from '../input/errors.js';
import { FAILURE_IDS_MAX } from '../input/limits.js';
import { hashId } from '../input/past.js';
import type { RatedIncident } from '../severity/severity.js';
import { filterByKind, type Symptom } from '../symptoms/symptom.js';
import type { IncidentVerdict } from './verdict.js';

/** Heartbeats come once a second, so a shorter pause may only be the age of a report. */
const PAUSE_MS = 2000;

export function summarizeLoss({ key, ratings, symptoms }: RatedIncident): IncidentVerdict['loss'] {
  const lostShare = Math.max(0, ...Array.from(ratings.values(), ({ harm }) => harm.lostShare ?? 0));
  const ids = symptoms.flatMap((symptom) => {
    const parts = symptom.isMaterial ? identifySeriesAndError(symptom, key) : undefined;
    return parts === undefined ? [] : hashId([symptom.key, ...parts].join());
  });
  const failureIds = [...new Set(ids)].sort().slice(0, FAILURE_IDS_MAX);
  return {
    ...(lostShare > 0 && { lostShare }),
    ...(failureIds.length > 0 && { failureIds }),
    ...(isPaused(symptoms) && { isPaused: true }),
  };
}

function isPaused(symptoms: readonly Symptom[]): boolean {
  const calls = filterByKind('calls', symptoms).flatMap((symptom) => symptom.calls);
  const work = filterByKind('failed', symptoms);
  if (calls.some(({ overdue }) => overdue) || work.some(({ isStuck, isGradual }) => isStuck || isGradual)) return false;
  const all = [...calls, ...work].flatMap(({ failures }) => failures ?? []);
  return all.some(({ streak }) => streak === 0) && all.every(({ lastMs }) => lastMs >= PAUSE_MS);
}

/** Returns undefined for a symptom that is no error of a series, such as a slowdown. */
function identifySeriesAndError(symptom: Symptom, incidentKey: string): (string | undefined)[] | undefined {
  // The called address is left out if the incident lies elsewhere. The incident's key then names the server, and the id
  // stays the same when that server is called by another name.
  const pickServer = ({ via }: Pick<Failures, 'via'>): string | undefined => (symptom.key === incidentKey ? via : '');
  if (symptom.form === 'failed') return [symptom.route, identifyBug(symptom.failures), pickServer(symptom.failures)];
  if (symptom.form === 'rejected') return [symptom.route, String(symptom.status)];
  if (symptom.form === 'dead-letters')
    return [symptom.route, symptom.loss.counted && identifyError(symptom.loss.counted)];
  if (symptom.form !== 'caught') return undefined;
  return [symptom.route, identifyError(symptom.caught.counted), pickServer(symptom.caught.counted)];
}
