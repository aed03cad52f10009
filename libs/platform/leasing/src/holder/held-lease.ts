/** A lease that this process holds: renews it from the main thread, and ends it by the process's own clock. */
import { messageOf } from '@muster/base';
import type { RunResult } from '@muster/contracts';
import { IMPAIRED_RENEW_MS, quoted, renewMsOf, REPORT_GAP_MS, stopMsOf } from '@muster/leases';
import type { Candidate } from './candidate.js';
import type { Answered, Channel } from './channel.js';
import { type Lease, LeaseError } from './lease.js';
import type { Terms } from './terms.js';

export interface Grant {
  readonly owner: string;
  readonly token: number;
  readonly sentMs: number;
}

interface Home {
  readonly phaseMs: number;
  readonly onOver: () => void;
  readonly candidate: Candidate | undefined;
}

/** How long a release goes on trying. */
const RELEASE_MS_MAX = 3000;
/** Node's timers fire at once for delays above 24 days. */
const TIMER_MS_MAX = 86_400_000;
const STOOD_STILL = 'this process did not run, or its event loop stood still';

export class HeldLease implements Lease {
  readonly name: string;
  readonly token: number;
  readonly signal: AbortSignal;
  readonly stopping: AbortSignal;
  // These fields use `#`, so that logging a lease does not reveal its owner id.
  readonly #channel: Channel;
  readonly #terms: Terms;
  readonly #owner: string;
  readonly #phaseMs: number;
  readonly #onOver: () => void;
  readonly #candidate: Candidate | undefined;
  readonly #work = new AbortController();
  readonly #stopping = new AbortController();
  /** When the last request was sent that the coordinators confirmed. */
  #confirmedMs: number;
  #isOver = false;
  #isRenewing = false;
  /** The status has changed since it was last sent. */
  #hasNewStatus = false;
  #fault = STOOD_STILL;
  #stopTimer: { cancel(): void } | undefined;
  #renewTimer: { cancel(): void } | undefined;
  #graceTimer: { cancel(): void } | undefined;
  #releasing: Promise<void> | null = null;

