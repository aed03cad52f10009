/** Corrects entries of the notification log without a message, so that later changes are measured from the right mark. */
import { RISING_MS, UNFOLDING_MS } from '@muster/reports';
import { returnWindowMsOf, type TrackedProblem } from './conditions.js';
import { hasSizeGrown, haveManyMoreGoneDown, largerOf, sizeOf } from './growth.js';
import { assumeSentVerdict, isOfRelease12 } from './last-sent.js';
import { type NotificationLogEntry, withNamed } from './problem-state.js';

export interface UpkeepContext {
  readonly nowUnixMs: number;
  /** Since when the leader has evaluated. Default: it has just begun. */
  readonly sinceUnixMs?: number;
  /** How long a problem must be over before it closes. */
  readonly closeAfterMs: number;
}

/** Returns the corrected entry, or undefined if it needs no correction. */
export const correctEntry = (
  entry: NotificationLogEntry,
  problem: TrackedProblem,
  context: UpkeepContext,
): NotificationLogEntry | undefined =>
  adoptOlderEntry(entry, problem, context) ??
  raiseToFullFigures(entry, problem, context) ??
  lowerToRecentPeak(entry, problem, context);

/**
 * Gives the entry of an older release the verdict that this release finds, so that only later changes are news. It
 * waits until the leader's figures are complete.
 */
function adoptOlderEntry(
  entry: NotificationLogEntry,
  problem: TrackedProblem,
  { nowUnixMs, sinceUnixMs = nowUnixMs }: UpkeepContext,
): NotificationLogEntry | undefined {
  const { extent, verdict } = entry;
  const waitMs = isOfRelease12(entry) ? UNFOLDING_MS : RISING_MS.from;
  if (verdict !== undefined || problem.conditions === undefined || nowUnixMs - sinceUnixMs < waitMs) return undefined;
  const adopted = { ...entry, verdict: assumeSentVerdict(entry, problem) };
  if (extent === undefined || !isOfRelease12(entry)) return adopted;
  return { ...adopted, extent: { ...withNamed(extent, problem), adoptedSeverity: problem.severity } };
}

/** The figures cover 10 s, so they go on rising after a message although nothing gets worse. */
function raiseToFullFigures(
  entry: NotificationLogEntry,
  { failedShare = 0, memberCount, downCount }: TrackedProblem,
  { nowUnixMs }: UpkeepContext,
): NotificationLogEntry | undefined {
  const { extent, atUnixMs } = entry;
  const agoMs = nowUnixMs - atUnixMs;
  if (extent === undefined || agoMs < RISING_MS.from || agoMs > RISING_MS.until) return undefined;
  const full = {
    failedShare: Math.max(failedShare, extent.failedShare),
    memberCount: Math.max(downCount ? 0 : memberCount, extent.memberCount),
  };
  const hasRisen = full.failedShare > extent.failedShare || full.memberCount > extent.memberCount;
  return hasRisen ? { ...entry, extent: { ...extent, ...full } } : undefined;
}

/** Once a problem has stayed clearly smaller than it was sent, growing back to that size is news again. */
function lowerToRecentPeak(
  entry: NotificationLogEntry,
  { peak }: TrackedProblem,
  context: UpkeepContext,
): NotificationLogEntry | undefined {
  const { extent, atUnixMs } = entry;
  if (extent === undefined || peak === undefined || !isComplete(peak, context) || atUnixMs > peak.sinceUnixMs)
    return undefined;
  const hasShrunk = hasSizeGrown(extent, peak.size) || haveManyMoreGoneDown(extent, peak.size);
  return hasShrunk ? { ...entry, extent: { ...extent, ...peak.size } } : undefined;
}

type Peak = NonNullable<TrackedProblem['peak']>;

const isComplete = ({ sinceUnixMs }: Peak, { nowUnixMs, closeAfterMs }: UpkeepContext): boolean =>
  Math.abs(nowUnixMs - sinceUnixMs) >= returnWindowMsOf(closeAfterMs);

/** Adds the current size to the peak of the period. After the evaluation that completes a period, a new one begins. */
export function trackPeak(last: TrackedProblem | undefined, problem: TrackedProblem, context: UpkeepContext): Peak {
  const { peak } = last ?? {};
  const { nowUnixMs } = context;
  const wasComplete = peak !== undefined && isComplete(peak, { ...context, nowUnixMs: peak.untilUnixMs });
  if (peak === undefined || wasComplete)
    return { sinceUnixMs: nowUnixMs, untilUnixMs: nowUnixMs, size: sizeOf(problem) };
  return { ...peak, untilUnixMs: nowUnixMs, size: largerOf(peak.size, sizeOf(problem)) };
}
