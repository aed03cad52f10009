/** Decides whether an error of a GraphQL field is a failure of the server, or a refusal of the client's request. */
import { errorClassOf } from '@muster/base';
import { type Fields, fieldsOf } from '../hooks/guards.js';
import { causesOf } from '../observe/failure.js';
import { isFault, isUnexpected, refusalWith } from '../observe/faults.js';
import { originOf } from '../observe/origins.js';
import { thrownFailure } from '../observe/tasks.js';
import type { Work } from '../observe/work.js';
import type { Outcome } from './operations.js';

export const SERVER_FAULT = /INTERNAL|UNAVAILABLE|TIMEOUT|DOWNSTREAM|SUBREQUEST/;
/** The executor raises these errors if a resolver's value does not fit the schema. They have no code or class. */
const BAD_VALUE =
  /^(?:(?:\w+|Enum "\w+") cannot represent |Cannot return null |Expected (?:Iterable|value of type|`)|Abstract type |Runtime Object type )/;
/**
 * A database refuses a user with these SQLSTATEs: a violated constraint, a missing privilege, and an error that the
 * application's own SQL raises. APIs that are derived from a database leave their checks to it.
 */
const REFUSING_STATE = /^(?:23\w{3}|42501|P0001|45000|11000)$/;
const STATUS_BY_CODE: Readonly<Record<string, number>> = { UNAUTHENTICATED: 401, FORBIDDEN: 403, NOT_FOUND: 404 };

/** Returns the error that was thrown. An executor wraps it in a `GraphQLError` that adds the field's path. */
function unwrap(error: unknown): unknown {
  const isWrapper = (cause: Fields): boolean => cause.name === 'GraphQLError' && Boolean(cause.originalError);
  return causesOf(error).find((cause) => !isWrapper(cause)) ?? error;
}

/** Reads the HTTP status of an error in the forms of NestJS, `http-errors`, Mercurius, Apollo and Yoga. */
function readStatus({ status, statusCode, extensions }: Fields): number | undefined {
  const { http, status: extended } = fieldsOf(extensions);
  return [status, statusCode, fieldsOf(http).status, extended].find(
    (given): given is number => typeof given === 'number' && given >= 400,
  );
}

const isRefusedByDatabase = (causes: readonly Fields[]): boolean =>
  causes.some(({ code, sqlState }) => REFUSING_STATE.test(String(sqlState ?? code)));

function isAccident(error: unknown, causes: readonly Fields[]): boolean {
  const { message, syscall } = fieldsOf(error);
  const isOfRuntime = syscall !== undefined || errorClassOf(error) === 'AssertionError';
  return isOfRuntime || BAD_VALUE.test(String(message)) || causes.some(isUnexpected);
}

/**
 * Judges the error of a field. Most servers pass a plain `Error` on to the client, and programs use it for "not allowed",
 * so it is a refusal until `PlainErrors` finds the field broken. It is a failure if `masksErrors` says that the server hides it.
 */
export function judgeError(given: unknown, work: Work | undefined, masksErrors: boolean): Outcome {
  const error = unwrap(given);
  const [fields, causes] = [fieldsOf(error), causesOf(error)];
  const code = String(fieldsOf(fields.extensions).code);
  const status = readStatus(fields) ?? STATUS_BY_CODE[code];
  const refusal = SERVER_FAULT.test(code) || originOf(error) ? undefined : refusalWith(status, error);
  const isDeliberate = status !== undefined || isRefusedByDatabase(causes);
  const isMasked = masksErrors && fields.extensions === undefined;
  const isRefused = isDeliberate || !(isMasked || isFault(error, work) || isAccident(error, causes));
  if (refusal === undefined || !isRefused) return { failure: thrownFailure(error) };
  return {
    refusal: {
      ...refusal,
      isPlain: !isDeliberate && fields.extensions === undefined && fields.name !== 'GraphQLError',
    },
  };
}

/** Judges an error that arose before any field ran, such as that of a bad variable, whose parser may throw a `TypeError`. */
export const judgeRequestError = (error: unknown): Outcome =>
  originOf(error) === undefined
    ? { refusal: refusalWith(undefined, error) }
    : { failure: thrownFailure(unwrap(error)) };
