/** What the class of a failure says about whose fault it is. */
import type { FailureClass, Failures } from '@muster/contracts';
import { classOf } from '@muster/reports';

const OF_SERVERS: readonly FailureClass[] = ['connect', 'timeout', 'auth', 'overload', 'remote'];
const OF_CALLERS: readonly FailureClass[] = ['schema', 'local', 'disk', 'starved'];

export const hasWaited = (failure: Failures): boolean => classOf(failure) === 'timeout' || failure.class === 'pool';
/** Whether the failure is of the kind that an outgoing call has. */
export const isPassedOn = (failure: Failures): boolean => OF_SERVERS.includes(classOf(failure));
/** An error that JavaScript raises for a mistake in the program. */
export const isBug = (failure: Failures): boolean => classOf(failure) === 'bug';
export const isOfConnection = (failure: Failures | undefined): boolean =>
  failure !== undefined && ['connect', 'timeout'].includes(classOf(failure));
/** The agent has seen that no server is to blame. */
export const isOwnFault = (failure: Failures): boolean =>
  OF_CALLERS.includes(classOf(failure)) || (isBug(failure) && failure.via === '');

/** What to do in the service, where the class tells. */
export const ownAdviceOf = (known: FailureClass, name: string): string | undefined =>
  new Map<FailureClass, string>([
    [
      'schema',
      `The database lacks a table or column that ${name} expects. Run the missing migration, or undo the last one.`,
    ],
    [
      'pool',
      `Look for connections that ${name} never releases, or holds for long. If there are none, enlarge its pool.`,
    ],
    ['local', `Look for a client that ${name} has closed or misuses, and at its limit of open files.`],
    [
      'starved',
      `The event loop of ${name} stands still while answers wait. Look for a CPU limit, a busy host or long computations.`,
    ],
    ['disk', `The disk of ${name} is full. Free some space, or enlarge the volume.`],
  ]).get(known);

export const hangAdviceOf = (name: string): string =>
  `Look for a lock, a queue or a promise that never settles in ${name}, and for a call that its agent cannot see.`;
