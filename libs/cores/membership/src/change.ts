/** What a committed command did, numbered by the log. These are kept, published and streamed, in order. */
import type { Brake, MemberRecord, MemberStatus, Reason, ServiceChange } from '@muster/contracts';
import type { FailureClass } from './command.js';

interface Numbered {
  readonly index: number;
  readonly term: number;
  /** Place among the changes of the same entry. >= 0. */
  readonly ordinal: number;
  /** Wall time of the command, for people: when it happened. Milliseconds since 1970. */
  readonly atUnixMs: number;
}

export interface OfServices {
  /** The services whose state the change has changed. Absent if there is none, and before state version 3. */
  readonly services?: ServiceChange[];
}

export type Change =
  | (Numbered &
      OfServices & {
        readonly kind: 'transition';
        readonly from: MemberStatus | null;
        readonly member: MemberRecord;
        readonly silenceMs: number | null;
        /** How it failed, for a transition to DOWN; null otherwise. */
        readonly failure: FailureClass | null;
      })
  /** The address, tags or marks of a member changed, but not its status. */
  | (Numbered &
      OfServices & {
        readonly kind: 'updated';
        readonly member: MemberRecord;
        /** The command's reason. The member's own reason explains its status. */
        readonly reason: string;
        readonly reasonFacts: Reason;
        /** The member's removal follows. */
        readonly isRemoved?: true;
      })
  /** Forgotten after a long time as DOWN or LEFT. */
  | (Numbered & { readonly kind: 'removed'; readonly nodeId: string })
  /**
   * A brake was engaged, grew or was released (then `brake` is its last state). A single member leaving a brake causes
   * no such change.
   */
  | (Numbered & {
      readonly kind: 'brake';
      readonly step: 'engaged' | 'grown' | 'released';
      readonly brake: Brake;
      readonly reason: string;
      readonly reasonFacts: Reason;
    });

/** A change before it has its number. */
export type Unnumbered<C extends Change = Change> = C extends Change ? Omit<C, keyof Numbered> : never;
