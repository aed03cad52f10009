/** From the facts to one finding for each cause. */
import type { Problem } from '@muster/contracts';
import { MARK_LASTS_MS, RECOVERY_MS } from '@muster/reports';
import { type Facts, type Finding, type Findings } from '../find/facts.js';
import { ofBacklog, ofKafka } from '../find/of-cluster.js';
import { ofDependencies, targetsIn } from '../find/of-dependencies.js';
import { ofGroups } from '../find/of-groups.js';
import { ofJobs } from '../find/of-jobs.js';
import { ofServices } from '../find/of-services.js';
import { ofZones } from '../find/of-zones.js';
import { servicesOfGroups } from './by-topics.js';
import { describer, fitted } from './describe.js';
import { waitsForAbsentMember } from './edges.js';
import { type Evidence, evidenceOf, type Observed } from './evidence.js';
import { type Incident, incidentsOf } from './incidents.js';
import { withOneKafka } from './kafka.js';
import { ADDRESS_FAULT, newAddressKeys, withNewAddresses } from './new-addresses.js';
import { harmedBy, leftOverMsOf, settlingMsOf, withRecovering } from './recovery.js';
import { withWhatChanged } from './what-changed.js';

/** What one evaluation hands to the next. A new leader begins without it. */
export interface Memory {
  /** By key: since when a symptom has had no explanation. */
  readonly unexplainedSince: ReadonlyMap<string, number>;
  /** By key: when a problem last affected it. */
  readonly affectedAt: ReadonlyMap<string, number>;
  /** By key: when its problem was last open. */
  readonly openAt: ReadonlyMap<string, number>;
  readonly servicesOfGroups: ReadonlyMap<string, string>;
}

export const NO_MEMORY: Memory = {
  unexplainedSince: new Map(),
  affectedAt: new Map(),
  openAt: new Map(),
  servicesOfGroups: new Map(),
};

export interface Failures extends Findings {
  /** For each service that waits for an absent member, directly or through others: the key of that problem. */
  readonly delayed: ReadonlyMap<string, string>;
}

const NO_FINDINGS: Failures = { found: [], unknown: new Set(), covering: new Map(), delayed: new Map() };

const byKey = (found: readonly Finding[]): Map<string, Finding> => new Map(found.map((one) => [one.key, one]));

/** `problems`: those in the problem state. Keeping a problem open takes less evidence than opening it. */
export function find(
  facts: Facts,
  problems: readonly Problem[],
  memory = NO_MEMORY,
): Failures & { readonly memory: Memory } {
  const before = problems.filter(({ closedAtUnixMs }) => closedAtUnixMs === undefined);
  const affectedAt = new Map(
    [...memory.affectedAt].filter(([, atUnixMs]) => Math.abs(facts.nowUnixMs - atUnixMs) < RECOVERY_MS),
  );
  for (const { key } of [...before.flatMap(harmedBy), ...before.filter(({ fault }) => fault === ADDRESS_FAULT)])
    affectedAt.set(key, facts.nowUnixMs);
  const openAt = new Map(
    [...memory.openAt].filter(([, atUnixMs]) => Math.abs(facts.nowUnixMs - atUnixMs) < MARK_LASTS_MS),
  );
  for (const { key } of before) openAt.set(key, facts.nowUnixMs);
  const observed = observe(facts, before, { ...memory, affectedAt, openAt });
  const { open, symptoms, zones, targets } = observed;
  const unexplainedSince = new Map<string, number>();
  const isWaiting = (incident: Incident): boolean => {
    const { finding } = incident;
    const waitMs = waitMsOf(incident, observed);
    const sinceUnixMs = memory.unexplainedSince.get(finding.key) ?? facts.nowUnixMs;
    if (waitMs > 0) unexplainedSince.set(finding.key, sinceUnixMs);
    return Math.abs(facts.nowUnixMs - sinceUnixMs) < waitMs;
  };
  const isCalm =
    open.size + symptoms.size + zones.found.length === 0 && targets.every(({ failing }) => failing.length === 0);
  const causes = isCalm ? NO_FINDINGS : ofCauses(observed, before, isWaiting);
  const jobs = ofJobs(facts, open);
  const { found, merged } = withOneKafka([...ofKafka(facts, open), ...causes.found, ...jobs.found], facts, before);
  const covering = Array.from(causes.covering, ([key, whole]) => [key, merged.get(whole) ?? whole] as const);
  return {
    found: [...found, ...ofBacklog(facts, open)].map(fitted),
    unknown: new Set([...causes.unknown, ...jobs.unknown]),
    covering: new Map([...covering, ...merged]),
    delayed: causes.delayed,
    memory: { unexplainedSince, affectedAt, openAt, servicesOfGroups: observed.servicesOfGroups },
  };
}

