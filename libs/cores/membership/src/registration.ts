/**
 * Registers a checked member, changes it, or ends its registration. Its states are those of any member, and verdicts
 * about it go through `transition.ts`.
 */
import type { Failing, MemberRecord } from '@muster/contracts';
import { faultFields, reasonFields } from '@muster/wording';
import type { Registered, RegistrationCommand } from './command.js';
import { withMark, withoutFailing, withoutMarks } from './marks.js';
import { isGone, type Member } from './member.js';
import type { Rejection } from './rejection.js';
import type { MembershipRules } from './rules.js';
import { type At, type Next, transition } from './transition.js';

type Register = Extract<RegistrationCommand, { kind: 'register' }>;

/** As in the incarnations of agents, so that either can follow the other. */
const INCARNATIONS_PER_MS = 1024;
const UNCHECKED = { cause: 'check', isTotal: true, isOut: true } as const;

/** For a member that does not count its own starts. `latest`: the highest one known, or 0. */
export const incarnationAfter = (latest: number, nowUnixMs: number): number =>
  Math.max(latest + 1, nowUnixMs * INCARNATIONS_PER_MS);

export function registered(
  rules: MembershipRules,
  member: Member | undefined,
  command: RegistrationCommand,
  at: At,
): Next {
  if (command.kind === 'register') return register(rules, member, command, at);
  const { nodeId, kind } = command;
  if (member?.registration === undefined) return reject({ kind: 'unknown-member', nodeId });
  if (command.kind === 'deregister') return deregistered(member, command, at);
  const { marks } = member.record;
  if (!command.isOn)
    return member.isInMaintenance === true
      ? changed(outOfMaintenance(member), {}, at)
      : reject({ kind: 'already', nodeId, command: kind, is: 'out of maintenance' });
  return marks.includes('cordoned')
    ? reject({ kind: 'already', nodeId, command: kind, is: 'cordoned' })
    : changed({ ...member, isInMaintenance: true }, { marks: withMark(marks, 'cordoned') }, at);
}

/** Whether the member is registered in exactly this way, whatever its status. */
export function isRegisteredAs(member: Member | undefined, { profile, checked, registration }: Registered): boolean {
  if (member?.registration === undefined) return false;
  const { record } = member;
  const agreed = Object.keys(profile).map((name) => record[name as keyof typeof profile]);
  return (
    JSON.stringify([agreed, record.checked, member.registration]) ===
    JSON.stringify([Object.values(profile), checked, registration])
  );
}

/** Clients repeat their registration, so it counts as a new boot only if the member was gone or has moved. */
function register(rules: MembershipRules, member: Member | undefined, command: Register, at: At): Next {
  const { nodeId, profile, checked, registration, atUnixMs } = command;
  if (member !== undefined && !isGone(member.record.status)) {
    if (member.registration === undefined) return reject({ kind: 'has-agent', nodeId });
    if (isRegisteredAs(member, command))
      return reject({ kind: 'already', nodeId, command: 'register', is: 'registered' });
    if (addressOf(member.record) === addressOf(profile))
      return changed({ ...member, registration }, { ...profile, checked }, at);
  }
  const incarnation = incarnationAfter(member?.record.incarnation ?? 0, atUnixMs);
  const before = member === undefined ? undefined : outOfMaintenance(member);
  const next = transition(rules, before, { ...command, kind: 'join', incarnation, seq: 0 }, at);
  if (next.kind !== 'next') return next;
  const failing: Failing = { ...UNCHECKED, ...faultFields({ kind: 'unchecked' }, at.wording), sinceUnixMs: atUnixMs };
  return changed({ ...next.member, registration }, { checked, ...(checked.checks.length > 0 && { failing }) }, at);
}

function deregistered(member: Member, { reason, atUnixMs }: RegistrationCommand, at: At): Next {
  const { registration: _, record, ...rest } = outOfMaintenance(member);
  const ended = { ...rest, standing: null, record: withoutFailing(record) };
  return changed(ended, { status: 'LEFT', ...reasonFields(reason, at.wording), changedAtUnixMs: atUnixMs }, at);
}

/** An operator's cordon stays. */
function outOfMaintenance({ isInMaintenance, ...member }: Member): Member {
  if (isInMaintenance !== true) return member;
  return { ...member, record: { ...member.record, marks: withoutMarks(member.record.marks, 'cordoned') } };
}

const addressOf = ({ httpUrl, tags }: Pick<MemberRecord, 'httpUrl' | 'tags'>): string | undefined =>
  httpUrl ?? tags['rpc-url'];

const changed = (member: Member, change: Partial<MemberRecord>, { index, term }: At): Next => ({
  kind: 'next',
  member: { ...member, record: { ...member.record, ...change, index, term } },
});

const reject = (rejection: Rejection): Next => ({ kind: 'rejected', rejection });
