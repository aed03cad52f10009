/**
 * When leases end, by the monotonic clock of one coordinator. It counts from the moment at which it applied a renewal,
 * which is never before the holder sent it. Every coordinator does so, and a new leader therefore neither shortens a
 * lease nor begins it anew.
 */
import type { Fence, Holding, LeaderStep, LeaseChange } from './lease.js';
import type { LeaseTable } from './lease-table.js';

export interface DeadlineRules {
  /** Whether the verdict `crashed` alone frees a lease. It proves nothing: a firewall also resets and refuses. */
  readonly freeOnCrash: boolean;
  readonly pauseMs: number;
}

interface Timed {
  readonly holding: Holding;
  readonly renewedMs: number;
  /** Infinity unless the holder was declared crashed. */
  readonly crashedMs: number;
  /** Infinity unless the holder itself has told this coordinator that its process ends. */
  readonly exitReportedMs: number;
  /** Infinity unless a witness has seen the holder's process end. */
  readonly witnessedMs: number;
}

/** A lease that has gone without a renewal for this long has its remaining time written to the log. */
export const SHORTEN_AFTER_MS = 300_000;

export class Deadlines {
  private timed = new Map<number, Timed>();
  private pause: { readonly index: number; readonly endMs: number } | null = null;
  private earliestMs = Infinity;
  private fences: readonly Fence[] = [];
  /** When each fence ends, by its token. */
  private fenceEndsMs = new Map<number, number>();

  constructor(private readonly rules: DeadlineRules) {}

  /** Nothing is due before this time. */
  get nextMs(): number {
    return Math.min(this.earliestMs, this.pause?.endMs ?? Infinity);
  }

  /** Call at the start, and when a snapshot has replaced the table. */
  reset(table: LeaseTable, nowMs: number): void {
    const known = this.timed;
    this.timed = new Map();
    for (const { holding } of table.held()) this.note(holding, known.get(holding.token), nowMs);
    this.follow(table, [], nowMs);
  }

  /** Call after each entry that touched the table. */
  follow({ pause, fences }: LeaseTable, changes: readonly LeaseChange[], nowMs: number): void {
    for (const { before, lease } of changes) {
      if (lease.holding !== null) this.note(lease.holding, this.timed.get(lease.holding.token), nowMs);
      else if (before !== null) this.timed.delete(before.token);
    }
    if (pause?.index !== this.pause?.index)
      this.pause = pause && { index: pause.index, endMs: nowMs + this.rules.pauseMs };
    if (fences !== this.fences) this.timeFences(fences, nowMs);
  }

  /** The lease still waits for the verdict `crashed`, because a process sends its report just before it ends. */
  exitReported(token: number, nowMs: number): void {
    const timed = this.timed.get(token);
    if (timed !== undefined) this.keep({ ...timed, exitReportedMs: nowMs });
  }

  endMsOf(token: number): number {
    const timed = this.timed.get(token);
    return timed === undefined ? Infinity : this.endMs(timed);
  }

  /** Whether a crash that was declared after `sinceMs` frees this lease. */
  isFreedByCrash(token: number, sinceMs: number): boolean {
    const timed = this.timed.get(token);
    return timed !== undefined && this.earlyEndMs(timed) < Infinity && timed.crashedMs > sinceMs;
  }

  /** What a leader should propose now. A step stays due until it is applied. */
  due(nowMs: number): LeaderStep[] {
    const steps: LeaderStep[] = [];
    if (this.pause !== null && this.pause.endMs <= nowMs) steps.push({ kind: 'resume', index: this.pause.index });
    if (nowMs < this.earliestMs) return steps;
    this.earliestMs = Infinity;
    for (const [token, endMs] of this.fenceEndsMs) {
      this.earliestMs = Math.min(this.earliestMs, endMs);
      if (endMs <= nowMs) steps.push({ kind: 'unfence', token });
    }
    for (const timed of this.timed.values()) {
      const { token, renewal, ttlMs } = timed.holding;
      const dueMs = this.dueMs(timed);
      this.earliestMs = Math.min(this.earliestMs, dueMs);
      const fenceMs = Math.ceil(this.safeEndMs(timed) - nowMs);
      if (this.endMs(timed) <= nowMs) steps.push({ kind: 'expire', token, renewal, ...(fenceMs > 0 && { fenceMs }) });
      else if (dueMs <= nowMs)
        steps.push({ kind: 'shorten', token, renewal, ttlMs: Math.ceil(timed.renewedMs + ttlMs - nowMs) });
    }
    return steps;
  }

  private timeFences(fences: readonly Fence[], nowMs: number): void {
    const known = this.fenceEndsMs;
    this.fences = fences;
    this.fenceEndsMs = new Map(fences.map(({ token, forMs }) => [token, known.get(token) ?? nowMs + forMs]));
    for (const endMs of this.fenceEndsMs.values()) this.earliestMs = Math.min(this.earliestMs, endMs);
  }

  private note(holding: Holding, known: Timed | undefined, nowMs: number): void {
    this.keep({
      holding,
      renewedMs: known?.holding.renewal === holding.renewal ? known.renewedMs : nowMs,
      crashedMs: holding.state === 'crashed' ? Math.min(known?.crashedMs ?? Infinity, nowMs) : Infinity,
      exitReportedMs: known?.exitReportedMs ?? Infinity,
      witnessedMs: holding.isWitnessed ? Math.min(known?.witnessedMs ?? Infinity, nowMs) : Infinity,
    });
  }

  private keep(timed: Timed): void {
    this.timed.set(timed.holding.token, timed);
    this.earliestMs = Math.min(this.earliestMs, this.dueMs(timed));
  }

  private endMs(timed: Timed): number {
    return Math.min(timed.renewedMs + timed.holding.ttlMs, this.earlyEndMs(timed));
  }

  /** The end of the lease if it were not fenced. */
  private safeEndMs(timed: Timed): number {
    return Math.min(timed.renewedMs + timed.holding.ttlMs, this.earlyEndMs(timed, false));
  }

  /** Counts from the later of verdict and report, because a firewall may have caused the verdict long before the exit. */
  private earlyEndMs(timed: Timed, isFenced = timed.holding.isFenced === true): number {
    const { holding, crashedMs, exitReportedMs, witnessedMs } = timed;
    const endedMs = this.rules.freeOnCrash || isFenced ? crashedMs : Math.max(crashedMs, exitReportedMs);
    return holding.afterCrashMs === null ? Infinity : Math.min(endedMs, witnessedMs) + holding.afterCrashMs;
  }

  private dueMs(timed: Timed): number {
    return Math.min(this.endMs(timed), timed.renewedMs + SHORTEN_AFTER_MS);
  }
}
