/** Takes leases for one process, and ends them when it leaves or stops. */
import { messageOf, withinMs } from '@muster/base';
import type { LeaseStep, RunResult } from '@muster/contracts';
import { isStale, marginMsOf, quoted } from '@muster/leases';
import { Witness } from '../witness/witness.js';
import type { Candidate } from './candidate.js';
import { type Answered, Channel, type HolderOptions, TRYING_MS_MAX } from './channel.js';
import { GrantWatch } from './grant-watch.js';
import { HeldLease } from './held-lease.js';
import { Leading } from './leading.js';
import {
  isRefusal,
  type LeadFunction,
  type Leadership,
  type LeadOptions,
  type Lease,
  LeaseError,
  type LeaseOptions,
  type WaitOptions,
} from './lease.js';
import { StandBy } from './stand-by.js';
import { requireCount, requireMs, type Terms, termsOf } from './terms.js';

type Acquire = Extract<LeaseStep, { kind: 'acquire' }>;

interface Waiter {
  readonly signal: AbortSignal;
  readonly standBy: StandBy;
  readonly candidate: Candidate | undefined;
}

/** A waiter that reaches no coordinator logs a warning after this time. */
const WARN_AFTER_MS = 5000;

export class LeaseClient {
  readonly channel: Channel;
  private readonly grants: GrantWatch;
  private readonly witness: Witness;
  private readonly held = new Map<HeldLease, Terms>();
  private readonly leading = new Set<Leading>();
  private readonly waits = new Set<AbortController>();
  private readonly phaseMs: number;
  /** Why no further lease is taken. */
  private ending: LeaseError | null = null;

  constructor(private readonly options: HolderOptions) {
    this.channel = new Channel(options);
    this.grants = new GrantWatch(this.channel);
    this.witness = new Witness(options.sockets, options.timers);
    this.phaseMs = options.timers.nowMs();
  }

  /** This instance is leaving or has stopped, and takes no further lease. */
  get isEnding(): boolean {
    return this.ending !== null;
  }

  /** Waits for its turn, also through outages. Rejects on a refusal, when the signal aborts, and when this instance stops. */
  async lease(name: string, options: WaitOptions = {}): Promise<Lease> {
    return this.waitFor(termsOf(name, 'lead', options, ['signal']), options.signal);
  }

  /** Null if another owner has it, or this instance stops. Rejects if the coordinators do not decide within 10 s. */
  async tryLease(name: string, options: LeaseOptions = {}): Promise<Lease | null> {
    const { timers } = this.options;
    const terms = termsOf(name, 'job', options);
    const step = this.stepOf(terms);
    const endMs = timers.nowMs() + TRYING_MS_MAX;
    try {
      while (this.ending === null) {
        const answered = await this.channel.persist(step);
        if (answered.result.kind === 'refused') throw new LeaseError('LEASE_REFUSED', answered.result.reason);
        if (answered.result.kind !== 'granted') return null;
        if (this.isEnding) this.giveBack(step);
        const lease = this.isEnding ? null : this.hold(terms, step, answered);
        if (lease !== null) return lease;
        if (timers.nowMs() >= endMs)
          throw new LeaseError('LEASE_UNAVAILABLE', `the coordinators answer too slowly for a ttlMs of ${terms.ttlMs}`);
      }
      return null;
    } catch (error) {
      if (!isRefusal(error)) this.giveBack(step);
      throw error;
    }
  }

  /** Calls `work` each time that this instance gets the lease, and waits for it again after a loss. */
  lead(name: string, work?: LeadFunction, options: LeadOptions = {}): Leadership {
    if (work !== undefined && typeof work !== 'function')
      throw new TypeError('work is no function: write lead(name, work, options), or lead(name, undefined, options)');
    const terms = termsOf(name, 'lead', options, ['graceMs', 'failureThreshold']);
    const { graceMs = 0, failureThreshold } = options;
    requireMs('graceMs', graceMs, 0);
    if (failureThreshold !== undefined) requireCount('failureThreshold', failureThreshold);
    const acquire = (signal: AbortSignal, candidate: Candidate): Promise<HeldLease> =>
      this.waitFor(terms, signal, candidate);
    const leading = new Leading(this.channel, name, acquire, work, {
      graceMs,
      failureThreshold,
      marginMs: marginMsOf(terms.ttlMs),
    });
    this.leading.add(leading);
    void leading.done.then(() => this.leading.delete(leading));
    return leading;
  }

  /** For a process that exists for one run: releases its lease, and has the coordinators count the result. */
  releaseAfter(lease: Lease, run: RunResult): Promise<void> {
    return lease instanceof HeldLease ? lease.releaseAfter(run) : lease.release();
  }

  /** The result of the option `impairment` may have changed. */
  healthChanged(): void {
    for (const one of this.leading) one.reportIfChanged();
  }

  /** Takes no further lease, and stops what `lead` runs. Other leases last until their holders release them. */
  leave(): void {
    const reason = new LeaseError('LEASE_STOPPED', 'this instance leaves the cluster');
    this.endWaits(reason);
    for (const one of this.leading) void one.stop();
    for (const lease of this.held.keys()) lease.interrupt(reason, Infinity);
  }

  /** After `leave`: resolves when each function of `lead` has ended, or has used up its grace period. */
  async finished(): Promise<void> {
    await Promise.all([...this.leading].map((one) => one.finished()));
  }

