/**
 * When the environment of a service passes to another name, from state version 7 on (ADR 046).
 *
 * A name is only a guess at who is production. So it may keep a newcomer out, but it displaces members only if theirs is
 * plainly not production. What members do decides the rest: a service follows a rollout that has renamed it.
 */
import {
  isPlainlyNotProduction,
  isProvisional,
  likeliestEnvironment,
  outranks,
  type ServiceEnvironment,
} from './environments.js';
import { isGone, type Member } from './member.js';
import { environmentIn } from './origin.js';

export const SUCCESSION_FROM = 7;

/** A name that has run beside a service for longer than this is a copy, and not the service's rollout. */
export const ROLLOUT_MS = 3_600_000;
/** For this long, the name that a service has left may take it back. */
export const RETURN_MS = 24 * 3_600_000;

export const nameOf = ({ record }: Member): string | null => environmentIn(record.tags) ?? null;

/** A member that is LEAVING counts as having left, because it may have closed its port long before it ends. */
export const hasLeft = ({ record: { status, isReplaced } }: Member): boolean =>
  status === 'LEFT' || status === 'LEAVING' || isReplaced === true;

export const isRunning = (member: Member): boolean => !isGone(member.record.status) && !hasLeft(member);

/** Returns `current` itself if it stays. `members` are those of the service that lack no token. */
export function succeedingEnvironment(
  current: ServiceEnvironment,
  members: readonly Member[],
  nowMs: number,
): ServiceEnvironment {
  if (current.isChosen === true) return current;
  const byName = Map.groupBy(members, nameOf);
  const own = byName.get(current.name) ?? [];
  const hasUnnamed = byName.get(null)?.every(hasLeft) === false;
  const likeliest = (qualifies: (name: string, running: readonly Member[]) => boolean): string | null => {
    const candidates = [...byName].flatMap(([name, named]) => {
      const running = named.filter(isRunning);
      return name !== null && name !== current.name && qualifies(name, running) ? running : [];
    });
    return likeliestEnvironment(candidates.map(({ record }) => record)).name;
  };

  const displacing = likeliest(
    (name, running) =>
      (isProvisional(current) && !isPlainlyNotProduction(name)) ||
      takesBack(current, name, running.length - own.filter(isRunning).length, nowMs),
  );
  if (displacing !== null) return { name: displacing };

  const neededCount = countSuccessorsNeeded(own, nowMs);
  const isVacated = own.length > 0 || current.isVacated === true;
  const mayBeTestSystem = isPlainlyNotProduction(current.name) && !hasUnnamed;
  const successor = likeliest((name, running) => {
    if (running.length < neededCount || (isPlainlyNotProduction(name) && !mayBeTestSystem)) return false;
    const isRollout = running.every(({ namedAtMs = nowMs }) => nowMs - namedAtMs <= ROLLOUT_MS);
    return (isVacated && isRollout) || (own.every(hasLeft) && outranks(name, current.name));
  });
  if (successor === null) return current;
  return { name: successor, ...(current.name !== null && { former: { name: current.name, leftAtMs: nowMs } }) };
}

/**
 * How many members another name needs to succeed `own`. A member that is DOWN has not left, so a copy never hides the outage
 * of a service. But if the last members have left after that crash, a rollout has gone on, and it ends at full strength.
 */
function countSuccessorsNeeded(own: readonly Member[], nowMs: number): number {
  if (own.some(isRunning)) return Infinity;
  const crashed = own.filter((member) => !hasLeft(member));
  if (crashed.length === 0) return 1;
  // A member that is leaving, or that the current command has ended, has no time of its end yet.
  const endMsOf = ({ gone }: Member): number => gone?.atMs ?? nowMs;
  const crashedAtMs = Math.max(...crashed.map(endMsOf));
  const hasLeftSince = (member: Member): boolean => member.record.status !== 'DOWN' && endMsOf(member) > crashedAtMs;
  if (!own.some(hasLeftSince)) return Infinity;
  return Math.max(crashed.length + 1, ...crashed.map(({ gone }) => gone?.strength ?? 0));
}

/**
 * Whether the former name is back, as after a rollback, or after a restart that a copy has used to take over. It needs as
 * many running members as the current name, so that one straggler displaces no fleet. `surplus` is their difference.
 */
function takesBack(current: ServiceEnvironment, name: string, surplus: number, nowMs: number): boolean {
  const { former } = current;
  if (former?.name !== name || nowMs - former.leftAtMs > RETURN_MS) return false;
  return surplus > 0 || (surplus === 0 && !outranks(current.name, name));
}

/** When the node began to name its environment. A restart does not make a copy new, but a long absence does. */
export function namedAtMsOf(before: Member | undefined, next: Member, nowMs: number): number | undefined {
  if (nameOf(next) === null) return undefined;
  if (before?.record.service !== next.record.service || nameOf(before) !== nameOf(next)) return nowMs;
  const absentMs = isGone(before.record.status) ? nowMs - (before.gone?.atMs ?? nowMs) : 0;
  return absentMs > ROLLOUT_MS ? nowMs : (before.namedAtMs ?? nowMs);
}
