/** Calls that fail through the caller's own fault: an exhausted pool, a closed client, or a stalled event loop. */
import type { CallReport, Failures } from '@muster/contracts';
import { asSentence, formatCount, formatNames } from '@muster/explain';
import {
  commonest,
  failingAmong,
  failureCountOf,
  FAILURES_MIN,
  formatFailure,
  sinceMsOf,
  sumOf,
  targetNameOf,
  worstOf,
} from '@muster/reports';
import { ownAdviceOf } from './errors.js';
import { type Facts, freshReportOf } from './facts.js';
import { isPeer } from './member-status.js';
import { withRollout } from './of-versions.js';
import type { Service, Trouble } from './trouble.js';

/** Work that holds a connection may itself wait for another target. Then that one is the cause. */
const keepsWorkWaiting = ({ slow = 0, n }: CallReport): boolean => slow >= Math.max(FAILURES_MIN, n / 2);

const WORDS = {
  pool: [
    'has exhausted its pool of connections to',
    'have got no connection in time, though the server keeps none waiting',
  ],
  local: ['cannot use its client of', 'have failed before they were sent'],
  starved: ['is too busy to read the answers of', 'have timed out while its event loop stood still'],
} as const;

const faultOf = (failure: Failures | undefined): keyof typeof WORDS =>
  failure?.class === 'local' || failure?.class === 'starved' ? failure.class : 'pool';

export function failingClients({ name, own, isOpen }: Service, facts: Facts): Trouble | null {
  const all = own.flatMap((member) => {
    const { calls = [] } = freshReportOf(member, facts) ?? {};
    return calls.flatMap(({ to, n, local }) => {
      if (local === undefined || (faultOf(local.failures) === 'pool' && calls.some(keepsWorkWaiting))) return [];
      return failingAmong([{ ...local, member, to, n: n + (local.failures?.failed ?? 0) }], { isOpen });
    });
  });
  const failing = commonest(all, ({ to }) => to);
  if (failing[0] === undefined) return null;
  const [target, failure] = [targetNameOf(failing[0].to), worstOf(failing)];
  const fault = faultOf(failure);
  const members = failing.map(({ member }) => member);
  const count = sumOf(failing, ({ overdue = 0, failures }) => overdue + failureCountOf(failures));
  const calls = `${formatCount(count, 'call')} on ${formatNames(members.map(({ nodeId }) => nodeId))}`;
  const [state, what] = WORDS[fault];
  const trouble: Trouble = {
    kind: 'failing',
    fault,
    title: `${name} ${state} ${target}`,
    reason: `${calls} ${what}. ${failure ? asSentence(`the error: ${formatFailure(failure)}`) : ''}`,
    advice: ownAdviceOf(fault, name) ?? '',
    isTotal:
      fault === 'pool' &&
      own.every((one) => members.includes(one) || !isPeer(one, members)) &&
      failing.every(({ overdue }) => overdue),
    members,
    openedAtUnixMs: Math.round(facts.nowUnixMs - sinceMsOf(failing)),
  };
  return withRollout(trouble, name, facts);
}
