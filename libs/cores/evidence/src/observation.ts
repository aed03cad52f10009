/** One observer's view of one node at one moment, and the finding that follows from it. */
import type { Beat, FaultDetail, Reason } from '@muster/contracts';
import type { Stage } from '@muster/failure-detector';
import type { Fault, Profile } from '@muster/membership';

export interface Observation {
  readonly nodeId: string;
  readonly incarnation: number;
  /** Highest sequence number seen of this incarnation; 0 before its first heartbeat. */
  readonly seq: number;
  readonly state: Beat['state'];
  readonly profile: Profile;
  /** By the last sign of life, which may be a heartbeat or an answered probe. */
  readonly stage: Stage;
  /** Observed time since the last sign of life. Milliseconds. */
  readonly silenceMs: number;
  readonly phi: number;
  readonly isBeatLate: boolean;
  /** Heartbeats since it began to join, without an interruption. Count. */
  readonly joiningBeats: number;
  /** Observed time since it began to join, without an interruption. Milliseconds. */
  readonly joiningMs: number;
  /** Observed time since it was last silent, stalled or new. Milliseconds. */
  readonly steadyMs: number;
  readonly grade: 'HEALTHY' | 'DEGRADED';
  readonly score: number;
  /** Why gateways cannot connect to it, if that is held against it; null otherwise. */
  readonly unserved: FaultDetail | null;
  /** Why the node is failing. Null or absent if it is not. */
  readonly fault?: Fault | null;
  /** It answers probes although its heartbeats are missing. */
  readonly isAnsweringOnly: boolean;
  /** It has ignored a request to stop, and has sent no last words. */
  readonly isKillExpected?: boolean;
  /** Its lane was closed, and it has shown no life since. */
  readonly hasHungUp?: boolean;
  /** The incarnation that it has replaced, if a kill of that one was expected. */
  readonly killedIncarnation?: number | null;
  /** It has no agent: coordinators check it. */
  readonly isChecked?: true;
}

/** The conclusion from the evidence about a node. */
export type Finding =
  | { readonly kind: 'well' }
  /** The node looks unhealthy, but this coordinator may not judge it. */
  | { readonly kind: 'unsure'; readonly withheld: Withheld }
  | { readonly kind: 'crashed'; readonly reason: Reason; readonly observers: readonly string[] }
  /** It exists, and the path to it loses nearly everything. That alone never makes it DOWN. */
  | {
      readonly kind: 'lossy';
      readonly reason: Reason;
      readonly observers: readonly string[];
      readonly withheld: Withheld;
    }
  | {
      readonly kind: 'stalled' | 'silent';
      readonly reason: Reason;
      readonly observers: readonly string[];
      /** Why it is not declared DOWN yet; null if it may be. */
      readonly withheld: Withheld | null;
    };

/**
 * Why a verdict is held back.
 *
 * - `blind`: this coordinator may not hear the node.
 * - `unconfirmed`: too little time, or too few observers.
 * - `brake`: too many members are silent at once.
 * - `damped`: the node failed too often, or has not yet shown enough.
 * - `follower`: another coordinator decides.
 * - `refused`: the agreed state rejected it; it is proposed again later.
 */
export const WITHHELD_CAUSES = ['blind', 'unconfirmed', 'brake', 'damped', 'follower', 'refused'] as const;

export interface Withheld {
  readonly cause: (typeof WITHHELD_CAUSES)[number];
  readonly detail: string;
  /** A normal wait that every verdict goes through: shown, but not logged. */
  readonly isRoutine?: true;
}

export const WELL: Finding = { kind: 'well' };
export const FOLLOWS: Withheld = { cause: 'follower', detail: 'this coordinator does not lead' };
/** Lasts for one round of probes at most, so an earlier cause stays worth showing. */
export const AWAITED: Withheld = { cause: 'unconfirmed', detail: 'a probe of it is under way', isRoutine: true };
