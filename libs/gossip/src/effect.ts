/** What a member is told, and what it wants done. */
import type { Address, Knowledge, Message, NodeState, UserEvent } from './message.js';

export type Input =
  /** The moment that was armed has come. */
  | { readonly kind: 'alarm' }
  /** Messages of one packet. */
  | { readonly kind: 'packet'; readonly from: Address; readonly messages: readonly Message[] }
  /** What came of a `knock`. `refused`: the host is there, and nobody listens on that port. */
  | { readonly kind: 'knocked'; readonly seq: number; readonly result: 'answered' | 'refused' | 'silent' }
  /** What another member knows; both sides of an exchange give it in. */
  | { readonly kind: 'told-all'; readonly knowledge: Knowledge }
  /** Find others by these addresses, and go on trying while they are away. */
  | { readonly kind: 'join'; readonly addresses: readonly Address[] }
  /** Members that everybody knows already, so that nothing is told: how a simulation skips the founding. */
  | { readonly kind: 'recall'; readonly nodes: readonly NodeState[] }
  /** Our tags have changed. */
  | { readonly kind: 'describe'; readonly meta: Uint8Array }
  | {
      readonly kind: 'publish';
      readonly name: string;
      readonly payload: Uint8Array;
      readonly isCoalesced: boolean;
    }
  | { readonly kind: 'leave' };

/** What has changed for those who look at the members. */
export type Report =
  | {
      readonly kind: 'member';
      readonly name: string;
      /** `back`: suspected, and alive after all. */
      readonly is: 'joined' | 'updated' | 'suspected' | 'back' | 'failed' | 'left' | 'forgotten';
    }
  | { readonly kind: 'event'; readonly event: UserEvent }
  /** Somebody else uses this name at that address. */
  | { readonly kind: 'name-taken'; readonly name: string; readonly address: Address }
  /** There are more members than `membersMax`. */
  | { readonly kind: 'full'; readonly name: string }
  /** It speaks no version of the protocol that we do, and was not taken in. */
  | { readonly kind: 'incompatible'; readonly name: string; readonly versions: readonly number[] }
  /** `by` accuses an incarnation that the member cannot have reached; ignored. */
  | { readonly kind: 'implausible'; readonly name: string; readonly by: string }
  /** It answers by TCP and not by UDP. */
  | { readonly kind: 'udp-blocked'; readonly name: string }
  /** We were said to be gone, and objected. */
  | { readonly kind: 'objected'; readonly to: string };

export type Effect =
  /** The one timer: replaces what was armed before. */
  | { readonly kind: 'arm'; readonly atMs: number }
  /** By UDP. `isChecked`: the receiver reads checksums. */
  | {
      readonly kind: 'send';
      readonly to: Address;
      readonly messages: readonly Message[];
      readonly isChecked: boolean;
    }
  /** Ping by TCP. Answered by `knocked`. */
  | {
      readonly kind: 'knock';
      readonly to: Address;
      readonly node: string;
      readonly seq: number;
      readonly timeLimitMs: number;
    }
  /** Tell all that we know (`knowledge()`) by TCP, and give in the answer as `told-all`. */
  | { readonly kind: 'exchange'; readonly with: Address; readonly isJoin: boolean }
  | { readonly kind: 'report'; readonly report: Report }
  /** We have left, and others have been told. */
  | { readonly kind: 'gone' };
