/**
 * The commands that can be proposed. A verdict carries what its proposer knew (term, incarnation, last sequence
 * number), so it can be rejected if it is stale when applied. An operator action applies to the current member.
 */
import type { Checked, Failing, FaultDetail, MemberRecord, Reason } from '@muster/contracts';
import type { ForeignAddress, Profile, Registration, TokenState } from './member.js';
import type { MembershipRules } from './rules.js';

interface CommandBase {
  /** Term in which it was proposed. */
  readonly term: number;
  /** Wall time of the proposal. Milliseconds since 1970. */
  readonly atUnixMs: number;
  readonly reason: Reason;
}

interface About extends CommandBase {
  readonly nodeId: string;
  readonly incarnation: number;
  /** Highest sequence number that the proposer had seen of this incarnation. >= 0. */
  readonly seq: number;
}

/** How a member failed. Brakes delay `unreachable` and, from state version 2, `hung`. `evicted` cannot be refuted. */
export const FAILURE_CLASSES = ['crashed', 'unreachable', 'hung', 'evicted'] as const;
export type FailureClass = (typeof FAILURE_CLASSES)[number];

/** `stalled`: the process exists but does not run. It carries a smaller penalty than silence. */
export type SuspectCause = 'silence' | 'stalled';

/** Set in a verdict that rests on the agent's report of a blocked event loop. */
export type Blocked = Pick<MemberRecord, 'eventLoopBlockedMs'>;

/** Why a member that is alive does not do its job. */
export interface Fault extends Omit<Failing, 'sinceUnixMs' | 'detail'> {
  readonly detailFacts: FaultDetail;
}

/** What a member says of itself, and what the proposer has found out about that. */
interface Announcement extends About {
  readonly profile: Profile;
  readonly token?: TokenState;
  /** From state version 7 on. */
  readonly foreignAddress?: ForeignAddress;
}

export type MemberCommand =
  /** A beat came from an unknown node, a newer incarnation, or a member that is DOWN. */
  | (Announcement & { readonly kind: 'join' })
  /** The member announces another address or other tags. */
  | (Announcement & { readonly kind: 'describe' })
  /** A joining member has met its admission conditions. */
  | (About & { readonly kind: 'admit' })
  | (About & { readonly kind: 'grade'; readonly to: 'HEALTHY' | 'DEGRADED' })
  /** Sets or changes the mark `failing`; null takes it away. */
  | (About & { readonly kind: 'mark'; readonly failing: Fault | null })
  | (About & Blocked & { readonly kind: 'suspect'; readonly cause: SuspectCause; readonly silenceMs: number })
  /** The suspect gave a sign of life. */
  | (About & { readonly kind: 'clear' })
  | (About & Blocked & { readonly kind: 'down'; readonly silenceMs: number; readonly failure: FailureClass })
  /** The member announced that it is about to leave. */
  | (About & { readonly kind: 'leave' })
  /** The member sent its final heartbeat, or the wait for it ended. */
  | (About & { readonly kind: 'left' })
  /** DOWN or LEFT for so long that it is forgotten. */
  | (About & { readonly kind: 'reap' });

/**
 * An operator action. `uncordon` also ends draining. `evict` is a DOWN that the same incarnation cannot refute.
 * `forget` drops a member that is DOWN or LEFT. `adopt` gives its service the environment that the member names.
 */
export interface OperatorCommand extends CommandBase {
  readonly kind: 'cordon' | 'uncordon' | 'drain' | 'evict' | 'forget' | 'adopt';
  readonly nodeId: string;
  /** The action is rejected if the member's incarnation differs. Absent: any incarnation. */
  readonly incarnation?: number;
}

/** Records, as an event, something that was done about a member. Its `reason` says what. Changes nothing else. */
export interface NoteCommand extends CommandBase {
  readonly kind: 'note';
  readonly nodeId: string;
}

/** Records whether a member has shown a token, and brings its exclusion up to date. */
export interface ReviewCommand extends CommandBase {
  readonly kind: 'review';
  readonly nodeId: string;
  readonly incarnation: number;
  /** The index of the record that the proposer judged. The command is rejected if the member has changed since. */
  readonly index: number;
  /** Absent: no token is required. */
  readonly token?: TokenState;
}

/** Records who has answered at the address of a member. */
export interface VerifyCommand extends CommandBase {
  readonly kind: 'verify';
  readonly nodeId: string;
  readonly incarnation: number;
  /** Absent: no other service or environment answers there. */
  readonly foreignAddress?: ForeignAddress;
}

/** Everything that is agreed about a checked member before it is checked. */
export interface Registered {
  readonly nodeId: string;
  readonly profile: Profile;
  readonly checked: Checked;
  readonly registration: Registration;
}

export type RegistrationCommand =
  | (CommandBase & Registered & { readonly kind: 'register' })
  | (CommandBase & { readonly kind: 'deregister'; readonly nodeId: string })
  /** A checked member cordons itself, or ends that. */
  | (CommandBase & { readonly kind: 'maintain'; readonly nodeId: string; readonly isOn: boolean });

/** Protects members that fell silent together from being declared dead. Extends an existing brake. */
export interface BrakeCommand extends CommandBase {
  readonly kind: 'brake';
  /** Null: the whole cluster. */
  readonly zone: string | null;
  readonly nodeIds: readonly string[];
  /** How long each member is protected before rate-limited removal may begin. Milliseconds. */
  readonly holdMs: number;
}

export interface ReleaseCommand extends CommandBase {
  readonly kind: 'release';
  readonly zone: string | null;
}

/** The first entry of a fresh log, and whenever the leader's settings differ from the agreed ones. */
export interface RulesCommand extends CommandBase {
  readonly kind: 'rules';
  readonly rules: MembershipRules;
}

/** A command about one member that is no verdict. */
export type ActionCommand = OperatorCommand | NoteCommand | ReviewCommand | VerifyCommand | RegistrationCommand;

/** A command that can be part of a `ManyCommand`. */
export type SingleCommand =
  | MemberCommand
  | OperatorCommand
  | NoteCommand
  | ReviewCommand
  | VerifyCommand
  | RegistrationCommand
  | BrakeCommand
  | ReleaseCommand
  | RulesCommand;

/** One entry for many nodes: each command is applied or rejected on its own, in order. Not empty. */
export interface ManyCommand {
  readonly kind: 'many';
  readonly term: number;
  readonly atUnixMs: number;
  readonly commands: readonly SingleCommand[];
}

/** Changes up to this index are on the bus. */
export interface PublishedCommand {
  readonly kind: 'published';
  readonly term: number;
  readonly upToIndex: number;
}

export type Command = SingleCommand | ManyCommand | PublishedCommand;

/** Commands that remove a member from its brakes. */
export const LEAVES_BRAKE: ReadonlySet<SingleCommand['kind']> = new Set([
  'join',
  'clear',
  'down',
  'leave',
  'left',
  'evict',
  'register',
  'deregister',
]);
