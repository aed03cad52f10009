/** Decides whether the figures of an open problem are current. Pure. */
import type { Problem } from '@muster/contracts';

/** The leader computes figures each second, and the page fetches them every two. */
const CURRENT_MS = 8000;

/** Says as of when the figures of an open problem hold. Empty while they are current. */
export function describeFigureAge(
  { measuredAtUnixMs }: Pick<Problem, 'measuredAtUnixMs'>,
  nowUnixMs: number,
  formatTime: (unixMs: number) => string,
): string {
  if (measuredAtUnixMs === undefined) return 'The figures may be out of date.';
  return nowUnixMs - measuredAtUnixMs < CURRENT_MS ? '' : `Figures as of ${formatTime(measuredAtUnixMs)}.`;
}
