/**
 * Decides what is stored about an open problem when a new finding arrives. The stored problem keeps its
 * worst form so far, and collects every symptom and every affected service that it has had. A finding that
 * adds nothing causes no write.
 */
import type { Affected, Problem, ProblemSymptom, TimelineEntry } from '@muster/contracts';
import { rankSeverity } from '../severity/severity.js';
import { AFFECTED_MAX } from '../input/limits.js';
import type { Finding, TrackingFields } from '../verdict/verdict.js';
import { SYMPTOMS_MAX } from '../input/limits.js';
import { wordAffectedEntries } from '../text/timeline.js';
import { explainsCrash, findRepair } from '../input/fault.js';
import type { TrackedProblem } from './conditions.js';
import { addRoutes, isSameSymptom } from './symptom-ids.js';
import { addToTimeline, hasEvidence, listNewEntries } from './timeline.js';

/** The share of failed requests must differ by at least this much to make one form of a problem worse than another. */
const SHARE_STEP = 0.1;

/**
 * Returns the problem to store after a new finding. Returns the object `stored` itself if nothing needs to be written.
 */
export function recordFinding(stored: Problem & TrackingFields, finding: Finding, nowUnixMs: number): Problem {
  const comparison = compareForms(finding, stored);
  const isReplacement = comparison > 0 || (comparison === 0 && finding.kind !== stored.kind);
  const affected = mergeAffected(stored, finding, isReplacement);
  const symptoms = mergeSymptoms(stored, finding);
  const change = { isReplacement, hasOtherFault: isOtherFault(stored, finding) };
  const entries = [
    ...listNewEntries(stored, finding, change, nowUnixMs),
    ...wordAffectedEntries(affected.added, nowUnixMs),
  ];
  const podFault = takePodFault(stored, finding);
  const hasChanged = isReplacement || symptoms.hasChanged || affected.hasChanged || entries.length > 0 || podFault;
  if (!hasChanged) return stored;
  const { openedAtUnixMs, timeline = [], returns, lostWork } = stored;
  const { crashedKeys: _replacedBelow, ...worstForm } = isReplacement ? finding : stored;
  const problem = {
    ...worstForm,
    ...(comparison === 0 && keepOutageFigures(stored, finding)),
    ...takePodReport(stored, finding, entries),
    ...podFault,
    openedAtUnixMs,
    timeline,
    ...(returns && { returns }),
    ...(lostWork && { lostWork }),
    ...(symptoms.merged.length > 0 && { symptoms: symptoms.merged }),
    ...(affected.merged.length > 0 && { affected: affected.merged }),
    ...(affected.crashedKeys.length > 0 && { crashedKeys: affected.crashedKeys }),
  };
  return addToTimeline(problem, entries);
}

/** A service that failed all requests fails a part while it recovers, and those figures must not replace the outage's. */
function keepOutageFigures(stored: TrackedProblem, finding: Finding): Partial<TrackedProblem> {
  const { kind, downCount, reason, impact, peakVolume } = stored;
  const isRecovering = kind === 'down' && downCount === undefined && finding.kind === 'failing';
  return isRecovering && !isOtherFault(stored, finding)
    ? { reason, ...(impact && { impact }), ...(peakVolume && { peakVolume }) }
    : {};
}

interface Merge<Item> {
  readonly merged: Item[];
  readonly hasChanged: boolean;
}

/**
 * Merges the finding's affected services and groups into the stored list. A stored entry is updated if its severity has
 * risen. If the finding replaces the stored form of the problem, an entry of unchanged severity is updated too.
 */
function mergeAffected(
  stored: Finding,
  { affected: found = [], crashedKeys: foundCrashed = [] }: Finding,
  isReplacement: boolean,
): Merge<Affected> & { readonly added: Affected[]; readonly crashedKeys: string[] } {
  const byKey = new Map(stored.affected?.map((entry) => [entry.key, entry]));
  const added = found.filter(({ key }) => !byKey.has(key)).slice(0, AFFECTED_MAX - byKey.size);
  const riseNeeded = isReplacement ? 0 : 1;
  const updated = found.filter(hasEvidence).filter(({ key, severity }) => {
    const known = byKey.get(key);
    return known !== undefined && rankSeverity(severity) - rankSeverity(known.severity) >= riseNeeded;
  });
  const crashedKeys = new Set(stored.crashedKeys);
  for (const entry of [...added, ...updated]) {
    if (foundCrashed.includes(entry.key)) crashedKeys.add(entry.key);
    else crashedKeys.delete(entry.key);
    const known = byKey.get(entry.key);
    byKey.set(entry.key, known === undefined ? entry : keepFirstPath(known, entry));
  }
  return {
    merged: [...byKey.values()],
    added,
    crashedKeys: [...crashedKeys],
    hasChanged: added.length + updated.length > 0,
  };
}

/**
 * Updates an affected service's entry, but keeps the service or cause through which it was first affected, so that the
 * links between the entries cannot form a circle.
 */
