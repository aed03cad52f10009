/**
 * Leaves out one tick after a long evaluation. In a wide incident of a large cluster, evaluations would otherwise take
 * the time that heartbeats and operators' reads need. Pure.
 */

const LONG_MS = 100;

export class EvaluationPace {
  private wasLong = false;

  /** Call it once in each tick. It returns false if the tick goes without an evaluation. */
  takeTurn(): boolean {
    const { wasLong } = this;
    this.wasLong = false;
    return !wasLong;
  }

  noteDuration(ms: number): void {
    this.wasLong = ms > LONG_MS;
  }
}
