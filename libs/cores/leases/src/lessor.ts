/** What one coordinator adds to the agreed table: its deadlines, and as leader the order of waiters and their status. */
import type { ExitReport, LeaseRequest, LeaseResult, LeaseView } from '@muster/contracts';
import { type DeadlineRules, Deadlines } from './deadlines.js';
import {
  type HolderStep,
  keyOf,
  type LeaderStep,
  type Lease,
  type LeaseChange,
  type OwnerStep,
  WITNESSES_FROM,
} from './lease.js';
import { heldResultOf, isHeldBy, isNewsAbout, type LeaseTable } from './lease-table.js';
import { ScriptRuns, type ScriptView } from './script-runs.js';
import { DEFERRED, type JobView, type Serves, Succession } from './succession.js';
import { Turns } from './turns.js';
import { lossText, TAKEN_FOR_CRASHED } from './texts.js';

const TURN_RETRY_MS = 50;
/** Renewals are batched into one log entry. They wait for this share of their time to live, up to the cap below. */
const GATHER_SHARE = 1 / 30;
const GATHER_MS_MAX = 1000;
/** For this long a new leader gathers only briefly: renewals have waited for the election, and it may not last. */
const NEW_LEADER_MS = 3000;
/** After an election all holders renew at once, and one log entry for each would overload the leader. */
const BRIEF_GATHER_MS = 40;

/** Below `WITNESSES_FROM`, lifelines and fencing are left out, because earlier releases would not store them. */
export function stepsOf(request: LeaseRequest, stateVersion: number): HolderStep[] {
  const { service, nodeId, incarnation = null, lifeline, steps } = request;
  if (stateVersion >= WITNESSES_FROM)
    return steps.map((step) => ({
      ...(lifeline !== undefined && { lifeline }),
      ...step,
      service,
      nodeId,
      incarnation,
    }));
  return steps
    .map((step) => (step.kind === 'acquire' ? { ...step, isFenced: undefined } : step))
    .map((step) => ({ ...step, service, nodeId, incarnation }));
}

/** Strips the status and the result of a run, which are not part of the agreed state. */
export function forLog(step: HolderStep): HolderStep {
  if (step.kind === 'witness') return step;
  const agreed = { ...step };
  delete agreed.status;
  if (agreed.kind === 'release') delete agreed.run;
  return agreed;
}

export class Lessor {
  readonly deadlines: Deadlines;
  private readonly turns = new Turns();
  readonly succession: Succession;
  readonly scripts: ScriptRuns;
  /** Since when this coordinator knows its group; Infinity before. */
  private foundedMs = Infinity;
  private electedMs = -Infinity;
  /** A caller has named an earlier group while ours was young. */
  private isPauseWanted = false;

  constructor(
    private readonly table: () => LeaseTable,
    private readonly rules: DeadlineRules,
    nowMs: number,
    serves: Serves = () => false,
  ) {
    this.succession = new Succession(table, serves);
    this.scripts = new ScriptRuns(table);
    this.deadlines = new Deadlines(rules);
    this.deadlines.reset(table(), nowMs);
  }

  /** `changes` is null when a snapshot has replaced the table. */
  follow(changes: readonly LeaseChange[] | null, nowMs: number): void {
    const table = this.table();
    if (table.pause !== null) this.isPauseWanted = false;
    if (changes === null) return this.deadlines.reset(table, nowMs);
    this.deadlines.follow(table, changes, nowMs);
    for (const { before, lease } of changes) {
      if (before !== null || lease.holding === null) continue;
      this.turns.granted(keyOf(lease), lease.holding.owner);
      this.succession.granted(lease);
    }
  }

  /** A process has reported its own exit, which no fault of the network can imitate. */
  exitReported({ nodeId, incarnation }: Pick<ExitReport, 'nodeId' | 'incarnation'>, nowMs: number): void {
    for (const { holding } of this.table().held())
      if (holding.nodeId === nodeId && holding.incarnation === incarnation)
        this.deadlines.exitReported(holding.token, nowMs);
  }

  /** Call when the leader changes. */
  elected(nowMs: number): void {
    this.foundedMs = Math.min(this.foundedMs, nowMs);
    this.electedMs = nowMs;
    this.turns.clear();
    this.succession.clear();
    this.scripts.clear();
  }

  /** How long the leader may wait before it proposes these steps. `isUrgent`: other requests wait behind them. */
  gatherMs(steps: readonly HolderStep[], nowMs: number, isUrgent = false): number {
    return Math.min(
      isUrgent || nowMs - this.electedMs < NEW_LEADER_MS ? BRIEF_GATHER_MS : GATHER_MS_MAX,
      ...steps.map((step) => (step.kind === 'renew' ? Math.floor(step.ttlMs * GATHER_SHARE) : 0)),
    );
  }

