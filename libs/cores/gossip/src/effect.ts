/** Inputs and effects of the gossip step machine. */
import type { Address, Knowledge, Message, NodeState, UserEvent } from './message.js';

export type Input =
  /** The armed timer has fired. */
  | { readonly kind: 'alarm' }
  /** Messages of one packet. */
  | { readonly kind: 'packet'; readonly from: Address; readonly messages: readonly Message[] }
  /** The result of a `knock`. `refused`: the host is up, but the port is closed. */
  | { readonly kind: 'knocked'; readonly seq: number; readonly result: 'answered' | 'refused' | 'silent' }
  /** Another member's full state. Both sides of an exchange get this input. */
  | { readonly kind: 'told-all'; readonly knowledge: Knowledge }
  /** Join through these addresses, and retry while they are unreachable. */
  | { readonly kind: 'join'; readonly addresses: readonly Address[] }
  /** Adds members without announcing them, so that a simulation can skip cluster formation. */
  | { readonly kind: 'recall'; readonly nodes: readonly NodeState[] }
  /** Our tags have changed. */
  | { readonly kind: 'describe'; readonly meta: Uint8Array }
  | {
      readonly kind: 'publish';
      readonly name: string;
      readonly payload: Uint8Array;
      readonly isCoalesced: boolean;
    }
  /** Ask several members whether they reach this one. The result is the report `surveyed`. */
  | { readonly kind: 'survey'; readonly node: string }
  /** The application knows that this member has failed. If it runs after all, it refutes that as usual. */
  | { readonly kind: 'declare-dead'; readonly node: string }
  | { readonly kind: 'leave' };

/** Changes and problems that are reported to the application. */
export type Report =
  | {
      readonly kind: 'member';
      readonly name: string;
      /** `back`: a suspicion was refuted. */
      readonly is: 'joined' | 'updated' | 'suspected' | 'back' | 'failed' | 'left' | 'forgotten';
    }
  | { readonly kind: 'event'; readonly event: UserEvent }
  /** The result of a `survey`. Helpers that did not answer are in neither list. */
  | {
      readonly kind: 'surveyed';
      readonly name: string;
      readonly reachedBy: readonly string[];
      readonly missedBy: readonly string[];
    }
  /** Its ack carried no usable network coordinate. The ack still counts. */
  | { readonly kind: 'bad-coordinate'; readonly name: string }
  /** Somebody else uses this name at that address. */
  | { readonly kind: 'name-taken'; readonly name: string; readonly address: Address }
  /** There are more members than `membersMax`. */
  | { readonly kind: 'full'; readonly name: string }
  /** The member does not support our protocol version and was not added. */
  | { readonly kind: 'incompatible'; readonly name: string; readonly versions: readonly number[] }
  /** `by` accuses an incarnation that the member cannot have reached; ignored. */
  | { readonly kind: 'implausible'; readonly name: string; readonly by: string }
  /** It answers by TCP and not by UDP. */
  | { readonly kind: 'udp-blocked'; readonly name: string }
  /** We refuted a claim that we are suspect or dead. */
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
  /** Send our full state (`knowledge()`) by TCP, and pass the reply back as `told-all`. */
  | { readonly kind: 'exchange'; readonly with: Address; readonly isJoin: boolean }
  | { readonly kind: 'report'; readonly report: Report }
  /** We have left, and others have been notified. */
  | { readonly kind: 'gone' };