/** How long a finding waits for an explanation before it is a problem of its own. */
function waitMsOf({ finding, reached }: Incident, { facts, open, affected, symptoms }: Observed): number {
  const { key } = finding;
  if (open.has(key) || facts.reports === undefined) return 0;
  // Consumers may be started on demand.
  if (finding.fault === 'unconsumed') return facts.graceMs;
  // After an incident, its last failures drop out of the caller's and the target's figures at different times.
  const isOfKnown = reached.every(
    ({ from, edge }) => edge?.isFailing === false && (affected.has(from) || open.has(from) || !symptoms.has(from)),
  );
  if (!symptoms.has(key) && reached.length > 0 && isOfKnown) return RECOVERY_MS;
  return affected.has(key) ? leftOverMsOf(finding, facts) : settlingMsOf(finding);
}

function ofCauses(
  observed: Observed,
  before: readonly Problem[],
  isWaiting: (incident: Incident) => boolean,
): Failures {
  const evidence = evidenceOf(observed);
  const own = ownFindings(observed, evidence);
  const incidents = withNewAddresses(incidentsOf(own.found, observed, evidence), observed, evidence);
  const ripe = incidents.filter((incident) => !isWaiting(incident));
  const beganUnixMs = (finding: Finding): number =>
    (before.find(({ key }) => key === finding.key) ?? finding).openedAtUnixMs;
  const found = byKey(
    ripe.map(describer(observed, evidence.graph)).map((one) => withWhatChanged(one, observed.facts, beganUnixMs(one))),
  );
  const covering = new Map<string, string>();
  // A problem without a symptom is over, whatever its last few failures are linked to.
  for (const { finding, reached } of ripe.toReversed())
    for (const { from, effect } of reached)
      if (effect === 'fails' && observed.symptoms.has(from)) covering.set(from, finding.key);
  for (const { finding } of ripe)
    for (const key of newAddressKeys(finding, observed.facts)) covering.set(key, finding.key);
  for (const [key, whole] of own.covering) covering.set(key, whole);
  // A key that still has a symptom, but no finding or cause now, stays with its previous problem.
  const left = new Set([...observed.symptoms.keys()].filter((key) => !found.has(key) && !covering.has(key)));
  const unknown = new Set([...own.unknown, ...observed.groups.unknown]);
  for (const problem of before) {
    const { key } = problem;
    for (const one of harmedBy(problem)) if (left.has(one.key)) covering.set(one.key, key);
    if (!found.has(key) && (unknown.has(key) || covering.has(key) || left.has(key))) continue;
    const finding = withRecovering(problem, found.get(key), left);
    if (finding !== undefined) found.set(key, finding);
  }
  return { found: [...found.values()], unknown: new Set([...unknown, ...left]), covering, delayed: delayedBy(ripe) };
}

function delayedBy(incidents: readonly Incident[]): Failures['delayed'] {
  const delayed = new Map<string, string>();
  for (const { finding, reached } of incidents)
    for (const { from, to, edge } of reached)
      if (edge && (waitsForAbsentMember(edge) || (edge.isWaiting && delayed.has(to)))) delayed.set(from, finding.key);
  return delayed;
}

function observe(facts: Facts, before: readonly Problem[], memory: Memory): Observed {
  const open = new Set(before.flatMap((one) => [one.key, ...newAddressKeys(one, facts)]));
  const affected = new Set(memory.affectedAt.keys());
  const targets = targetsIn(facts, open);
  const groups = ofGroups(facts, open);
  const symptoms = byKey([
    ...ofDependencies(targets, facts, open).found,
    ...ofServices(facts, { open, affected, recent: new Set(memory.openAt.keys()), covered: new Map(), targets }),
    ...groups.found,
  ]);
  const zones = ofZones(facts, new Set(before.filter(({ kind }) => kind !== 'failing').map(({ key }) => key)));
  return {
    groups,
    facts,
    open,
    affected,
    targets,
    zones,
    symptoms,
    servicesOfGroups: servicesOfGroups(facts, memory.servicesOfGroups),
  };
}

/** The findings that remain without the symptoms that something else accounts for. */
function ownFindings(
  { open, targets, zones, symptoms, groups }: Observed,
  { rest, shared, graph }: Evidence,
): Findings {
  const { covered } = shared;
  const common = byKey([...zones.found, ...shared.found]);
  const uncovered = targets.map((target) =>
    target.failing.length === 0
      ? target
      : { ...target, failing: target.failing.filter(({ from }) => !common.has(covered.get(from.nodeId) ?? '')) },
  );
  const dependencies = ofDependencies(uncovered, rest, open);
  const names = new Set([...symptoms.values()].map(({ service }) => service));
  const services = ofServices(rest, { open, covered, targets, names }).filter(({ key }) => symptoms.has(key));
  const covering = new Map(
    targets.flatMap(({ key, service, failing: [first] }) => {
      const whole = service === null ? covered.get(first?.from.nodeId ?? '') : undefined;
      return whole !== undefined && common.has(whole) ? [[key, whole] as const] : [];
    }),
  );
  const stuck = groups.found.filter(({ key }) => graph.from(key).every(({ effect }) => effect !== 'fails'));
  return {
    found: [...dependencies.found, ...common.values(), ...stuck, ...services],
    unknown: dependencies.unknown,
    covering,
  };
}
