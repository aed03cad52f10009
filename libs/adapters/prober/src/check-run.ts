/** Declares what each protocol gets for one run of a check. */
import type { LookupFunction, Socket } from 'node:net';
import type { Check, CheckOutcome } from '@muster/contracts';

export type CheckTarget = Pick<Check, 'timeoutMs'> &
  Partial<Pick<Check, 'method' | 'headers' | 'verifyTls'>> & { readonly url: string };

/** One run, as a protocol sees it. */
export interface Run {
  readonly url: URL;
  readonly target: CheckTarget;
  readonly lookup: LookupFunction;
  /** To be called with the connection, which is closed at the end of the run. */
  readonly use: (socket: Socket) => void;
  readonly end: (outcome: CheckOutcome) => void;
  readonly fail: (error: NodeJS.ErrnoException) => void;
}
