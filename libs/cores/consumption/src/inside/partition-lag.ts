/** Follows the end offset of one partition that a consumer holds, and times the records that wait before it. */
import { Arrivals } from '../arrivals.js';
import type { PartitionWork } from './partition-work.js';

/** If records came this much faster than before, they did not come evenly, and nothing says when they did. */
const UNEVEN_TIMES = 2;

/** A *look* is a moment at which the client learns the end offset. kafkajs has none until it has handled its last fetch. */
export class PartitionLag {
  /** The offset of the next record, or -1 while the client has not shown it. */
  position = -1;
  /** The least time that its records wait. It is kept from one fetch to the next, unless the backlog has shrunk. */
  waitMs = 0;
  lookedAtMs = -Infinity;
  lagAtLook = 0;
  /** The records that the latest look has revealed. */
  revealed = 0;
  /** An estimate of when the last of those records came. */
  filledUntilMs = 0;
  /** The records that have waited or come, and the time spent on them, since `beginCounting`. */
  arrived = 0;
  busyMs = 0;
  private end = -1;
  private recordsPerMs = 0;
  private readonly arrivals = new Arrivals();

  constructor(readonly work: PartitionWork) {}

  get lag(): number {
    return this.position < 0 ? 0 : Math.max(0, this.end - this.position);
  }

  /** Takes the end offset, if the client has shown one since the last poll. Returns whether it has. */
  look(nowMs: number): boolean {
    const end = this.work.takeSeenEnd();
    if (end < 0) return false;
    const sinceLookMs = nowMs - this.lookedAtMs;
    this.revealed = this.end < 0 ? 0 : Math.max(0, end - this.end);
    this.arrived += this.revealed;
    // The records are taken to have come at the earlier rate, so a job that ended long before the look is seen to be over.
    const fillingMs = this.revealed / this.recordsPerMs;
    const isEven = fillingMs <= UNEVEN_TIMES * sinceLookMs;
    this.filledUntilMs = this.lookedAtMs + (isEven ? Math.min(fillingMs, sinceLookMs) : 0);
    this.recordsPerMs = this.revealed / sinceLookMs;
    this.lookedAtMs = nowMs;
    this.end = end;
    if (this.lag < this.lagAtLook || this.lag <= 1) this.waitMs = 0;
    this.lagAtLook = this.lag;
    if (this.position >= 0) this.arrivals.note(this.position, end, nowMs);
    return true;
  }

  /** Call it only while the handler works on the partition: offsets that it never gets, such as markers, do not wait. */
  timeWork(passedMs: number, nowMs: number): number {
    const ageMs = this.arrivals.leastAgeMs(this.position, nowMs);
    this.busyMs += passedMs;
    this.waitMs = Math.max(this.waitMs, ageMs);
    return ageMs;
  }

  beginCounting(): void {
    this.arrived = this.lag;
    this.busyMs = this.waitMs = 0;
  }
}
