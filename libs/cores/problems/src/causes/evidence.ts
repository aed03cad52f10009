/** Splits the symptoms of services into those that something else explains (links), and those that remain their own. */
import { isOfFailedRequests } from '@muster/explain';
import {
  ANSWERS_AGE_MS,
  CRASH_RECENT_MS,
  MARK_FAILURES_MIN,
  ORDINARY_SHARE,
  type Report,
  RESTART_MS,
  sumOf,
  type Tally,
  type Target,
} from '@muster/reports';
import { type Facts, type Finding, type Findings, freshReportOf, serviceKey, type Watched } from '../find/facts.js';
import type { Common } from '../find/of-zones.js';
import { isBack, isServing } from '../find/member-status.js';
import { ANY_ROUTE, edgesByMember, explainByCalls, type Explained } from './by-calls.js';
import { type Keys, linksOf, namingChecks, type NamingCrash, namingCrashes } from './by-names.js';
import { consumerLinks, explainByReplies, readerLinks, stuckLinks } from './by-topics.js';
import { type Edge, edgesOf } from './edges.js';
import { Graph, type Link } from './graph.js';
import { ofShared } from './shared.js';

export interface Observed {
  readonly facts: Facts;
  readonly open: ReadonlySet<string>;
  /** The keys that open problems affect. */
  readonly affected: ReadonlySet<string>;
  readonly targets: readonly Target[];
  readonly zones: Common;
  readonly groups: Pick<Findings, 'found' | 'unknown'>;
  /** By key: the finding of each service, dependency and group if it is judged alone. */
  readonly symptoms: ReadonlyMap<string, Finding>;
  readonly servicesOfGroups: ReadonlyMap<string, string>;
}

export interface Evidence {
  readonly graph: Graph;
  readonly edges: readonly Edge[];
  /** The facts without the symptoms that links account for. */
  readonly rest: Facts;
  readonly shared: Common;
  readonly crashes: readonly NamingCrash[];
}

export function evidenceOf(observed: Observed): Evidence {
  const { facts, open, targets, zones, symptoms } = observed;
  const edges = edgesOf(targets, facts);
  const byMember = edgesByMember(edges);
  const byCalls = explainByCalls(edges, byMember, facts, new Set([...symptoms.keys(), ...open]));
  const byReplies = explainByReplies(facts, observed.servicesOfGroups, symptoms);
  const keys = keysOf(observed);
  const crashes = confirmed(namingCrashes(facts, keys), observed);
  const checks = namingChecks(facts, { edges: byMember, keys, found: symptoms });
  const away = new Set(
    facts.members
      .filter(
        (one) =>
          crashes.length > 0 &&
          (isBack(one) || !isServing(one) || one.status === 'SUSPECT' || one.marks.includes('damped')),
      )
      .map(({ nodeId }) => nodeId),
  );
  const crashed = crashes.filter(({ nodeId, isAtStart }) => isAtStart || away.has(nodeId));
  const named = new Map([...crashed, ...checks].map(({ nodeId, key }) => [nodeId, key]));
  const rest = without(observed, [byCalls, byReplies], crashes);
  const failingCalls = new Map(
    targets.flatMap(({ service, name, failing }) =>
      service === null ? failing.map(({ from }) => [from.nodeId, name] as const) : [],
    ),
  );
  const shared = ofShared({ facts: rest, open, covered: new Map([...zones.covered, ...named]), failingCalls });
  const together = facts.members.flatMap(({ nodeId, service }) => {
    const key = named.has(nodeId) ? undefined : shared.covered.get(nodeId);
    return key === undefined ? [] : { nodeId, service, key };
  });
  const isOwn = ({ edge }: Link): boolean =>
    edge?.calls.some(({ from }) => named.has(from.nodeId) || !shared.covered.has(from.nodeId)) ?? true;
  const groups = facts.groups ?? [];
  const graph = new Graph([
    ...linksOf(crashed, 'last words name it', ['crashed on it', 'crashed on it']),
    ...linksOf(checks, 'a check names it', ['fails a check', 'fail a check']),
    ...linksOf(together, '', ['has failed', 'have failed']),
    ...byCalls.links.filter(isOwn),
    ...byReplies.links,
    ...stuckLinks(facts, byCalls.links),
    ...consumerLinks(facts, symptoms, byCalls.links),
    ...readerLinks(groups, byCalls.links),
  ]);
  return { graph, edges, rest, shared, crashes };
}

