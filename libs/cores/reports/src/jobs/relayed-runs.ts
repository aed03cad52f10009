/**
 * This file keeps an outage of a proxy from looking like the kill of the runs that report through it. Such a run counts
 * as running during the outage. If it does not report afterwards, its end is unknown, and it is withdrawn.
 */
import type { RunReport, ViaTag } from '@muster/contracts';
import { RUN_RETURN_MS, RUN_SILENT_MS } from '../policy/index.js';

const VIA_TAG: ViaTag = 'muster-via';
/** Further runs are judged by their silence alone, and further entry points are not checked. */
const RUNS_MAX = 1000;
const ENTRY_POINTS_MAX = 8;

interface Run {
  readonly report: RunReport;
  readonly url: string;
  readonly reportedAtMs: number;
  /** The entry point has last failed a check at this time. The field is absent if it has not since the report. */
  cutOffAtMs?: number;
}

export class RelayedRuns {
  private readonly runs = new Map<string, Run>();
  /** A failed check says something only about these URLs, because the others may not be reachable from here at all. */
  private readonly passedUrls = new Set<string>();

  /** Lists the entry points that have to be checked about once a second. */
  get urls(): string[] {
    return [...new Set(Array.from(this.runs.values(), ({ url }) => url))].slice(0, ENTRY_POINTS_MAX);
  }

  take(report: RunReport, nowMs: number): void {
    const url = report.state === 'running' ? report.tags?.[VIA_TAG] : undefined;
    this.forget(report);
    if (url !== undefined && this.runs.size < RUNS_MAX)
      this.runs.set(keyOf(report), { report, url, reportedAtMs: nowMs });
  }

  forget(process: Pick<RunReport, 'nodeId' | 'incarnation'>): void {
    this.runs.delete(keyOf(process));
  }

  checked(url: string, hasPassed: boolean, nowMs: number): void {
    if (hasPassed) this.passedUrls.add(url);
    else if (this.passedUrls.has(url))
      for (const run of this.runs.values()) if (run.url === url) run.cutOffAtMs = nowMs;
  }

  /** Returns the reports that stand in for those that cannot arrive. Call this about once a second. */
  standIn(nowMs: number): RunReport[] {
    const reports: RunReport[] = [];
    for (const { report, reportedAtMs, cutOffAtMs } of this.runs.values()) {
      const isOver =
        cutOffAtMs === undefined ? nowMs - reportedAtMs >= RUN_SILENT_MS : nowMs - cutOffAtMs >= RUN_RETURN_MS;
      if (isOver) this.forget(report);
      if (cutOffAtMs === undefined) continue;
      const run = { ...report.run, ageMs: Math.round(report.run.ageMs + nowMs - reportedAtMs) };
      reports.push({ ...report, run, state: isOver ? 'withdrawn' : 'running' });
    }
    const { urls } = this;
    for (const url of this.passedUrls) if (!urls.includes(url)) this.passedUrls.delete(url);
    return reports;
  }
}

const keyOf = ({ nodeId, incarnation }: Pick<RunReport, 'nodeId' | 'incarnation'>): string =>
  `${nodeId} ${incarnation}`;
