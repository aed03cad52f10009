/** Symptoms end later than their cause. They stay with its problem for a while, and then get their own. */
import type { Affected, Problem } from '@muster/contracts';
import { capital, formatNames } from '@muster/explain';
import { FAILURES_MIN, RECOVERY_MS, SETTLING_MS, STILL_FAILING_MS, SUSPECT_MS } from '@muster/reports';
import { isBug } from '../find/errors.js';
import { type Facts, type Finding, freshReportOf, isSuspicion } from '../find/facts.js';
import { checkOf } from './by-names.js';

export const AFFECTED_MAX = 100;

const isVague = ({ cause }: Finding): boolean => cause?.kind === 'unknown' || cause?.kind === 'connection';

/** A service of which only calls have failed has nothing to recover from, so its later trouble is its own. */
export const harmedBy = ({ affected = [] }: Problem): Affected[] =>
  affected.filter(({ effect, severity }) => effect !== '' || severity);

/** How long a finding that no problem has affected waits for better evidence. */
export function settlingMsOf(finding: Finding): number {
  if (isSuspicion(finding)) return SUSPECT_MS;
  return finding.key.startsWith('service/') && isVague(finding) ? SETTLING_MS : 0;
}

/**
 * How long a finding of an affected service may count as an after-effect of the cause. That excludes a crash for
 * another reason, a bug, and a continuing error of the service itself.
 */
export function leftOverMsOf(finding: Finding, facts: Facts): number {
  const { cause, kind, nodeIds, isOfConnection } = finding;
  if (isSuspicion(finding) || isVague(finding) || kind === 'stuck' || isOfConnection) return RECOVERY_MS;
  const member = facts.members.find((one) => one.nodeId === nodeIds[0]);
  if (member === undefined || member.status === 'DOWN' || cause?.kind === 'version') return 0;
  if (checkOf(member) !== undefined || (kind === 'degraded' && member.status === 'DEGRADED')) return RECOVERY_MS;
  const fresh = freshReportOf(member, facts)?.routes.filter(({ failures }) => failures.lastMs < STILL_FAILING_MS) ?? [];
  if (kind !== 'failing' || fresh.some(({ failures }) => isBug(failures) && failures.failed >= FAILURES_MIN)) return 0;
  return fresh.length > 0 ? SETTLING_MS : RECOVERY_MS;
}

/** Adds to the problem `before` those that still recover from it. `now`: its finding, unless its cause is over. */
export function withRecovering(
  before: Problem,
  now: Finding | undefined,
  keys: ReadonlySet<string>,
): Finding | undefined {
  const listed = new Set(now?.affected?.map(({ key }) => key));
  const recovering = harmedBy(before).flatMap(({ key, name, through, severity = 'warning' }): Affected | [] => {
    if (!keys.has(key) || listed.has(key)) return [];
    listed.add(key);
    return {
      key,
      name,
      through: listed.has(through) ? through : before.key,
      evidence: '',
      effect: 'not recovered yet',
      severity,
    };
  });
  if (recovering.length === 0) return now;
  if (now !== undefined) return { ...now, affected: [...(now.affected ?? []), ...recovering].slice(0, AFFECTED_MAX) };
  const { key, cause, service, group, zone, openedAtUnixMs } = before;
  const who = `${formatNames(recovering.map(({ name }) => name))} ${recovering.length === 1 ? 'is' : 'are'}`;
  const what = cause === undefined || cause.kind === 'unknown' ? 'this failure' : `the failure of ${cause.name}`;
  return {
    key,
    kind: 'back',
    severity: 'warning',
    title: `${who} recovering from ${what}`,
    reason: `${capital(what)} is no longer seen.`,
    advice: 'Wait. Whatever does not recover is reported by itself.',
    ...(cause && { cause }),
    ...(service && { service }),
    ...(group && { group }),
    ...(zone && { zone }),
    affected: recovering,
    nodeIds: [],
    memberCount: 0,
    openedAtUnixMs,
  };
}
