/**
 * Feeds an observer and hands its effects to a host, in order. Coordinators and simulations run the observer through
 * this, so they differ only in clock, network and log.
 */
import type { Command, SingleCommand } from '@muster/membership';
import type { Effect, Note } from './effect.js';
import type { Now, ObserverInput } from './input.js';
import type { Observer } from './observer.js';

export type ProbeTask = Extract<Effect, { kind: 'probe' }>;
export type ProbeAnswer = Pick<Extract<ObserverInput, { kind: 'probed' }>, 'result' | 'mainLagMs' | 'lateMs'>;
export type Settlement = Pick<Extract<ObserverInput, { kind: 'settled' }>, 'result' | 'outcome'>;

export interface Submission {
  readonly ticket: Extract<Effect, { kind: 'propose' }>['ticket'];
  readonly command: Command;
  /** Returns the part of the command that is still valid, or null. Call it just before appending. */
  readonly revise: () => Command | null;
}

export interface ObserverHost {
  now(): Now;
  /** Replaces the alarm; null disarms. The host gives `{ kind: 'alarm' }` when it rings. */
  arm(atMs: number | null): void;
  /** `answer` takes null if a witness had no result. */
  probe(task: ProbeTask, answer: (found: ProbeAnswer | null) => void): void;
  /** A host without it can check no entry point. */
  checkEntry?(url: string, answer: (hasPassed: boolean) => void): void;
  propose(submission: Submission, settle: (settlement: Settlement) => void): void;
  report?(note: Note): void;
}

const NO_RESULT: ProbeAnswer = { result: null, mainLagMs: 0, lateMs: 0 };

export class ObserverRunner {
  private readonly waiting: ObserverInput[] = [];
  private isStepping = false;
  private isStopped = false;

  constructor(
    private readonly observer: Pick<Observer, 'step' | 'stillHolds'>,
    private readonly host: ObserverHost,
  ) {}

  /** Steps never nest: input that a step causes waits until the effects of that step are performed. */
  give(input: ObserverInput): void {
    if (this.isStopped) return;
    this.waiting.push(input);
    if (this.isStepping) return;
    this.isStepping = true;
    try {
      for (let next = this.waiting.shift(); next !== undefined; next = this.waiting.shift())
        for (const effect of this.observer.step(next, this.host.now())) this.perform(effect);
    } finally {
      this.isStepping = false;
    }
  }

  /** Later input is dropped. */
  stop(): void {
    this.isStopped = true;
  }

  private perform(effect: Effect): void {
    switch (effect.kind) {
      case 'arm':
        return this.host.arm(effect.atMs);
      case 'probe':
        return this.probe(effect);
      case 'check-entry':
        return this.checkEntry(effect.url);
      case 'propose':
        return this.propose(effect);
      case 'report':
        return this.host.report?.(effect.note);
    }
  }

  private probe(task: ProbeTask): void {
    const { target, by, requestedAtMs } = task;
    const { nodeId, incarnation } = target;
    this.host.probe(task, (found) => {
      const { result, mainLagMs, lateMs } = found ?? NO_RESULT;
      this.give({ kind: 'probed', nodeId, incarnation, by, result, mainLagMs, requestedAtMs, lateMs });
    });
  }

  private checkEntry(url: string): void {
    this.host.checkEntry?.(url, (hasPassed) => this.give({ kind: 'entry-checked', url, hasPassed }));
  }

  private propose({ ticket, commands }: Extract<Effect, { kind: 'propose' }>): void {
    const settle = ({ result, outcome }: Settlement): void => this.give({ kind: 'settled', ticket, result, outcome });
    const revise = (): Command | null => entryOf(this.observer.stillHolds(ticket, this.host.now()));
    const command = entryOf(commands);
    if (command === null) settle({ result: 'withdrawn', outcome: null });
    else this.host.propose({ ticket, command, revise }, settle);
  }
}

/** Commands that were decided together are one entry. */
function entryOf(commands: readonly SingleCommand[]): Command | null {
  const [first] = commands;
  if (first === undefined) return null;
  return commands.length === 1 ? first : { kind: 'many', term: first.term, atUnixMs: first.atUnixMs, commands };
}
