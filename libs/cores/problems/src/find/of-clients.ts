/** Calls that never reach their server through the caller's own fault: an exhausted pool, or a closed client. */
import type { CallReport } from '@muster/contracts';
import { asSentence, formatCount, formatNames } from '@muster/explain';
import {
  commonest,
  failingAmong,
  FAILURES_MIN,
  failureCountOf,
  formatFailure,
  targetNameOf,
  sinceMsOf,
  sumOf,
  worstOf,
} from '@muster/reports';
import { ownAdviceOf } from './errors.js';
import { type Facts, freshReportOf } from './facts.js';
import { withRollout } from './of-versions.js';
import type { Service, Trouble } from './trouble.js';

/** Work that holds a connection may itself wait for another target. Then that one is the cause. */
const keepsWorkWaiting = ({ slow = 0, n }: CallReport): boolean => slow >= Math.max(FAILURES_MIN, n / 2);

export function failingClients({ name, own, isOpen }: Service, facts: Facts): Trouble | null {
  const all = own.flatMap((member) => {
    const { calls = [] } = freshReportOf(member, facts) ?? {};
    return calls.flatMap(({ to, n, local }) => {
      if (local === undefined || (local.failures?.class !== 'local' && calls.some(keepsWorkWaiting))) return [];
      return failingAmong([{ ...local, member, to, n: n + (local.failures?.failed ?? 0) }], { isOpen });
    });
  });
  const failing = commonest(all, ({ to }) => to);
  if (failing[0] === undefined) return null;
  const [target, failure] = [targetNameOf(failing[0].to), worstOf(failing)];
  const fault = failure?.class === 'local' ? 'local' : 'pool';
  const members = failing.map(({ member }) => member);
  const count = sumOf(failing, ({ overdue = 0, failures }) => overdue + failureCountOf(failures));
  const calls = `${formatCount(count, 'call')} on ${formatNames(members.map(({ nodeId }) => nodeId))}`;
  const what =
    fault === 'pool'
      ? `${calls} have got no connection in time, though the server keeps none waiting.`
      : `${calls} have failed before they were sent.`;
  const trouble: Trouble = {
    kind: 'failing',
    fault,
    title: `${name} ${fault === 'pool' ? 'has exhausted its pool of connections to' : 'cannot use its client of'} ${target}`,
    reason: `${what} ${failure ? asSentence(`the error: ${formatFailure(failure)}`) : ''}`,
    advice: ownAdviceOf(fault, name) ?? '',
    isTotal: fault === 'pool' && members.length === own.length && failing.every(({ overdue }) => overdue),
    members,
    openedAtUnixMs: Math.round(facts.nowUnixMs - sinceMsOf(failing)),
  };
  return withRollout(trouble, name, facts);
}
