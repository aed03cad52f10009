/**
 * Finds the call on which a request, message or job has failed. The first of these that applies is blamed:
 *
 * 1. the call whose error the work has thrown;
 * 2. the call for which the work has waited most of its time, if the work has timed out;
 * 3. a call that has failed meanwhile, unless such work is known to succeed without that target;
 * 4. a server that has stopped answering, if the work may have timed out.
 */
import type { CountedTarget } from '../calls/counted-target.js';
import { type Failure, type Handled, isCallersFault } from '../failure.js';
import type { CountedWork } from './counted-work.js';
import type { Use } from './use.js';

/** An origin is a failed call, seen as the reason for a failure of work. */
export interface Origin {
  readonly target: CountedTarget;
  readonly failure: Failure;
}

/** Holds the evidence about a failure that only the shell can have. Every field is optional. */
export interface Evidence {
  /** The call whose error the work has thrown, wrapped or quoted. */
  readonly thrown?: Origin | undefined;
  /** True if the work's error is the very error of a call, or wraps it. */
  readonly hasErrorOfCall?: boolean;
  /** True if the process has stalled for so much of the work's time that even a quick answer could have been missed. */
  readonly isStarved?: boolean;
  /** Counts a timeout against a server that has stopped answering calls which the shell cannot see, and returns it. */
  readonly blameSilentServer?: () => Origin | undefined;
  /** Returns an error that the work has caught before it failed. It is only called if no call is blamed. */
  readonly findHandled?: () => Handled | undefined;
}

/** Work that fails sooner than this cannot have run into a time limit. It has merely not awaited its call. */
const TIME_LIMIT_MS_MIN = 500;

/** `isOptional` says whether such work has lately succeeded although its call to the target failed. */
export function findOrigin(
  work: CountedWork,
  failure: Failure,
  evidence: Evidence,
  isOptional: (target: CountedTarget) => boolean,
  nowMs: number,
): Origin | undefined {
  if (evidence.thrown !== undefined || failure.class === 'disk') return evidence.thrown;
  // A time limit that the program sets itself may throw an error of any class.
  const hasLasted = nowMs - work.startedMs >= TIME_LIMIT_MS_MIN;
  const awaited = findMostAwaited(work, nowMs);
  const hasGivenUp = failure.class !== 'bug' && awaited?.isPending === true && hasLasted;
  if (awaited !== undefined && (failure.class === 'timeout' || hasGivenUp)) {
    const target = findTargetBehind(awaited, work);
    return { target, failure: { ...failure, class: classifyWait(target, evidence, nowMs) } };
  }
  const mayHaveTimedOut = failure.class === 'timeout' || (failure.class === 'other' && hasLasted);
  return findFailedCall(work, failure, isOptional) ?? (mayHaveTimedOut ? evidence.blameSilentServer?.() : undefined);
}

/** Returns the target for which the work has waited more than half of its time. */
export function findAwaitedTarget(work: CountedWork, nowMs: number): CountedTarget | undefined {
  const awaited = findMostAwaited(work, nowMs);
  return awaited && findTargetBehind(awaited, work);
}

/** Returns the failure of work with the class and the target of the call that is blamed. */
export function linkFailure(failure: Failure, { target, failure: ofCall }: Origin, evidence: Evidence): Failure {
  if (target.isIgnored) return { ...failure, class: ofCall.class };
  // The call's error is shown if the work has none, or if the work's error hides a fault of the program itself.
  const isCallsErrorHidden = failure.error === undefined || (isCallersFault(ofCall) && !evidence.hasErrorOfCall);
  const error = (isCallsErrorHidden && ofCall.error) || failure.error;
  return { ...failure, class: ofCall.class, via: target.url, error };
}

function findMostAwaited({ uses, startedMs }: CountedWork, nowMs: number): Use | undefined {
  let most: Use | undefined;
  for (const use of uses) if (most === undefined || use.waitedMs(nowMs) > most.waitedMs(nowMs)) most = use;
  return most !== undefined && most.waitedMs(nowMs) > (nowMs - startedMs) / 2 ? most : undefined;
}

/** A wait for a reply counts against the broker instead of the receiver, if the broker has been in trouble. */
const findTargetBehind = ({ target }: Use, { startedMs }: CountedWork): CountedTarget =>
  target.troubledBroker?.(startedMs) ?? target;

function classifyWait(target: CountedTarget, { isStarved }: Evidence, nowMs: number): Failure['class'] {
  if (isStarved) return 'starved';
  return target.isPoolExhausted(nowMs) ? 'pool' : 'timeout';
}

function findFailedCall(
  { uses }: CountedWork,
  failure: Failure,
  isOptional: (target: CountedTarget) => boolean,
): Origin | undefined {
  const canExplain = (use: Use): boolean => failure.class !== 'bug' || use.endedWithBadStatus;
  const failed = uses.findLast((use) => use.failure && !isOptional(use.target) && canExplain(use));
  return failed?.failure && { target: failed.target, failure: failed.failure };
}
