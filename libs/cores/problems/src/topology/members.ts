/** What is expected of a member, and where it runs. */
import { releaseIn, roleOf } from '@muster/membership';
import { addressIn } from '@muster/reports';
import type { Watched } from '../input/facts.js';
import { lossOf } from '../input/prose.js';

/** The member is not expected to serve: it has left or was replaced, or an operator has taken it out. */
export const isExcused = (member: Watched): boolean =>
  roleOf(member) === 'excused' || (member.status === 'DOWN' && lossOf(member) === 'ordered');

export const isServing = (member: Watched): boolean => ['well', 'weak', 'faulty'].includes(roleOf(member));

/** Also one that gets no requests from gateways, because it answers them with errors. */
export const isAnswering = (member: Watched): boolean =>
  isServing(member) || (member.failing?.cause === 'errors' && member.status !== 'DOWN');

/**
 * Whether the member counts towards its service's minimum. Suspects (not confirmed yet), stuck consumers (a problem of
 * their group) and members that an operator holds back all count.
 */
export function isCounted(member: Watched): boolean {
  const { status, marks, failing } = member;
  if (status === 'DOWN' || status === 'LEFT' || status === 'LEAVING') return false;
  const isHeld = marks.some((mark) => mark !== 'damped');
  return isServing(member) || isHeld || status === 'SUSPECT' || failing?.cause === 'stuck';
}

/** A worker may share its service with a server, and takes no requests. */
export const isPeer = ({ httpUrl }: Watched, members: readonly Watched[]): boolean =>
  members.some((one) => (one.httpUrl === null) === (httpUrl === null));

/** The zone of members that name none. */
export const NO_ZONE = 'default';

function hostOf({ tags, httpUrl, probeUrl }: Watched): string | undefined {
  const host = tags['host'] || addressIn(httpUrl ?? probeUrl ?? '')?.place.replace(/:\d+$/, '');
  return host === 'localhost' ? undefined : host;
}

/** What members may have in common. Undefined where a member does not say. */
export const TRAITS = {
  version: ({ tags }: Watched): string | undefined => tags['version'],
  release: ({ tags }: Watched): string | undefined => releaseIn(tags),
  host: hostOf,
  zone: ({ zone }: Watched): string | undefined => (zone === NO_ZONE ? undefined : zone),
};
export type Trait = keyof typeof TRAITS;
