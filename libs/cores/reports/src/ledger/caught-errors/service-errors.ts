/**
 * This file holds the errors that the members of one service meet without failing. It lists the errors that are new and
 * hit most of some work, and finds the error behind refused requests.
 */
import type { CountedError, ErrorCounts } from '@muster/contracts';
import { sumBy } from '../window.js';
import type { Loss } from '../loss.js';
import { CAUGHT, CLEAR_SHARE, HANDFUL } from '../../policy/index.js';
import type { Tally } from '../../learning/chance.js';
import { ErrorSeries, identifyError, type StoredErrorSeries } from './error-series.js';

/** Describes an error that has lately hit most of one route's work, or most calls of one write, on one member. */
export interface CaughtError {
  readonly nodeId: string;
  /** Names a route, handler or job. If `to` is set, it names an operation on that database instead. */
  readonly of: string;
  readonly to: string | undefined;
  /** Describes the error as the member has last reported it. */
  readonly counted: CountedError;
  /** In this tally, `failed` counts the work that has met the error since `sinceMs`. */
  readonly tally: Tally;
  readonly usualShare: number;
  readonly sinceMs: number;
  /** True if the error has lasted long enough for a problem. */
  readonly isEstablished: boolean;
  /** True if the same error has lately been a problem of this route or operation, on any member. */
  readonly isKnownFault: boolean;
}

interface Refusal {
  readonly route: string;
  readonly counted: CountedError;
  readonly atMs: number;
}

/** A further route or operation replaces one that has long been unused, and is otherwise not followed. */
const SERIES_MAX = 256;
/** A series may be replaced after this time without use. Even a quiet route is used more often. */
const UNUSED_MS = 900_000;
/** Only the latest reports of errors behind refusals are kept. */
const REFUSALS_MAX = 256;
/** An error from an earlier source says more, because the later ones often only wrap it or give it a status. */
const SOURCES = ['call', 'file', 'log', 'thrown'];

/** Returns a lower number for an error that says more. A line without an error object says the least. */
export function rankError({ source, name }: CountedError): number {
  const rank = SOURCES.indexOf(source);
  return name === '' || rank < 0 ? SOURCES.length : rank;
}

/** JavaScript raises these for a mistake in the program. */
const BUG_NAMES: readonly string[] = ['TypeError', 'ReferenceError', 'RangeError'];

/** True if the error behind a refusal is no deliberate answer: a call has failed, or the code has a bug. */
export const isUnplanned = ({ source, name, isCallFailure = false }: CountedError): boolean =>
  isCallFailure || source === 'file' || BUG_NAMES.includes(name);

export class ServiceErrors {
  acceptedAtMs = -Infinity;
  private readonly seriesByName = new Map<string, ErrorSeries>();
  /** Holds the series that have episodes, so that an evaluation can skip all others. */
  private readonly unusual = new Set<ErrorSeries>();
  private refusals: Refusal[] = [];

  constructor(private readonly onFull: () => void = () => undefined) {}

  get stored(): StoredErrorSeries[] {
    return Array.from(this.seriesByName.values(), ({ stored }) => stored);
  }

  restore(stored: readonly StoredErrorSeries[], nowMs: number): void {
    for (const series of stored.slice(0, SERIES_MAX))
      this.seriesByName.set([series.to, series.of].join(), new ErrorSeries(series.of, series.to, nowMs, series));
  }

  take(nodeId: string, { counts, spanMs }: ErrorCounts, nowMs: number): void {
    for (const count of counts) {
      for (const error of count.errors ?? [])
        if (error.refused) this.refusals.push({ route: count.of, counted: error, atMs: nowMs });
      // The paths on which a scanner is refused must not displace the series of real routes.
      const series = count.n + (count.earlier ?? 0) > 0 ? this.findOrAddSeries(count.of, count.to, nowMs) : undefined;
      // A route without a series loses nothing until it meets an error.
      if (series === undefined && count.n > 0 && count.errors?.some(({ refused }) => !refused)) this.onFull();
      if (series === undefined) continue;
      if (series.take(nodeId, count, spanMs, nowMs)) this.acceptedAtMs = nowMs;
      if (series.hasEpisodes) this.unusual.add(series);
      else this.unusual.delete(series);
    }
    if (this.refusals.length > REFUSALS_MAX) this.refusals = this.refusals.slice(-REFUSALS_MAX);
  }

