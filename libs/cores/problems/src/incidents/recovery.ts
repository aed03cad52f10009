/** The one rule of recovery: what becomes of an open problem whose cause is no longer seen, and of those it has harmed. */
import type { Problem } from '@muster/contracts';
import { dependencyKeyOf, FAILURES_MIN, isHandler, SLOW_IDLE_MS, SLOW_WINDOW } from '@muster/reports';
import { hasWaited } from '../input/errors.js';
import { nameIn } from '../input/facts.js';
import { isSlowdown, keysOf, type Memory } from '../input/past.js';
import type { Graph } from '../links/graph.js';
import { isGroupUnjudged } from '../symptoms/of-consumers.js';
import { isJobUnjudged } from '../symptoms/of-jobs.js';
import { isAfterFailure, slowWorkOf } from '../symptoms/of-slow-work.js';
import { type CallsSymptom, isSlowness, only, type Symptom } from '../symptoms/symptom.js';
import type { Context } from '../topology/topology.js';
import { effectOf, type Incident } from './incidents.js';
import { rolloutsOf } from '../topology/rollouts.js';

export interface Outlook {
  /** Also those of which only the recovery is left. */
  readonly incidents: readonly Incident[];
  /** Keys about which the facts say nothing. Their problems stay as they are. */
  readonly unknown: ReadonlySet<string>;
  /** For each key whose trouble belongs to another problem: the key of that one. */
  readonly covering: ReadonlyMap<string, string>;
  /** Problems that end because their level has become the usual one. */
  readonly accepted: ReadonlySet<string>;
}

/** Symptoms end later than their cause. Until they have a cause of their own, they stay with its problem. */
export function outlookOf(found: readonly Incident[], graph: Graph, context: Context): Outlook {
  const { past } = context;
  const incidents = new Map(found.map((one) => [one.key, one]));
  const [covering, slowed] = [new Map<string, string>(), new Map<string, string>()];
  for (const { key, symptoms } of found.toReversed())
    for (const one of symptoms) {
      if (one.isMaterial && !isSlowness(one)) covering.set(one.key, key);
      // An address may have got a problem before it was known who stands behind it.
      if (one.kind === 'calls' && one.isFailing)
        for (const alias of aliasKeysOf(one)) if (past.open.has(alias)) covering.set(alias, key);
      if (isSlowness(one) || holdsUpWork(one)) slowed.set(one.key, key);
    }
  const left = new Set(graph.symptoms.filter((one) => one.isMaterial && !isSlowness(one)).map(({ key }) => key));
  for (const key of [...incidents.keys(), ...covering.keys()]) left.delete(key);
  const [unknown, accepted] = [new Set(left), new Set<string>()];
  for (const problem of past.problems) {
    const { key, affected = [] } = problem;
    const incident = incidents.get(key);
    const recovering = affected.filter(
      (one) => left.has(one.key) && (one.severity ?? past.harmed.get(one.key)?.by === key),
    );
    for (const one of recovering) covering.set(one.key, key);
    const whole = isSlowdown(problem)
      ? keysOf(problem)
          .map((one) => slowed.get(one))
          .find(Boolean)
      : undefined;
    if (incident !== undefined) incidents.set(key, { ...incident, recovering });
    else if (covering.has(key) || left.has(key)) continue;
    else if (whole !== undefined) covering.set(key, whole);
    else if (keysOf(problem).some((one) => wasAccepted(one, problem, context))) accepted.add(key);
    else if (isUnjudged(problem, context)) unknown.add(key);
    else if (recovering.length > 0)
      incidents.set(key, {
        key,
        causes: [{ kind: 'recovery', key, symptoms: [], problem }],
        symptoms: [],
        victims: [],
        beside: [],
        passedOn: [],
        recovering,
      });
  }
  return { incidents: [...incidents.values()], unknown, covering, accepted };
}

const aliasKeysOf = ({ calls, target }: CallsSymptom): string[] =>
  [...new Set(calls.map(({ to }) => to))]
    .flatMap((to) => dependencyKeyOf(to) ?? [])
    .filter((one) => one !== target.key);

