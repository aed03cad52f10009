/**
 * Publishes what the log has agreed on, one task at a time: sends it, records the progress in the log, and waits after
 * a failure. A plan decides what comes next.
 */
import type { Timers } from '@muster/base';
import type { Proposed } from './replicated-log.js';

interface Pause {
  readonly kind: 'pause';
  readonly pauseMs: number;
  /** The attempt before the failed one succeeded. */
  readonly isFirst: boolean;
}

interface Sending {
  readonly kind: 'changes' | 'members' | 'republish' | 'check';
}

type Task<S extends Sending, C> = S | Pause | { readonly kind: 'propose'; readonly command: C };

export interface PublishingLoopOptions<S extends Sending, C> {
  /** Each method returns the next task, or null if there is nothing to begin. */
  readonly plan: Record<'wake' | 'hurry' | 'done', () => Task<S, C> | null> & { failed(): Pause | null };
  readonly timers: Pick<Timers, 'wakeAfter'>;
  /** Resolves once the receiver has acknowledged. */
  readonly send: (task: S) => Promise<void>;
  readonly propose: (command: C) => Promise<Proposed<unknown>>;
  readonly onFailure?: (error: unknown, isFirst: boolean) => void;
}

export class PublishingLoop<S extends Sending, C> {
  private isStopped = false;
  private pause: { cancel(): void } | null = null;

  constructor(private readonly options: PublishingLoopOptions<S, C>) {}

  /** Call after entries were applied. */
  wake(): void {
    this.begin(this.options.plan.wake());
  }

  /** Ends the back-off. Call when leadership changes. */
  hurry(): void {
    this.pause?.cancel();
    this.begin(this.options.plan.hurry());
  }

  stop(): void {
    this.isStopped = true;
    this.pause?.cancel();
  }

  private begin(task: Task<S, C> | null): void {
    if (task === null || this.isStopped) return;
    const { plan, timers, send } = this.options;
    const goOn = (): void => this.begin(plan.done());
    if (task.kind === 'pause') {
      this.pause = timers.wakeAfter(task.pauseMs, goOn);
      return;
    }
    const work = task.kind === 'propose' ? this.record(task.command) : send(task);
    work.then(goOn, (error: unknown) => this.failed(error));
  }

  private async record(command: C): Promise<void> {
    const proposed = await this.options.propose(command);
    if (proposed.kind === 'unavailable') throw new Error(proposed.reason);
  }

  private failed(error: unknown): void {
    const pause = this.isStopped ? null : this.options.plan.failed();
    if (pause === null) return;
    this.options.onFailure?.(error, pause.isFirst);
    this.begin(pause);
  }
}
