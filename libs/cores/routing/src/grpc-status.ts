/** Gives each status of gRPC the HTTP status of the same meaning, so that one router judges both kinds of answers. */

/** The place of a name is its number in the protocol. Only a status of 500 or more is a failure of the member. */
const HTTP_STATUSES = {
  OK: 200,
  CANCELLED: 499,
  UNKNOWN: 500,
  INVALID_ARGUMENT: 400,
  DEADLINE_EXCEEDED: 504,
  NOT_FOUND: 404,
  ALREADY_EXISTS: 409,
  PERMISSION_DENIED: 403,
  RESOURCE_EXHAUSTED: 429,
  FAILED_PRECONDITION: 400,
  ABORTED: 409,
  OUT_OF_RANGE: 400,
  UNIMPLEMENTED: 404,
  INTERNAL: 500,
  UNAVAILABLE: 503,
  DATA_LOSS: 500,
  UNAUTHENTICATED: 401,
} as const;
const BY_NUMBER: readonly number[] = Object.values(HTTP_STATUSES);

/** gRPC reads a number that it does not know as UNKNOWN. */
export const httpStatusOfGrpc = (status: number): number => BY_NUMBER[status] ?? HTTP_STATUSES.UNKNOWN;