const keepFirstPath = (stored: Affected, found: Affected): Affected =>
  stored.through === found.through ? found : { ...found, through: stored.through, evidence: stored.evidence };

/** Appends the finding's new symptoms to the stored symptoms, and adds newly failing routes to the stored symptoms. */
function mergeSymptoms({ symptoms: stored = [] }: Problem, { symptoms: found = [] }: Finding): Merge<ProblemSymptom> {
  const updated = stored.map((symptom) => addRoutes(symptom, found));
  const added = found
    .filter((symptom) => !updated.some((known) => isSameSymptom(symptom, known)))
    .slice(0, SYMPTOMS_MAX - updated.length);
  const hasChanged = added.length > 0 || updated.some((symptom, index) => symptom !== stored[index]);
  return { merged: [...updated, ...added], hasChanged };
}

/**
 * Returns the fields that the stored problem takes from a finding which brings a new report on why a pod ended.
 * Kubernetes gives that report only after the problem has opened, so the stored reason and advice lack it.
 */
function takePodReport(stored: Problem, finding: Finding, newEntries: readonly TimelineEntry[]): Partial<Problem> {
  const hasNewReport = newEntries.some(({ kind }) => kind === 'pod');
  return hasNewReport && haveSameMembers(stored, finding) ? { reason: finding.reason, advice: finding.advice } : {};
}

/**
 * Returns the fault of a finding that says why the same members ended, unless the stored
 * problem has that fault already.
 */
function takePodFault(stored: Problem, finding: Finding): Pick<Problem, 'fault' | 'faultKind'> | undefined {
  const { fault, faultKind } = finding;
  const isNewExplanation = explainsCrash(fault) && fault !== stored.fault && haveSameMembers(stored, finding);
  return isNewExplanation ? { fault, faultKind } : undefined;
}

const haveSameMembers = (stored: Problem, finding: Finding): boolean =>
  finding.nodeIds.join() === stored.nodeIds.join();

/**
 * Maps the faults for an OOM kill and an eviction to the general fault `down`. Any other fault is returned unchanged.
 */
export const generalizeFault = (fault: string | undefined): string | undefined =>
  explainsCrash(fault) ? 'down' : fault;

/**
 * True if the two problems are known to call for different repairs. If either problem has no `faultKind`, the
 * coarser field `fault` is compared instead.
 */
export function isOtherFault(problem: Finding, other: Finding): boolean {
  if (problem.faultKind === undefined || other.faultKind === undefined)
    return areKnownAndDifferent(generalizeFault(problem.fault), generalizeFault(other.fault));
  return areKnownAndDifferent(findRepair(problem.faultKind), findRepair(other.faultKind));
}

const areKnownAndDifferent = (first: string | undefined, second: string | undefined): boolean =>
  first !== undefined && second !== undefined && first !== second;

/** True if the two forms of a problem describe the same trouble, and differ at most in their figures. */
export const isEquallyBad = (form: Finding, other: Finding): boolean =>
  form.kind === other.kind &&
  form.faultKind === other.faultKind &&
  form.cause?.name === other.cause?.name &&
  form.symptoms?.[0]?.id === other.symptoms?.[0]?.id &&
  compareForms(form, other) === 0;

/** True if the problem's members are only suspected of being lost, and none of them is known to be down. */
const isSuspicion = ({ kind, downCount }: Finding): boolean => kind === 'lost' && downCount === undefined;

/** Rates how precisely a problem names its cause, from 0 for an unknown cause to 3 for a specific version. */
function ratePrecision({ cause, fault, isReleaseWorse }: Finding): number {
  if (cause?.kind === 'unknown') return 0;
  // A dependency whose fault is not known gets a low rating, so that a later finding with the fault replaces it.
  // Crashes can point to a server before calls show what is wrong with that server.
  if (cause?.kind === 'dependency' && fault === undefined) return 1;
  return cause?.kind === 'version' || isReleaseWorse ? 3 : 2;
}

/**
 * Compares two forms of one problem by a list of criteria, of which the first that differs decides. The result is
 * positive if `found` is worse or more precise than `stored`, negative in the opposite case, and 0 for a tie.
 */
function compareForms(found: Finding, stored: Finding): number {
  const byActivity = Number(found.kind !== 'back') - Number(stored.kind !== 'back');
  const byCertainty = Number(!isSuspicion(found)) - Number(!isSuspicion(stored));
  const bySeverity = rankSeverity(found.severity) - rankSeverity(stored.severity);
  const byPrecision = ratePrecision(found) - ratePrecision(stored);
  const byDownCount = (found.downCount ?? 0) - (stored.downCount ?? 0);
  const byFailedShare = Math.trunc(((found.failedShare ?? 0) - (stored.failedShare ?? 0)) / SHARE_STEP);
  const byMemberCount = found.memberCount - stored.memberCount;
  return byActivity || byCertainty || bySeverity || byPrecision || byDownCount || byFailedShare || byMemberCount;
}
