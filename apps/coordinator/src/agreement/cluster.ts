/**
 * The agreed state of the cluster in this process: proposals go in through the log, changes come out to listeners.
 *
 * Decides nothing: rules are in `membership`, agreement in the log.
 */
import type { Logger } from '@muster/contracts';
import { LEASES_FROM } from '@muster/leases';
import type { LeaseState } from '@muster/leasing';
import {
  type Change,
  hindranceTo,
  type Membership,
  type MembershipRules,
  type Outcome,
  rulesIn,
} from '@muster/membership';
import type { ProblemState } from '@muster/problems';
import type { LogStatus, LeaderState, Proposed, ProposeOptions, ReplicatedLog } from '@muster/replicated-log';
import { FACTS_FROM, toReleasedCommand } from '@muster/upgrade';
import { type AgreedOutcome, type AgreedState, PROBLEMS_FROM, type ChangesListener } from './agreed-state.js';
import type { AgreedCommand, SavedAgreement } from './commands.js';

export interface ClusterOptions {
  readonly name: string;
  /** The id of the Raft group; null before it is founded, and by default. */
  readonly founding?: () => string | null;
  /** Whether the group is new, and still raises its state version by itself. Default: no. */
  readonly isBeginning?: () => boolean;
  readonly nodeId: string;
  /** The rules from this coordinator's settings. */
  readonly rules: MembershipRules;
  readonly logger: Logger;
}

/** The reason given while a new group is still raising its state version. This needs no operator. */
export const BEING_FOUNDED = 'the group is being founded';

export class Cluster {
  private foundingKnown: string | null = null;

  constructor(
    private readonly options: ClusterOptions,
    private readonly state: AgreedState,
    private readonly log: ReplicatedLog<AgreedCommand, AgreedOutcome>,
  ) {}

  get name(): string {
    return this.options.name;
  }

  /** Cached: the group never changes while this process runs. */
  get founding(): string | null {
    return (this.foundingKnown ??= this.options.founding?.() ?? null);
  }

  /** Do not keep the result: restoring a snapshot replaces the object. */
  get membership(): Membership {
    return this.state.membership;
  }

  get stateVersion(): number {
    return this.membership.stateVersion;
  }

  /** Whether the state version allows the problem state. */
  get hasProblemState(): boolean {
    return this.stateVersion >= PROBLEMS_FROM;
  }

  get problemState(): ProblemState {
    return this.state.problemState;
  }

  get leases(): LeaseState {
    return this.state.leases;
  }

  /** Why leases are not available yet; null if the state version allows them. */
  get hindranceToLeases(): string | null {
    if (this.stateVersion >= LEASES_FROM) return null;
    if (this.isBeginning) return BEING_FOUNDED;
    return `leases need version ${LEASES_FROM} of the agreed state, which has version ${this.stateVersion}: let all coordinators run the new release, then \`muster raft upgrade\``;
  }

  propose(command: AgreedCommand, options?: ProposeOptions<AgreedCommand>): Promise<Proposed<AgreedOutcome>> {
    const reason = this.hindranceTo(command);
    if (reason !== null && this.isBeginning)
      return Promise.resolve({ kind: 'unavailable', code: 'busy', reason: BEING_FOUNDED });
    if (reason !== null) return Promise.resolve({ kind: 'unavailable', code: 'refused', reason });
    const revise = (drafted: AgreedCommand): AgreedCommand | null => {
      const revised = options?.revise === undefined ? drafted : options.revise(drafted);
      return revised && this.forTheLog(revised);
    };
    const propose = (): Promise<Proposed<AgreedOutcome>> => this.log.propose(command, { revise });
    return this.state.traces?.commit(command, propose) ?? propose();
  }

  /** The headers that continue the trace of a change, if it has one. */
  traceHeaders(change: Change): Readonly<Record<string, string>> | undefined {
    return this.state.traces?.headersOf(change);
  }

  /** Whether we may propose, and in which term; cheap. */
  leaderState(): LeaderState {
    return this.log.leaderState();
  }

  /** Calls the listener whenever the leader state changes. */
  onLeaderState(listener: (leaderState: LeaderState) => void): void {
    this.log.onLeaderState(listener);
  }

  /** Calls the listener whenever the state version is raised. */
  onRaise(listener: () => void): void {
    this.state.onRaise(listener);
  }

  status(): LogStatus {
    return this.log.status();
  }

  /** Proposes this coordinator's rules unless they are agreed already. Call once it may propose. */
  async agreeOnRules(atUnixMs: number): Promise<void> {
    const { nodeId, rules, logger } = this.options;
    if (!this.membership.needsRules(rules)) return;
    const proposed = await this.propose({
      kind: 'rules',
      term: this.leaderState().term,
      atUnixMs,
      reason: { kind: 'text', text: `settings of ${nodeId}` },
      rules: rulesIn(this.stateVersion, rules),
    });
    if (proposed.kind === 'unavailable')
      logger.error(
        { reason: proposed.reason },
        'the rules of membership could not be agreed on; the previous ones stay in use',
      );
  }

  /** Calls the listener for each applied entry that changed something. Returns a function that unsubscribes. */
  listen(listener: ChangesListener): () => void {
    return this.state.listen(listener);
  }

  /** The state for a backup. It has no problems, mutes or holders of leases, which would be out of date. */
  saved(): SavedAgreement {
    const leases = this.leases.table.saved();
    return { ...this.state.storedMembership(), ...(leases && { leases }) };
  }

  /** Replaces the agreed state with a saved one on all coordinators. */
  restoreAll(state: SavedAgreement, atUnixMs: number): Promise<Proposed<Outcome>> {
    return this.propose({ kind: 'restore', term: this.leaderState().term, atUnixMs, state });
  }

  /** Lets another coordinator lead, if this one does. */
  handOver(): Promise<string | null> {
    return this.log.handOver();
  }

  close(): Promise<void> {
    return this.log.close();
  }

  private get isBeginning(): boolean {
    return this.options.isBeginning?.() ?? false;
  }

  /** The command in the form that all coordinators of this state version read. */
  private forTheLog(command: AgreedCommand): AgreedCommand {
    if (command.kind === 'problems' || command.kind === 'leases' || command.kind === 'restore') return command;
    return this.stateVersion < FACTS_FROM ? toReleasedCommand(command) : command;
  }

  private hindranceTo(command: AgreedCommand): string | null {
    if (command.kind === 'problems')
      return this.hasProblemState ? null : `problems need version ${PROBLEMS_FROM} of the agreed state`;
    if (command.kind === 'leases') return this.hindranceToLeases;
    return command.kind === 'restore' ? null : hindranceTo(command, this.stateVersion);
  }
}
