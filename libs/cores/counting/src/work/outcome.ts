/** States how a request, message or job has ended. There is no default, because a success needs a sign. */
import type { Failure } from '../failure.js';
import type { Evidence } from './blame.js';

export type WorkOutcome =
  /** The final outcome was seen, and is no fault of the server. A `status` of 3xx or 4xx marks a redirect or refusal. */
  | { readonly is: 'succeeded'; readonly status?: number | undefined }
  | { readonly is: 'failed'; readonly failure: Failure; readonly evidence?: Evidence }
  /** The work has ended, but its final outcome was not seen. It proves neither a loss nor a recovery. */
  | { readonly is: 'unknown' };

export const SUCCEEDED: WorkOutcome = { is: 'succeeded' };
export const UNKNOWN: WorkOutcome = { is: 'unknown' };
