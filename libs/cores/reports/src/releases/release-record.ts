/**
 * This file records how one version or release of a service has done. Rules use the record to tell whether a failure
 * came with a release, and whether an earlier release was better.
 */
import type { Failures, Results, RouteReport } from '@muster/contracts';
import { FAILURES_MIN, ORDINARY_SHARE } from '../policy/index.js';

/** Describes one error with which one route has failed on a release. */
export interface RecordedFailure {
  readonly route: string;
  readonly failures: Failures;
  readonly firstAtMs: number;
  /** True if the error has at some time hit more requests of the route than everyday errors do. */
  isFrequent: boolean;
}

export type ReleaseRecordView = Pick<ReleaseRecord, 'findFirstSuccessMs' | 'listFailures'>;

const SUCCESSES_MAX = 400;
const FAILURES_MAX = 64;

export class ReleaseRecord {
  private count = 0;
  private failed = 0;
  private readonly firstSuccessMs = new Map<string, number>();
  private readonly failuresById = new Map<string, RecordedFailure>();

  /** This is the share of all requests to the release that have failed. */
  get failedShare(): number {
    return this.failed / Math.max(1, this.count);
  }

  /** Returns when a route, or the URL of a call, was first seen to work without any failure on this release. */
  findFirstSuccessMs(name: string): number | undefined {
    return this.firstSuccessMs.get(name);
  }

  listFailures(route: string): RecordedFailure[] {
    return [...this.failuresById.values()].filter((recorded) => recorded.route === route);
  }

  /** Takes the results in two consecutive heartbeats of one process that runs this release. */
  take(results: Results, previous: Results, nowMs: number): void {
    this.count += Math.max(0, results.count - previous.count);
    this.failed += Math.max(0, results.failed - previous.failed);
    for (const { of, ms, failed } of results.durations ?? []) {
      const isFirstSuccess = ms > 0 && !failed && !this.firstSuccessMs.has(of);
      if (isFirstSuccess && this.firstSuccessMs.size < SUCCESSES_MAX) this.firstSuccessMs.set(of, nowMs);
    }
    for (const report of results.routes ?? []) this.takeFailure(report, nowMs);
  }

  private takeFailure({ route, n, failures }: RouteReport, nowMs: number): void {
    const id = [route, failures.class, failures.code, failures.at].join('\n');
    const recorded = this.failuresById.get(id) ?? { route, failures, firstAtMs: nowMs, isFrequent: false };
    recorded.isFrequent ||= failures.failed >= Math.max(FAILURES_MIN, ORDINARY_SHARE * n);
    // The entry moves to the end of the map, so that the error that has been absent for longest is dropped first.
    this.failuresById.delete(id);
    this.failuresById.set(id, recorded);
    const [oldestId = ''] = this.failuresById.keys();
    if (this.failuresById.size > FAILURES_MAX) this.failuresById.delete(oldestId);
  }
}
