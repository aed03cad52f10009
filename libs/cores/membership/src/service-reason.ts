/** The reason for the state of a service, for people. */
import { cutToLength, faultDetailOf, formatFailedCheck, formatFault, hasOldFigures } from '@muster/wording';
import { isGone } from './member.js';
import type { Role, ServiceMember } from './service-role.js';
import { isInRotation } from './service-takers.js';

export interface ServiceFacts {
  readonly members: readonly ServiceMember[];
  /** The members that impair it, the worst first. */
  readonly faulty: readonly ServiceMember[];
  readonly expectedCount: number;
  readonly servingCount: number;
}

export interface ServiceReasonOptions {
  /** False leaves out the figures of marks, which are never renewed. Default: true. */
  readonly hasFigures?: boolean;
}

type WithRole = readonly [ServiceMember, Role];

const CAUSES_MAX = 3;
const NAMES_MAX = 3;
const SEVERAL: ReadonlyMap<string, string> = new Map([
  ['unreached', 'cannot be reached by any gateway'],
  ['stuck', 'have a stuck consumer'],
  ['errors', 'fail requests'],
  ['slow', 'answer slowly'],
]);

/** Says what a member fails at, without the figures of the time of its mark. */
const WITHOUT_FIGURES: ReadonlyMap<string, string> = new Map([
  ['errors', 'its requests are failing'],
  ['slow', 'it is much slower than the other members'],
]);

export function serviceReason(facts: ServiceFacts, { hasFigures = true }: ServiceReasonOptions = {}): string {
  const { members, faulty, expectedCount, servingCount } = facts;
  if (expectedCount === 0 && members.some(({ excluded, status }) => excluded !== undefined && !isGone(status)))
    return 'only members of another environment are running';
  if (expectedCount === 0)
    return members.every(({ status }) => status === 'LEFT' || status === 'LEAVING')
      ? 'its members have shut down'
      : 'its members were taken out of service';
  if (faulty.length === 0) {
    if (!members.some(isInRotation))
      return expectedCount === 1
        ? 'a drained or cordoned member takes its requests, because no other can'
        : `${expectedCount} drained or cordoned members take its requests, because no other can`;
    if (servingCount < expectedCount) return `${servingCount} of ${expectedCount} members serve; the rest are starting`;
    return expectedCount === 1 ? 'its only member serves' : `${allOf(expectedCount)} serve`;
  }
  const groups = [...Map.groupBy(faulty, causeOf).values()] as [ServiceMember, ...ServiceMember[]][];
  const named = groups.slice(0, CAUSES_MAX).map((group) => clauseOf(group, expectedCount, hasFigures));
  const restCount = groups.slice(CAUSES_MAX).flat().length;
  const text = [...named, ...(restCount === 0 ? [] : [`${restCount} more for other reasons`])].join('; ');
  return cutToLength(text);
}

/** Members that do not serve come first. Ties go by node id, without a locale, so that all replicas agree. */
export function worstFirst([one, role]: WithRole, [other, otherRole]: WithRole): number {
  return Number(otherRole === 'failed') - Number(role === 'failed') || (one.nodeId < other.nodeId ? -1 : 1);
}

/** Members with the same cause share a clause. Failed checks are told apart by their names. */
function causeOf(member: ServiceMember): string {
  const { cause = '', detailFacts } = member.failing ?? {};
  return conditionText(member) ?? `${cause} ${detailFacts?.kind === 'check' ? detailFacts.name : ''}`;
}

/** What follows "is" or "are"; null if the mark `failing` says it better. */
function conditionText({ status, marks, failing, excluded }: ServiceMember): string | null {
  if (status === 'DOWN' || status === 'SUSPECT') return status;
  if (excluded !== undefined) return `excluded by Muster (${excluded.cause})`;
  if (marks.includes('damped')) return 'damped after repeated failures';
  return failing === undefined ? status : null;
}

function clauseOf(
  group: readonly [ServiceMember, ...ServiceMember[]],
  expectedCount: number,
  hasFigures: boolean,
): string {
  const [first] = group;
  const { nodeId, failing } = first;
  const isAlone = group.length === 1;
  const subject = isAlone ? nodeId : subjectOf(group, expectedCount);
  const text = conditionText(first);
  if (text !== null || failing === undefined) return `${subject} ${isAlone ? 'is' : 'are'} ${text}`;
  const fault = faultDetailOf(failing);
  if (fault.kind === 'check') return `${subject} ${isAlone ? 'fails' : 'fail'} ${formatFailedCheck(fault)}`;
  const several = `${subject} ${SEVERAL.get(failing.cause) ?? 'are failing'}`;
  const vague = hasFigures ? undefined : WITHOUT_FIGURES.get(failing.cause);
  if (vague !== undefined) return isAlone ? `${nodeId}: ${vague}` : several;
  const example = `${nodeId}: ${hasOldFigures(fault) ? 'when it began to fail, ' : ''}${formatFault(fault)}`;
  return isAlone ? example : `${several} (${example})`;
}

function subjectOf(group: readonly ServiceMember[], expectedCount: number): string {
  if (group.length === expectedCount) return allOf(expectedCount);
  if (group.length > NAMES_MAX) return `${group.length} of ${expectedCount} members`;
  const names = group.map(({ nodeId }) => nodeId);
  return `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;
}

const allOf = (count: number): string => (count === 2 ? 'both members' : `all ${count} members`);
