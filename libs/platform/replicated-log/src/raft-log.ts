/**
 * The replicated log over a Raft group: the leader proposes commands, and every coordinator applies them.
 *
 * Proposals are queued until the end of the turn and revised once more, so that the latest input counts.
 */
import { systemTimers, type Timers, withinMs } from '@muster/base';
import type { Logger } from '@muster/contracts';
import { type Application as ByteMachine, type Applied, RaftUnavailable, type Role } from '@muster/raft-group';
import { canAgree } from './agreeing.js';
import { decodeState, encodePieces, encodeState } from './state-codec.js';
import type { LogGroup } from './log-group.js';
import { logStatus } from './log-status.js';
import type {
  LogStatus,
  LeaderState,
  Proposed,
  ProposeOptions,
  ReplicatedLog,
  StateMachine,
} from './replicated-log.js';

export interface RaftLogOptions {
  readonly logger: Pick<Logger, 'info' | 'warn'>;
  /** Called once, when everything that was committed before the start is applied here. */
  readonly onCaughtUp?: () => void;
  /** Pause between two attempts to read. Default 100. */
  readonly retryMs?: number;
  readonly timers?: Timers;
}

interface QueuedProposal<C, O> {
  readonly command: C;
  readonly revise: (command: C) => C | null;
  readonly resolve: (proposed: Proposed<O>) => void;
}

/** Maximum number of queued and in-flight proposals. */
const PROPOSALS_MAX = 10_000;
const READ_MS_MAX = 1000;
const RETRY_MS = 100;
/** How long shutdown waits for a handover. */
const HAND_OVER_MS_MAX = 1500;
/** How long `close` waits for in-flight proposals. */
const CLOSE_MS_MAX = 2000;

export class RaftLog<C, O> implements ReplicatedLog<C, O> {
  private group: LogGroup | null = null;
  private role: Role = { role: 'follower', term: 0, leaderId: null };
  /** The latest term as leader in which all entries of earlier terms were applied. */
  private readyTerm = 0;
  private requestedTerm = 0;
  private announced: LeaderState = { isLeader: false, term: 0 };
  private readonly queue: QueuedProposal<C, O>[] = [];
  private readonly underway = new Set<Promise<void>>();
  private readonly listeners = new Set<(leaderState: LeaderState) => void>();
  private isScheduled = false;
  private isClosed = false;
  private readonly timers: Timers;

  /** The state machine to pass to the group. */
  readonly machine: ByteMachine = {
    apply: (data, index, term) => this.state.apply({ index, term, command: decodeState(data) as C }),
    snapshot: () => encodePieces(this.state.snapshot()),
    restore: (data) => this.state.restore(decodeState(data)),
    raised: (stateVersion) => this.state.raised?.(stateVersion),
  };

  constructor(
    private readonly state: StateMachine<C, O>,
    private readonly options: RaftLogOptions,
  ) {
    this.timers = options.timers ?? systemTimers;
  }

  /** Attaches the group, which must have been created with `machine` and `roleChanged`. */
  use(group: LogGroup): void {
    this.group = group;
    this.roleChanged(this.role);
    void this.catchUp(group);
  }

  roleChanged(role: Role): void {
    this.role = role;
    if (role.role === 'leader' && this.group !== null && this.requestedTerm !== role.term) {
      this.requestedTerm = role.term;
      void this.takeOver(this.group, role.term);
    }
    this.emitLeaderState();
  }

  propose(command: C, { revise = (it) => it }: ProposeOptions<C> = {}): Promise<Proposed<O>> {
    if (this.isClosed) return unavailable('closed', 'the log is closed');
    if (this.role.role !== 'leader')
      return unavailable(
        'not-leader',
        this.role.leaderId === null ? 'no leader is known' : `'${this.role.leaderId}' leads`,
      );
    if (this.queue.length + this.underway.size >= PROPOSALS_MAX)
      return unavailable('busy', `${PROPOSALS_MAX} proposals are under way`);
    return new Promise((resolve) => {
      this.queue.push({ command, revise, resolve });
      this.schedule();
    });
  }

  leaderState(): LeaderState {
    const { role, term } = this.role;
    return { isLeader: role === 'leader' && this.readyTerm === term && !this.isClosed, term };
  }

