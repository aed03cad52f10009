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
/** The agent has seen that no server is to blame. */
export const isOwnFault = (failure: Failures): boolean =>
  OF_CALLERS.includes(classOf(failure)) || (isBug(failure) && failure.via === '');
/** It lies in the code, the schema or the disk. No load and no other failure brings it about. */
export const isDefect = (failure: Failures): boolean => ['bug', 'schema', 'disk'].includes(classOf(failure));
/** The other side has answered, with an error. */
export const isErrorStatus = (failure: Failures | undefined): boolean => /^5\d\d$/.test(failure?.code ?? '');
/** A proxy says that what is behind it gives no answer. */
export const isGatewayStatus = (failure: Failures | undefined): boolean => /^50[234]$/.test(failure?.code ?? '');

/** Where it arose. One catch block answers for many errors, so the one that it has caught counts too. */
export const placeOf = ({ at, handled }: Partial<Failures> = {}): string | undefined =>
  handled === undefined || handled.isByTime ? at : [at, handled.at ?? handled.source].join();
