/** Leases as the coordinators agree on them, and the command that changes them. */
import type { LeaseEnd, LeaseStep, LeaseUse, MemberRecord } from '@muster/contracts';

/** The state version from which the agreed state has leases. */
export const LEASES_FROM = 4;
/** The state version from which it has lifelines, the reports of witnesses, and fenced leases. */
export const WITNESSES_FROM = 7;

export interface Holding {
  readonly owner: string;
  readonly requestId: string;
  readonly nodeId: string;
  /** Null if the holder is no member. */
  readonly incarnation: number | null;
  readonly token: number;
  readonly state: 'held' | 'released' | 'crashed';
  readonly sinceUnixMs: number;
  /** Index of the entry that last set `ttlMs`. Each coordinator counts from the moment at which it applied that entry. */
  readonly renewal: number;
  readonly ttlMs: number;
  readonly afterCrashMs: number | null;
  /** The holder checks the token wherever it writes. */
  readonly isFenced?: true;
  /** That of the process which sent the last renewal. Absent if no crash frees the lease. */
  readonly lifeline?: string;
  /** A witness has seen that process end. */
  readonly isWitnessed?: true;
}

export interface Loss extends Pick<Holding, 'requestId' | 'nodeId' | 'token' | 'sinceUnixMs'> {
  readonly cause: LeaseEnd;
  readonly endedAtUnixMs: number;
}

export interface LeaseKey {
  readonly service: string;
  readonly name: string;
}

export interface Lease extends LeaseKey {
  readonly use: LeaseUse;
  readonly holding: Holding | null;
  readonly last: Loss | null;
}

/** The name of a service has no slash. */
export const keyOf = ({ service, name }: LeaseKey): string => `${service}/${name}`;

/** No lease is granted during a pause, because those of an earlier group of coordinators may still be held. */
export interface Pause {
  readonly index: number;
  readonly cause: 'restored' | 'recovered' | 'refounded';
}

/**
 * A fenced holder has lost its lease without proof of its exit, and may still be at work. For `forMs`, only callers
 * that check the token get the lease, because nothing would keep the two apart otherwise.
 */
export interface Fence extends LeaseKey, Pick<Holding, 'nodeId' | 'token'> {
  readonly forMs: number;
}

type Caller = Pick<Holding, 'nodeId' | 'incarnation' | 'lifeline'> & Pick<LeaseKey, 'service'>;
export type HolderStep = LeaseStep & Caller;
export type WitnessStep = Extract<HolderStep, { kind: 'witness' }>;
/** A step of a caller that has the lease or wants it. */
export type OwnerStep = Exclude<HolderStep, WitnessStep>;

/** A step about a holding names the renewal that the leader saw, and does nothing after a later one. */
export type LeaderStep =
  | { readonly kind: 'expire'; readonly token: number; readonly renewal: number; readonly fenceMs?: number }
  | { readonly kind: 'unfence'; readonly token: number }
  /** Records what is left of a long time to live, so that a restart of the coordinators does not begin it anew. */
  | { readonly kind: 'shorten'; readonly token: number; readonly renewal: number; readonly ttlMs: number }
  | { readonly kind: 'pause' }
  | { readonly kind: 'resume'; readonly index: number };

export interface LeaseLimits {
  readonly perServiceMax: number;
  readonly totalMax: number;
}

export interface LeasesCommand {
  readonly kind: 'leases';
  readonly term: number;
  /** For tokens and for people. No lease ends by this clock. */
  readonly atUnixMs: number;
  /** The group of coordinators in which it was proposed. */
  readonly group: string;
  readonly limits: LeaseLimits;
  /** The leader's own steps, which are applied first. */
  readonly own: readonly LeaderStep[];
  readonly steps: readonly HolderStep[];
}

/** Where a command stands in the log. */
export interface LogPosition {
  readonly index: number;
  readonly term: number;
}

/** The command was proposed in an earlier term than that of its entry, so what its leader knew may be old. */
export interface StaleTerm {
  readonly kind: 'stale-term';
  readonly seen: number;
  readonly current: number;
}

/** What leases read of a change of the membership. Only a transition to DOWN has a `failure`. */
export interface MembershipChange {
  readonly kind: string;
  readonly member?: Pick<MemberRecord, 'nodeId' | 'incarnation'>;
  readonly failure?: string | null;
}

/** What a backup keeps. It has no holders, which would be out of date. */
export interface SavedLeases {
  readonly group: string | null;
  readonly lastToken: number;
}

export interface LeasesSnapshot extends SavedLeases {
  readonly pause: Pause | null;
  /** Absent while there is none. */
  readonly fences?: readonly Fence[];
  /** The free leases of each service are in the order in which they became free. */
  readonly leases: readonly Lease[];
}

/** A holding began, was renewed, changed its state, or ended. */
export interface LeaseChange {
  readonly before: Holding | null;
  readonly lease: Lease;
}