/** Empty while no crash and no check could name an address. */
function keysOf({ facts, targets }: Observed): Keys {
  const keys = new Map<string, string>();
  if (
    !facts.reports?.crashes.length &&
    !facts.members.some(({ failing, status }) => status === 'DOWN' || failing?.cause === 'check')
  )
    return keys;
  for (const { service, checked } of facts.members)
    for (const { url } of checked?.checks ?? []) if (url !== null) keys.set(url, serviceKey(service));
  for (const { key, calls } of targets) for (const { to } of calls) keys.set(to, key);
  return keys;
}

/** Whether the target works: a caller has had answers since these crashes began, and no caller fails. */
export const works = (target: Target | undefined, crashes: readonly NamingCrash[]): boolean =>
  crashes.some(({ isAtStart, lastAgoMs, firstAgoMs }) => (isAtStart ? firstAgoMs : lastAgoMs) >= ANSWERS_AGE_MS) &&
  target?.failing.length === 0 &&
  target.calls.some(({ n, old, failures }) => n > (failures?.failed ?? 0) && !old && !failures?.streak);

/**
 * The crashes that may be blamed on a dependency. A single process that loses a connection is at fault itself. So is
 * one that stays down, or keeps crashing, while others use the dependency.
 */
function confirmed(crashes: readonly NamingCrash[], { facts, open, symptoms, targets }: Observed): NamingCrash[] {
  const down = new Set(facts.members.filter(({ status }) => status === 'DOWN').map(({ nodeId }) => nodeId));
  return [...Map.groupBy(crashes, ({ key }) => key)].flatMap(([key, own]) => {
    if (symptoms.has(key)) return own;
    const recent = own.filter(({ lastAgoMs }) => lastAgoMs < CRASH_RECENT_MS);
    if (!open.has(key) && (recent.length < 2 || key.startsWith('service/'))) return [];
    if (
      !works(
        targets.find((target) => target.key === key),
        own,
      )
    )
      return own;
    return own.filter(
      ({ nodeId, isAtStart, lastAgoMs }) => !isAtStart && (!down.has(nodeId) || lastAgoMs < RESTART_MS),
    );
  });
}

function without(
  { facts, affected }: Observed,
  explained: readonly Explained[],
  crashes: readonly NamingCrash[],
): Facts {
  const { reports } = facts;
  if (reports === undefined) return facts;
  const suffering = new Set([
    ...affected,
    ...explained.flatMap(({ links }) => links.filter(({ effect }) => effect === 'fails').map(({ from }) => from)),
  ]);
  const isExplained = (nodeId: string, route: string): boolean =>
    explained.some(({ routes }) => routes.get(nodeId)?.has(route));
  const restOf = (nodeId: string, report: Report | undefined): Report | undefined => {
    if (report === undefined || !explained.some(({ routes }) => routes.has(nodeId))) return report;
    const routes = report.routes.filter(({ route }) => !isExplained(nodeId, route));
    const failedMax = sumOf(routes, ({ failures }) => failures.failed);
    const capped = <T extends Tally>(all: T): T => ({ ...all, failed: Math.min(all.failed, failedMax) });
    return {
      ...report,
      routes,
      requests: capped(report.requests),
      requestsWithin: (ms) => capped(report.requestsWithin(ms)),
    };
  };
  const unmarked = (member: Watched): Watched => {
    const { nodeId, service, failing, status, reason } = member;
    const isScoreLow = status === 'DEGRADED' && failing === undefined && isOfFailedRequests(reason);
    const isOfRequests =
      isScoreLow || failing?.cause === 'errors' || (failing?.cause === 'slow' && isExplained(nodeId, ANY_ROUTE));
    if (!isOfRequests || !suffering.has(serviceKey(service))) return member;
    const { count = 0, failed = 0 } = restOf(nodeId, freshReportOf(member, facts))?.requests ?? {};
    if (failed >= Math.max(MARK_FAILURES_MIN, ORDINARY_SHARE * count)) return member;
    return { ...member, failing: undefined, status: status === 'DEGRADED' ? 'HEALTHY' : status };
  };
  const crashed = new Set(crashes.map(({ nodeId }) => nodeId));
  return {
    ...facts,
    members: facts.members.map(unmarked),
    reports: {
      ...reports,
      of: (member) => restOf(member.nodeId, reports.of(member)),
      crashes: reports.crashes.filter(({ nodeId }) => !crashed.has(nodeId)),
    },
  };
}
