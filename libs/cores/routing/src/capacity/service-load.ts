/** The routes of one service, in bounded memory. */
import { RouteLoad } from './route-load.js';

/** Further routes count as one, because callers choose the paths. */
const ROUTES_MAX = 64;
/** A route without requests for this long makes room for another. Milliseconds. */
const ROUTE_IDLE_MS = 5000;

export class ServiceLoad {
  private readonly routes = new Map<string, RouteLoad>();
  private readonly otherRoutes: RouteLoad;
  /** Of the routes that are asked for, the one that holds most. */
  largest: RouteLoad;
  private sweptAtMs: number;

  constructor(nowMs: number) {
    this.largest = this.otherRoutes = new RouteLoad(nowMs);
    this.sweptAtMs = nowMs;
  }

  /** Notes that a request for the route has arrived. */
  asked(name: string, nowMs: number): RouteLoad {
    const route = this.routes.get(name) ?? this.add(name, nowMs);
    route.asked(nowMs);
    if (route.held > this.largest.held) this.largest = route;
    return route;
  }

  private add(name: string, nowMs: number): RouteLoad {
    if (this.routes.size >= ROUTES_MAX && nowMs - this.sweptAtMs > ROUTE_IDLE_MS) this.sweep(nowMs);
    if (this.routes.size >= ROUTES_MAX) return this.otherRoutes;
    const route = new RouteLoad(nowMs);
    this.routes.set(name, route);
    return route;
  }

  private sweep(nowMs: number): void {
    this.sweptAtMs = nowMs;
    for (const [name, { held, askedAtMs }] of this.routes)
      if (held === 0 && nowMs - askedAtMs > ROUTE_IDLE_MS) this.routes.delete(name);
  }
}
