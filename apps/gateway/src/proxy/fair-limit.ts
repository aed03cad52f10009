/** A limit on requests or on streams, of which no single service can take all. */
import type { Occupancy } from './occupancy.js';

/** Share of the slots that is reserved for services that hold few of them. */
const RESERVED_SHARE = 0.1;

export class FairLimit {
  /** Slots in use in this thread. */
  count = 0;
  private readonly byService = new Map<string, number>();
  private readonly reserved: number;
  private readonly few: number;

  constructor(
    private readonly occupancy: Occupancy,
    private readonly countMax: number,
    threadCount: number,
  ) {
    this.reserved = Math.floor(countMax * RESERVED_SHARE);
    this.few = this.reserved / 2 / threadCount;
  }

  enter(service: string): boolean {
    const held = this.byService.get(service) ?? 0;
    if (!this.occupancy.enter(held < this.few ? this.countMax : this.countMax - this.reserved)) return false;
    this.byService.set(service, held + 1);
    this.count += 1;
    return true;
  }

  leave(service: string): void {
    this.byService.set(service, (this.byService.get(service) ?? 1) - 1);
    this.count -= 1;
    this.occupancy.leave();
  }
}
