/** Registrations and members for specs. Requests go through the real schema, so they have its defaults. */
import { type Check, checkSchema, type MemberRecord, registrationSchema } from '@muster/contracts';
import type { Member, Membership, Registered } from '@muster/membership';
import { registeredOf } from '../src/index.js';

export const checkOf = (given: object): Check => ({ ...checkSchema.parse(given), name: 'main' });

export function registered(nodeId: string, given: object = {}, source = 'api'): Registered {
  const request = registrationSchema.parse({ nodeId, service: 'web', address: 'host:80', ...given });
  return registeredOf(request, { source, isAuthenticated: false });
}

export function memberOf({ nodeId, profile, checked, registration }: Registered, more: Partial<MemberRecord> = {}) {
  const record = { nodeId, incarnation: 1, status: 'HEALTHY', ...profile, checked, ...more };
  return { record, seq: 0, registration } as Member;
}

/** A member that sends heartbeats. */
export function unchecked(nodeId: string, more: Partial<MemberRecord> = {}, seq = 0): Member {
  return { record: { nodeId, incarnation: 1, status: 'HEALTHY', probeUrl: null, ...more }, seq } as Member;
}

export function clusterOf(...members: Member[]): Pick<Membership, 'member' | 'all'> {
  const byId = new Map(members.map((member) => [member.record.nodeId, member]));
  return { member: (nodeId) => byId.get(nodeId), all: () => byId.values() };
}
