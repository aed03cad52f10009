/** What one member contributes to its service. Depends on the records alone, so every reader gets the same answer. */
import type { MemberMark, MemberRecord } from '@muster/contracts';
import { canAnswer, type PossibleTaker, takersOf } from './service-takers.js';

/** The part of a record that says whether the member does its job. */
export interface Duty extends Pick<MemberRecord, 'status'> {
  readonly marks: readonly MemberMark[];
  readonly failing?: { readonly isTotal: boolean } | undefined;
}

export type ServiceMember = Duty &
  Pick<MemberRecord, 'nodeId' | 'service' | 'failing' | 'isReplaced' | 'excluded'> &
  Pick<PossibleTaker, 'httpUrl' | 'tags' | 'addressTakenBy'>;

/** The condition of a member by itself. `up`: it does its job, even if badly. `down`: it has failed. `off`: it is out of service by intent. */
export function conditionOf({ status, marks, failing }: Duty): 'up' | 'down' | 'off' {
  if (status === 'LEAVING' || status === 'LEFT') return 'off';
  if (status === 'DOWN' || status === 'SUSPECT' || marks.includes('damped')) return 'down';
  if (marks.length > 0) return 'off';
  return failing?.isTotal === true ? 'down' : 'up';
}

/**
 * - `well`: serves.
 * - `weak`: serves, with a low health score.
 * - `faulty`: serves, but fails some requests or is slow.
 * - `failed`: is meant to serve, and does not.
 * - `starting`: has joined, and is not ready yet.
 * - `excused`: is not meant to serve.
 */
export type Role = 'well' | 'weak' | 'faulty' | 'failed' | 'starting' | 'excused';
export type RoleCounts = Record<Role, number>;

export const noRoles = (): RoleCounts => ({ well: 0, weak: 0, faulty: 0, failed: 0, starting: 0, excused: 0 });

/** The role of a member by itself. `rolesOf` adds what follows from who takes the requests. */
export function roleOf(member: ServiceMember): Role {
  const { status, marks, failing, isReplaced } = member;
  const condition = conditionOf(member);
  // An operator who takes a member out of service expects nothing of it, whatever becomes of its process.
  if (condition === 'off' || isReplaced === true || marks.some((mark) => mark !== 'damped')) return 'excused';
  // A copy from another environment must neither hide an outage of the service nor impair it.
  if (member.excluded?.cause === 'environment') return 'excused';
  if (condition === 'down') return status === 'JOINING' && marks.length === 0 ? 'starting' : 'failed';
  if (failing !== undefined) return 'faulty';
  return status === 'DEGRADED' ? 'weak' : 'well';
}

export type Roles = ReadonlyMap<ServiceMember, Role>;

/** Exactly those members serve that take requests and can answer them. */
export function rolesOf(members: readonly ServiceMember[], takers = takersOf(members)): Roles {
  const taking = new Set(takers);
  return new Map(members.map((member) => [member, taking.has(member) ? roleOfTaker(member) : roleOfIdle(member)]));
}

/** An operator's mark excuses no running member that callers fall back on. */
function roleOfTaker(member: ServiceMember): Role {
  const { status, marks } = member;
  if (status === 'LEAVING' || status === 'SUSPECT') return roleOf(member);
  if (marks.includes('damped')) return canAnswer(member) ? 'faulty' : 'failed';
  return roleOf({ ...member, marks: [] });
}

function roleOfIdle(member: ServiceMember): Role {
  const role = roleOf(member);
  return role === 'excused' || role === 'starting' ? role : 'failed';
}
