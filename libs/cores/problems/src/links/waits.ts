/** Tells the calls that only wait from those that a server has refused. A refusal is evidence about a server; a wait is not. */
import { type Calls, HANDFUL, keepCallsToSameServers } from '@muster/reports';
import { hasWaited, isErrorStatus } from '../input/errors.js';
import { countFailedOrSlowCalls } from '../symptoms/of-calls.js';
import { type CallsSymptom, isSlowness, type Symptom } from '../symptoms/symptom.js';
import type { Graph } from './graph.js';

/** True if the calls hang or time out. The status 504 does not count, because it is an answer. */
export const isOnlyWaiting = ({ failures }: Calls): boolean =>
  failures === undefined || (hasWaited(failures) && !isErrorStatus(failures));

/** Counts the calls that have ended well in the report's window. */
export const countAnswered = ({ n, failures }: Calls): number => Math.max(0, n - (failures?.failed ?? 0));

/** Returns the reports of the other members that call the same servers, whichever service they belong to. */
export function listOtherCallers({ target, calls }: CallsSymptom): Calls[] {
  const waiting = new Set(calls.map(({ from }) => from));
  return keepCallsToSameServers(target.calls, calls).filter(({ from }) => !waiting.has(from));
}

/** True if these callers currently get enough answers, without any trouble, to show that the server works. */
export function doGetAnswers(reports: readonly Calls[]): boolean {
  const untroubled = reports.filter((report) => !report.old && countFailedOrSlowCalls(report) === 0);
  return untroubled.reduce((sum, { n }) => sum + n, 0) >= HANDFUL;
}

/** True for work that has failed only because its caller stopped waiting for the answer. */
export const isAbandoned = (symptom: Symptom): boolean =>
  symptom.form === 'failed' && symptom.failures.code === 'abandoned';

/** True if the called side shows trouble by itself: another service fails on it too, or it reports failures. */
export function isTargetTroubled({ service, target }: CallsSymptom, graph: Graph): boolean {
  if (target.failing.some(({ from }) => from.service !== service.name)) return true;
  return target.service !== null && graph.listMaterialAt(target.key).some((symptom) => !isAbandoned(symptom));
}

/**
 * True if the symptoms would open a problem at once. Mere slowness does not, because it must last first, and the phase
 * for slowdowns explains it.
 */
export function isFailure(symptoms: readonly Symptom[], graph: Graph): boolean {
  return [...symptoms, ...graph.collectExplained(symptoms)].some(
    (symptom) => (symptom.isMaterial && !isSlowness(symptom)) || (symptom.kind === 'calls' && symptom.isFailing),
  );
}
