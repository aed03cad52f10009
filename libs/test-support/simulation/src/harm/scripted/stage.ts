/** Declares what a kind of series must offer, so that scripts of single pieces of work can be played on it. */
import type { MemoryLeader } from '@muster/problems';
import type { SeededRandom } from '../../seeded-random.js';
import type { Period } from '../../week/calendar.js';

export interface Piece {
  readonly second: number;
  /** The key of the client who has asked for it. */
  readonly client: number;
  readonly isLost: boolean;
}

/** A running system with one series that loses work. */
export interface Stage {
  readonly leader: MemoryLeader;
  /** Takes a piece of that series, which arrives within the step. */
  serve(piece: Piece, step: Period): void;
  /** Takes good work for the other routes of the same service. */
  browse(count: number, step: Period): void;
  /** Sends the heartbeats of the step. */
  beat(step: Period): void;
  evaluate(now: number): void;
}

export interface Setting {
  /** Describes the system, and the form in which its work is lost. */
  readonly lines: readonly string[];
  /** The shares of its work that the series may lose. */
  readonly shares: readonly number[];
  start(second: number): Stage;
}

export type DrawSetting = (seed: number, random: SeededRandom) => Setting;
