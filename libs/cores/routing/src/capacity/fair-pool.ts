/**
 * Places for open requests, shared by all services. A service may hold only a share of the places that the others
 * leave. So the largest holder is refused first, some places always stay free, and nothing admitted is ever cut.
 * Switches share their buffers by the same rule, as dynamic thresholds.
 */

/** The number of places in use, which the threads of a gateway share. */
export interface PlaceCount {
  readonly count: number;
  /** Takes a place. False if `countMax` are in use. */
  enter(countMax: number): boolean;
  leave(): void;
}

export class LocalPlaceCount implements PlaceCount {
  count = 0;

  enter(countMax: number): boolean {
    if (this.count >= countMax) return false;
    this.count += 1;
    return true;
  }

  leave(): void {
    this.count -= 1;
  }
}

/** The share of a service that answers. */
export const FULL_SHARE = 0.9;

export class FairPool {
  private readonly byService = new Map<string, number>();

  /** With several threads, each has an object of its own, and all have the same `places`. */
  constructor(
    readonly size: number,
    private readonly places: PlaceCount = new LocalPlaceCount(),
    private readonly threadCount = 1,
  ) {}

  /** An estimate for all threads, which get connections in turn. */
  heldBy(service: string): number {
    return Math.min(this.places.count, (this.byService.get(service) ?? 0) * this.threadCount);
  }

  /** `extra` is a further share, which is rounded down so that it never takes the last place. */
  enter(service: string, share = FULL_SHARE, extra = 0): boolean {
    const held = this.heldBy(service);
    const leftByOthers = this.size - this.places.count + held;
    const heldMax = Math.max(share * leftByOthers, Math.floor((share + extra) * leftByOthers));
    if (held >= heldMax || !this.places.enter(this.size)) return false;
    this.byService.set(service, (this.byService.get(service) ?? 0) + 1);
    return true;
  }

  leave(service: string): void {
    this.byService.set(service, (this.byService.get(service) ?? 1) - 1);
    this.places.leave();
  }
}
