/**
 * Network coordinates: every member has a position, and the distance between two positions estimates their round-trip
 * time. The algorithm is Vivaldi with heights (Dabek, Cox, Kaashoek and Morris, 2004), in serf's eight dimensions.
 */

export interface Coordinate {
  readonly positionMs: readonly number[];
  /** Delay that every path of the member has, such as that of its access link. */
  readonly heightMs: number;
  /** Correction for delays that no position explains. May be negative. */
  readonly adjustmentMs: number;
  /** Relative error of the member's recent estimates. 0..1.5. */
  readonly error: number;
}

/** Coordinates travel as the payload of acks. */
export interface CoordinateCodec {
  encode(coordinate: Coordinate): Uint8Array;
  /** Null if the payload is no coordinate. */
  decode(payload: Uint8Array): Coordinate | null;
}

const DIMENSIONS = 8;
const ERROR_MAX = 1.5;
/** Largest share of a difference that one measurement corrects, in the position and in the error. */
const GAIN = 0.25;
const ADJUSTMENT_GAIN = 0.05;
const LENGTH_MS_MIN = 0.01;
/** No component of a coordinate is larger on a real network. */
const LENGTH_MS_MAX = 10_000;
/** Each update moves the position towards the origin by this share, so that a cluster does not drift away. */
const GRAVITY = 1e-5;

export const ORIGIN: Coordinate = {
  positionMs: Array.from({ length: DIMENSIONS }, () => 0),
  heightMs: LENGTH_MS_MIN,
  adjustmentMs: 0,
  error: ERROR_MAX,
};

/** False for NaN too, which would otherwise spread to the coordinates of all members. */
export const isPlausible = ({ positionMs, heightMs, adjustmentMs, error }: Coordinate): boolean =>
  positionMs.length === DIMENSIONS &&
  [...positionMs, heightMs, adjustmentMs].every((ms) => Math.abs(ms) <= LENGTH_MS_MAX) &&
  heightMs >= 0 &&
  error >= 0 &&
  error <= ERROR_MAX;

/** The estimate that `serf rtt` prints for the same coordinates. */
export function estimateRttMs(one: Coordinate, other: Coordinate): number {
  const plainMs = distanceMs(one, other);
  const adjustedMs = plainMs + one.adjustmentMs + other.adjustmentMs;
  return adjustedMs > 0 ? adjustedMs : plainMs;
}

/** Our coordinate after a measurement. The member with the larger error moves more. */
export function updated(own: Coordinate, other: Coordinate, rttMs: number, random: () => number): Coordinate {
  const gain = (GAIN * own.error) / Math.max(Number.EPSILON, own.error + other.error);
  const missMs = rttMs - estimateRttMs(own, other);
  const plainMs = distanceMs(own, other);
  const offset = offsetMs(own, other);
  // Members at the same position part in a random direction.
  const away = Math.hypot(...offset) < LENGTH_MS_MIN ? offset.map(() => random() - 0.5) : offset;
  const heightsMs = own.heightMs + other.heightMs;
  const stretch = (gain * missMs) / (Math.hypot(...away) + heightsMs);
  const error = own.error + gain * (Math.abs(missMs) / Math.max(LENGTH_MS_MIN, rttMs) - own.error);
  const next = {
    positionMs: own.positionMs.map((ms, axis) => (ms + stretch * (away[axis] ?? 0)) * (1 - GRAVITY)),
    heightMs: Math.max(LENGTH_MS_MIN, own.heightMs + stretch * heightsMs),
    // Each end of a path corrects half of what is unexplained.
    adjustmentMs: own.adjustmentMs + ADJUSTMENT_GAIN * ((rttMs - plainMs) / 2 - own.adjustmentMs),
    error: Math.min(ERROR_MAX, error),
  };
  return isPlausible(next) ? next : ORIGIN;
}

const offsetMs = (one: Coordinate, other: Coordinate): number[] =>
  one.positionMs.map((ms, axis) => ms - (other.positionMs[axis] ?? 0));

const distanceMs = (one: Coordinate, other: Coordinate): number =>
  Math.hypot(...offsetMs(one, other)) + one.heightMs + other.heightMs;
