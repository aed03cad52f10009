/** Notifies waiters when a grant has ended. Any coordinator can do so, from its own copy of the table. */
import type { Timers } from '@muster/base';
import type { LeaseWait } from '@muster/contracts';
import type { LeaseState } from './lease-state.js';

type Wake = () => void;

export class LeaseWaits {
  private readonly byToken = new Map<number, Set<Wake>>();
  private readonly all = new Set<Wake>();

  constructor(
    private readonly state: LeaseState,
    private readonly timers: Pick<Timers, 'wakeAfter'>,
  ) {
    state.listen((changes) => {
      if (changes === null) return this.wakeAll();
      for (const { before, lease } of changes)
        if (before !== null && lease.holding === null) for (const wake of this.byToken.get(before.token) ?? []) wake();
    });
  }

  get count(): number {
    return this.all.size;
  }

  /**
   * Resolves with the tokens whose grants have ended, as soon as there is one; else after `waitMs`, or on `signal`.
   * A token that is still unknown after `waitMs` counts as ended, because a recovery may have dropped its grant.
   */
  ended({ tokens, waitMs }: Pick<LeaseWait, 'tokens' | 'waitMs'>, signal?: AbortSignal): Promise<number[]> {
    const ended = (): number[] => tokens.filter((token) => this.state.table.hasEnded(token));
    const notHeld = (): number[] => tokens.filter((token) => this.state.table.heldWith(token) === undefined);
    const already = ended();
    if (already.length > 0) return Promise.resolve(already);
    return new Promise((resolve) => {
      const answer = (found: () => number[]): void => {
        if (!this.all.delete(wake)) return;
        timer.cancel();
        for (const token of tokens) this.forget(token, wake);
        resolve(found());
      };
      const wake = (): void => answer(ended);
      const timer = this.timers.wakeAfter(waitMs, () => answer(notHeld), { holdsProcess: false });
      signal?.addEventListener('abort', wake);
      this.all.add(wake);
      for (const token of tokens) this.byToken.set(token, (this.byToken.get(token) ?? new Set()).add(wake));
    });
  }

  /** Ends every wait, so that the callers ask again, here or elsewhere. */
  wakeAll(): void {
    for (const wake of this.all) wake();
  }

  private forget(token: number, wake: Wake): void {
    const waiting = this.byToken.get(token);
    waiting?.delete(wake);
    if (waiting?.size === 0) this.byToken.delete(token);
  }
}
