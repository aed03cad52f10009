/** Symptoms end later than their cause. They stay with its problem for a while, and then get their own. */
import type { Affected, Problem } from '@muster/contracts';
import { capital, lastWordsIn, spellNames } from '@muster/explain';
import { isConnectionLost } from '../find/errors.js';
import type { Facts, Finding } from '../find/facts.js';
import { checkOf } from './by-names.js';
import { AFFECTED_MAX } from './describe.js';

/** Twice the window of the figures. */
export const RECOVERY_MS = 20_000;

/** Whether a finding may be left over from a cause. A crash for another reason, or an error of its own code, is not. */
export function mayBeLeftOver({ cause, kind, nodeIds: [nodeId], reason }: Finding, { members }: Facts): boolean {
  if (cause?.kind === 'unknown' || kind === 'stuck') return true;
  const member = members.find((one) => one.nodeId === nodeId);
  if (member?.status === 'DOWN') return isConnectionLost(lastWordsIn(member.reason));
  return isConnectionLost(reason) || (member !== undefined && checkOf(member) !== undefined);
}

/** The problem `before` with those that still recover from it. `now`: its finding, unless its cause is over. */
export function withRecovering(
  before: Problem,
  now: Finding | undefined,
  keys: ReadonlySet<string>,
): Finding | undefined {
  const listed = new Set(now?.affected?.map(({ key }) => key));
  const recovering = (before.affected ?? []).flatMap(({ key, name, through, severity = 'warning' }): Affected | [] => {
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
  const who = `${spellNames(recovering.map(({ name }) => name))} ${recovering.length === 1 ? 'is' : 'are'}`;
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
