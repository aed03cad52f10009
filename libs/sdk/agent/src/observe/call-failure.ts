/** Works out from the record of a call that has failed why it did, and what that means for its work. */
import { type CountedTarget, type Failure, isCallersFault, POOL_TIMEOUT } from '@muster/counting';
import { wasStarved } from '../runtime/stalls.js';
import { hasChangingMethod, type OpenCall, operationOf, waitsAtProxy } from './open-call.js';
import { noteOrigin, originOf } from './origins.js';
import { hookedErrors } from './process-counter.js';
import { type Obstacle, obstacleOf } from './sockets.js';

/** Returns the failure with what the process knows about it: that the process itself stalled, or the step that failed. */
export function explainFailure(
  call: OpenCall,
  failure: Failure,
  subject: unknown,
  responsiveMs: number,
  nowMs: number,
): Failure {
  const hasWaited = failure.class === 'timeout' || failure.class === 'pool';
  if (hasWaited && wasStarved(nowMs - call.sinceMs, responsiveMs)) return { ...failure, class: 'starved' };
  if (failure.step !== undefined || isCallersFault(failure)) return failure;
  if (hasTimedOutAtPool(call, failure, nowMs)) return { ...failure, class: 'pool', code: POOL_TIMEOUT };
  const obstacle = obstacleOf(subject) ?? findObstacle(call, failure, nowMs);
  if (obstacle?.class === 'local') return { ...failure, ...obstacle };
  const step = call.target.stepOfCall(obstacle?.step, waitsAtProxy(call));
  return step === undefined ? failure : { ...failure, step };
}

/** True if the call has spent most of its time limit waiting for a free socket, while the server was well. */
function hasTimedOutAtPool({ queuedMs, sinceMs, target }: OpenCall, failure: Failure, nowMs: number): boolean {
  const isOwnTimeout = failure.class === 'timeout' && failure.code !== '504';
  return isOwnTimeout && queuedMs > nowMs - sinceMs && target.isServerWell(nowMs);
}

/** Returns what has kept the call from getting a connection, as far as its sockets show. */
function findObstacle(
  { connection, target, rule, sinceMs }: OpenCall,
  failure: Failure,
  nowMs: number,
): Obstacle | undefined {
  if (typeof connection === 'object') return { step: connection.step };
  if (failure.class !== 'connect' && failure.class !== 'timeout') return undefined;
  const sockets = target.sockets();
  const lacksConnection = connection === 'awaited' || rule.kind === 'connect' || !sockets?.hasOpen;
  return lacksConnection ? sockets?.obstacleSince(sinceMs, nowMs) : undefined;
}

/** Links the failure to `subject`, by which it may reach the program, and to the call's work. */
export function linkCall(
  call: OpenCall,
  failure: Failure,
  subject: unknown,
  nowMs: number,
  target: CountedTarget = call.target,
): void {
  const use = target === call.target ? call.use : call.work?.use(target);
  noteOrigin(subject, { target, failure }, nowMs);
  if (use !== undefined) [use.failure, use.hasRecovered] = [failure, false];
}

/** Notes that the work has left this operation undone, unless the program itself is at fault. */
export function noteUnfinished(call: OpenCall, failure: Failure): void {
  if (!isCallersFault(failure)) call.use?.noteFailed(operationOf(call), isAwaitedWrite(call));
}

/** Work that makes other calls meanwhile may not wait for this one, as with a report to a statistics server. */
function isAwaitedWrite(call: OpenCall): boolean {
  if (!call.isWrite && !hasChangingMethod(call)) return false;
  return call.work?.uses.every((use) => use === call.use || !use.isActiveSince(call.sinceMs)) === true;
}

export function countCallError(
  { target, isNamed, name, isWrite, work }: OpenCall,
  error: unknown,
  nowMs: number,
): void {
  const known = originOf(error)?.failure.class;
  const met = {
    source: 'call',
    error,
    via: target.url,
    operation: isNamed ? name : undefined,
    isWrite,
    // A schema error is no failure of the call, because the server did answer and its report shows none.
    isCallFailure: known !== undefined && known !== 'schema',
  } as const;
  hookedErrors()?.addError(met, work?.isOver ? undefined : work, nowMs);
}
