/** What the coordinators agree on. */
import type { LeasesCommand, SavedLeases } from '@muster/leases';
import type { Command, MembershipSnapshot } from '@muster/membership';
import type { StoredProblemEdit } from '@muster/upgrade';

/** What a backup holds. */
export interface SavedAgreement extends MembershipSnapshot {
  /** Absent until a lease is asked for. */
  readonly leases?: SavedLeases;
}

/** Replaces the whole agreed state with a saved one. */
export interface RestoreCommand {
  readonly kind: 'restore';
  readonly term: number;
  readonly atUnixMs: number;
  readonly state: SavedAgreement;
}

/** Edits the problem state. */
export interface ProblemsCommand {
  readonly kind: 'problems';
  readonly term: number;
  readonly edits: readonly StoredProblemEdit[];
}

export type AgreedCommand = Command | RestoreCommand | ProblemsCommand | LeasesCommand;
