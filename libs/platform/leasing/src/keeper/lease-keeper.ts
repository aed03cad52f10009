/** A coordinator's side of leases. As leader it proposes the steps of holders, and the end of leases whose time is up. */
import type { Timers } from '@muster/base';
import type { ExitReport, LeaseRequest, LeaseResult } from '@muster/contracts';
import {
  type DeadlineRules,
  forLog,
  type HolderStep,
  Lessor,
  type LeaseLimits,
  type LeasesCommand,
  type Serves,
  stepsOf,
} from '@muster/leases';
import type { LeaseState } from './lease-state.js';

export interface LeaseLog {
  leaderState(): { readonly isLeader: boolean; readonly term: number };
  onLeaderState(listener: () => void): void;
  /** The id of the group of coordinators; null before it is founded. */
  group(): string | null;
  stateVersion(): number;
  /** Resolves with the results once the entry is applied; with null if it was not, or that is unknown. */
  propose(command: LeasesCommand): Promise<readonly LeaseResult[] | null>;
}

export interface LeaseKeeperOptions {
  readonly state: LeaseState;
  readonly log: LeaseLog;
  readonly settings: DeadlineRules & LeaseLimits;
  readonly timers: Pick<Timers, 'nowMs' | 'wakeAfter'>;
  readonly nowUnixMs: () => number;
  /** Without it, no holder is advised to give way. */
  readonly serves?: Serves;
}

interface Queued {
  readonly steps: readonly HolderStep[];
  readonly arrivedMs: number;
  readonly resolve: (results: readonly LeaseResult[] | null) => void;
}

/** An entry with this many steps takes no further request. */
const ENTRY_STEPS_MAX = 200;
/** Pause after the leader's own steps were not agreed on. */
const RETRY_MS = 100;

export class LeaseKeeper {
  readonly lessor: Lessor;
  private queue: Queued[] = [];
  private queuedSteps = 0;
  /** When the queue is proposed. */
  private flushMs = Infinity;
  private underwayCount = 0;
  private notBeforeMs = -Infinity;
  private alarm: { readonly atMs: number; cancel(): void } | null = null;
  private isClosed = false;
  private readonly stopListening: () => void;

  constructor(private readonly options: LeaseKeeperOptions) {
    const { state, log, settings, timers } = options;
    this.lessor = new Lessor(() => state.table, settings, timers.nowMs(), options.serves);
    this.stopListening = state.listen((changes) => {
      this.lessor.follow(changes, timers.nowMs());
      this.arm();
    });
    const elected = (): void => {
      if (log.group() !== null) this.lessor.elected(timers.nowMs());
      this.arm();
    };
    log.onLeaderState(elected);
    elected();
  }

  /** Resolves with one result for each step; with null if the request should be repeated, possibly elsewhere. */
  async perform(request: LeaseRequest, isUrgent = false): Promise<readonly LeaseResult[] | null> {
    const { log, timers } = this.options;
    if (!this.leads) return null;
    const nowMs = timers.nowMs();
    if (request.group !== undefined && request.group !== log.group()) this.lessor.noteAnotherGroup(nowMs);
    const steps = stepsOf(request, log.stateVersion());
    const screened = steps.map((step) => this.lessor.screen(step, nowMs));
    const open = steps.filter((_, at) => screened[at] === null).map(forLog);
    const agreed = open.length === 0 ? [] : await this.enqueue(open, nowMs, isUrgent);
    if (agreed === null) return null;
    const results = merged(screened, agreed);
    return steps.map((step, at) => this.lessor.advised(step, results[at] as LeaseResult, timers.nowMs()));
  }

  exitReported(exit: Pick<ExitReport, 'nodeId' | 'incarnation'>): void {
    this.lessor.exitReported(exit, this.options.timers.nowMs());
    this.arm();
  }

  close(): void {
    this.isClosed = true;
    this.stopListening();
    this.arm();
  }

  private get leads(): boolean {
    return !this.isClosed && this.options.log.leaderState().isLeader;
  }

  private enqueue(
    steps: readonly HolderStep[],
    nowMs: number,
    isUrgent: boolean,
  ): Promise<readonly LeaseResult[] | null> {
    return new Promise((resolve) => {
      this.queue.push({ steps, arrivedMs: nowMs, resolve });
      this.queuedSteps += steps.length;
      this.flushMs = Math.min(this.flushMs, nowMs + this.lessor.gatherMs(steps, nowMs, isUrgent));
      if (this.queuedSteps >= ENTRY_STEPS_MAX) void this.flush();
      else this.arm();
    });
  }

  /**
   * One timer serves the queue and the leader's own steps. Those steps wait for pending entries, which may contain
   * them.
   */
  private arm(): void {
    const { timers, state, log } = this.options;
    if (!this.leads) for (const { resolve } of this.take()) resolve(null);
    const isRecovered = state.table.group !== null && state.table.group !== log.group();
    const ownMs = Math.max(isRecovered ? -Infinity : this.lessor.deadlines.nextMs, this.notBeforeMs);
    const atMs = this.leads ? Math.min(this.flushMs, this.underwayCount > 0 ? Infinity : ownMs) : Infinity;
    if (atMs === (this.alarm?.atMs ?? Infinity)) return;
    this.alarm?.cancel();
    this.alarm = null;
    if (atMs === Infinity) return;
    const timer = timers.wakeAfter(Math.ceil(Math.max(0, atMs - timers.nowMs())), () => void this.flush(), {
      holdsProcess: false,
    });
    this.alarm = { atMs, cancel: () => timer.cancel() };
  }

  private take(): Queued[] {
    const { queue } = this;
    [this.queue, this.queuedSteps, this.flushMs] = [[], 0, Infinity];
    return queue;
  }

  private async flush(): Promise<void> {
    const { state, log, settings, timers, nowUnixMs } = this.options;
    this.alarm?.cancel();
    this.alarm = null;
    const group = log.group();
    const queue = this.take();
    const own = this.lessor.due(timers.nowMs());
    if (queue.length === 0 && own.length === 0 && (state.table.group ?? group) === group) return this.arm();
    const { perServiceMax, totalMax } = settings;
    const head = { kind: 'leases', term: log.leaderState().term, atUnixMs: Math.floor(nowUnixMs()) } as const;
    const screened = queue.flatMap((one) => one.steps.map((step) => this.lessor.screenQueued(step, one.arrivedMs)));
    const steps = queue.flatMap((one) => one.steps).filter((_, at) => screened[at] === null);
    this.underwayCount += 1;
    const agreed =
      group === null ? null : await log.propose({ ...head, group, limits: { perServiceMax, totalMax }, own, steps });
    this.underwayCount -= 1;
    const results = agreed && merged(screened, agreed);
    if (results === null) this.notBeforeMs = timers.nowMs() + RETRY_MS;
    let at = 0;
    for (const one of queue) one.resolve(results?.slice(at, (at += one.steps.length)) ?? null);
    this.arm();
  }
}

/** Fills the gaps in `screened` with the agreed results, in order. */
function merged(screened: readonly (LeaseResult | null)[], agreed: readonly LeaseResult[]): LeaseResult[] {
  let next = 0;
  return screened.map((result) => result ?? (agreed[next++] as LeaseResult));
}
