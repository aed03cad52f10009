/**
 * The results of jobs whose every run is a process of its own, such as `muster lease` in a crontab. No such process
 * knows of the one before it, so the leader counts for them, in its memory.
 */
import type { JobFailure, LeaseResult } from '@muster/contracts';
import { type OwnerStep, keyOf, type LeaseKey } from './lease.js';
import { isHeldBy, type LeaseTable } from './lease-table.js';
import { RARE_GAP_MS } from './run-history.js';
import { DEFERRED, FIT_HEAD_START_MS } from './succession.js';

export interface ScriptView extends LeaseKey {
  /** Null until enough runs in a row have failed, or one of a rare script. `nodeId` ran the last of them. */
  readonly failure: (JobFailure & { readonly nodeId: string }) | null;
  /** The last run has succeeded. */
  readonly isWell: boolean;
}

interface Host {
  readonly failedCount: number;
  /** When the other hosts' head start over this one ends, and the latest grant's token when it began. */
  deferral?: { readonly endMs: number; readonly token: number | undefined };
}

interface Script {
  readonly view: ScriptView;
  /** From when on the failure in `view` is shown. */
  readonly reportMs: number;
  readonly failureThreshold: number;
  /** The nodes whose last run has failed. */
  readonly hosts: Map<string, Host>;
  /** The owner of the last run, kept because its release may be repeated. */
  readonly owner: string;
  readonly lastSeenMs: number;
}

/** Longer than the pause of a weekly job. */
const FAILURE_KEPT_MS = 8 * 86_400_000;
const SCRIPTS_MAX = 2000;
const HOSTS_MAX = 100;

export class ScriptRuns {
  /** Called when the failures of a script of that service are forgotten, because there are too many scripts. */
  onFull: (service: string) => void = () => undefined;
  /** Least recently seen first. */
  private readonly scripts = new Map<string, Script>();

  constructor(private readonly table: () => LeaseTable) {}

  /** Call for each step, before it is applied. */
  observe(step: OwnerStep, nowMs: number): void {
    if (step.kind !== 'release' || step.run === undefined) return;
    const { service, name, nodeId, owner } = step;
    const key = keyOf(step);
    const known = this.scripts.get(key);
    if (known?.owner === owner || !isHeldBy(this.table().lease(step), owner)) return;
    const { error, failureThreshold, reportsRareFailure = false } = step.run;
    const hosts = known?.hosts ?? new Map<string, Host>();
    if (error === null) hosts.delete(nodeId);
    else if (hosts.has(nodeId) || hosts.size < HOSTS_MAX)
      hosts.set(nodeId, { failedCount: (hosts.get(nodeId)?.failedCount ?? 0) + 1 });
    const failure = error === null ? null : { count: (known?.view.failure?.count ?? 0) + 1, error, nodeId };
    const view = { service, name, failure, isWell: error === null };
    let reportMs = Infinity;
    if (failure !== null && failure.count >= failureThreshold) reportMs = nowMs;
    else if (failure !== null && reportsRareFailure) reportMs = rareReportMsOf(known, nowMs);
    this.scripts.delete(key);
    this.scripts.set(key, { view, reportMs, failureThreshold, hosts, owner, lastSeenMs: nowMs });
    const [oldest] = this.scripts;
    if (oldest === undefined || this.scripts.size <= SCRIPTS_MAX) return;
    const [oldestKey, dropped] = oldest;
    this.scripts.delete(oldestKey);
    if (dropped.view.failure !== null) this.onFull(dropped.view.service);
  }

  /** Gives other nodes a head start over one whose runs keep failing. Null if the step may go ahead. */
  defer(step: OwnerStep, nowMs: number): LeaseResult | null {
    const script = this.scripts.get(keyOf(step));
    const host = script?.hosts.get(step.nodeId);
    if (script === undefined || host === undefined || host.failedCount < script.failureThreshold) return null;
    const lease = this.table().lease(step);
    if (lease?.holding) return null;
    const last = lease?.last ?? undefined;
    if (host.deferral === undefined || nowMs > host.deferral.endMs + FIT_HEAD_START_MS)
      host.deferral = { endMs: nowMs + FIT_HEAD_START_MS, token: last?.token };
    // Another host finished a whole run during the head start. Answer `held`, as we would have without the deferral.
    if (last !== undefined && last.token !== host.deferral.token)
      return { kind: 'held', token: last.token, nodeId: last.nodeId };
    return nowMs < host.deferral.endMs ? DEFERRED : null;
  }

  /** Forgets the scripts that no longer run, and lists the others. */
  sweep(nowMs: number): ScriptView[] {
    for (const [key, { hosts, lastSeenMs }] of this.scripts)
      if (nowMs - lastSeenMs > (hosts.size > 0 ? FAILURE_KEPT_MS : RARE_GAP_MS)) this.scripts.delete(key);
    return [...this.scripts.values()].map(({ view, reportMs }) =>
      nowMs < reportMs ? { ...view, failure: null } : view,
    );
  }

  clear(): void {
    this.scripts.clear();
  }
}

/** A failure is shown at once if no run came shortly before it, and otherwise if no success follows as shortly. */
function rareReportMsOf(before: Script | undefined, nowMs: number): number {
  if (before === undefined || nowMs - before.lastSeenMs >= RARE_GAP_MS) return nowMs;
  return Math.min(before.reportMs, nowMs + RARE_GAP_MS);
}