  expire(nowMs: number): void {
    for (const series of this.seriesByName.values()) series.expire(nowMs);
    for (const series of this.unusual) if (!series.hasEpisodes) this.unusual.delete(series);
    this.refusals = this.refusals.filter(({ atMs }) => nowMs - atMs < CAUGHT.silentMs);
  }

  listCaught(nowMs: number): CaughtError[] {
    const caught: CaughtError[] = [];
    for (const series of this.unusual)
      for (const [nodeId, { episodes, reportedAtMs }] of series.tracks) {
        if (nowMs - reportedAtMs > CAUGHT.silentMs) continue;
        for (const [id, { error, sinceOnset: tally, usualShare, isOpen }] of episodes) {
          if (tally === undefined) continue;
          const figures = { tally, sinceMs: reportedAtMs - tally.ms, usualShare };
          const isKnownFault = series.isKnownFault(id, nowMs);
          caught.push({
            nodeId,
            of: series.of,
            to: series.to,
            counted: error,
            ...figures,
            isEstablished: isOpen,
            isKnownFault,
          });
        }
      }
    return caught;
  }

  /** Lists the errors behind the refusals of about the last minute, the oldest first. */
  listRefusals(): readonly Refusal[] {
    return this.refusals;
  }

  /**
   * Returns the error behind the refusals that have replaced a route's successes. Without `route`, the refusals of all
   * routes count. An error that explains only a small part of them is not returned, because some refusals are usual.
   */
  findRefusalError(
    route: string | undefined,
    status: number,
    { lost, sinceMs }: Loss,
    nowMs: number,
  ): CountedError | undefined {
    // On a rare route, the latest few refusals reach further back.
    const recentMs = Math.min(sinceMs, Math.max(CAUGHT.refusalsMs, (HANDFUL * sinceMs) / lost));
    const recent = this.refusals.filter(({ atMs }) => nowMs - atMs < recentMs);
    // In a large service, the kept reports cover only the last seconds.
    const coveredMs = recent.length < REFUSALS_MAX ? recentMs : nowMs - (recent[0]?.atMs ?? nowMs);
    const errors = recent.flatMap((refusal) =>
      refusal.counted.refused?.status === status && refusal.route === (route ?? refusal.route) ? refusal.counted : [],
    );
    const kinds = Array.from(Map.groupBy(errors, identifyError).values(), (reports) => ({
      error: reports.findLast(({ message }) => message !== undefined) ?? (reports.at(-1) as CountedError),
      count: sumBy(reports, ({ refused }) => refused?.n),
    }));
    const countMin = (CLEAR_SHARE * lost * coveredMs) / sinceMs;
    const commonestCount = Math.max(...kinds.map(({ count }) => count));
    // A failed call or a bug counts even beside a commoner error, because that one may be behind the usual refusals.
    const [best] = kinds
      .filter(({ error, count }) => count >= countMin && (count >= commonestCount / 2 || isUnplanned(error)))
      .sort(
        (a, b) =>
          Number(isUnplanned(b.error)) - Number(isUnplanned(a.error)) ||
          rankError(a.error) - rankError(b.error) ||
          b.count - a.count,
      );
    return best?.error;
  }

  private findOrAddSeries(of: string, to: string | undefined, nowMs: number): ErrorSeries | undefined {
    const { seriesByName } = this;
    const name = [to, of].join();
    const known = seriesByName.get(name);
    if (known !== undefined) return known;
    if (seriesByName.size >= SERIES_MAX) {
      const [oldestName, oldest] = [...seriesByName].reduce((a, b) => (b[1].usedAtMs < a[1].usedAtMs ? b : a));
      if (nowMs - oldest.usedAtMs < UNUSED_MS) return undefined;
      seriesByName.delete(oldestName);
      this.unusual.delete(oldest);
    }
    const series = new ErrorSeries(of, to, nowMs);
    seriesByName.set(name, series);
    return series;
  }
}