  constructor(channel: Channel, terms: Terms, grant: Grant, home: Home) {
    this.name = terms.name;
    this.token = grant.token;
    this.signal = checking(this.#work.signal, () => this.#checkDeadline());
    this.stopping = checking(this.#stopping.signal, () => this.#checkDeadline());
    this.#channel = channel;
    this.#terms = terms;
    this.#owner = grant.owner;
    this.#phaseMs = home.phaseMs;
    this.#onOver = home.onOver;
    this.#confirmedMs = grant.sentMs;
    this.#candidate = home.candidate;
    if (home.candidate !== undefined) home.candidate.onChange = () => this.#reportSoon();
    this.#plan();
  }

  /** An arrow function, so that it still works when destructured from the lease. */
  readonly release = (): Promise<void> => {
    this.#releasing ??= this.#releaseOnce();
    return this.#releasing;
  };

  /** Releases the lease, and reports the result of its single run to the coordinators. */
  releaseAfter(run: RunResult): Promise<void> {
    this.#releasing ??= this.#releaseOnce(run);
    return this.#releasing;
  }

  /** Signals the work to finish, and after `graceMs` to stop. The lease is still renewed until it is released. */
  interrupt(reason: LeaseError, graceMs: number): void {
    if (this.#isOver) return;
    if (graceMs === 0) this.#work.abort(reason);
    else if (graceMs !== Infinity)
      this.#graceTimer ??= this.#at(this.#channel.options.timers.nowMs() + graceMs, () => this.#work.abort(reason));
    this.#stopping.abort(reason);
  }

  /** Signals the work to stop, and ends the renewals. */
  end(reason: LeaseError): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#stopTimer?.cancel();
    this.#renewTimer?.cancel();
    this.#graceTimer?.cancel();
    this.#onOver();
    this.#work.abort(reason);
    this.#stopping.abort(reason);
  }

  #lose(why: string): void {
    if (this.#isOver) return;
    const message = `the lease ${quoted(this.name)} is lost: ${why}`;
    this.end(new LeaseError('LEASE_LOST', message));
    this.#channel.options.logger.warn({ token: this.token }, message);
  }

  #checkDeadline(): void {
    const nowMs = this.#channel.options.timers.nowMs();
    if (nowMs < stopMsOf(this.#confirmedMs, this.#terms.ttlMs)) return;
    this.#lose(`it was not renewed for ${((nowMs - this.#confirmedMs) / 1000).toFixed(1)} s (${this.#fault})`);
  }

  #at(atMs: number, run: () => void): { cancel(): void } {
    const { timers } = this.#channel.options;
    const wait = (): { cancel(): void } =>
      timers.wakeAfter(Math.ceil(Math.min(Math.max(0, atMs - timers.nowMs()), TIMER_MS_MAX)), wake, {
        holdsProcess: false,
      });
    const wake = (): void => {
      if (timers.nowMs() < atMs) timer = wait();
      else run();
    };
    let timer = wait();
    return { cancel: () => timer.cancel() };
  }

  #plan(): void {
    const { ttlMs } = this.#terms;
    this.#stopTimer?.cancel();
    this.#stopTimer = this.#at(stopMsOf(this.#confirmedMs, ttlMs), () => this.#checkDeadline());
    const usualMs = renewMsOf(this.#confirmedMs, ttlMs, this.#phaseMs);
    // The advice to give way comes with the answer to a renewal.
    const askMs = this.#candidate?.status().impairment && !this.#stopping.signal.aborted ? IMPAIRED_RENEW_MS : Infinity;
    const earlyMs = this.#confirmedMs + (this.#hasNewStatus ? REPORT_GAP_MS : askMs);
    this.#renewTimer?.cancel();
    this.#renewTimer = this.#at(Math.min(usualMs, earlyMs), () => void this.#renew(0));
  }

  #reportSoon(): void {
    this.#hasNewStatus = true;
    if (!this.#isOver && !this.#isRenewing) this.#plan();
  }

  /** Retries after any error until the deadline, because an election or a renewed token may resolve it. */
  async #renew(failures: number): Promise<void> {
    const channel = this.#channel;
    this.#checkDeadline();
    if (this.#isOver) return;
    const { name, ttlMs } = this.#terms;
    // An attempt that has waited for a silent coordinator needs no pause after it.
    const againMs = channel.options.timers.nowMs() + channel.backOffMs(failures);
    [this.#isRenewing, this.#hasNewStatus] = [true, false];
    const status = this.#candidate?.status();
    const confirmedMs = this.#confirmedMs;
    const answered = await channel
      .attempt({ kind: 'renew', name, owner: this.#owner, ttlMs, status }, (late) => this.#take(late))
      .catch(messageOf);
    if (typeof answered !== 'string') return this.#take(answered);
    this.#fault = answered;
    this.#checkDeadline();
    // The late answer to an earlier attempt may have come meanwhile, and has planned the next renewal.
    if (!this.#isOver && confirmedMs === this.#confirmedMs)
      this.#renewTimer = this.#at(againMs, () => void this.#renew(failures + 1));
  }

  #take({ result, sentMs }: Answered): void {
    // An answer after the deadline must not revive the lease: the application may have seen the aborted signal.
    this.#checkDeadline();
    if (this.#isOver || sentMs < this.#confirmedMs) return;
    if (result.kind !== 'renewed') return this.#lose('reason' in result ? result.reason : result.kind);
    this.#confirmedMs = sentMs;
    this.#fault = STOOD_STILL;
    this.#isRenewing = false;
    this.#plan();
    if (result.successor !== undefined) this.#candidate?.giveWay(result.successor);
  }

  async #releaseOnce(run?: RunResult): Promise<void> {
    const { name, keepMs } = this.#terms;
    const status = this.#candidate?.status();
    this.end(new LeaseError('LEASE_RELEASED', `the lease ${quoted(name)} was released`));
    try {
      await this.#channel.persist({ kind: 'release', name, owner: this.#owner, keepMs, status, run }, RELEASE_MS_MAX);
    } catch (error) {
      const message = `the lease ${quoted(name)} could not be released, and expires: ${messageOf(error)}`;
      this.#channel.options.logger.warn({ token: this.token }, message);
    }
  }
}

/**
 * After an event-loop stall, other code may run before the timer. So reading the signal calls `checkDeadline` first.
 */
function checking(signal: AbortSignal, checkDeadline: () => void): AbortSignal {
  const checked = (name: 'aborted' | 'throwIfAborted'): PropertyDescriptor => ({
    get(): unknown {
      checkDeadline();
      return Reflect.get(AbortSignal.prototype, name, signal);
    },
  });
  return Object.defineProperties(signal, { aborted: checked('aborted'), throwIfAborted: checked('throwIfAborted') });
}
