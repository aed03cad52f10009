/** How a closed problem has ended. */
import type { LostWork, Problem, TimelineEntry } from '@muster/contracts';
import { formatCount, formatSeconds } from '@muster/wording';

/** A slowdown that lasts closes without having ended. */
export const isAccepted = ({ timeline }: Pick<Problem, 'timeline'>): boolean => timeline?.at(-1)?.kind === 'accepted';

type Period = Pick<Problem, 'openedAtUnixMs' | 'closedAtUnixMs' | 'lastedMs'>;

/** Without a measured duration, a closed problem has lasted for as long as it was open. */
export const measureLastedMs = ({ openedAtUnixMs, closedAtUnixMs = 0, lastedMs }: Period): number =>
  lastedMs ?? closedAtUnixMs - openedAtUnixMs;

/** When the trouble began and ended. The two are `measureLastedMs` apart, and leave out the time that Muster took to see the end. */
export function measurePeriod(problem: Period & Pick<Problem, 'endedAtUnixMs'>): {
  startedAtUnixMs: number;
  endedAtUnixMs: number;
} {
  const { openedAtUnixMs, closedAtUnixMs = openedAtUnixMs } = problem;
  const lastedMs = measureLastedMs(problem);
  const { endedAtUnixMs = Math.min(closedAtUnixMs, openedAtUnixMs + lastedMs) } = problem;
  return { startedAtUnixMs: endedAtUnixMs - lastedMs, endedAtUnixMs };
}

/** The timeline of a problem. That of a closed one also has the two ends of its duration, where no entry marks them. */
export function listTimeline(problem: Problem): TimelineEntry[] {
  const { timeline = [], openedAtUnixMs, closedAtUnixMs } = problem;
  if (closedAtUnixMs === undefined || timeline.length === 0) return timeline;
  const { startedAtUnixMs, endedAtUnixMs } = measurePeriod(problem);
  const isApart = (first: number, second: number): boolean => Math.floor(first / 1000) !== Math.floor(second / 1000);
  const start = { atUnixMs: startedAtUnixMs, kind: 'started', text: 'The first work was lost' };
  const end = { atUnixMs: endedAtUnixMs, kind: 'ended', text: 'The trouble was last seen' };
  return [
    ...(isApart(startedAtUnixMs, openedAtUnixMs) ? [start] : []),
    ...(isApart(endedAtUnixMs, closedAtUnixMs) ? [end] : []),
    ...timeline,
  ].sort((a, b) => a.atUnixMs - b.atUnixMs);
}

/** `about 350 requests in 70 s, for about 60 clients`. */
export function describeLostWork({ count, unit, clients, durationMs, isPartial }: LostWork): string {
  const qualify = (value: number): string => (isPartial ? 'at least ' : value > 1 ? 'about ' : '');
  const time = durationMs === undefined || count === 1 ? '' : ` in ${formatSeconds(Math.max(1000, durationMs))}`;
  const hurt = Math.min(clients ?? 0, count);
  return `${qualify(count)}${formatCount(count, unit)}${time}${hurt ? `, for ${qualify(hurt)}${formatCount(hurt, 'client')}` : ''}`;
}

export const formatLostWork = ({ lostWork }: Pick<Problem, 'lostWork'>): string =>
  lostWork === undefined ? '' : `Lost in total: ${describeLostWork(lostWork)}.`;

/** `resolved after 3 min`. */
export function formatEnd(problem: Problem): string {
  const { partOf } = problem;
  if (partOf !== undefined) return `merged into ${partOf}`;
  return `${isAccepted(problem) ? 'accepted as the new normal' : 'resolved'} after ${formatSeconds(measureLastedMs(problem))}`;
}
