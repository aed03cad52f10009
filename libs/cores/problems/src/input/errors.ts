/** Decides from the class and the code of a failure who can be at fault, and whether two failures are the same bug. */
import type { FailureClass, Failures, HandledError } from '@muster/contracts';
import { classifyFailure } from '@muster/reports';
import { readErrorClass } from './prose.js';

const SERVER_CLASSES: readonly FailureClass[] = ['connect', 'timeout', 'auth', 'overload', 'remote'];
const CALLER_CLASSES: readonly FailureClass[] = ['schema', 'local', 'disk', 'starved'];
const DEFECT_CLASSES: readonly FailureClass[] = ['bug', 'schema', 'disk'];

/** True if the failure came after a wait, either for an answer or for a connection of a pool. */
export const hasWaited = (failure: Failures): boolean =>
  classifyFailure(failure) === 'timeout' || failure.class === 'pool';

/** True if the failure has a class that outgoing calls produce, such as a refused connection or a timeout. */
export const isPassedOn = (failure: Failures): boolean => SERVER_CLASSES.includes(classifyFailure(failure));

/** True if the failure is an error that JavaScript raises for a programming mistake, such as a `TypeError`. */
export const isBug = (failure: Failures): boolean => classifyFailure(failure) === 'bug';

/** True if the agent has observed that the failure lies in the process itself, so that no server is to blame. */
export function isOwnFault(failure: Failures): boolean {
  const isBugOutsideCalls = isBug(failure) && failure.via === '';
  return CALLER_CLASSES.includes(classifyFailure(failure)) || isBugOutsideCalls;
}

/**
 * True if the failure lies in the code, the database schema or the disk. Neither load nor an outage causes a defect.
 */
export const isDefect = (failure: Failures): boolean => DEFECT_CLASSES.includes(classifyFailure(failure));

/** True if the failure is an HTTP 5xx status, which shows that the called side did answer. */
export const isErrorStatus = (failure: Failures | undefined): boolean => /^5\d\d$/.test(failure?.code ?? '');

/** True for HTTP 502 and 504, which a server sends only about another server behind it. */
export const isBadGateway = (failure: Failures | undefined): boolean => /^50[24]$/.test(failure?.code ?? '');

/** True for HTTP 502, 503 and 504, with which a proxy reports that the server behind the proxy gives no answer. */
export const isGatewayStatus = (failure: Failures | undefined): boolean => /^50[234]$/.test(failure?.code ?? '');

/**
 * Returns the place in the code where a failure arose. If the code caught another error first, the place of the caught
 * error is included, because one catch block handles many different errors.
 */
export function findErrorPlace({ at, handled }: Partial<Failures> = {}): string | undefined {
  if (handled === undefined || handled.isByTime) return at;
  return [at, handled.at ?? handled.source].join();
}

const LINE_AND_COLUMN = /(?::\d+){1,2}(?=[),]|$)/g;
/** Matches the hexadecimal content hash that a bundler puts into a file name, as in `main.3f2a1b9c.js`. */
const HEX_HASH = /[.-][\da-f]{8,}(?=(?:\.chunk|\.bundle)?\.[cm]?js\b)/;
/** Matches the eight-character content hash that a bundler puts into a file name, as in `chunk-Bx3K_a9f.mjs`. */
const SHORT_HASH = /[.-](?=[\w-]{0,7}\d|(?:[a-z_-]*[A-Z]){2})[\w-]{8}(?=\.[cm]?js\b)/;
/** Matches a stack frame whose function name has one or two characters. A minifier changes such names in each build. */
const MINIFIED_FRAME = /^(?:[\w$]+\.)?[\w$]{1,2} \((.+\.[cm]?js)\)$/;

/**
 * Removes line numbers, hashes and minified names from a stack frame, because those parts change from build to build.
 */
const stripFrame = (frame = ''): string =>
  frame.replaceAll(LINE_AND_COLUMN, '').replace(HEX_HASH, '').replace(SHORT_HASH, '').replace(MINIFIED_FRAME, '$1');

/**
 * Returns an id that tells an error from other errors of its route. The id stays the same if a
 * release only moves lines.
 */
export function identifyBug(failure: Failures): string {
  const { handled } = failure;
  const failureClass = classifyFailure(failure);
  // The name of the error, such as `TypeError`, is part of the id only if the program itself is at fault. One outage of
  // a server raises errors with many different names.
  const isProgramError = failureClass === 'bug' || failureClass === 'other';
  const describe = (thrown: Failures | HandledError, frame: string | undefined): string[] => [
    stripFrame(frame),
    isProgramError ? readErrorClass(thrown) : '',
  ];
  const caught = handled === undefined || handled.isByTime ? [] : describe(handled, handled.at ?? handled.source);
  return [failureClass, ...describe(failure, failure.at), ...caught].join();
}