  /** After `leave`: resolves when the functions of `lead` have ended and their leases are released, or after the limit. */
  async stoppedLeading(limitMs: number): Promise<void> {
    const { timers, logger } = this.options;
    const ended = await withinMs(Promise.all([...this.leading].map((one) => one.done)), limitMs, { timers });
    for (const { name } of ended === undefined ? this.leading : [])
      logger.warn(
        {},
        `the lease ${quoted(name)} is not released after ${limitMs / 1000} s: if this process ends now, the next holder waits until it expires`,
      );
  }

  /** The cluster has accepted the leave. The end of this process is then no crash, and frees no lease. */
  left(): void {
    this.channel.lifeline.dismiss();
  }

  /** Ends all leases here, without notifying the coordinators. */
  stop(why: string): void {
    const reason = new LeaseError('LEASE_STOPPED', why);
    this.endWaits(reason);
    for (const lease of this.held.keys()) lease.end(reason);
  }

  /**
   * Ends the leases that a crash would free. Call it when the coordinators may wrongly consider this process crashed.
   */
  doubt(why: string): void {
    for (const [lease, { name, afterCrashMs }] of this.held)
      if (afterCrashMs !== null) lease.end(new LeaseError('LEASE_LOST', `the lease ${quoted(name)} is lost: ${why}`));
  }

  private endWaits(reason: LeaseError): void {
    this.ending ??= reason;
    for (const wait of this.waits) wait.abort(reason);
  }

  private async waitFor(terms: Terms, given: AbortSignal | undefined, candidate?: Candidate): Promise<HeldLease> {
    if (this.ending !== null) throw this.ending;
    given?.throwIfAborted();
    const wait = new AbortController();
    const onAbort = (): void => wait.abort(given?.reason);
    given?.addEventListener('abort', onAbort);
    this.waits.add(wait);
    const home = { timers: this.options.timers, phaseMs: this.phaseMs };
    const standBy = new StandBy(this.grants, home, wait.signal, candidate);
    try {
      // The caller does not wait for an attempt that is under way.
      return await new Promise<HeldLease>((resolve, reject) => {
        wait.signal.addEventListener('abort', () => reject(wait.signal.reason as Error));
        this.queueFor(terms, { signal: wait.signal, standBy, candidate }, resolve).catch(reject);
      });
    } finally {
      given?.removeEventListener('abort', onAbort);
      this.waits.delete(wait);
      standBy.close();
    }
  }

  private async queueFor(terms: Terms, waiter: Waiter, deliver: (lease: HeldLease) => void): Promise<void> {
    const { signal, standBy, candidate } = waiter;
    const { channel } = this;
    const { timers, logger } = this.options;
    const step = this.stepOf(terms);
    let [failures, warnMs, mayHold] = [0, timers.nowMs() + WARN_AFTER_MS, false];
    const delayed = (reason: string, pauseMs: number): Promise<void> => {
      if (timers.nowMs() >= warnMs) {
        logger.warn({}, `the lease ${quoted(terms.name)} cannot be taken at present: ${reason}`);
        warnMs = Infinity;
      }
      return timers.sleep(pauseMs, signal);
    };
    while (!signal.aborted) {
      mayHold = true;
      const answered = await channel.attempt({ ...step, status: candidate?.status() }).catch((error: unknown) => {
        if (isRefusal(error)) throw error;
        return messageOf(error);
      });
      if (typeof answered === 'string') {
        await delayed(answered, channel.backOffMs(failures++));
        continue;
      }
      const { result } = answered;
      [failures, mayHold] = [0, result.kind === 'granted'];
      if (result.kind === 'granted') {
        const lease = signal.aborted ? null : this.hold(terms, step, answered, candidate);
        if (lease !== null) return deliver(lease);
      } else if (result.kind === 'later') await delayed(result.reason, result.retryInMs);
      else if (result.kind === 'held') {
        standBy.keepWatch(this.watchHolder(terms.name, result.lifeline));
        await standBy.pause(result.token);
        warnMs = timers.nowMs() + WARN_AFTER_MS;
      } else throw new LeaseError('LEASE_REFUSED', 'reason' in result ? result.reason : result.kind);
    }
    if (mayHold) this.giveBack(step);
  }

  /** Reports the end of the holder if that runs on this host. Returns a function that ends the watch. */
  private watchHolder(name: string, lifeline: string | undefined): () => void {
    if (lifeline === undefined) return () => undefined;
    // If the report does not arrive, the lease expires.
    const report = (): void => void this.channel.persist({ kind: 'witness', name, lifeline }).catch(() => undefined);
    return this.witness.watch(lifeline, report);
  }

  private stepOf({ name, use, ttlMs, afterCrashMs, isFenced }: Terms): Acquire {
    const id = this.options.newId();
    return { kind: 'acquire', name, owner: id, requestId: id, use, ttlMs, afterCrashMs, ...(isFenced && { isFenced }) };
  }

  /** Null if the grant came too late to begin work on it. */
  private hold(
    terms: Terms,
    { owner }: Acquire,
    { result, sentMs }: Answered,
    candidate?: Candidate,
  ): HeldLease | null {
    if (result.kind !== 'granted' || isStale(sentMs, terms.ttlMs, this.options.timers.nowMs())) return null;
    const home = { phaseMs: this.phaseMs, onOver: () => void this.held.delete(lease), candidate };
    const lease: HeldLease = new HeldLease(this.channel, terms, { owner, token: result.token, sentMs }, home);
    this.held.set(lease, terms);
    return lease;
  }

  /** Releases a grant that nobody uses. If that fails, the grant expires. */
  private giveBack({ name, owner }: Acquire): void {
    this.channel.attempt({ kind: 'release', name, owner, keepMs: 0 }).catch(() => undefined);
  }
}
