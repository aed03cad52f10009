/** What a caller tells the router, and what it gets back. */
import type { Affinity } from './affinity.js';
import type { Tier } from './candidate.js';
import type { Finding } from './member-results.js';

export interface ChooseRequest {
  readonly nowMs: number;
  /** Zone of the caller; null: no preference. */
  readonly zone: string | null;
  /** Members that this request has been tried on. */
  readonly tried: ReadonlySet<string>;
  /** The view is so old that members it calls DOWN may have come back. */
  readonly isViewStale: boolean;
  /** The connection is long-lived, like a WebSocket. Such connections are spread evenly. */
  readonly isLasting?: boolean;
  /** The request has failed once, so it is not used as a test request. */
  readonly isRetry?: boolean;
  /** Keeps a caller at one member, whatever its load and zone, as long as it is in the best tier. */
  readonly affinity?: Affinity | null;
  /** Names the requests that the same members should serve alike. Default: all requests of the service. */
  readonly route?: string | undefined;
}

/** A request to one boot of a member. */
export interface RequestTo {
  readonly nodeId: string;
  readonly incarnation: number;
  readonly nowMs: number;
}

/** What is known of a request beside its outcome. */
export interface RequestResult extends RequestTo {
  /** The response status. Default 200. */
  readonly status?: number | undefined;
  /** The key of its affinity, if it had one. */
  readonly caller?: string | undefined;
  /** Another member has had this request before. Default false. */
  readonly isResent?: boolean | undefined;
  /** As in its `ChooseRequest`. */
  readonly route?: string | undefined;
}

export type Choice =
  | { readonly kind: 'member'; readonly nodeId: string; readonly incarnation: number; readonly tier: Tier }
  /** `tried`: members that were left out because this request has been tried on them. */
  | { readonly kind: 'nobody'; readonly known: number; readonly tried: number };

/** The routing state of one member at this caller. */
export interface RoutingState {
  readonly nodeId: string;
  readonly incarnation: number;
  /** Null: the member never gets requests. */
  readonly tier: Tier | null;
  /** Its share in comparison to others of its tier. 0..1. */
  readonly weight: number;
  /** Requests under way. Count. */
  readonly inflight: number;
  /** Connections that stay open for long. Count. */
  readonly lasting: number;
  /** Recent latency, after decay. Milliseconds. */
  readonly latencyMs: number;
  readonly isStalled: boolean;
  /** What its results show; null if nothing. */
  readonly trouble: Finding['why'] | null;
  /** Half-open: the member gets single test requests to show that it has recovered. */
  readonly isHalfOpen: boolean;
  /** The member gets fewer requests, because it answers 429 more often than its peers. */
  readonly isThrottling: boolean;
}
