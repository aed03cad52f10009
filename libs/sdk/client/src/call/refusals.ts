/** The errors for calls that no instance answered. */
import { ClientError } from '../client-error.js';
import type { ClusterView } from '../view/cluster-view.js';
import { type Callee, formatCallee } from './callee.js';
import type { Failure } from './carrier.js';

/** Limit of services or instances listed in a message. */
const NAMED_MAX = 12;

export function unanswered(service: string, count: number, nodeId: string, last: Failure | null): ClientError {
  const fault = last === null ? 'it is gone' : faultOf(last);
  if (last !== null && 'wasSent' in last && last.wasSent)
    return new ClientError('MEMBER_FAILED', `${nodeId} did not answer (${fault}).${warningFor(last)}`);
  const who =
    count === 1
      ? `the only instance of ${service} that could be tried cannot`
      : `none of ${count} instances of ${service} can`;
  return new ClientError('NO_MEMBER', `${who} be reached (${nodeId}: ${fault})`);
}

/** For the reader of an answer that had begun. */
export const cutOff = (nodeId: string, fault: string): ClientError =>
  new ClientError('MEMBER_FAILED', `${nodeId} did not finish its answer (${fault}).`);

export const late = (nodeId: string, result: Failure, timeoutMs: number): ClientError =>
  new ClientError('MEMBER_TIMEOUT', `${nodeId} did not answer within ${timeoutMs} ms.${warningFor(result)}`);

/** `fault` says why the view gets no updates. */
export function noMember(callee: Callee, view: ClusterView, fault: string): ClientError {
  const { service } = callee;
  if (view.index === null)
    return new ClientError(
      'VIEW_UNKNOWN',
      `cannot look up ${service}: the cluster has not been reached yet (${fault})`,
    );
  const members = [...view.members.values()];
  const own = members.filter((member) => member.service === service);
  if (own.length > 0 && own.every(({ url }) => url === null))
    return new ClientError(
      'NO_MEMBER',
      `the members of ${service} announce no address: give their agents the option httpUrl`,
    );
  if (own.length > 0) {
    // Excluded members come first, because they run, and so are the surprise.
    const states = own
      .toSorted((member, other) => Number(other.isExcluded ?? false) - Number(member.isExcluded ?? false))
      .slice(0, NAMED_MAX)
      .map(({ nodeId, status, isExcluded }) => `${nodeId} is ${isExcluded ? 'excluded' : status}`);
    return new ClientError('NO_MEMBER', `no instance of ${formatCallee(callee)} takes requests: ${states.join(', ')}`);
  }
  const names = [...new Set(members.flatMap((member) => (member.url === null ? [] : member.service)))].toSorted();
  const there = names.length === 0 ? 'no service at all' : names.slice(0, NAMED_MAX).join(', ');
  return new ClientError('NO_MEMBER', `no instance of ${service} is known; there are: ${there}`);
}

const faultOf = (result: Failure): string => ('fault' in result ? result.fault : result.error.message);
const warningFor = (result: Failure): string =>
  'wasSent' in result && result.wasSent
    ? ' It may have acted on the request: repeat it only if that does no harm.'
    : '';
