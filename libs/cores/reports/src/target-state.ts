/** How the calls to a target fail: with which error, and for whom. */
import type { Failures } from '@muster/contracts';
import { commonest, failureCountOf, leadingOf, sumOf, witnessesOf } from './failing.js';
import { MINOR_SHARE, ORDINARY_SHARE } from './policy.js';
import type { Calls, Target } from './targets.js';

export const memberCountOf = (calls: readonly Calls[]): number => new Set(calls.map(({ from }) => from)).size;
export const servicesOf = (calls: readonly Calls[]): string[] =>
  [...new Set(calls.map(({ from }) => from.service))].sort();

/** The failure that most members report, so that one member's figures cannot replace it. */
export function worstOf(calls: readonly Pick<Calls, 'failures'>[]): Failures | undefined {
  if (calls.length <= 1) return calls[0]?.failures;
  const all = calls.map(({ failures }) => failures).filter((one) => one !== undefined);
  return commonest(
    all.sort((a, b) => failureCountOf(b) - failureCountOf(a)),
    ({ code }) => code,
  )[0];
}

/** The step at which most of them fail or wait; empty for the answer. Agents up to 1.2 show it only by a code. */
export function stepOf(calls: readonly Calls[]): string {
  const steps = calls.map(({ step, failures }) => step ?? (failures?.code === 'EAI_AGAIN' ? 'lookup' : ''));
  return commonest(steps, (step) => step)[0] ?? '';
}

/** A caller with an unknown driver, or one that only consumes from Kafka. */
export const isConnections = ({ to, overdue, slow, failures }: Calls): boolean =>
  to.startsWith('tcp:') ||
  (to.startsWith('kafka:') && (overdue ?? slow) === undefined && failures?.topic === undefined);

/** The services whose calls all succeed now. The report of a Kafka client may only mean that it is connected. */
export function wellServicesOf({ calls: all, failing }: Target): string[] {
  const calls = witnessesOf(all, failing);
  const troubled = servicesOf([
    ...failing,
    ...calls.filter(
      ({ n, overdue, slow, failures }) =>
        overdue || slow || failures?.streak || (failures?.failed ?? 0) > ORDINARY_SHARE * n,
    ),
  ]);
  return servicesOf(calls.filter((one) => one.n > 0 && !one.old && !one.to.startsWith('kafka:'))).filter(
    (service) => !troubled.includes(service),
  );
}

/** The error to show. Undefined if most calls only wait: the few that fail are then ordinary errors. */
export const errorOf = (failing: readonly Calls[]): Failures | undefined =>
  worstOf(
    leadingOf(failing).filter(
      ({ failures, slow = 0 }) => failures?.failed === 0 || failureCountOf(failures) >= ORDINARY_SHARE * slow,
    ),
  );

/** The other services fail much less often, and are not merely below the threshold. */
function isRestWell(calls: readonly Calls[], failing: readonly Calls[]): boolean {
  const services = servicesOf(failing);
  const shareOf = (some: readonly Calls[]): number =>
    sumOf(some, ({ failures, overdue = 0, slow = overdue }) => slow + failureCountOf(failures)) /
    Math.max(
      1,
      sumOf(some, ({ n }) => n),
    );
  return (
    shareOf(calls.filter(({ from }) => !services.includes(from.service))) < MINOR_SHARE * Math.min(1, shareOf(failing))
  );
}

/** Calls still end, and no more are overdue than wait at the pool. */
export const isAnswered = ({ n, old, overdue = 0, queued = 0 }: Calls): boolean =>
  n > 0 && overdue <= (old ? 0 : queued);

export interface TargetState {
  /** Other services, or most members, get their answers, so the target as a whole is not to blame. */
  readonly isPartial: boolean;
  /** The calls wait, and get no error. */
  readonly isWaiting: boolean;
  /** They wait, but still end. */
  readonly isSlow: boolean;
}

export function stateOf(target: Target): TargetState {
  const { failing } = target;
  const calls = witnessesOf(target.calls, failing);
  const worst = errorOf(failing);
  const well = calls.filter(({ n, old, overdue, slow, failures }) => n > 0 && !old && !overdue && !slow && !failures);
  const isShared = servicesOf(failing).length > 1;
  return {
    isPartial:
      (!isShared && wellServicesOf(target).length > 0 && isRestWell(calls, failing)) || well.length > calls.length / 2,
    isWaiting: worst === undefined || worst.code === 'pool-timeout',
    isSlow: worst === undefined && failing.every(isAnswered),
  };
}
