/** Converts the verdicts on consumers in heartbeats and in consumer groups. */
import type { Beat, CheckResult, ConsumerGroup } from '@muster/contracts';
import { formatVerdict, formatVerdictInCheck, isConsumerCheck } from '@muster/wording';
import { readConsumerVerdict, writeConsumerVerdict } from './sentences/consumer-verdict.js';

/** From this state version on, no process of 2.0 reads the verdicts. */
const PLAIN_VERDICTS_FROM = 7;

const isStuck = ({ name, ok }: CheckResult): boolean => !ok && isConsumerCheck(name);

function upgradeCheck(check: CheckResult): CheckResult {
  const verdict = isStuck(check) ? (check.verdict ?? readConsumerVerdict(check.detail ?? '')) : undefined;
  return verdict === undefined ? check : { ...check, detail: formatVerdictInCheck(verdict), verdict };
}

/**
 * Gives the check of each stuck consumer both its verdict and the whole sentence. An agent of 2.0 sends only the
 * sentence. A later one sends the verdict with a few words, so that its heartbeat is no larger.
 */
export function upgradeBeat(beat: Beat): Beat {
  const { checks } = beat.vitals;
  return checks.some(isStuck) ? { ...beat, vitals: { ...beat.vitals, checks: checks.map(upgradeCheck) } } : beat;
}

/** Adds the verdicts to a group that a coordinator of 2.0 has answered with, or recorded. */
export function upgradeGroup(group: ConsumerGroup): ConsumerGroup {
  if (group.reasons === undefined) return group;
  const reasons = group.reasons.map((stuck) => {
    const reasonFacts = stuck.reasonFacts ?? readConsumerVerdict(stuck.reason, group.group);
    return reasonFacts === undefined ? stuck : { ...stuck, reason: formatVerdict(reasonFacts), reasonFacts };
  });
  return { ...group, reasons };
}

/** A group as coordinators answer with it. The page of a 2.0 gateway takes partition and error from its sentences. */
export function groupInVersion(group: ConsumerGroup, stateVersion: number): ConsumerGroup {
  if (group.reasons === undefined || stateVersion >= PLAIN_VERDICTS_FROM) return group;
  const reasons = group.reasons.map((stuck) =>
    stuck.reasonFacts === undefined ? stuck : { ...stuck, reason: writeConsumerVerdict(stuck.reasonFacts) },
  );
  return { ...group, reasons };
}
