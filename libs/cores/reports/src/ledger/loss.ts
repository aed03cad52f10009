/**
 * This file defines the one measure of harm. A series is one route, handler, job or topic of a service, or all its
 * requests together. The good work that is missing from a series is its loss, whatever has happened in its place.
 */

/** Says what has happened in place of good work. */
export type Form =
  /** The work ends in an error, or hangs. */
  | 'failed'
  /** The work gets a redirect, a 4xx or an error reply. */
  | 'rejected'
  /** The work ends well, although it has met a new error. A write that fails so is lost. */
  | 'caught'
  /** A handler sends its record to another topic after an error, as a dead letter. */
  | 'dead-letters'
  /** A service takes in as much as usual, and no longer sends the records that it used to send for that. */
  | 'dry'
  /** The work of one route or handler no longer arrives, while the rest of its service is used. */
  | 'unused'
  /** No request reaches the service any more. */
  | 'absent';

export interface Loss {
  /** This is the time since the onset of the loss. The counts below cover that time. */
  readonly sinceMs: number;
  /** Counts the work that has ended well. */
  readonly good: number;
  /** Counts the work that is lost beyond its usual number. */
  readonly lost: number;
  /** This share of the good work is being lost at present. */
  readonly share: number;
  /** True once the loss has met a row of the table. Before that, it only helps to explain other symptoms. */
  readonly isLasting: boolean;
  /** True from the time at which the loss has met the row `hurt`, for as long as it stays about as large. */
  readonly isWidespread?: boolean;
  /** True if the figures could also come from chance, or from additional requests. */
  readonly isDoubtful?: boolean;
  /** It is undefined if members cannot tell who loses. */
  readonly clients?: Clients | undefined;
  readonly toll?: Toll | undefined;
}

/** Counts one loss from its onset to its last lost work. The object is kept up to date until that loss is over. */
export interface Toll {
  lost: number;
  /** Counts all work of that time. */
  count: number;
  ms: number;
  /** This is the time since the last lost work. */
  agoMs: number;
}

export interface Clients {
  /** About this many clients have lost work since the onset. */
  readonly hurt: number;
  /**
   * Counts those of them that the usual errors do not explain. It is undefined unless the series has several times as
   * many clients, because a few addresses may be those of proxies, behind which everybody is hurt.
   */
  readonly ofMany: number | undefined;
}
