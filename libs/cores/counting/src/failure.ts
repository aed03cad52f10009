/**
 * Declares failures and errors as the core takes them. The core never looks into an error, because errors differ by
 * language and may hold users' data. It asks an `ErrorReader`, which the shell provides.
 */
import type { CallStep, FailureClass, Failures, HandledError } from '@muster/contracts';

/** A failure of a request, message, job or call. `failuresSchema` in the contracts explains the fields. */
export interface Failure {
  readonly class: FailureClass;
  readonly code: string;
  /** The value that was thrown, in the form that the `ErrorReader` understands. */
  readonly error?: unknown;
  readonly step?: CallStep | undefined;
  readonly via?: string | undefined;
  readonly topic?: string | undefined;
  readonly isRefusal?: boolean;
  readonly sentBy?: string | undefined;
}

/** An error that the application has caught before its work failed. `handledErrorSchema` explains the fields. */
export interface Handled {
  readonly source: 'log' | 'call' | 'cause';
  readonly error: unknown;
  readonly isByTime?: boolean;
}

/** An error that work has met on its way, whether or not the work then fails. `countedErrorSchema` explains the fields. */
export interface MetError {
  readonly source: 'call' | 'file' | 'thrown' | 'log';
  readonly error: unknown;
  readonly via?: string;
  readonly operation?: string | undefined;
  readonly isWrite?: boolean;
  readonly isCallFailure?: boolean;
  /** True if the error was logged below the level `error`. */
  readonly isWarning?: boolean;
}

/** Turns errors into the texts that may leave the process. Every text that it returns must be free of users' data. */
export interface ErrorReader {
  /** False if only the classes of errors may leave the process, and no messages. */
  readonly hasMessages: boolean;
  /** Returns the name of the error's class. */
  readClass(error: unknown): string;
  /** Returns the code and text of a failure. For a failure of work, it also returns the place of the error. */
  describeFailure(failure: Failure, of: 'work' | 'call'): Pick<Failures, 'code' | 'error' | 'at'>;
  describeHandled(handled: Handled): HandledError;
  /** Returns the name and code by which errors that fail no work are told apart. */
  identify(error: unknown): { readonly name: string; readonly code?: string };
  /** Returns the message of the error without its class, or an empty string if no word of it may leave the process. */
  readMessage(error: unknown): string;
  /** Returns the place in the application's source at which the error was thrown. */
  findPlace(error: unknown): string | undefined;
  isDuplicateKey(error: unknown): boolean;
  /** Lists the error and the errors that it wraps. */
  listCauses(error: unknown): readonly unknown[];
}

/** True if the calling program is at fault for a failed call, and the server is not. */
export const isCallersFault = ({ class: name }: Failure): boolean =>
  name === 'local' || name === 'pool' || name === 'schema' || name === 'starved';
