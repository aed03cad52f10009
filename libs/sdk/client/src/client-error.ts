/** Errors of calls without an answer. The codes match those of gateways (`docs/reference/errors.md`). */
export type ClientErrorCode =
  /** No view of the cluster has arrived yet. */
  | 'VIEW_UNKNOWN'
  /** No instance takes requests, or none that was tried could be reached: the request was not acted on. */
  | 'NO_MEMBER'
  /** The instance broke off before it answered: it may have acted on the request. */
  | 'MEMBER_FAILED'
  /** It did not answer in time: it may have acted on the request. */
  | 'MEMBER_TIMEOUT'
  | 'CLIENT_CLOSED';

export class ClientError extends Error {
  override readonly name = 'ClientError';

  constructor(
    readonly code: ClientErrorCode,
    message: string,
    options?: ErrorOptions,
  ) {
    super(message, options);
  }
}
