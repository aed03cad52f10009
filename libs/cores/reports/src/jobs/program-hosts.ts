/**
 * This file remembers how the runs of one program have ended on each host. A good run mends only the failures of its
 * own host, because the same crontab line may fail on one machine alone. A job that moves between hosts has one result.
 */
import type { Exit, RunReport } from '@muster/contracts';
import { HANDFUL, JOB_KEPT_MS, RUN_CLOCK_SLACK_MS, RUN_FAILURE_KEPT_MS } from '../policy/index.js';

/** These runs of a program have failed in a row. */
export interface FailedRuns {
  readonly count: number;
  readonly firstAtUnixMs: number;
  /** This field and the following ones are about the latest of the runs. */
  readonly atUnixMs: number;
  readonly nodeId: string;
  readonly lastWords: Exit;
  /** This is the value of its tag `paging`. */
  readonly paging?: string | undefined;
}

/** The node id of a run names its host. */
export interface StoredHost {
  readonly nodeId: string;
  runCount: number;
  /** Its latest run was at this time. */
  atUnixMs: number;
  /** The latest good run began at this time. */
  wellFromUnixMs?: number | undefined;
  failed?: FailedRuns | undefined;
}

const HOSTS_MAX = 256;
/** Docker names the host of each new container after the container's id. */
const CONTAINER_ID = /-[\da-f]{12}$/;

/** A run beside a failed one does other work, so only a run that has begun after a failure mends that failure. */
export const hasBegunSince = (startUnixMs: number | undefined, unixMs: number): boolean =>
  (startUnixMs ?? -Infinity) >= unixMs - RUN_CLOCK_SLACK_MS;

export class ProgramHosts {
  /** The host that has run the program last is at the end. */
  private hosts: StoredHost[];

  constructor(stored: readonly StoredHost[]) {
    this.hosts = stored.map((host) => ({ ...host }));
  }

  get stored(): StoredHost[] {
    return this.hosts.map((host) => ({ ...host }));
  }

  get size(): number {
    return this.hosts.length;
  }

  /** Lists the failures that no good run has mended. */
  get failures(): FailedRuns[] {
    return this.hosts.flatMap(({ failed }) => failed ?? []);
  }

  /** True if the next run will not be on the host of this one, as in a pod, or on CI runners that are used once. */
  isMoving(report: RunReport): boolean {
    const { hosts } = this;
    const isUsedOnce = ({ nodeId, runCount }: StoredHost): boolean => runCount === 1 && nodeId !== report.nodeId;
    return isInContainer(report) || (hosts.length >= HANDFUL && hosts.every(isUsedOnce));
  }

  takeGoodRun(report: RunReport, startUnixMs: number): void {
    const { own, related } = this.noteRun(report, startUnixMs);
    own.wellFromUnixMs = Math.max(startUnixMs, own.wellFromUnixMs ?? 0);
    for (const host of related) if (hasBegunSince(startUnixMs, host.failed?.atUnixMs ?? 0)) host.failed = undefined;
  }

  /** Returns false if a later good run has mended the failure already. */
  takeFailedRun(report: RunReport, atUnixMs: number, lastWords: Exit): boolean {
    const { own, related } = this.noteRun(report, atUnixMs);
    if (related.some(({ wellFromUnixMs = -Infinity }) => wellFromUnixMs >= atUnixMs)) return false;
    // Until a host has run twice, each run may have a new one, so the run before counts wherever it was.
    const before = this.hosts.every(({ runCount }) => runCount === 1) ? this.hosts.slice(-2) : related;
    const earlier = before.find(({ failed }) => failed && atUnixMs - failed.atUnixMs <= RUN_FAILURE_KEPT_MS)?.failed;
    const { count = 0, firstAtUnixMs = atUnixMs } = earlier ?? {};
    for (const host of related) host.failed = undefined;
    const { nodeId, tags } = report;
    own.failed = { count: count + 1, firstAtUnixMs, atUnixMs, nodeId, lastWords, paging: tags?.['paging'] };
    return true;
  }

  forgetOld(nowUnixMs: number): void {
    this.hosts = this.hosts.filter(({ atUnixMs }) => nowUnixMs - atUnixMs <= JOB_KEPT_MS);
  }

  /** Counts a run, and returns its host together with all hosts whose results it continues. */
  private noteRun(report: RunReport, atUnixMs: number): { own: StoredHost; related: readonly StoredHost[] } {
    const isMoving = this.isMoving(report);
    const own = this.hosts.find(({ nodeId }) => nodeId === report.nodeId) ?? {
      nodeId: report.nodeId,
      runCount: 0,
      atUnixMs,
    };
    own.runCount += 1;
    own.atUnixMs = atUnixMs;
    // The name of a pod never returns, so only a few are kept.
    const keptCount = isInContainer(report) ? HANDFUL : HOSTS_MAX;
    const others = this.hosts.filter((host) => host !== own);
    const recent = others.filter(({ failed }, index) => failed !== undefined || others.length - index < keptCount);
    this.hosts = [...recent, own].slice(-HOSTS_MAX);
    return { own, related: isMoving ? this.hosts : [own] };
  }
}

const isInContainer = ({ nodeId, tags, run }: RunReport): boolean =>
  run.evidence === 'scheduled' ||
  (tags?.['namespace'] ?? tags?.['muster-namespace']) !== undefined ||
  CONTAINER_ID.test(nodeId);
