/**
 * What a heartbeat says of operations, of those who hold connections, and of names that still resolve. Only a few
 * targets have room for it.
 */
import { type CallReport, DETAILED_TARGETS_MAX, type TopOperations, TRAFFIC_WINDOW_MS } from '@muster/contracts';
import { NameChecks } from './name-checks.js';
import type { RouteOf } from './routed.js';
import type { Target } from './target.js';

export class CallDetails {
  private readonly names = new NameChecks();

  constructor(
    private readonly targets: () => readonly Target[],
    private readonly routeOf: RouteOf,
    private takenAtMs: number,
  ) {}

  /** `calls`: the most important first. */
  addTo(calls: readonly CallReport[], nowMs: number): CallReport[] {
    const targets = this.targets();
    let count = 0;
    const isDirect = ({ to }: CallReport): boolean => targets.find(({ url }) => url === to)?.proxy === undefined;
    return this.names.addTo(calls, isDirect, nowMs).map((call) => {
      const details = targets.find(({ url }) => url === call.to)?.details(call, nowMs, this.routeOf);
      return details !== undefined && ++count <= DETAILED_TARGETS_MAX ? { ...call, ...details } : call;
    });
  }

  /** Nothing between two turns. */
  takeOperations(nowMs: number): TopOperations | undefined {
    const spanMs = Math.round(nowMs - this.takenAtMs);
    if (spanMs < TRAFFIC_WINDOW_MS) return undefined;
    this.takenAtMs = nowMs;
    const targets = this.targets()
      .map(({ url, operations }) => ({ to: url, top: operations?.take(spanMs, this.routeOf) ?? [] }))
      .filter(({ top }) => top.length > 0)
      .sort((a, b) => (b.top[0]?.ms ?? 0) - (a.top[0]?.ms ?? 0))
      .slice(0, DETAILED_TARGETS_MAX);
    return targets.length === 0 ? undefined : { upMs: Math.round(nowMs), spanMs, targets };
  }
}
