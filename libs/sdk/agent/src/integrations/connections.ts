/** What all drivers share about connections that have ended. */
import { CallTable } from '../observe/call-table.js';
import type { CallRule } from '../observe/call.js';
import { type Failure, failureOf } from '../observe/failure.js';
import { noteOrigin } from '../observe/origins.js';

/** For a call on a client that the program has closed. */
export const AFTER_CLOSE: CallRule = { failureOf: (error) => failureOf(error, 'local') };

/** An idle connection that is lost fails no call, but its error ends a process that does not listen for it. */
export function noteLoss(scheme: string, address: string, failure: Failure): void {
  const target = CallTable.current?.target(scheme, address);
  if (target !== undefined) noteOrigin(failure.error, { target, failure }, performance.now());
}
