/** Calls under way, by their age, in bounded memory. */

/** The calls that began at about the same time, and have not ended. */
export interface Cohort {
  readonly atMs: number;
  count: number;
}

const GRAIN_MS = 500;
/** A call that never ended is forgotten when another one begins this much later. */
const KEPT_MS = 600_000;

export class Pending {
  private cohorts: Cohort[] = [];

  /** The caller lowers the count when its call ends. */
  add(nowMs: number): Cohort {
    let newest = this.cohorts.at(-1);
    if (newest === undefined || nowMs - newest.atMs >= GRAIN_MS) {
      newest = { atMs: nowMs, count: 0 };
      this.cohorts = [...this.cohorts.filter(({ count, atMs }) => count > 0 && nowMs - atMs < KEPT_MS), newest];
    }
    newest.count += 1;
    return newest;
  }

  get count(): number {
    return this.cohorts.reduce((sum, { count }) => sum + count, 0);
  }

  olderThan(ageMs: number, nowMs: number): number {
    return this.cohorts.reduce((sum, { atMs, count }) => sum + (nowMs - atMs >= ageMs + GRAIN_MS ? count : 0), 0);
  }
}
