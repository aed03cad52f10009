/**
 * Which failing requests a member's own failing calls account for. Each member speaks only for itself, so one that lies
 * about its calls cannot explain away the failures of another.
 */
import type { RouteReport } from '@muster/contracts';
import { FAILURES_MIN, MINOR_SHARE, sumOf } from '@muster/reports';
import { isOwnFault } from '../find/errors.js';
import { type Facts, freshReportOf, serviceKey, type Watched } from '../find/facts.js';
import { type Edge, failedOf, type MemberEdge } from './edges.js';
import { type Link } from './graph.js';
import { inferredFor } from './inferred.js';

export interface Explained {
  readonly links: readonly Link[];
  /** By node id: the names of its routes that are accounted for. */
  readonly routes: ReadonlyMap<string, ReadonlySet<string>>;
}

/** Stands for all requests of a member that names no route. */
export const ANY_ROUTE = '';

export const edgesByMember = (edges: readonly Edge[]): Map<Watched, MemberEdge[]> =>
  Map.groupBy(
    edges.flatMap((edge) => edge.calls.map((calls) => ({ edge, calls }))),
    ({ calls }) => calls.from,
  );

/** `troubled`: the keys that have a finding. */
export function explainByCalls(
  edges: readonly Edge[],
  byMember: ReadonlyMap<Watched, readonly MemberEdge[]>,
  facts: Facts,
  troubled: ReadonlySet<string>,
): Explained {
  const routes = new Map<string, Set<string>>();
  const byEdge = new Map<Edge, RouteReport[]>();
  for (const [member, own] of byMember) {
    const symptoms = symptomsOf(member, facts);
    for (const route of symptoms)
      for (const { edge } of accountingFor(route, symptoms, own, troubled)) {
        routes.set(member.nodeId, (routes.get(member.nodeId) ?? new Set<string>()).add(route.route));
        if (byEdge.get(edge)?.push(route) === undefined) byEdge.set(edge, [route]);
      }
  }
  const largest = new Map<string, number>();
  for (const { service, failed, slow } of byEdge.keys())
    largest.set(service, Math.max(largest.get(service) ?? 0, failed + slow));
  const links = edges.flatMap((edge): Link | [] => {
    const isMinor =
      !edge.isFailing &&
      !edge.isBlocking &&
      !troubled.has(edge.target.key) &&
      edge.failed + edge.slow < MINOR_SHARE * (largest.get(edge.service) ?? 0);
    const isOrdinary =
      !troubled.has(serviceKey(edge.service)) && sumOf([...new Set(byEdge.get(edge))], failedOf) < FAILURES_MIN;
    const own = isMinor || isOrdinary ? undefined : byEdge.get(edge);
    const effect = own !== undefined ? 'fails' : edge.isWaiting ? 'waits' : 'none';
    if (effect === 'none' && !edge.isFailing) return [];
    return { from: serviceKey(edge.service), to: edge.target.key, effect, edge, routes: own ?? [] };
  });
  return { links, routes };
}

function symptomsOf(member: Watched, facts: Facts): readonly RouteReport[] {
  const report = freshReportOf(member, facts);
  if (report === undefined || report.routes.length > 0) return report?.routes ?? [];
  const { count, failed, status } = report.requests;
  const isSlow = member.failing?.cause === 'slow';
  const failures = {
    failed: isSlow ? count : failed,
    streak: 0,
    streakMs: 0,
    lastMs: 0,
    code: isSlow ? 'hung' : String(status),
  };
  return failures.failed === 0 ? [] : [{ route: ANY_ROUTE, n: count, failures }];
}

/** What the agent has observed overrules what the figures suggest. */
function accountingFor(
  route: RouteReport,
  all: readonly RouteReport[],
  own: readonly MemberEdge[],
  troubled: ReadonlySet<string>,
): MemberEdge[] {
  const { failures } = route;
  if (isOwnFault(failures)) return [];
  if (failures.via && failures.class !== 'pool') return own.filter(({ calls }) => calls.to === failures.via);
  // It may still wait for a call of other work, or fail at a circuit breaker.
  const shared = failures.via === undefined ? own : own.filter(({ calls }) => !calls.isBackground);
  return inferredFor(route, all, shared, troubled);
}