/** Whether nothing could show now that the problem is over. */
function isUnjudged(problem: Problem, { facts, topology }: Context): boolean {
  const { key, service, openedAtUnixMs } = problem;
  if (key.startsWith('group/')) return isGroupUnjudged(key, facts);
  if (/^(?:job|script)\//.test(key)) return isJobUnjudged(key, facts);
  const { all = [], servingCount = 0 } = service === undefined ? {} : topology.service(service);
  // A process that hangs in its shutdown reports no more failures, and serves nobody.
  if (servingCount === 0 && all.some(({ status }) => status === 'LEAVING')) return true;
  // All callers of a dependency may have crashed.
  if (!isSlowdown(problem))
    return key.startsWith('dependency/') && topology.targets.some((one) => one.key === key && one.calls.length === 0);
  // A coordinator that has just started has no samples yet.
  if (openedAtUnixMs < facts.sinceUnixMs && facts.nowUnixMs - facts.sinceUnixMs < SLOW_IDLE_MS) return true;
  // A service that does not run has not recovered. After a while it counts as removed.
  return (
    all.every(({ status }) => status === 'LEFT') &&
    all.some((one) => facts.nowUnixMs - one.changedAtUnixMs < SLOW_WINDOW.quietMs)
  );
}

function wasAccepted(key: string, problem: Problem, { facts: { reports } }: Context): boolean {
  const baselines = key.startsWith('service/') ? reports?.baselines.get(nameIn(key)) : undefined;
  const learned = isSlowdown(problem) ? baselines : problem.kind === 'failing' ? baselines?.outcomes : undefined;
  const rollouts = problem.cause?.kind === 'version' ? rolloutsOf(nameIn(key), reports) : [];
  return [learned, ...rollouts].some(
    (one) => (reports?.nowMs ?? 0) - (one?.acceptedAtMs ?? -Infinity) < SLOW_WINDOW.ms,
  );
}

/** Work that hangs is slow too. A member that stays down, a request that fails at once, or one of many, delays nothing. */
function holdsUpWork(symptom: Symptom): boolean {
  if (symptom.kind === 'work')
    return (
      symptom.isMaterial &&
      symptom.failures.streak >= FAILURES_MIN &&
      (hasWaited(symptom.failures) || isHandler(symptom.route))
    );
  if (symptom.kind === 'calls') return symptom.isWaiting && symptom.calls.some(({ isBackground }) => !isBackground);
  if (symptom.kind === 'member')
    return symptom.condition === 'stalls' || (symptom.isMaterial && symptom.service.servingCount === 0);
  return symptom.kind === 'client' || (symptom.kind === 'group' && symptom.condition === 'stuck');
}

/** What the next evaluation must know of this one. */
export function memoryAfter({ incidents }: Outlook, context: Context): Memory {
  const { facts, past, topology } = context;
  const harmed = new Map(past.harmed);
  const heldUp = new Map(
    [...past.heldUp].filter(([key]) => {
      const service = topology.serviceAt(key);
      return service && (slowWorkOf(service, facts).length > 0 || isAfterFailure(service, context));
    }),
  );
  // Until a member serves again, no new work replaces the samples of the failure.
  for (const [key, { by }] of past.heldUp)
    if (topology.serviceAt(key)?.servingCount === 0) heldUp.set(key, { by, atUnixMs: facts.nowUnixMs });
  for (const { key: by, causes, symptoms, victims, recovering } of incidents) {
    const now = { by, atUnixMs: facts.nowUnixMs };
    for (const { key } of [...victims.filter((one) => effectOf(one) > 0), ...recovering]) harmed.set(key, now);
    for (const { target } of only('calls', symptoms))
      if (target.service === null && target.key !== by) harmed.set(target.key, now);
    if (causes.some(({ kind }) => kind === 'address')) harmed.set(by, now);
    for (const { group } of only('group', symptoms).filter((one) => one.isMaterial))
      harmed.set(topology.consumerOf(group)?.key ?? '', now);
    if (causes.some(({ kind }) => kind === 'slow')) continue;
    for (const one of symptoms.filter(holdsUpWork))
      heldUp.set((one.kind === 'group' ? topology.consumerOf(one.group) : one)?.key ?? '', now);
  }
  return { seenSince: past.seenSince, openAt: past.openAt, harmed, heldUp };
}
