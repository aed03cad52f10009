/** What the class of a failure says about whose fault it is. */
import type { FailureClass, Failures, HandledError } from '@muster/contracts';
import { classOf } from '@muster/reports';
import { readErrorClass } from './prose.js';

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

const LINE_AND_COLUMN = /(?::\d+){1,2}(?=[),]|$)/g;
/** Bundlers put a hash of the content into the name of a file: `main.3f2a1b9c.js`, `chunk-Bx3K_a9f.mjs`. */
const HEX_HASH = /[.-][\da-f]{8,}(?=(?:\.chunk|\.bundle)?\.[cm]?js\b)/;
const SHORT_HASH = /[.-](?=[\w-]{0,7}\d|(?:[a-z_-]*[A-Z]){2})[\w-]{8}(?=\.[cm]?js\b)/;
/** A minifier chooses names of one or two characters anew in each build. */
const MINIFIED_FRAME = /^(?:[\w$]+\.)?[\w$]{1,2} \((.+\.[cm]?js)\)$/;

/** The function and the file of a frame such as `rateOf (tax.ts:41)`, without what changes from build to build. */
const stripFrame = (frame = ''): string =>
  frame.replaceAll(LINE_AND_COLUMN, '').replace(HEX_HASH, '').replace(SHORT_HASH, '').replace(MINIFIED_FRAME, '$1');

/** What tells an error from others on its route, and stays the same when a release only moves lines. */
export function identifyBug(failure: Failures): string {
  const { handled } = failure;
  const failureClass = classOf(failure);
  // The class of the error counts only for errors of the program, because one outage raises errors of many classes.
  const isOfProgram = failureClass === 'bug' || failureClass === 'other';
  const describe = (thrown: Failures | HandledError, frame: string | undefined): string[] => [
    stripFrame(frame),
    isOfProgram ? readErrorClass(thrown) : '',
  ];
  const caught = handled === undefined || handled.isByTime ? [] : describe(handled, handled.at ?? handled.source);
  return [failureClass, ...describe(failure, failure.at), ...caught].join();
}
