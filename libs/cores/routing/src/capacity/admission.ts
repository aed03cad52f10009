/**
 * Decides whether a gateway takes a request. Nothing waits here: a request is passed on at once, or refused.
 *
 * It is refused if its route is measured to be overloaded, or if its service holds its whole share of the places.
 */
import { type FairPool, FULL_SHARE } from './fair-pool.js';
import { OPEN_ASSURED, type RouteLoad } from './route-load.js';
import { ServiceLoad } from './service-load.js';

/** `full`: the gateway lacks places for a service that answers. The other two are the service's own trouble. */
export type AdmissionRefusal = 'full' | 'hung' | 'overloaded';

export interface AdmissionOptions {
  readonly requests: FairPool;
  /** Absent: streams keep their place among the requests. */
  readonly streams?: FairPool | undefined;
  /** False turns the measured limits off, where an operator has set a fixed one. Default: true. */
  readonly isAdaptive?: boolean;
}

export class Admission {
  private readonly services = new Map<string, ServiceLoad>();

  constructor(private readonly options: AdmissionOptions) {}

  /** `route` tells the requests of a service apart, such as `GET /orders/:id`. */
  admit(service: string, route: string, nowMs: number): Ticket | AdmissionRefusal {
    const { requests, isAdaptive = true } = this.options;
    let load = this.services.get(service);
    if (load === undefined) this.services.set(service, (load = new ServiceLoad(nowMs)));
    const routeLoad = load.asked(route, nowMs);
    const isCrowded = requests.heldBy(service) >= OPEN_ASSURED;
    if (!routeLoad.limit.admits(isCrowded, nowMs) && isAdaptive) return 'overloaded';
    const share = isCrowded ? routeLoad.takeShare(nowMs) : FULL_SHARE;
    // A route that holds little may go further, so that a slow route does not take the quick ones with it.
    const extra = routeLoad.held < load.largest.held / 2 ? (1 - share) / 3 : 0;
    if (requests.enter(service, share, extra)) return new Ticket(this.options, service, routeLoad, nowMs);
    return load.largest.limit.isStalled ? 'hung' : 'full';
  }
}

/** The place of an admitted request, over all its attempts. */
export class Ticket {
  private pool: FairPool;
  private readonly number: number;
  private isAnswered = false;
  private bufferPlaces = 0;

  constructor(
    private readonly pools: AdmissionOptions,
    private readonly service: string,
    private readonly route: RouteLoad,
    private readonly admittedAtMs: number,
  ) {
    this.pool = pools.requests;
    this.number = route.admitted();
  }

  /** The answer begins. The time that its reader takes says nothing about the members. */
  answered(nowMs: number): void {
    if (this.isAnswered) return;
    this.isAnswered = true;
    this.route.limit.answered(nowMs - this.admittedAtMs, nowMs);
  }

  /** Moves the request to the places for streams. False if it gets none. */
  becomeStream(): boolean {
    const { streams } = this.pools;
    if (streams === undefined || this.pool === streams) return true;
    if (!streams.enter(this.service)) return false;
    this.pool.leave(this.service);
    this.pool = streams;
    return true;
  }

  /** Data waits for a slow reader, so the request takes up to `places` more, within its service's share. */
  holdBuffers(places: number): void {
    while (this.bufferPlaces < places && this.pools.requests.enter(this.service)) this.bufferPlaces += 1;
  }

  /** Call it once, however the request ends. `wasGivenUp`: its caller left, or it timed out. */
  end(nowMs: number, wasGivenUp = false): void {
    if (!this.isAnswered && wasGivenUp) this.route.limit.lost(nowMs - this.admittedAtMs);
    else if (!this.isAnswered) this.route.limit.failed();
    this.route.ended(this.number, this.isAnswered);
    this.pool.leave(this.service);
    for (let left = 0; left < this.bufferPlaces; left++) this.pools.requests.leave(this.service);
  }
}
