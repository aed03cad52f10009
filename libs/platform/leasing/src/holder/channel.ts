/** Sends the lease steps of one holder to the coordinators. Simultaneous steps share a request. */
import { jitteredBackOffMs, messageOf, type Timers } from '@muster/base';
import {
  LEASE_STEPS_MAX,
  type LeaseAnswer,
  type LeaseRequest,
  type LeaseResult,
  type LeaseStep,
  type LeaseWait,
  type LeaseWaitAnswer,
  type Logger,
} from '@muster/contracts';
import { attemptMsOf } from '@muster/leases';
import { Lifeline } from '../witness/lifeline.js';
import type { Sockets } from '../witness/sockets.js';
import { isRefusal, LeaseError } from './lease.js';

/** One attempt at one coordinator. A `LEASE_REFUSED` is final; after any other error the next attempt goes elsewhere. */
export interface LeaseTransport {
  /** `onLate` gets an answer that comes after the attempt has failed at `timeoutMs`. */
  steps(request: LeaseRequest, timeoutMs: number, onLate?: (answer: LeaseAnswer) => void): Promise<LeaseAnswer>;
  wait(request: LeaseWait, timeoutMs: number, signal: AbortSignal): Promise<LeaseWaitAnswer>;
}

export interface HolderOptions {
  readonly transport: LeaseTransport;
  /** Called for each request. */
  readonly holder: () => Pick<LeaseRequest, 'service' | 'nodeId' | 'incarnation' | 'environment'>;
  /** Why this instance should leave its jobs to others; null if it need not. Call `healthChanged` when that changes. */
  readonly impairment?: (() => 'check' | 'drain' | null) | undefined;
  readonly timers: Timers;
  readonly sockets: Sockets;
  /** Returns an id that no other call anywhere returns. */
  readonly newId: () => string;
  /** 0 ≤ x < 1. */
  readonly random: () => number;
  readonly logger: Pick<Logger, 'info' | 'warn' | 'error'>;
  /** With false, coordinators learn only the class of a job's error. */
  readonly errorMessages?: boolean | undefined;
  /** Redacts the message of a job's error. Without it, only technical phrases stay. */
  readonly quoteMessage?: ((error: unknown) => string) | undefined;
}

export interface Answered {
  readonly result: LeaseResult;
  /** When the request that got this answer was sent. */
  readonly sentMs: number;
}

interface Pending {
  readonly step: LeaseStep;
  readonly resolve: (answered: Answered) => void;
  readonly reject: (error: unknown) => void;
  readonly onLate: ((answered: Answered) => void) | undefined;
}

/** How long a call that does not wait for its turn goes on trying. */
export const TRYING_MS_MAX = 10_000;
/** For a step without a time to live. */
const UNTIMED_ATTEMPT_MS = 2000;
const BACK_OFF = { pauseMsMin: 25, pauseMsMax: 500 };

export class Channel {
  readonly lifeline: Lifeline;
  private pending: Pending[] = [];
  private group: string | undefined;

  constructor(readonly options: HolderOptions) {
    this.lifeline = new Lifeline(options.sockets, options.newId);
  }

  attempt(step: LeaseStep, onLate?: Pending['onLate']): Promise<Answered> {
    if (step.kind === 'acquire' && step.afterCrashMs !== null) this.lifeline.open();
    return new Promise((resolve, reject) => {
      if (this.pending.push({ step, resolve, reject, onLate }) === 1)
        this.options.timers.immediately(() => this.flush());
    });
  }

  /** Repeats the step until it has a result other than `later`. Throws a `LeaseError` on a refusal, or after `limitMs`. */
  async persist(step: LeaseStep, limitMs = TRYING_MS_MAX): Promise<Answered> {
    const { timers } = this.options;
    const endMs = timers.nowMs() + limitMs;
    for (let failures = 0; ; failures += 1) {
      let reason: string;
      try {
        const answered = await this.attempt(step);
        if (answered.result.kind !== 'later') return answered;
        ({ reason } = answered.result);
      } catch (error) {
        if (isRefusal(error)) throw error;
        reason = messageOf(error);
      }
      const pauseMs = this.backOffMs(failures);
      if (timers.nowMs() + pauseMs >= endMs)
        throw new LeaseError('LEASE_UNAVAILABLE', `no decision within ${limitMs / 1000} s: ${reason}`);
      await timers.sleep(pauseMs);
    }
  }

  backOffMs(failures: number): number {
    return jitteredBackOffMs(BACK_OFF, failures, this.options.random());
  }

  private flush(): void {
    const { pending } = this;
    this.pending = [];
    while (pending.length > 0) void this.send(pending.splice(0, LEASE_STEPS_MAX));
  }

  private async send(batch: readonly Pending[]): Promise<void> {
    const { transport, holder, timers } = this.options;
    const steps = batch.map(({ step }) => step);
    const timeoutMs = Math.min(
      ...steps.map((step) => ('ttlMs' in step ? attemptMsOf(step.ttlMs) : UNTIMED_ATTEMPT_MS)),
    );
    const sentMs = timers.nowMs();
    const takeLate = ({ results }: LeaseAnswer): void => {
      if (results.length === steps.length) results.forEach((result, at) => batch[at]?.onLate?.({ result, sentMs }));
    };
    const onLate = batch.some((one) => one.onLate !== undefined) ? takeLate : undefined;
    try {
      const request = { ...holder(), lifeline: this.lifeline.name, group: this.group, steps };
      const { group, results } = await transport.steps(request, timeoutMs, onLate);
      if (results.length !== steps.length) throw new Error(`${results.length} results came for ${steps.length} steps`);
      this.group = group;
      for (const [at, result] of results.entries()) batch[at]?.resolve({ result, sentMs });
    } catch (error) {
      for (const { reject } of batch) reject(error);
    }
  }
}
