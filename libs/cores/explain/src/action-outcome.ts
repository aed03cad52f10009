/** Tells a refused action from one of unknown outcome, for the page and the command line. */

/**
 * True unless the answer proves that nothing was done. `statusCode` 0 stands for no answer, and an empty `code` for an
 * answer that is not Muster's, such as a proxy's 504.
 */
export const mayHaveBeenDone = ({
  statusCode,
  code,
}: {
  readonly statusCode: number;
  readonly code: string;
}): boolean =>
  statusCode === 0 ||
  (statusCode >= 500 && (statusCode !== 503 || ['', 'NOT_COMMITTED', 'BACKEND_DOWN'].includes(code)));