  /** A caller names an earlier Raft group. Its leases have expired once this group is `pauseMs` old. */
  noteAnotherGroup(nowMs: number): void {
    if (this.table().pause === null && nowMs - this.foundedMs < this.rules.pauseMs) this.isPauseWanted = true;
  }

  /** The leader's own steps for the next entry. */
  due(nowMs: number): LeaderStep[] {
    return [...(this.isPauseWanted ? [{ kind: 'pause' } as const] : []), ...this.deadlines.due(nowMs)];
  }

  /**
   * Answers a step that needs no entry of the log; null for any other. A deposed leader may be wrong here, which costs a
   * waiter only time.
   */
  screen(step: HolderStep, nowMs: number): LeaseResult | null {
    if (step.kind !== 'witness') return this.screenOwner(step, nowMs);
    return isNewsAbout(this.table().lease(step), step) ? null : { kind: 'noted' };
  }

  /** Notes the status of the caller, and answers a waiter that cannot have the lease now. */
  private screenOwner(step: OwnerStep, nowMs: number): LeaseResult | null {
    this.succession.observe(step, nowMs);
    this.scripts.observe(step, nowMs);
    if (step.kind !== 'acquire' || step.use === 'tick') return null;
    if (step.use === 'job') return this.scripts.defer(step, nowMs);
    const table = this.table();
    const lease = table.lease(step);
    const holding = lease?.holding ?? null;
    if (isHeldBy(lease, step.owner)) return null;
    this.turns.join(keyOf(step), step.owner);
    if (holding !== null) return heldResultOf(holding);
    const hindrance = table.paused() ?? table.fencedOff(step);
    if (hindrance !== null) return hindrance;
    if (this.succession.mustDefer(step, nowMs)) return DEFERRED;
    if (this.turns.mayTake(keyOf(step), step.owner, nowMs)) return null;
    return { kind: 'later', reason: 'another instance has waited longer', retryInMs: TURN_RETRY_MS };
  }

  /**
   * Answers a renewal whose holder was declared crashed while it waited for its batch; null for any other step. In the
   * log it would follow the verdict and refute it, although it is older.
   */
  screenQueued(step: HolderStep, arrivedMs: number): LeaseResult | null {
    const lease = this.table().lease(step);
    if (step.kind !== 'renew' || !isHeldBy(lease, step.owner)) return null;
    if (!this.deadlines.isFreedByCrash(lease.holding.token, arrivedMs)) return null;
    return { kind: 'lost', reason: TAKEN_FOR_CRASHED };
  }

  /** The agreed result of a step, with the advice to give way if that is due. */
  advised(step: HolderStep, result: LeaseResult, nowMs: number): LeaseResult {
    const successor =
      step.kind === 'renew' && result.kind === 'renewed' ? this.succession.successorOf(step, nowMs) : null;
    return successor === null ? result : { kind: 'renewed', successor };
  }

  /** The jobs whose instances report to this leader. Call it regularly: it also forgets those that no longer do. */
  sweepJobs(nowMs: number): JobView[] {
    return this.succession.sweep(nowMs);
  }

  /** The same for the jobs whose runs are processes of their own. */
  sweepScripts(nowMs: number): ScriptView[] {
    return this.scripts.sweep(nowMs);
  }

  /** The free ones last; otherwise by service, then by name. */
  views(isWanted: (lease: Lease) => boolean, now: { readonly ms: number; readonly unixMs: number }): LeaseView[] {
    const compare = (a: string, b: string): number => Number(a > b) - Number(a < b);
    const whole = (ms: number): number => Math.max(0, Math.round(ms));
    return [...this.table().all()]
      .filter(isWanted)
      .toSorted(
        (a, b) =>
          Number(a.holding === null) - Number(b.holding === null) ||
          compare(a.service, b.service) ||
          compare(a.name, b.name),
      )
      .map(({ service, name, use, holding, last }) => ({
        service,
        name,
        use,
        holder: holding && {
          nodeId: holding.nodeId,
          token: holding.token,
          state: holding.state,
          sinceUnixMs: holding.sinceUnixMs,
          ageMs: whole(now.unixMs - holding.sinceUnixMs),
          freeInMs: whole(this.deadlines.endMsOf(holding.token) - now.ms),
        },
        last: last && {
          nodeId: last.nodeId,
          token: last.token,
          cause: last.cause,
          reason: lossText(last),
          heldMs: whole(last.endedAtUnixMs - last.sinceUnixMs),
          endedAtUnixMs: last.endedAtUnixMs,
        },
      }));
  }
}
