/** Decides whether a member is expected to serve, whether the member answers, and which traits members share. */
import { canAnswer, isInRotation, releaseIn, roleOf, servingOf } from '@muster/membership';
import { addressIn } from '@muster/reports';
import type { Watched } from '../input/facts.js';
import { readLossKind } from '../input/reasons.js';

/**
 * True if the member is not expected to serve, because it has left, was replaced, or was taken out by an operator.
 * Neither is a member that has shown no token, which may be a stranger.
 */
export const isExcused = (member: Watched): boolean =>
  roleOf(member) === 'excused' ||
  member.excluded?.cause === 'token' ||
  (member.status === 'DOWN' && readLossKind(member) === 'ordered');

/** A damped member takes requests as the last resort, but it keeps failing, so the diagnosis does not count on it. */
const isSteady = ({ marks }: Watched): boolean => !marks.includes('damped');

export const listServing = (members: readonly Watched[]): Watched[] => servingOf(members).filter(isSteady);

/** True if the member answers the requests that it gets, even if with errors. Muster sends none to an excluded one. */
export const isAnswering = (member: Watched): boolean =>
  member.excluded === undefined &&
  ((canAnswer(member) && isSteady(member)) || (member.failing?.cause === 'errors' && member.status !== 'DOWN'));

/**
 * True if the member counts towards the minimum size of its service. Serving members count, and so
 * do three other kinds:
 * - a member that is only suspected of being down, because its loss is not confirmed;
 * - a stuck consumer, because its consumer group gets the problem;
 * - a member that an operator keeps out of traffic.
 */
export function isCounted(member: Watched): boolean {
  const { status, marks, failing } = member;
  if (status === 'DOWN' || status === 'LEFT' || status === 'LEAVING') return false;
  const isHeldBack = marks.some((mark) => mark !== 'damped');
  return (
    (isInRotation(member) && canAnswer(member)) || isHeldBack || status === 'SUSPECT' || failing?.cause === 'stuck'
  );
}

/**
 * True if the member is of the same type as one of the other members: both take HTTP requests, or both do not.
 * One service may contain both servers and background workers, which cannot be compared.
 */
export const isPeer = ({ httpUrl }: Watched, others: readonly Pick<Watched, 'httpUrl'>[]): boolean =>
  others.some((other) => (other.httpUrl === null) === (httpUrl === null));

/** Members that are not configured with a zone have this zone name. */
export const NO_ZONE = 'default';

function findHost({ tags, httpUrl, probeUrl }: Watched): string | undefined {
  const host = tags['host'] || addressIn(httpUrl ?? probeUrl ?? '')?.place.replace(/:\d+$/, '');
  return host === 'localhost' ? undefined : host;
}

/**
 * A trait is a property that members may share. Each function returns a member's value, or undefined if it has none.
 */
export const TRAITS = {
  version: ({ tags }: Watched): string | undefined => tags['version'],
  release: ({ tags }: Watched): string | undefined => releaseIn(tags),
  host: findHost,
  zone: ({ zone }: Watched): string | undefined => (zone === NO_ZONE ? undefined : zone),
};
export type Trait = keyof typeof TRAITS;
