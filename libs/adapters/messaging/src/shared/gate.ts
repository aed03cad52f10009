/** Keeps a verdict on whether this process may use a part of the bus, by judging again and again. */
import { messageOf } from '@muster/base';
import type { Logger } from '@muster/contracts';
import { Signal } from './signal.js';

export interface Verdict {
  /** `undecided` needs no operator. `refused` does, although it may also end by itself. */
  readonly state: 'open' | 'undecided' | 'refused';
  /** The cause and its remedy; empty when open. */
  readonly reason: string;
}

export const OPEN: Verdict = { state: 'open', reason: '' };

const JUDGE_EVERY_MS = { undecided: 200, refused: 2000, open: 2000 } as const;

export class Gate {
  /** Rings when the verdict changes, and when the gate is closed for good. */
  readonly changed = new Signal();
  readonly #stopped = new Signal();
  readonly #listeners: (() => void)[] = [];
  #verdict: Verdict;
  #isStopped = false;

  /** @param undecidedReason Stands until the first verdict. */
  constructor(
    private readonly undecidedReason: string,
    private readonly logger: Logger,
  ) {
    this.#verdict = { state: 'undecided', reason: undecidedReason };
  }

  get verdict(): Verdict {
    return this.#verdict;
  }

  get isOpen(): boolean {
    return this.#verdict.state === 'open';
  }

  /** A `judge` that rejects or returns null leaves the verdict as it is, so that no outage changes it. */
  start(judge: (current: Verdict) => Promise<Verdict | null>): void {
    void this.#run(judge);
  }

  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Resolves once the verdict is not `undecided`, or after `timeoutMs`. */
  async untilDecided(timeoutMs: number): Promise<void> {
    const dueMs = performance.now() + timeoutMs;
    while (this.#verdict.state === 'undecided' && !this.#isStopped && performance.now() < dueMs)
      await this.changed.wait(dueMs - performance.now());
  }

  stop(): void {
    this.#isStopped = true;
    this.#stopped.ring();
    this.changed.ring();
  }

  /** Never rejects. */
  async #run(judge: (current: Verdict) => Promise<Verdict | null>): Promise<void> {
    while (!this.#isStopped) {
      try {
        this.#set((await judge(this.#verdict)) ?? this.#verdict);
      } catch (error) {
        this.logger.debug({ error: messageOf(error) }, 'the use of the bus cannot be checked now');
        if (this.#verdict.state === 'undecided')
          this.#set({ state: 'undecided', reason: `${this.undecidedReason}: ${messageOf(error)}` });
      }
      if (!this.#isStopped) await this.#stopped.wait(JUDGE_EVERY_MS[this.#verdict.state]);
    }
  }

  #set(verdict: Verdict): void {
    const before = this.#verdict;
    if (this.#isStopped || (verdict.state === before.state && verdict.reason === before.reason)) return;
    this.#verdict = verdict;
    if (verdict.state === 'refused') this.logger.error({}, verdict.reason);
    else if (before.state === 'refused') this.logger.info({}, 'the conflict on the bus has ended');
    this.changed.ring();
    for (const listener of this.#listeners) listener();
  }
}