  onLeaderState(listener: (leaderState: LeaderState) => void): void {
    this.listeners.add(listener);
  }

  status(): LogStatus {
    return logStatus(this.group?.status() ?? null, this.isClosed);
  }

  async handOver(): Promise<string | null> {
    const { group } = this;
    if (group === null || this.isClosed || this.role.role !== 'leader') return null;
    const { nodeId, peers } = group.status();
    if (!peers.some((peer) => peer.voter && peer.nodeId !== nodeId)) return null;
    try {
      const to = await withinMs(group.transfer(), HAND_OVER_MS_MAX, { timers: this.timers });
      if (to === undefined) throw new Error(`nobody took over within ${HAND_OVER_MS_MAX} ms`);
      this.options.logger.info({ to }, `'${to}' leads from here on`);
      return to;
    } catch (error) {
      this.options.logger.warn(
        { reason: String(error) },
        'leadership could not be handed over: the others elect a leader when we are gone',
      );
      return null;
    }
  }

  async close(): Promise<void> {
    if (this.isClosed) return;
    this.flush();
    const { group } = this;
    if (group !== null && canAgree(group.status()))
      await withinMs(Promise.all(this.underway), CLOSE_MS_MAX, { timers: this.timers });
    this.isClosed = true;
    for (const { resolve } of this.queue.splice(0))
      resolve({ kind: 'unavailable', code: 'closed', reason: 'the log is closed' });
    this.emitLeaderState();
    await group?.stop();
  }

  private schedule(): void {
    if (this.isScheduled) return;
    this.isScheduled = true;
    this.timers.immediately(() => {
      this.isScheduled = false;
      this.flush();
    });
  }

  private flush(): void {
    for (const proposal of this.queue.splice(0)) {
      const command = proposal.revise(proposal.command);
      if (command === null) {
        proposal.resolve({ kind: 'withdrawn' });
        continue;
      }
      const handled = this.handOn(command).then(proposal.resolve);
      this.underway.add(handled);
      void handled.finally(() => this.underway.delete(handled));
    }
  }

  private async handOn(command: C): Promise<Proposed<O>> {
    if (this.group === null) return unavailable('not-leader', 'there is no group yet');
    try {
      const { index, term, result }: Applied = await this.group.propose(encodeState(command));
      return { kind: 'applied', index, term, outcome: result as O };
    } catch (error) {
      return error instanceof RaftUnavailable
        ? unavailable(error.code, error.message)
        : unavailable('unknown', String(error));
    }
  }

  /** A new leader must apply all committed entries before it judges. A linearizable read waits for that. */
  private async takeOver(group: LogGroup, term: number): Promise<void> {
    const isStillOurs = (): boolean => !this.isClosed && this.role.role === 'leader' && this.role.term === term;
    if (!(await this.readUntil(group, () => !isStillOurs())) || !isStillOurs()) return;
    this.readyTerm = term;
    this.emitLeaderState();
  }

  private async catchUp(group: LogGroup): Promise<void> {
    if (await this.readUntil(group, () => this.isClosed)) this.options.onCaughtUp?.();
  }

  /** Retries until a read succeeds; false if it was no longer needed. */
  private async readUntil(group: LogGroup, isPointless: () => boolean): Promise<boolean> {
    while (!isPointless()) {
      try {
        await group.read(READ_MS_MAX);
        return true;
      } catch {
        // There is no leader with a majority yet.
        const { retryMs = RETRY_MS } = this.options;
        await new Promise<void>((again) => this.timers.wakeAfter(retryMs, again, { holdsProcess: false }));
      }
    }
    return false;
  }

  private emitLeaderState(): void {
    const leaderState = this.leaderState();
    if (leaderState.isLeader === this.announced.isLeader && leaderState.term === this.announced.term) return;
    this.announced = leaderState;
    for (const listener of this.listeners) listener(leaderState);
  }
}

function unavailable<O>(
  code: Extract<Proposed<O>, { kind: 'unavailable' }>['code'],
  reason: string,
): Promise<Proposed<O>> {
  return Promise.resolve({ kind: 'unavailable', code, reason });
}
