/** Chooses the labelled positions on the axes of a plot. Pure. */

const MINUTE_MS = 60_000;
const INTERVALS_MS = [0.5, 1, 2, 3, 5, 10, 15, 30, 60, 120, 180, 360, 720, 1440].map((minutes) => minutes * MINUTE_MS);
/** More labels would touch each other on a phone. */
const TIME_TICKS_MAX = 4;
const DECADES_MAX = 3;

/** Round times of the local day within a period. `offsetMs` is how far the time zone is ahead of UTC. */
export function timeTicksOf(fromUnixMs: number, untilUnixMs: number, offsetMs: number): number[] {
  const spanMs = untilUnixMs - fromUnixMs;
  const intervalMs = INTERVALS_MS.find((ms) => spanMs / ms <= TIME_TICKS_MAX + 0.5) ?? spanMs;
  const firstUnixMs = Math.ceil((fromUnixMs + offsetMs) / intervalMs) * intervalMs - offsetMs;
  const length = Math.floor((untilUnixMs - firstUnixMs) / intervalMs) + 1;
  return Array.from({ length }, (_, at) => firstUnixMs + at * intervalMs);
}

/** The values at the gridlines, lowest first. The last is the top of the scale, which is not below `highest`. */
export function valueTicksOf(highest: number, isLog: boolean): number[] {
  if (isLog) {
    const decades = Math.max(1, Math.ceil(Math.log10(highest)));
    const stride = Math.ceil(decades / DECADES_MAX);
    const length = Math.floor(decades / stride) + 1;
    return Array.from({ length }, (_, at) => 10 ** ((decades % stride) + at * stride));
  }
  const power = 10 ** Math.floor(Math.log10(highest));
  // The half of each of these tops is a round number too.
  const tops = [1, 2, 4, 6, 8, 10].map((factor) => Number((factor * power).toPrecision(1)));
  const top = tops.find((candidate) => candidate >= highest) ?? highest;
  return [0, top / 2, top];
}
