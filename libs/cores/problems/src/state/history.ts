/** The history of a problem: its worst form, everything that it has affected, and its timeline. */
import type { Problem, TimelineEntry } from '@muster/contracts';
import { rankOf } from '../severity/severity.js';
import { AFFECTED_MAX } from '../text/affected.js';
import type { Finding } from '../text/description.js';
import { SYMPTOMS_MAX } from '../text/symptom-list.js';
import { affectedEntries } from '../text/timeline.js';
import { explainsCrash, repairOf } from '../verdict/fault.js';
import { isSameSymptom, upgradeSymptom, withRoutesOf } from './symptom-ids.js';

const TIMELINE_MAX = 20;
/** Two leaders date the same deployment a little differently. */
const SAME_DEPLOYMENT_MS = 120_000;
/** A share of failures is stored again when it has grown by this much. */
const SHARE_STEP = 0.1;

/** A full timeline loses its middle. */
export function withEntries(problem: Problem, entries: readonly TimelineEntry[]): Problem {
  const timeline = [...(problem.timeline ?? []), ...entries].sort((a, b) => a.atUnixMs - b.atUnixMs);
  timeline.splice(TIMELINE_MAX / 2, Math.max(0, timeline.length - TIMELINE_MAX));
  return { ...problem, timeline };
}

/** The problem to store; `written` itself if the finding has nothing worth an entry of the log. */
export function recorded(written: Problem, finding: Finding, nowUnixMs: number): Problem {
  const { openedAtUnixMs, timeline = [], returns } = written;
  const excess = excessOf(finding, written);
  const isWorse = excess > 0 || (excess === 0 && finding.kind !== written.kind);
  const affected = new Map(written.affected?.map((one) => [one.key, one]));
  const added = (finding.affected ?? []).filter(({ key }) => !affected.has(key)).slice(0, AFFECTED_MAX - affected.size);
  const worse = (finding.affected ?? []).filter(({ key, severity, evidence }) => {
    const before = affected.get(key);
    return before !== undefined && evidence !== '' && rankOf(severity) - rankOf(before.severity) >= (isWorse ? 0 : 1);
  });
  const found = finding.symptoms ?? [];
  const listed = (written.symptoms ?? []).map((symptom) => withRoutesOf(upgradeSymptom(symptom, found), found));
  const hasSpread = listed.some((one, at) => one !== written.symptoms?.[at]);
  const news = found
    .filter((symptom) => !listed.some((known) => isSameSymptom(symptom, known)))
    .slice(0, SYMPTOMS_MAX - listed.length);
  const isKnown = ({ text, atUnixMs }: TimelineEntry): boolean =>
    timeline.some((one) => one.text === text && Math.abs(one.atUnixMs - atUnixMs) < SAME_DEPLOYMENT_MS);
  const hasRoom = timeline.length < TIMELINE_MAX;
  const isRecovering =
    finding.kind === 'back' && written.kind !== 'back' && !timeline.some(({ kind }) => kind === 'recovering');
  const entries = [
    ...(finding.timeline ?? []).filter((one) => hasRoom && !isKnown(one)),
    ...((isWorse ||
      (hasRoom && isOtherFault(written, finding) && timeline.every(({ text }) => text !== finding.title))) &&
    finding.title !== written.title
      ? [{ atUnixMs: nowUnixMs, kind: 'changed', text: finding.title }]
      : []),
    ...(isRecovering && hasRoom ? [{ atUnixMs: nowUnixMs, kind: 'recovering', text: finding.title }] : []),
    ...affectedEntries(added, nowUnixMs),
  ];
  if (!isWorse && !hasSpread && entries.length + worse.length + news.length === 0) return written;
  // Each affected entry keeps its first path, so that the entries stay a tree.
  for (const one of [...added, ...worse]) {
    const before = affected.get(one.key) ?? one;
    affected.set(
      one.key,
      before.through === one.through ? one : { ...one, through: before.through, evidence: before.evidence },
    );
  }
  // Kubernetes reports why a member has ended only after its problem has opened.
  const isExplained = entries.some(({ kind }) => kind === 'pod') && finding.nodeIds.join() === written.nodeIds.join();
  const kept = {
    ...(isExplained && { reason: finding.reason, advice: finding.advice }),
    ...(isExplained && explainsCrash(finding.fault) && { fault: finding.fault, faultKind: finding.faultKind }),
    openedAtUnixMs,
    timeline,
    ...(returns && { returns }),
    ...(listed.length + news.length > 0 && { symptoms: [...listed, ...news] }),
    ...(affected.size > 0 && { affected: [...affected.values()] }),
  };
  return withEntries({ ...(isWorse ? finding : written), ...kept }, entries);
}

/** An OOM kill or an eviction is a crash whose reason is known. */
export const unrefined = (fault: string | undefined): string | undefined => (explainsCrash(fault) ? 'down' : fault);

/** Whether the two are known to call for different repairs. A problem of release 1.3 has only the coarser `fault`. */
export function isOtherFault(problem: Finding, other: Finding): boolean {
  const [fault, otherFault] =
    problem.faultKind === undefined || other.faultKind === undefined
      ? [unrefined(problem.fault), unrefined(other.fault)]
      : [repairOf(problem.faultKind), repairOf(other.faultKind)];
  return fault !== undefined && otherFault !== undefined && fault !== otherFault;
}

/** Whether its members are only SUSPECT. */
const isSuspicion = ({ kind, downCount }: Finding): boolean => kind === 'lost' && downCount === undefined;

function precisionOf({ cause, fault }: Finding): number {
  if (cause?.kind === 'unknown') return 0;
  // Crashes may point to a server before any call has shown what is wrong with it.
  if (cause?.kind === 'dependency' && fault === undefined) return 1;
  return cause?.kind === 'version' ? 3 : 2;
}

/** Above 0 if the first is worse, or says more. The state keeps the first worst form of a problem. */
const excessOf = (one: Finding, other: Finding): number =>
  Number(one.kind !== 'back') - Number(other.kind !== 'back') ||
  Number(isSuspicion(other)) - Number(isSuspicion(one)) ||
  rankOf(one.severity) - rankOf(other.severity) ||
  precisionOf(one) - precisionOf(other) ||
  (one.downCount ?? 0) - (other.downCount ?? 0) ||
  Math.trunc(((one.failedShare ?? 0) - (other.failedShare ?? 0)) / SHARE_STEP) ||
  one.memberCount - other.memberCount;
