/** Where the problem state is stored. */
import { type ProblemState, type ProblemEdit, edited, EMPTY_PROBLEM_STATE } from '@muster/problems';
import { OWN_LISTS_FROM, toReleasedEdit } from '@muster/upgrade';
import type { Cluster } from '../agreement/cluster.js';

export interface ProblemStore {
  readonly state: ProblemState;
  /** Resolves with whether the edits were applied; `onDoubt` is called if they still may be. Never rejects. */
  write(edits: readonly ProblemEdit[], onDoubt?: () => void): Promise<boolean>;
}

/** Keeps the problem state in this process only. */
export class LocalProblemStore implements ProblemStore {
  state = EMPTY_PROBLEM_STATE;

  write(edits: readonly ProblemEdit[]): Promise<boolean> {
    this.state = edited(this.state, edits);
    return Promise.resolve(true);
  }
}

/** Keeps the problem state in the agreed state. Until the state version allows that, each leader keeps its own. */
export class AgreedProblemStore implements ProblemStore {
  private local = new LocalProblemStore();

  constructor(private readonly cluster: Cluster) {
    cluster.onLeaderState(() => (this.local = new LocalProblemStore()));
  }

  get state(): ProblemState {
    return this.cluster.hasProblemState ? this.cluster.problemState : this.local.state;
  }

  async write(edits: readonly ProblemEdit[], onDoubt?: () => void): Promise<boolean> {
    if (!this.cluster.hasProblemState) return this.local.write(edits);
    const written = this.cluster.stateVersion < OWN_LISTS_FROM ? edits.map(toReleasedEdit) : edits;
    const { term } = this.cluster.leaderState();
    const proposed = await this.cluster.propose({ kind: 'problems', term, edits: written });
    if ('code' in proposed && proposed.code === 'unknown') onDoubt?.();
    return proposed.kind === 'applied' && proposed.outcome.kind === 'noted';
  }
}
