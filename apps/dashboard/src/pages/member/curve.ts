/** Computes the phi curve, with coordinates in percent of the chart. Pure. */
import type { Evidence } from '@muster/contracts';

/** Suspicion that fills the height: twice the usual limit, so that the limit is in the middle. */
const PHI_MAX = 16;

export interface Curve {
  /** For an SVG of 100 × 100. */
  readonly path: string;
  /** Where the member is now. */
  readonly now: { readonly x: number; readonly y: number };
  /** Positions of the SUSPECT and DOWN deadlines. */
  readonly suspectX: number;
  readonly givenUpX: number;
}

/** Null without enough heartbeat history. `earlier` is the verdict's trace, which is finer at the start. */
export function curveOf(evidence: Evidence, earlier: Evidence['phiTrace']): Curve | null {
  const { silenceMs, phi, suspectAfterMs, givenUpAfterMs } = evidence;
  const phiTrace = [...earlier, ...evidence.phiTrace].toSorted((a, b) => a.silenceMs - b.silenceMs);
  const untilMs = Math.max(givenUpAfterMs, suspectAfterMs) * 1.15;
  if (phiTrace.length < 2 || suspectAfterMs <= 0) return null;
  const x = (ms: number): number => round(Math.min(1, ms / untilMs) * 100);
  const y = (value: number): number => round(100 - (Math.min(value, PHI_MAX) / PHI_MAX) * 100);
  const points = phiTrace.filter((point) => point.silenceMs <= untilMs);
  const drawn = points.map((point) => `${x(point.silenceMs)} ${y(point.phi)}`);
  // Extrapolate linearly: beyond the last point, phi grows at least that fast.
  const [before, last] = points.slice(-2);
  const perMs =
    before === undefined || last === undefined
      ? 0
      : (last.phi - before.phi) / Math.max(1, last.silenceMs - before.silenceMs);
  const fullMs = last === undefined || perMs <= 0 ? untilMs : last.silenceMs + (PHI_MAX - last.phi) / perMs;
  const end =
    last === undefined ? [] : [...(last.phi < PHI_MAX ? [`${x(fullMs)} ${y(PHI_MAX)}`] : []), `100 ${y(PHI_MAX)}`];
  return {
    path: `M${[...drawn, ...end].join('L')}`,
    now: { x: x(silenceMs), y: y(phi) },
    suspectX: x(suspectAfterMs),
    givenUpX: x(givenUpAfterMs),
  };
}

const round = (value: number): number => Math.round(value * 10) / 10;
