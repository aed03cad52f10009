/** Joins a verdict and its sentences into a finding, which has the form in which problems are stored and sent. */
import type { Affected, ProblemSymptom } from '@muster/contracts';
import { MAJORITY_KEY } from '../input/facts.js';
import { toReleasedFault } from '../input/fault.js';
import { chooseSeverity } from '../severity/severity.js';
import { formatImpact } from '../text/impact.js';
import type { IncidentWords } from '../text/incident.js';
import { type NotCounted, wordLostMajority, wordNotCounted, wordStalledRaft } from '../text/of-muster.js';
import { hasCrashedOnCause } from '../verdict/affected.js';
import { countMembers } from '../verdict/judge-incident.js';
import type { Finding, IncidentVerdict } from '../verdict/verdict.js';

export function buildFinding(verdict: IncidentVerdict, words: IncidentWords): Finding {
  const { key, kind, severity, suspect, fault, otherFaults, culprit, isReleaseWorse } = verdict;
  const { title, reason, advice, impact, timeline, isLocked } = words;
  const releasedFault = toReleasedFault(fault);
  const symptoms = verdict.symptoms.map(({ id, subject, ...otherIds }): ProblemSymptom => ({
    id,
    title: words.formatSymptom(subject),
    ...otherIds,
  }));
  const affected = verdict.affected.map((party): Affected => {
    const { name, ...sentences } = words.wordAffected(party);
    const { key: partyKey, through } = party;
    return { key: partyKey, name, through, ...sentences, ...(party.severity && { severity: party.severity }) };
  });
  const crashedKeys = verdict.affected.flatMap(({ victim }) => (victim && hasCrashedOnCause(victim) ? victim.key : []));
  return {
    key,
    kind,
    severity,
    ...(suspect && { cause: suspect }),
    title,
    reason,
    advice,
    impact,
    ...verdict.fields,
    ...verdict.loss,
    ...(symptoms.length > 0 && { symptoms }),
    ...(affected.length > 0 && { affected }),
    ...(timeline.length > 0 && { timeline: [...timeline] }),
    ...(releasedFault !== undefined && { fault: releasedFault }),
    ...(fault !== undefined && { faultKind: fault }),
    ...(isLocked && { isLocked }),
    ...(otherFaults.length > 0 && { otherFaults }),
    ...(crashedKeys.length > 0 && { crashedKeys }),
    ...(isReleaseWorse && { isReleaseWorse }),
    culprit,
  };
}

/**
 * Returns the finding of a coordinator or gateway that sees no majority, and therefore gets no diagnosis. The finding
 * is only the view of the node `seenBy`, which may itself be the only node that is cut off.
 */
export function majorityLost(seenBy: string, silentNodeIds: readonly string[], sinceUnixMs: number): Finding {
  const harm = { kind: 'blind', key: MAJORITY_KEY } as const;
  return {
    key: MAJORITY_KEY,
    kind: 'majority',
    severity: chooseSeverity(harm),
    ...wordLostMajority(seenBy, silentNodeIds),
    impact: formatImpact(harm),
    ...countMembers(silentNodeIds.map((nodeId) => ({ nodeId }))),
    openedAtUnixMs: sinceUnixMs,
  };
}

/** Returns the finding of a coordinator that has lost the majority because its own Raft thread stands still. */
export const raftStalled = (nodeId: string, sinceUnixMs: number): Finding => ({
  ...majorityLost(nodeId, [nodeId], sinceUnixMs),
  ...wordStalledRaft(nodeId),
});

/** Returns the finding of a voter that hears the leader, but could not stand in if another coordinator failed. */
export function notCounted(voter: NotCounted, sinceUnixMs: number): Finding {
  return {
    ...majorityLost(voter.nodeId, [voter.nodeId], sinceUnixMs),
    severity: chooseSeverity({ kind: 'reserve-lost' }),
    ...wordNotCounted(voter),
  };
}
