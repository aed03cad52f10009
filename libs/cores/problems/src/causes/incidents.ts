/** Follows each chain of links to its end. Each end becomes an incident, with everything that it affects. */
import { FAILURES_MIN, sumOf, worstOf } from '@muster/reports';
import { type Finding, nameIn } from '../find/facts.js';
import { endOf, ofCycle } from './ends.js';
import type { Evidence, Observed } from './evidence.js';
import type { Graph, Link } from './graph.js';

export interface Incident {
  readonly finding: Finding;
  readonly reached: readonly Link[];
}

/** `own`: the findings that nothing else accounts for. */
export function incidentsOf(own: readonly Finding[], observed: Observed, evidence: Evidence): Incident[] {
  const { graph } = evidence;
  const incidents = new Map<string, Incident>();
  const covered = new Set<string>();
  const add = (finding: Finding, first: readonly Link[]): void => {
    const reached = graph.reach(finding.key, first);
    incidents.set(finding.key, { finding, reached });
    for (const { from, effect } of reached) if (effect === 'fails') covered.add(from);
  };
  const isUncovered = (key: string): boolean => observed.symptoms.has(key) && !covered.has(key) && !incidents.has(key);
  for (const finding of own)
    add(
      finding,
      graph.to(finding.key).filter((link) => harms(finding, link, graph)),
    );

  const ends = graph.links.filter((link) => {
    const taken = incidents.get(link.to)?.finding;
    return graph.after(link) === undefined && !(taken && harms(taken, link, graph));
  });
  for (const [key, links] of [...Map.groupBy(ends, ({ to }) => to)].sort(
    ([, a], [, b]) => weightOf(b) - weightOf(a) || 0,
  )) {
    const isFailing = links.some(({ edge }) => edge?.isFailing && edge.target.service !== null);
    if (!isFailing && !isNeeded(key, links, graph, isUncovered)) continue;
    const finding = endOf(key, links, observed, evidence);
    if (finding === null || (incidents.get(finding.key)?.finding.kind ?? 'degraded') !== 'degraded') continue;
    const isHarmless = finding.key !== key && links.every(({ effect }) => effect === 'none');
    add(
      finding,
      finding.key === key ? links : isHarmless ? [] : graph.to(finding.key).filter(({ edge }) => !edge?.isUnconnected),
    );
  }

  // A cycle has no end. Open problems come first, so that the cycle's problem keeps its key.
  for (const key of [...observed.open, ...observed.symptoms.keys()]) {
    const cycle = isUncovered(key) ? cycleFrom(key, graph) : [];
    const finding = [...cycle.filter((one) => observed.open.has(one)), ...cycle, key].flatMap((one) =>
      incidents.has(one) ? [] : (observed.symptoms.get(one) ?? []),
    )[0];
    if (finding !== undefined && cycle.length > 0)
      add(ofCycle(finding, cycle), [...graph.to(finding.key), ...cycle.flatMap((one) => graph.to(one))]);
  }
  // The remaining symptoms have failing calls that lead to no known cause.
  for (const [key, finding] of observed.symptoms)
    if (
      isUncovered(key) &&
      graph.from(key).some(({ effect, edge }) => effect === 'fails' && (edge || !observed.affected.has(key)))
    )
      add({ ...finding, cause: { kind: 'unknown', name: nameIn(key) } }, graph.to(key));
  return withDoubts([...incidents.values()]);
}

/** An internal HTTP server without an agent may only pass on the trouble of another incident. */
function withDoubts(incidents: readonly Incident[]): Incident[] {
  const isHop = ({ finding, reached: [first] }: Incident): boolean => {
    const { target, calls = [] } = first?.edge ?? {};
    return (
      target?.key === finding.key &&
      target.service === null &&
      target.scheme === 'http' &&
      !/^E[A-Z_]+$/.test(worstOf(calls)?.code ?? '')
    );
  };
  const isAlone = !incidents.some((one) => !isHop(one) && ['failing', 'down'].includes(one.finding.kind));
  return incidents.map((one) =>
    isAlone || !isHop(one)
      ? one
      : { ...one, finding: { ...one.finding, cause: { kind: 'unknown', name: one.finding.cause?.name ?? '' } } },
  );
}

/** Calls that fail or wait, or the work that has failed on them. A crash, a check or a blocked consumer outweighs any number. */
const weightOf = (links: readonly Link[]): number =>
  sumOf(links, ({ edge, routes = [] }) =>
    edge && !edge.isBlocking
      ? Math.max(
          edge.failed + edge.slow,
          sumOf(routes, ({ failures }) => (failures.via ? failures.failed : 0)),
        )
      : Infinity,
  );

/** Whether this end of a chain explains a failure that no incident covers. Isolated errors are too common to count. */
function isNeeded(key: string, links: readonly Link[], graph: Graph, isUncovered: (key: string) => boolean): boolean {
  const count = weightOf(links);
  return (
    count >= FAILURES_MIN && graph.reach(key, links).some(({ from, effect }) => effect === 'fails' && isUncovered(from))
  );
}

/**
 * Whether the finding explains the link. A member that is down answers nothing, so it does not account for error
 * statuses that have another explanation.
 */
function harms({ kind, failedShare, downCount }: Finding, link: Link, graph: Graph): boolean {
  if (kind === 'degraded') return false;
  // A service that only fails requests still accepts connections, so it does not explain failures to connect.
  if (
    link.edge?.isUnconnected &&
    failedShare !== undefined &&
    downCount === undefined &&
    link.edge.target.excused.length === 0
  )
    return false;
  if (link.edge === undefined || kind === 'failing' || kind === 'down' || graph.after(link) === undefined) return true;
  return !/^5\d\d$/.test(worstOf(link.edge.calls)?.code ?? '500');
}

/** The cycle that the chain of links from `key` runs into; empty if the chain ends. */
function cycleFrom(key: string, graph: Graph): string[] {
  const path = [key];
  for (let [link] = graph.from(key); link !== undefined; link = graph.after(link)) {
    if (path.includes(link.to)) return path.slice(path.indexOf(link.to));
    path.push(link.to);
  }
  return [];
}
