/**
 * The members of one service that refuse what their peers serve. Each route is judged by itself, because routes differ
 * in their members and in how much they refuse. An outlier loses only the requests of that route.
 */
import type { Random, RoutingConfig } from '../config.js';
import { type Finding, findingOf } from '../member-results.js';
import { drawFraction } from '../two-choices.js';
import type { RefusalWatch } from './refusal-watch.js';
import { type Answer, RouteRefusals } from './route-refusals.js';

export interface Avoidance {
  readonly route: string;
  readonly nowMs: number;
  /** A bound caller moves only while its member is paused. */
  readonly isBound: boolean;
  /** Whether one of the members that are not avoided could take more requests. */
  readonly isThereRoom: (avoided: ReadonlySet<string>) => boolean;
}

/** Beyond this many routes, the oldest is forgotten. */
const ROUTES_MAX = 256;
const NOBODY: ReadonlySet<string> = new Set();

export class Outliers {
  private readonly routes = new Map<string, RouteRefusals>();
  private routableIds: ReadonlySet<string> = NOBODY;

  constructor(private readonly config: RoutingConfig) {}

  update(routableIds: ReadonlySet<string>, incarnationOf: (nodeId: string) => number | undefined): void {
    this.routableIds = routableIds;
    for (const refusals of this.routes.values()) refusals.keepOnly(incarnationOf);
  }

  note(route: string, answer: Answer): void {
    let refusals = this.routes.get(route);
    if (refusals === undefined) {
      if (this.routes.size >= ROUTES_MAX) this.routes.delete(this.routes.keys().next().value as string);
      this.routes.set(
        route,
        (refusals = new RouteRefusals(this.config, (nodeId) => this.routableIds.has(nodeId), answer.nowMs)),
      );
    }
    refusals.note(answer);
  }

  hasDoubts(route: string): boolean {
    return (this.routes.get(route)?.doubted.size ?? 0) > 0;
  }

  /** The member that is due for a test request on this route, which then counts as sent. */
  takeTestRequest(route: string, nowMs: number, isAllowed: (nodeId: string) => boolean): string | null {
    for (const { nodeId, verdicts, test } of this.routes.get(route)?.doubted ?? [])
      if (verdicts.isHalfOpen(nowMs) && isAllowed(nodeId) && test.take(nowMs)) return nodeId;
    return null;
  }

  /** The members to leave out of one choice. One that serves a part of its requests stays while the others are full. */
  avoid({ route, nowMs, isBound, isThereRoom }: Avoidance, random: Random): ReadonlySet<string> {
    const point = drawFraction(random);
    const avoided = this.eligible(route, nowMs).filter(
      ({ verdicts }) => verdicts.isPaused(nowMs) || (!isBound && verdicts.share(nowMs) <= point),
    );
    if (avoided.length === 0) return NOBODY;
    const all = idsOf(avoided);
    return isThereRoom(all) ? all : idsOf(avoided.filter(({ isRefusingMost }) => isRefusingMost));
  }

  /** The members that are paused on some route. */
  ejected(nowMs: number): ReadonlySet<string> {
    return idsOf(this.allEligible(nowMs).filter(({ verdicts }) => verdicts.isPaused(nowMs)));
  }

  /** A member is named only after a pause, in which its refusals could have followed the traffic. */
  findings(nowMs: number): readonly Finding[] {
    const confirmed = this.allEligible(nowMs).filter(({ verdicts }) => verdicts.isConfirmed);
    return [...new Map(confirmed.map((watch) => [watch.nodeId, watch])).values()].flatMap((watch) => {
      const { nodeId, incarnation, status, verdicts } = watch;
      const figures = verdicts.finding();
      return figures === null
        ? []
        : findingOf({ nodeId, incarnation, why: 'errors', status }, figures, this.routableIds.size - 1);
    });
  }

  private allEligible(nowMs: number): readonly RefusalWatch[] {
    return [...this.routes.keys()].flatMap((route) => this.eligible(route, nowMs));
  }

  /** At most half of the routable members lose a route's requests: first those that are out, then the oldest doubts. */
  private eligible(route: string, nowMs: number): readonly RefusalWatch[] {
    const refusals = this.routes.get(route);
    if (refusals === undefined || refusals.doubted.size === 0) return [];
    refusals.review(nowMs);
    return [...refusals.doubted]
      .filter(({ nodeId, verdicts }) => this.routableIds.has(nodeId) && (verdicts.isOut || verdicts.share(nowMs) < 1))
      .sort((watch, other) => Number(other.verdicts.isOut) - Number(watch.verdicts.isOut))
      .slice(0, Math.floor(this.routableIds.size / 2));
  }
}

const idsOf = (watches: readonly RefusalWatch[]): ReadonlySet<string> => new Set(watches.map(({ nodeId }) => nodeId));
