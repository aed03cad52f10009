/**
 * The port through which the gateway reads who is there. Who supplies it is a matter of configuration: coordinators, or
 * a shared backend. One suite (`testing/membership-view-contract.ts`) holds all of them to what is said here.
 */
import type { Brake, ClusterStatus, MemberStatusView, WatchMessage } from '@muster/contracts';

/** Told all members and all brakes at each change. */
export type ViewListener = (members: readonly MemberStatusView[], brakes: readonly Brake[]) => void;

export const MEMBERSHIP_VIEW = Symbol('MEMBERSHIP_VIEW');

export interface MembershipView {
  /** Begins to learn; waits for nobody. */
  start(): Promise<void>;
  close(): Promise<void>;
  /** Called at each change, and once now. */
  subscribe(listener: ViewListener): void;
  /** Called with each piece of news, after the view has taken it. */
  listen(listener: (message: WatchMessage) => void): void;
  /**
   * Null while nothing is known. `hasQuorum` is false, and `ageMs` grows, while nobody can vouch for it; members stay as
   * they were, unless gossip knows better.
   */
  status(): ClusterStatus | null;
  member(nodeId: string): MemberStatusView | null;
  /** Time since the view was surely right; infinite while nothing is known. Milliseconds. */
  ageMs(): number;
  /** Ready with any view, however old: taking the gateway away would not make it younger. */
  readiness(): { readonly ok: boolean; readonly detail: string };
}
