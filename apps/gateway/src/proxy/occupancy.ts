import type { PlaceCount } from '@muster/routing';

/** A count that all threads of a gateway share, so that a limit holds for the whole process. */
export class Occupancy implements PlaceCount {
  private readonly cell: Int32Array;

  constructor(memory = sharedCount()) {
    this.cell = new Int32Array(memory);
  }

  get count(): number {
    return Atomics.load(this.cell, 0);
  }

  /** Takes a slot. False if `countMax` slots are in use. */
  enter(countMax = Number.POSITIVE_INFINITY): boolean {
    if (Atomics.add(this.cell, 0, 1) < countMax) return true;
    this.leave();
    return false;
  }

  leave(): void {
    Atomics.sub(this.cell, 0, 1);
  }
}

export const sharedCount = (): SharedArrayBuffer => new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT);

export interface SharedCounts {
  readonly requests: SharedArrayBuffer;
  readonly streams: SharedArrayBuffer;
  readonly upgrades: SharedArrayBuffer;
}
