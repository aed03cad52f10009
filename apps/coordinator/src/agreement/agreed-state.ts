/**
 * This coordinator's copy of the agreed state: applies log entries and notifies listeners. The rules are in
 * `membership`, `problems` and `leases`. A snapshot replaces the whole state, so callers must not keep references into it.
 */
import { redactStored } from '@muster/base';
import { noteChange } from '@muster/cluster-api';
import type { LeaseResult, Logger, Problem } from '@muster/contracts';
import type { AgreedView } from '@muster/evidence';
import type { LeasesSnapshot } from '@muster/leases';
import { LeaseState } from '@muster/leasing';
import {
  type Change,
  changesOf,
  Membership,
  type MembershipRules,
  type MembershipSnapshot,
  type Outcome,
  rejectIfStale,
} from '@muster/membership';
import { edited, EMPTY_PROBLEM_STATE } from '@muster/problems';
import {
  FACTS_FROM,
  OWN_LISTS_FROM,
  type StoredProblemState,
  toReleasedSnapshot,
  toReleasedState,
  upgradeCommand,
  upgradeProblemEdit,
  upgradeProblemState,
  upgradeSnapshot,
  wordingAt,
} from '@muster/upgrade';
import type { LogEntry, StateMachine } from '@muster/replicated-log';
import type { ChangeTraces } from './change-traces.js';
import type { RestoreCommand, ProblemsCommand, AgreedCommand } from './commands.js';
import { missedBetween, restoredAt } from './restoring.js';

/** Receives all changes of one entry, in order. The list is never empty. */
export type ChangesListener = (changes: readonly Change[]) => void;

/** `leases` has the results of a command about leases. */
export type AgreedOutcome = Outcome & { readonly leases?: readonly LeaseResult[] };

/** The state version from which the agreed state holds problems. */
export const PROBLEMS_FROM = 3;

export interface AgreedSnapshot extends MembershipSnapshot {
  /** Absent until something is written into it. */
  readonly problems?: StoredProblemState;
  /** Absent until a lease is asked for. */
  readonly leases?: LeasesSnapshot;
}

export class AgreedState implements StateMachine<AgreedCommand, AgreedOutcome> {
  private readonly listeners = new Set<ChangesListener>();
  private readonly raiseListeners: (() => void)[] = [];
  private readonly closingListeners: ((problem: Problem) => void)[] = [];
  private current: Membership;
  /** Survives the restore of a backup, because it records notifications that were really sent. */
  problemState = EMPTY_PROBLEM_STATE;
  readonly leases = new LeaseState((err) => this.logger.error({ err }, 'a listener failed on a change of leases'));
  /** Changes replayed while catching up are old, so they are logged at debug level. */
  private isCatchingUp = true;
  private stateVersion = 1;
  /** A view that stays valid when a snapshot replaces the state. */
  readonly view: AgreedView;

  constructor(
    private readonly rules: MembershipRules,
    private readonly logger: Logger,
    readonly traces?: ChangeTraces,
  ) {
    this.current = new Membership(rules, undefined, { wording: wordingAt(this.stateVersion) });
    this.view = viewOf(() => this.current);
  }

  get membership(): Membership {
    return this.current;
  }

  apply({ index, term, command }: LogEntry<AgreedCommand>): AgreedOutcome {
    if (command.kind === 'restore') return rejectIfStale(command.term, term) ?? this.replace(command, index, term);
    if (command.kind === 'problems') return rejectIfStale(command.term, term) ?? this.edit(command);
    if (command.kind === 'leases') return this.leases.apply(command, { index, term });
    const outcome = this.current.apply({ index, term, command: upgradeCommand(command) });
    const changes = changesOf(outcome);
    this.leases.followMembership(changes);
    this.emit(changes);
    return outcome;
  }

  snapshot(): AgreedSnapshot {
    const leases = this.leases.snapshot();
    const problems = this.stateVersion < OWN_LISTS_FROM ? toReleasedState(this.problemState) : this.problemState;
    return {
      ...this.storedMembership(),
      ...(this.problemState === EMPTY_PROBLEM_STATE ? {} : { problems }),
      ...(leases && { leases }),
    };
  }

