/**
 * This file defines the one measure of harm. A series is one route, handler or topic of a service, or all its requests
 * together. The good work that is missing from a series is its loss, whatever has happened in place of that work.
 */

export interface Loss {
  /** This is the time since the onset of the loss. The counts below cover that time. */
  readonly sinceMs: number;
  /** Counts the work that has ended well. */
  readonly good: number;
  /** This much work would usually have ended well. */
  readonly expected: number;
  /** This share of the good work is being lost at present. */
  readonly share: number;
  /** True once the loss has lasted long enough for a problem. Before that, it only helps to explain other symptoms. */
  readonly isLasting: boolean;
}

/** A rejection is a loss in which redirects, refusals or error replies have replaced the good work. */
export interface Rejection extends Loss {
  /** Counts the redirects, refusals and error replies beyond their usual number. */
  readonly rejected: number;
  /** True if the agent counts those answers under no route or under another route, not under this one. */
  readonly isStray: boolean;
  readonly isRedirect: boolean;
  /** True if the figures could also come from additional requests, together with a dip in the traffic. */
  readonly isDoubtful: boolean;
}
