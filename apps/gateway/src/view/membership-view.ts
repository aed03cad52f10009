/**
 * The port through which the gateway reads the membership, from coordinators or a shared backend as configured.
 * `testing/membership-view-contract.ts` tests every implementation against this contract.
 */
import type { Brake, ClusterStatus, MemberStatusView, WatchMessage } from '@muster/contracts';

/** Receives all members and all brakes at each change. */
export type ViewListener = (members: readonly MemberStatusView[], brakes: readonly Brake[]) => void;

export const MEMBERSHIP_VIEW = Symbol('MEMBERSHIP_VIEW');

export interface MembershipView {
  /** Starts following the membership, without waiting for a view. */
  start(): Promise<void>;
  close(): Promise<void>;
  /** Called at each change, and once now. */
  subscribe(listener: ViewListener): void;
  /** Called with each message, after the view has applied it. */
  listen(listener: (message: WatchMessage) => void): void;
  /**
   * Null while there is no view. While the source cannot confirm it, `hasQuorum` is false and `ageMs` grows. Members
   * then stay unchanged, unless gossip updates them.
   */
  status(): ClusterStatus | null;
  member(nodeId: string): MemberStatusView | null;
  /** Time since the view was last confirmed; infinite while there is none. Milliseconds. */
  ageMs(): number;
  /** Ready with a view of any age: taking the gateway out of service would not refresh it. */
  readiness(): { readonly ok: boolean; readonly detail: string };
}