  /** The snapshot of the members in the form that all coordinators of this state version read. */
  storedMembership(): MembershipSnapshot {
    const snapshot = this.current.snapshot();
    return this.current.stateVersion < FACTS_FROM ? toReleasedSnapshot(snapshot) : snapshot;
  }

  /** Listeners receive the changes between the old and the new state. */
  restore(state: unknown): void {
    const before = this.current;
    this.become(state as AgreedSnapshot);
    this.problemState = upgradeProblemState((state as AgreedSnapshot).problems ?? EMPTY_PROBLEM_STATE, redactStored);
    this.leases.replace((state as AgreedSnapshot).leases);
    for (const ofEntry of Map.groupBy(missedBetween(before, this.current), ({ index }) => index).values())
      this.emit(ofEntry);
  }

  raised(stateVersion: number): void {
    this.stateVersion = stateVersion;
    this.current.raise(stateVersion);
    if (this.current.wording !== wordingAt(this.current.stateVersion)) this.become(this.current.snapshot());
    this.logger[this.isCatchingUp ? 'debug' : 'info'](
      { stateVersion },
      `the agreed state has version ${stateVersion} from here on`,
    );
    for (const listener of this.raiseListeners) listener();
  }

  /** Calls the listener whenever the state version is raised. */
  onRaise(listener: () => void): void {
    this.raiseListeners.push(listener);
  }

  onProblemClosed(listener: (problem: Problem) => void): void {
    this.closingListeners.push(listener);
  }

  /** Calls the listener for each applied entry that changed something. Returns a function that unsubscribes. */
  listen(listener: ChangesListener): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  caughtUp(): void {
    this.isCatchingUp = false;
  }

  private edit({ edits }: ProblemsCommand): Outcome {
    const upgraded = edits.map((edit) => upgradeProblemEdit(edit, redactStored));
    this.problemState = edited(this.problemState, upgraded);
    for (const edit of upgraded)
      if (edit.kind === 'close') for (const listener of this.closingListeners) listener(edit.problem);
    return { kind: 'noted' };
  }

  private replace({ atUnixMs, state }: RestoreCommand, index: number, term: number): Outcome {
    const saved = upgradeSnapshot(state, this.current.wording);
    const { snapshot, changes } = restoredAt({ index, term, atUnixMs }, saved, this.current);
    this.become(snapshot);
    if (state.leases !== undefined) this.leases.restored(state.leases, index);
    this.emit(changes);
    return { kind: 'noted' };
  }

  /** A state saved under an older version is raised to the current one. */
  private become(snapshot: MembershipSnapshot): void {
    const wording = wordingAt(Math.max(this.stateVersion, snapshot.stateVersion ?? 1));
    this.current = new Membership(this.rules, upgradeSnapshot(snapshot, wording), { wording });
    this.current.raise(this.stateVersion);
  }

  private emit(changes: readonly Change[]): void {
    if (changes.length === 0) return;
    for (const change of changes) {
      const log = (): void => noteChange(this.logger, change, this.isCatchingUp);
      if (this.traces === undefined) log();
      else this.traces.note(change, log);
    }
    for (const listener of this.listeners) {
      try {
        listener(changes);
      } catch (error) {
        // A failing listener must not affect the agreed state.
        this.logger.error({ err: error, index: changes[0]?.index }, 'a listener failed on a change of membership');
      }
    }
  }
}

function viewOf(current: () => Membership): AgreedView {
  return {
    member: (nodeId) => current().member(nodeId),
    all: () => current().all(),
    reapable: (nowUnixMs) => current().reapable(nowUnixMs),
    forgetting: (nodeId) => current().forgetting(nodeId),
    braked: (nodeId, nowUnixMs, failure) => current().braked(nodeId, nowUnixMs, failure),
    brakes: () => current().brakes(),
    isUnderBrake: (nodeId) => current().isUnderBrake(nodeId),
    damping: (nodeId, nowUnixMs) => current().damping(nodeId, nowUnixMs),
    get rules() {
      return current().rules;
    },
    get wording() {
      return current().wording;
    },
    get stateVersion() {
      return current().stateVersion;
    },
  };
}
