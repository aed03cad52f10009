/**
 * This file counts the crashes of each node. Crashes form one series while they follow each other closely. Crashes
 * during startup and crashes of a running process are never counted in the same series.
 */
import type { Beat, Exit, ExitReport } from '@muster/contracts';
import { CRASH_SERIES_GAP_MS } from '../policy/index.js';
import { readExitTags, type Start } from '../releases/starts.js';
import type { Crashes } from '../view.js';

type Node = Pick<Beat, 'service' | 'nodeId'>;

interface Series extends Omit<Crashes, 'firstAgoMs' | 'lastAgoMs'> {
  readonly incarnation: number;
  readonly firstAtMs: number;
  readonly lastAtMs: number;
  readonly start: Start | undefined;
  /** This is the job of which the process may have been a run. */
  readonly job: string | undefined;
}

interface CrashDetails {
  readonly lastWords: Exit;
  readonly start: Start | undefined;
  /** These are the URLs that the node called when it last ran. They are undefined if no heartbeat has listed calls. */
  readonly targets: readonly string[] | undefined;
}

const SERIES_MAX = 1000;

const buildKey = ({ service, nodeId }: Node): string => `${service} ${nodeId}`;

const isDeliberateExit = ({ cause, signal, via, stderr }: ExitReport): boolean =>
  cause === 'exit' && (signal ?? via ?? stderr) === undefined;

export class CrashSeries {
  /** The map is ordered by the time of each node's last crash, with the oldest first. */
  private readonly seriesByNode = new Map<string, Series>();

  find(node: Node): Series | undefined {
    return this.seriesByNode.get(buildKey(node));
  }

  add(report: ExitReport, { lastWords, start, targets }: CrashDetails, nowMs: number): void {
    const { nodeId, service, incarnation, isAtStart, version } = report;
    const key = buildKey(report);
    const last = this.seriesByNode.get(key);
    const continued = last?.isAtStart === isAtStart ? last : undefined;
    this.seriesByNode.delete(key);
    this.seriesByNode.set(key, {
      nodeId,
      service,
      incarnation,
      isAtStart,
      lastWords,
      version,
      tags: readExitTags(report),
      start,
      job: report.run?.job,
      isDeliberate: isDeliberateExit(report),
      class: report.class,
      via: report.via,
      targets: targets ?? last?.targets ?? [],
      count: (continued?.count ?? 0) + 1,
      firstAtMs: continued?.firstAtMs ?? nowMs,
      lastAtMs: nowMs,
      gapMs: nowMs - (continued?.lastAtMs ?? nowMs),
    });
  }

  /**
   * Ends a series of startup crashes, because the node has now started. If the node had run and failed before that
   * series, the series is kept as a single crash, so that the absence of the node still has an explanation.
   */
  endStartupCrashes(node: Node, hasFailedBefore: boolean): void {
    const key = buildKey(node);
    const series = this.seriesByNode.get(key);
    if (series?.isAtStart !== true) return;
    if (hasFailedBefore) this.seriesByNode.set(key, { ...series, isAtStart: false, count: 1 });
    else this.seriesByNode.delete(key);
  }

  /** Ends the startup crashes of a program that has since had a good run, on whatever node. */
  endCrashesOfJob(service: string, job: string): void {
    for (const [key, series] of this.seriesByNode) {
      if (series.service === service && series.job === job) this.seriesByNode.delete(key);
    }
  }

  expire(nowMs: number): void {
    for (const [key, { lastAtMs }] of this.seriesByNode) {
      if (this.seriesByNode.size <= SERIES_MAX && nowMs - lastAtMs < CRASH_SERIES_GAP_MS) return;
      this.seriesByNode.delete(key);
    }
  }

  list(nowMs: number): Crashes[] {
    return Array.from(this.seriesByNode.values(), (series) => {
      const { firstAtMs, lastAtMs, start: _start, job: _job, ...crashes } = series;
      return { ...crashes, firstAgoMs: nowMs - firstAtMs, lastAgoMs: nowMs - lastAtMs };
    });
  }
}
