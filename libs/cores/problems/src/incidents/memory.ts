/**
 * Decides what the next evaluation remembers: which services and servers each incident has harmed, and in which of them
 * it has kept requests or messages waiting, and which failing routes it has explained.
 *
 * The figures of a service show an incident for a while after it has ended. With this memory, later evaluations do not
 * take those figures for a new failure or a new slowdown.
 */
import { FAILURES_MIN, isHandler, SETTLING_MS } from '@muster/reports';
import { hasWaited } from '../input/errors.js';
import { identifyRoute, type LastExplanation, type LastHarm, type Memory, type SeriesName } from '../input/past.js';
import { ROUTES_MAX } from '../input/limits.js';
import { getTraits } from '../links/traits.js';
import { isAfterFailure, listSlowWork } from '../symptoms/of-slow-work.js';
import { filterByKind, type Symptom } from '../symptoms/symptom.js';
import type { Context, Topology } from '../topology/topology.js';
import { type Incident, isSuffering } from './incidents.js';

export function rememberIncidents(incidents: readonly Incident[], context: Context): Omit<Memory, 'paged'> {
  const { facts, past, topology } = context;
  const harmed = new Map(past.harmed);
  const heldUp = carryHeldUp(context);
  const failedAtCause = new Map(past.failedAtCause);
  for (const incident of incidents) {
    const harm = { by: incident.key, atUnixMs: facts.nowUnixMs };
    for (const key of listHarmedKeys(incident, topology)) harmed.set(key, harm);
    for (const key of listHeldUpKeys(incident, topology)) heldUp.set(key, harm);
    failedAtCause.set(incident.key, listFailedAtCause(incident, failedAtCause.get(incident.key)));
  }
  return {
    seenSince: past.seenSince,
    openAt: past.openAt,
    harmed,
    heldUp,
    failedAtCause,
    explained: rememberExplained(incidents, context),
  };
}

/** Earlier series stay in the list, because one evaluation shows only a few of those that rare work fails on. */
function listFailedAtCause({ key, causes, symptoms }: Incident, earlier: readonly SeriesName[] = []): SeriesName[] {
  const ofCauses = causes.flatMap((cause): readonly Symptom[] => cause.symptoms);
  const routes = filterByKind('failed', ofCauses).map(({ service, route }) => ({ service: service.name, name: route }));
  const calls = filterByKind('calls', symptoms)
    .filter(({ target }) => target.key === key)
    .flatMap(({ service, calls: reports }) => reports.map(({ to }) => ({ service: service.name, name: to })));
  const all = [...(routes.length > 0 ? routes : calls), ...earlier];
  return [...new Map(all.map((series) => [`${series.service} ${series.name}`, series])).values()].slice(0, ROUTES_MAX);
}

/** A cause may be missed for a moment, so it counts as ended only after some seconds. */
function rememberExplained(incidents: readonly Incident[], { facts, past }: Context): Map<string, LastExplanation> {
  const explained = new Map<string, LastExplanation>();
  for (const [id, { atUnixMs }] of past.explained)
    explained.set(id, { atUnixMs, hasEnded: past.agoMs(atUnixMs) >= SETTLING_MS });
  for (const work of incidents.flatMap(({ symptoms }) => filterByKind('failed', symptoms)))
    explained.set(identifyRoute(work), { atUnixMs: facts.nowUnixMs, hasEnded: false });
  return explained;
}

/**
 * Keeps remembering that a failure has delayed a service, for as long as the service's measured durations
 * may still show that delay.
 */
function carryHeldUp(context: Context): Map<string, LastHarm> {
  const { facts, past, topology } = context;
  const heldUp = new Map<string, LastHarm>();
  for (const [key, harm] of past.heldUp) {
    const service = topology.findServiceByKey(key);
    if (service === undefined) continue;
    // While no member serves, the time of the entry is renewed, because no new requests replace the long durations that
    // were measured during the failure.
    if (service.servingCount === 0) heldUp.set(key, { by: harm.by, atUnixMs: facts.nowUnixMs });
    else if (listSlowWork(service, facts).length > 0 || isAfterFailure(service, context)) heldUp.set(key, harm);
  }
  return heldUp;
}

function listHarmedKeys({ key, causes, symptoms, victims, recovering }: Incident, topology: Topology): string[] {
  const otherServers = filterByKind('calls', symptoms)
    .map(({ target }) => target)
    .filter((target) => target.service === null && target.key !== key);
  const consumers = filterByKind('group', symptoms)
    .filter(({ isMaterial }) => isMaterial)
    .flatMap(({ group }) => topology.findConsumer(group) ?? []);
  const keys = [...victims.filter(isSuffering), ...recovering, ...otherServers, ...consumers].map((party) => party.key);
  return causes.some((cause) => getTraits(cause).harmsBlamedService) ? [...keys, key] : keys;
}

/**
 * Lists the keys of the services whose requests or messages the incident keeps waiting. The list is empty for a
 * slowdown, because it is used to tell delays that come from failures apart from slowdowns.
 */
function listHeldUpKeys({ causes, symptoms }: Incident, topology: Topology): string[] {
  // A slowdown without a reason says nothing that the timeouts beside it do not say.
  const slow = causes.filter((cause) => cause.kind === 'slow');
  if (slow.length === causes.length || slow.some(({ breakdown }) => breakdown.fault !== 'unknown')) return [];
  return symptoms
    .filter(holdsUpWork)
    .flatMap((symptom) => (symptom.kind === 'group' ? (topology.findConsumer(symptom.group)?.key ?? []) : symptom.key));
}

/**
 * Returns true if a failure also makes work take longer, as when calls hang. A request that fails at once delays
 * nothing, and neither does a lost member while other members serve.
 */
export function holdsUpWork(symptom: Symptom): boolean {
  if (symptom.form === 'failed') {
    const { isMaterial, failures, route } = symptom;
    return isMaterial && (hasWaited(failures) || (isHandler(route) && failures.streak >= FAILURES_MIN));
  }
  if (symptom.kind === 'calls') return symptom.isWaiting && symptom.calls.some(({ isBackground }) => !isBackground);
  if (symptom.kind === 'member')
    return symptom.condition === 'stalls' || (symptom.isMaterial && symptom.service.servingCount === 0);
  return symptom.kind === 'client' || (symptom.kind === 'group' && symptom.condition === 'stuck');
}
