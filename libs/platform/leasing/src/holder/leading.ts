/** Runs a function for as long as this instance holds a lease. The lease is released only after it and all runs have ended. */
import { errorClassOf, messageOf, NO_EVIDENCE, redactedMessage } from '@muster/base';
import { type CandidateStatus, JOB_ERROR_LENGTH_MAX } from '@muster/contracts';
import { givingWayText, quoted, RunHistory } from '@muster/leases';
import type { Candidate } from './candidate.js';
import type { Channel } from './channel.js';
import type { HeldLease } from './held-lease.js';
import { type LeadFunction, type Leadership, type Lease, LeaseError } from './lease.js';

/** Pause after the function has thrown, or the coordinators have refused. */
const AGAIN_MS = 5000;
/** Where `run` is not used, a function that has not thrown for this long counts as a success. */
const STEADY_MS = 60_000;
/** An instance that hands over logs it if its work has not ended this long after the grace period. */
const OVERDUE_MS = 10_000;

export class Leading implements Leadership {
  /** Never rejects. */
  readonly done: Promise<void>;
  private held: HeldLease | null = null;
  private readonly stopping = new AbortController();
  private readonly graceMs: number;
  private readonly marginMs: number;
  private readonly history: RunHistory;
  private readonly underway = new Set<Promise<unknown>>();
  private usesRun = false;
  /** The latest call of `run`, also while this instance did not lead; before the first one, the start. */
  private calledMs: number;
  /** The latest lease for which this instance has given way. */
  private givenUp: Lease | null = null;
  /** The function may throw the error of a run again, which then counts once. */
  private lastRunError: unknown;
  private reported = '';
  private readonly timers: { cancel(): void }[] = [];
  private readonly candidate: Candidate = {
    status: () => this.status(),
    onChange: () => undefined,
    giveWay: (successor) => this.giveWay(successor),
  };

  constructor(
    private readonly channel: Channel,
    readonly name: string,
    private readonly acquire: (signal: AbortSignal, candidate: Candidate) => Promise<HeldLease>,
    private readonly work: LeadFunction | undefined,
    options: { readonly graceMs: number; readonly failureThreshold: number | undefined; readonly marginMs: number },
  ) {
    this.graceMs = options.graceMs;
    this.marginMs = Math.ceil(options.marginMs);
    this.history = new RunHistory(options.failureThreshold);
    this.calledMs = channel.options.timers.nowMs();
    this.done = this.loop();
  }

  get lease(): Lease | null {
    return this.held?.stopping.aborted === false ? this.held : null;
  }

  async run<T>(job: (lease: Lease) => T): Promise<Awaited<T> | undefined> {
    if (typeof job !== 'function') throw new TypeError('the job is no function: write run((lease) => send(lease))');
    const { timers } = this.channel.options;
    const gapMs = timers.nowMs() - this.calledMs;
    [this.usesRun, this.calledMs] = [true, timers.nowMs()];
    const { lease } = this;
    if (lease === null) return undefined;
    const ended = Promise.withResolvers<void>();
    this.underway.add(ended.promise);
    try {
      const result = await job(lease);
      // A run that was told to stop may have returned without doing its work.
      if (!lease.signal.aborted) this.history.succeeded();
      return result;
    } catch (error) {
      this.lastRunError = error;
      if (!isInterrupted(error, lease)) {
        this.failed(error);
        this.history.scheduledRunFailed(gapMs, timers.nowMs());
      }
      throw error;
    } finally {
      this.underway.delete(ended.promise);
      ended.resolve();
      this.reportIfChanged();
    }
  }

  stop(): Promise<void> {
    const reason = new LeaseError('LEASE_STOPPED', `this instance stops leading ${quoted(this.name)}`);
    this.stopping.abort(reason);
    this.held?.interrupt(reason, this.graceMs);
    return this.done;
  }

  /** After `stop`: resolves when the function has ended, or its grace period has. */
  async finished(): Promise<void> {
    if (this.held !== null) await aborted(this.held.signal);
  }

  reportIfChanged(): void {
    const { impairment, runs, failure } = this.status();
    const summary = `${impairment} ${runs} ${failure !== undefined}`;
    if (this.reported === summary) return;
    this.reported = summary;
    this.candidate.onChange();
  }

  private status(): CandidateStatus {
    const { impairment, timers } = this.channel.options;
    return this.history.status(impairment?.() ?? null, timers.nowMs());
  }

