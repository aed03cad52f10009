/** What one attempt to pass a request to a member needs, and how it can end. */
import type { Duplex } from 'node:stream';
import type { Transfer } from '@muster/routing';
import type { Shortage } from './gate.js';
import type { RequestContext } from './request-context.js';

export interface AttemptInput {
  readonly context: RequestContext;
  readonly streamAfterMs: number;
  readonly queueTimeoutMs: number;
  /** The longest pause between two server-sent events, or within a gRPC call. */
  readonly eventPauseMsMax: number;
  readonly httpUrl: string;
  readonly member: { readonly nodeId: string; readonly tier: string };
  /**
   * Called when an answer begins, with the time at which the request went out on its connection. False drops the
   * answer, because another member is tried.
   */
  readonly onHead: (statusCode: number, sentAtMs: number) => boolean;
}

export interface Attempt extends Transfer {
  readonly result: Promise<AttemptResult>;
  /** True until response headers arrive or the attempt ends. */
  readonly isWaiting: boolean;
  /** The request had begun to go out on a connection. */
  readonly wasSent: boolean;
  /** Ends an attempt that is waiting. */
  callOff(reason: { readonly isFault: boolean; readonly fault: string }): void;
}

export type AttemptResult =
  /** The response headers were forwarded. `isWhole` is false if the member broke off in the body. */
  | { readonly kind: 'answered'; readonly statusCode: number; readonly isWhole: boolean }
  /** The member switched protocols. The client has no response yet. */
  | { readonly kind: 'upgraded'; readonly rawHeaders: readonly string[]; readonly stream: Duplex }
  /** The answer was dropped for its status. The client has no response yet. */
  | { readonly kind: 'dropped'; readonly statusCode: number; readonly fault: string }
  | { readonly kind: 'client-gone' }
  /** The gateway lacks something of its own, which is no fault of the member. The client has no response yet. */
  | { readonly kind: 'no-room'; readonly shortage: Shortage }
  /** The body exceeds the route's limit. The client has no response yet. */
  | { readonly kind: 'body-too-large' }
  | {
      readonly kind: 'failed';
      readonly wasSent: boolean;
      readonly isTimeout: boolean;
      /** The error's code, such as `ECONNREFUSED`; empty if it has none. */
      readonly code: string;
      readonly fault: string;
    }
  /** The gateway cancelled the attempt. `isFault`: because of its own observations of the member. */
  | { readonly kind: 'called-off'; readonly wasSent: boolean; readonly isFault: boolean; readonly fault: string };
