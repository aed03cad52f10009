/** An incident as a finding: who is affected and how, how severe that is, and what was deployed before. */
import type { Affected, TimelineEntry } from '@muster/contracts';
import { plain, formatNames, formatShare } from '@muster/explain';
import { commonest, formatFailure, isInTotals, RECENT_DEPLOYMENT_MS, sumOf, worstOf } from '@muster/reports';
import { type Facts, type Finding, freshReportOf, nameIn, serviceKey, type Watched } from '../find/facts.js';
import { nounOf, requestsOf } from '../find/of-routes.js';
import { recentRollout } from '../find/of-versions.js';
import { type Edge, formatEdge } from './edges.js';
import type { Observed } from './evidence.js';
import type { Graph, Link } from './graph.js';
import type { Incident } from './incidents.js';
import { ADDRESS_FAULT } from './new-addresses.js';
import { AFFECTED_MAX } from './recovery.js';

const DEPLOYMENTS_MAX = 5;
const TITLE_LENGTH_MAX = 300;
const REASON_LENGTH_MAX = 700;

export function describer({ facts, symptoms }: Observed, graph: Graph): (incident: Incident) => Finding {
  const members = Map.groupBy(facts.members, ({ service }) => serviceKey(service));
  return ({ finding, reached }) => {
    const symptomOf = ({ from, effect }: Link): Finding | undefined =>
      effect === 'fails' ? symptoms.get(from) : undefined;
    const known = new Set<string>();
    const affected = reached.slice(0, AFFECTED_MAX).map((link): Affected => {
      const { from, to, edge = graph.from(from).find((one) => one.to === to && one.edge)?.edge } = link;
      const severity = symptomOf(link)?.severity;
      known.add(from);
      return {
        key: from,
        name: from.startsWith('group/') ? `group ${plain(nameIn(from))}` : nameIn(from),
        through: known.has(to) ? to : finding.key,
        evidence: plain(edge ? formatEdge(edge) : (link.evidence ?? '')),
        ...effectOf(link, members.get(from) ?? [], facts, graph),
        ...(severity && { severity }),
      };
    });
    const all = [finding, ...reached.flatMap((link) => symptomOf(link) ?? [])];
    // A connection problem has its caller's key, so the caller's symptom counts too.
    if (finding.cause?.kind === 'connection' || finding.fault === ADDRESS_FAULT)
      all.push(symptoms.get(finding.key) ?? finding);
    const failedShare = Math.max(...all.map((one) => one.failedShare ?? 0));
    const timeline = [finding, ...affected].flatMap(({ key }) => deploymentsOf(key, facts)).slice(0, DEPLOYMENTS_MAX);
    return {
      ...finding,
      reason: `${finding.reason} ${remarkOn(finding, graph)}`,
      severity: all.some(({ severity }) => severity === 'critical') ? 'critical' : 'warning',
      ...(affected.length > 0 && { affected }),
      ...(failedShare > 0 && { failedShare }),
      ...(timeline.length > 0 && { timeline: [...timeline, ...(finding.timeline ?? [])] }),
    };
  };
}

function effectOf(
  { from, damage, routes = [], edge }: Link,
  members: readonly Watched[],
  facts: Facts,
  graph: Graph,
): Pick<Affected, 'effect' | 'detail'> {
  if (damage !== undefined) return { effect: damage };
  const worst = commonest(routes, ({ route }) => route);
  const failure = worstOf(worst);
  if (failure === undefined) return { effect: edge?.isWaiting ? waitingOn(edge, graph.from(from), facts) : '' };
  const { count, failed } = requestsOf(members, facts);
  // A member may call several members of the target, and its route is then listed for each.
  const share =
    Math.min(
      failed,
      sumOf([...new Set(routes)], ({ failures }) => failures.failed),
    ) / count;
  const route = worst[0]?.route ?? '';
  const verb = routes.every(({ failures }) => failures.code === 'hung') ? 'hang' : 'fail';
  return {
    effect: `${share >= 0.01 && isInTotals(route) ? formatShare(share) : 'some'} of its ${nounOf(route)}s ${verb}`,
    ...(worst[0]?.route && { detail: cut(`${worst[0].route}: ${formatFailure(failure)}`, TITLE_LENGTH_MAX) }),
  };
}

/** Where agents do not say what their routes wait for, those are named only if the service waits on nothing else. */
function waitingOn(edge: Edge, links: readonly Link[], facts: Facts): string {
  const waiting = edge.calls.flatMap(
    ({ from, to }) => freshReportOf(from, facts)?.waiting.filter(({ via = to }) => via === to) ?? [],
  );
  if (waiting.length === 0) return '';
  if (!waiting.every(({ via }) => via) && links.some((other) => other.edge !== edge && other.edge?.isWaiting))
    return 'some of its requests wait';
  const routes = [...new Set(waiting.map(({ route }) => route))].sort();
  return plain(`${formatNames(routes)} ${routes.length === 1 ? 'waits' : 'wait'}`);
}

export const NOT_KNOWN = 'The cause is not known.';

/** Says so if the cause is not known, and lists the failing calls that are seen. */
function remarkOn({ key, cause, kind, fault }: Finding, graph: Graph): string {
  if (fault === ADDRESS_FAULT) return '';
  const others = graph
    .from(key)
    .flatMap(({ edge }) =>
      edge?.isFailing && !cause?.name.endsWith(` to ${edge.target.name}`) ? edge.target.name : [],
    );
  const seen = others.length === 0 ? '' : `The calls of ${nameIn(key)} to ${formatNames(others)} fail too.`;
  return cause?.kind === 'unknown' && kind !== 'back' ? `${NOT_KNOWN} ${seen}` : seen;
}

export function deploymentsOf(key: string, facts: Facts): TimelineEntry[] {
  if (!key.startsWith('service/')) return [];
  const name = nameIn(key);
  const entry = (agoMs: number, text: string): TimelineEntry => ({
    atUnixMs: Math.round(facts.nowUnixMs - agoMs),
    kind: 'deployment',
    text: cut(text, TITLE_LENGTH_MAX),
  });
  const rollout = recentRollout(name, facts);
  const { restartAgoMs = Infinity } = facts.reports?.deploymentsOf(name) ?? {};
  return [
    ...(rollout === null
      ? []
      : [entry(rollout.agoMs, `Version ${rollout.version} of ${name} began to replace ${rollout.previous}`)]),
    ...(restartAgoMs < RECENT_DEPLOYMENT_MS ? [entry(restartAgoMs, `Members of ${name} were restarted`)] : []),
  ];
}

export function fitted(given: Finding): Finding {
  const { cause, isOfConnection: _, ...finding } = given;
  return {
    ...finding,
    ...(cause && { cause: { ...cause, name: cut(cause.name, TITLE_LENGTH_MAX) } }),
    title: cut(finding.title, TITLE_LENGTH_MAX),
    reason: cut(finding.reason, REASON_LENGTH_MAX),
    advice: cut(finding.advice, REASON_LENGTH_MAX),
  };
}

/** Adds to the reason. A long error gives way, so that the sentence is not cut off. */
export function withSentence(finding: Finding, sentence: string): Finding {
  const end = cut(sentence, REASON_LENGTH_MAX / 2);
  return { ...finding, reason: `${cut(finding.reason, REASON_LENGTH_MAX - end.length - 1)} ${end}` };
}

function cut(given: string, lengthMax: number): string {
  const text = plain(given);
  return (text.length <= lengthMax ? text : `${text.slice(0, lengthMax - 1)}…`).toWellFormed();
}