  private giveWay(successor: string): void {
    const { held, name, graceMs } = this;
    const { logger } = this.channel.options;
    const { impairment } = this.status();
    if (held === null || held.stopping.aborted || impairment === null) return;
    const { token } = held;
    const reason = new LeaseError('LEASE_RELEASED', givingWayText(name, impairment, successor));
    logger.warn({ token }, reason.message);
    this.givenUp = held;
    held.interrupt(reason, graceMs);
    held.signal.addEventListener('abort', () => this.warnIfOverdue(held));
    if (held.signal.aborted) this.warnIfOverdue(held);
  }

  private warnIfOverdue({ token }: Lease): void {
    const message = `the lease ${quoted(this.name)} cannot move: its work goes on ${OVERDUE_MS / 1000} s after its signal was aborted`;
    this.whileHeld(OVERDUE_MS, () => this.channel.options.logger.warn({ token }, message));
  }

  private whileHeld(afterMs: number, call: () => void): void {
    this.timers.push(this.channel.options.timers.wakeAfter(afterMs, call, { holdsProcess: false }));
  }

  private async loop(): Promise<void> {
    const { signal } = this.stopping;
    const { logger } = this.channel.options;
    let lastLogged = '';
    while (!signal.aborted) {
      try {
        if (await this.serve(await this.acquire(signal, this.candidate))) continue;
      } catch (error) {
        if (error instanceof LeaseError && error.code === 'LEASE_STOPPED') return;
        if (messageOf(error) !== lastLogged)
          logger.error({}, `the lease ${quoted(this.name)} is refused, and asked for again: ${messageOf(error)}`);
        lastLogged = messageOf(error);
      }
      await this.channel.options.timers.sleep(AGAIN_MS, signal);
    }
  }

  /** False if the function has failed. */
  private async serve(lease: HeldLease): Promise<boolean> {
    const { logger, timers } = this.channel.options;
    const { signal, stopping, token } = lease;
    this.held = lease;
    try {
      if (this.stopping.signal.aborted || signal.aborted) return true;
      logger.info({ token }, `this instance leads ${quoted(this.name)}`);
      if (this.work !== undefined) this.whileHeld(STEADY_MS, () => this.steady(lease));
      await this.work?.(lease);
      const hasReturnedEarly = !stopping.aborted;
      await aborted(stopping);
      if (hasReturnedEarly) await this.letUnseenWorkEnd(lease);
      return true;
    } catch (error) {
      if (isInterrupted(error, lease)) return true;
      if (!this.usesRun || error !== this.lastRunError) this.failed(error);
      logger.error({ err: error, token }, `the function that leads ${quoted(this.name)} threw: the lease is released`);
      return false;
    } finally {
      if (this.underway.size > 0) {
        lease.interrupt(new LeaseError('LEASE_RELEASED', `the lease ${quoted(this.name)} is given up`), this.graceMs);
        await Promise.all(this.underway);
      }
      const released = lease.release();
      for (const timer of this.timers.splice(0)) timer.cancel();
      await released;
      this.history.grantEnded(timers.nowMs());
      [this.held, this.reported] = [null, ''];
    }
  }

  /** Work outside the function and `run` sees only the signal. It gets as much time to end as after a lost lease. */
  private async letUnseenWorkEnd(lease: Lease): Promise<void> {
    if (this.givenUp === lease && lease.signal.aborted && !this.usesRun)
      await this.channel.options.timers.sleep(this.marginMs, this.stopping.signal);
  }

  private failed(error: unknown): void {
    const { errorMessages, quoteMessage = () => redactedMessage(error, NO_EVIDENCE) } = this.channel.options;
    const text = errorMessages === false ? errorClassOf(error) : quoteMessage(error);
    this.history.failed(text.slice(0, JOB_ERROR_LENGTH_MAX).toWellFormed());
  }

  private steady({ stopping }: Lease): void {
    if (this.usesRun || stopping.aborted) return;
    this.history.succeeded();
    this.reportIfChanged();
  }
}

async function aborted(signal: AbortSignal): Promise<void> {
  if (!signal.aborted) await new Promise((resolve) => signal.addEventListener('abort', resolve));
}

/** Throwing is the usual way in which an aborted function ends. */
const isInterrupted = (error: unknown, { signal, stopping }: Lease): boolean =>
  signal.aborted || (stopping.aborted && isAbort(error, stopping));

/** `fetch` throws the reason of its signal, and Node's timers and streams an error with that cause. */
const isAbort = (error: unknown, { reason }: AbortSignal): boolean =>
  error === reason || (Object(error) as Error).cause === reason;
