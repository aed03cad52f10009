/**
 * Decides what becomes of each open problem whose cause is no longer found.
 *
 * Symptoms end later than their cause. Until such symptoms get a cause of their own, they stay with the problem
 * that harmed their service. The first rule in `FATE_RULES` that applies decides about a problem. If no rule
 * applies, the problem is over.
 */
import { buildDependencyKey, IDLE_AFTER_MS, RECENT_MS, REMOVED_AFTER_MS } from '@muster/reports';
import { type Facts, extractKeyName, type Watched } from '../input/facts.js';
import { isHiddenFault } from '../input/fault.js';
import { type AffectedVerdict, isSlowdown, type JudgedProblem, listConcernedKeys } from '../input/past.js';
import type { Graph } from '../links/graph.js';
import { isGroupUnjudged } from '../symptoms/of-consumers.js';
import { isJobUnjudged, isUnmended } from '../symptoms/of-jobs.js';
import { isOfUnheldPartitions } from '../symptoms/of-partitions.js';
import { type CallsSymptom, isSlowness, type Symptom } from '../symptoms/symptom.js';
import { listRollouts } from '../topology/rollouts.js';
import type { Context } from '../topology/topology.js';
import type { Incident } from './incidents.js';
import { holdsUpWork } from './memory.js';

export interface Outlook {
  /**
   * Holds the incidents that were found, plus an incident for each problem whose
   * affected services are still recovering.
   */
  readonly incidents: readonly Incident[];
  /**
   * Holds the keys of the services, servers and groups that this evaluation cannot judge. Their
   * problems stay as they are.
   */
  readonly unknown: ReadonlySet<string>;
  /**
   * Maps the key of each service, server or group whose trouble is part of another problem to the key of that problem.
   */
  readonly covering: ReadonlyMap<string, string>;
  /** Holds the keys of problems that end because their level of slowness or failures has become the usual level. */
  readonly accepted: ReadonlySet<string>;
}

/** Holds what the rules know about an open problem that has no incident in this evaluation. */
interface Situation extends Context {
  readonly problem: JudgedProblem;
  /** Holds the services and groups that the problem has harmed, and whose symptoms go on. */
  readonly recovering: readonly AffectedVerdict[];
  /**
   * If true, the service, server or group that the problem is about still has failures. They either belong to another
   * problem, or have no cause yet that has waited long enough to count.
   */
  readonly hasFailures: boolean;
  /**
   * Maps the key of each service or group that is slow or kept waiting to the key of the
   * incident that explains the delay.
   */
  readonly delayedBy: ReadonlyMap<string, string>;
}

type Fate =
  | { readonly kind: 'follows-its-failures' | 'accepted' | 'unknown' | 'recovering' }
  | { readonly kind: 'merged'; readonly into: string };

const FATE_RULES: readonly ((situation: Situation) => Fate | undefined)[] = [
  followRemainingFailures,
  mergeSlowdown,
  acceptNewLevel,
  keepUnjudged,
  awaitRecovery,
];

export function assessOpenProblems(found: readonly Incident[], graph: Graph, context: Context): Outlook {
  const incidents = new Map(found.map((incident) => [incident.key, incident]));
  const { covering, delayedBy } = mapKeysToIncidents(found, context);
  const failingKeys = graph.symptoms.filter(isFailure).map(({ key }) => key);
  const unexplained = new Set(failingKeys.filter((key) => !incidents.has(key) && !covering.has(key)));
  const unknown = new Set(unexplained);
  const accepted = new Set<string>();
  for (const problem of context.past.problems) {
    const { key } = problem;
    const recovering = listRecovering(problem, unexplained, context);
    for (const victim of recovering) covering.set(victim.key, key);
    const incident = incidents.get(key);
    if (incident !== undefined) {
      incidents.set(key, { ...incident, recovering });
      continue;
    }
    const hasFailures = covering.has(key) || unexplained.has(key);
    const fate = findFate({ ...context, problem, recovering, hasFailures, delayedBy });
    if (fate?.kind === 'merged') covering.set(key, fate.into);
    if (fate?.kind === 'accepted') accepted.add(key);
    if (fate?.kind === 'unknown') unknown.add(key);
    if (fate?.kind === 'recovering') incidents.set(key, buildRecoveryIncident(problem, recovering));
  }
  return { incidents: [...incidents.values()], unknown, covering, accepted };
}

function findFate(situation: Situation): Fate | undefined {
  for (const rule of FATE_RULES) {
    const fate = rule(situation);
    if (fate !== undefined) return fate;
  }
  return undefined;
}

/**
 * If the problem's service, server or group still fails, the problem is merged into the problem that explains those
 * failures. If no problem explains them, it stays as it is.
 */
function followRemainingFailures({ hasFailures }: Situation): Fate | undefined {
  return hasFailures ? { kind: 'follows-its-failures' } : undefined;
}

/** A slowdown becomes part of another incident if that incident now explains why the same work is delayed. */
function mergeSlowdown({ problem, delayedBy }: Situation): Fate | undefined {
  if (!isSlowdown(problem)) return undefined;
  const [into] = listConcernedKeys(problem).flatMap((key) => delayedBy.get(key) ?? []);
  return into === undefined ? undefined : { kind: 'merged', into };
}

/**
 * A problem ends as accepted, and not as repaired, if it ends only because Muster has learned its level of slowness or
 * failures as the new usual level.
 */
function acceptNewLevel({ problem, facts }: Situation): Fate | undefined {
  return listConcernedKeys(problem).some((key) => wasJustAccepted(key, problem, facts))
    ? { kind: 'accepted' }
    : undefined;
}

/** A problem stays as it is while Muster lacks the data to tell whether the problem is over. */
function keepUnjudged(situation: Situation): Fate | undefined {
  const isUnknown = isUnmended(situation.problem, situation) || isUnjudged(situation) || isBetweenFailures(situation);
  return isUnknown ? { kind: 'unknown' } : undefined;
}

/** Rare work pauses between its failures. One series at the cause that has worked for long enough shows the repair. */
function isBetweenFailures({ problem, past, facts }: Situation): boolean {
  const { baselines, betweenLosses } = facts.reports ?? {};
  const answers = (past.failedAtCause.get(problem.key) ?? []).map(({ service, name }) =>
    betweenLosses?.has(name) ? true : baselines?.get(service)?.series.get(name)?.ledger.failures.isBetweenFailures(),
  );
  return answers.includes(true) && !answers.includes(false);
}

/** A problem stays open while services that it harmed still have symptoms. */
function awaitRecovery({ recovering }: Situation): Fate | undefined {
  return recovering.length > 0 ? { kind: 'recovering' } : undefined;
}

const isFailure = (symptom: Symptom): boolean => symptom.isMaterial && !isSlowness(symptom);

/**
 * Finds, for each service, server or group, the incident that explains its failures and the incident that explains its
 * delays. If several incidents qualify, the first one wins.
 */
function mapKeysToIncidents(
  incidents: readonly Incident[],
  { past }: Context,
): Record<'covering' | 'delayedBy', Map<string, string>> {
  const covering = new Map<string, string>();
  const delayedBy = new Map<string, string>();
  for (const incident of incidents.toReversed())
    for (const symptom of incident.symptoms) {
      if (isFailure(symptom)) covering.set(symptom.key, incident.key);
      // An open problem about a called address is merged into this incident. The problem may have opened before Muster
      // knew which service or server stands behind that address.
      const aliasKeys = symptom.kind === 'calls' && symptom.isFailing ? listAliasKeys(symptom) : [];
      for (const aliasKey of aliasKeys) if (past.open.has(aliasKey)) covering.set(aliasKey, incident.key);
      if (isSlowness(symptom) || holdsUpWork(symptom)) delayedBy.set(symptom.key, incident.key);
    }
  return { covering, delayedBy };
}

const listAliasKeys = ({ calls, target }: CallsSymptom): string[] =>
  [...new Set(calls.map(({ to }) => to))]
    .flatMap((url) => buildDependencyKey(url) ?? [])
    .filter((key) => key !== target.key);

function listRecovering(
  { key, affected = [] }: JudgedProblem,
  unexplained: ReadonlySet<string>,
  { past }: Context,
): AffectedVerdict[] {
  const wasHarmed = (victim: AffectedVerdict): boolean =>
    victim.severity !== undefined || past.harmed.get(victim.key)?.by === key;
  return affected.filter((victim) => unexplained.has(victim.key) && wasHarmed(victim));
}

function buildRecoveryIncident(problem: JudgedProblem, recovering: readonly AffectedVerdict[]): Incident {
  const { key } = problem;
  const cause = { kind: 'recovery', key, symptoms: [], problem } as const;
  return { key, causes: [cause], symptoms: [], victims: [], unrelatedCalls: [], passedOnCalls: [], recovering };
}

function wasJustAccepted(key: string, problem: JudgedProblem, { reports }: Facts): boolean {
  if (reports === undefined) return false;
  if (isOfUnheldPartitions(problem))
    return reports.nowMs - reports.coverage.findAcceptedAtMs(problem.group ?? '') < RECENT_MS;
  const baselines = key.startsWith('service/') ? reports.baselines.get(extractKeyName(key)) : undefined;
  const ledger = problem.kind === 'failing' ? baselines?.ledger : undefined;
  const rollouts = problem.cause?.kind === 'version' ? listRollouts(extractKeyName(key), reports) : [];
  const hidden = isHiddenFault(problem.faultKind) ? [baselines?.errors, baselines?.flows] : [];
  return [isSlowdown(problem) ? baselines : ledger, ...rollouts, ...hidden].some(
    (learned) => reports.nowMs - (learned?.acceptedAtMs ?? -Infinity) < RECENT_MS,
  );
}

function isUnjudged({ problem, facts, topology }: Situation): boolean {
  const { key, service } = problem;
  if (isOfUnheldPartitions(problem)) return facts.reports?.coverage.isUnjudged(problem.group ?? '') ?? true;
  if (key.startsWith('group/')) return isGroupUnjudged(key, facts);
  if (/^(?:job|script)\//.test(key)) return problem.faultKind !== 'run-failed' && isJobUnjudged(key, facts);
  const { all: members = [], servingCount = 0 } = service === undefined ? {} : topology.getService(service);
  // A process that hangs in its shutdown reports no more failures, although it serves nobody.
  if (servingCount === 0 && members.some(({ status }) => status === 'LEAVING')) return true;
  if (isSlowdown(problem)) return isSlowdownUnjudged(problem, members, facts);
  if (isHiddenFault(problem.faultKind)) return isOlderThanSamples(problem, facts);
  // A dependency cannot be judged while nobody calls it, as when all its callers have crashed.
  const isUncalled = topology.targets.some((target) => target.key === key && target.calls.length === 0);
  return key.startsWith('dependency/') && isUncalled;
}

/** A coordinator that has just started has too few samples to say that an older problem is over. */
const isOlderThanSamples = ({ openedAtUnixMs }: JudgedProblem, { nowUnixMs, sinceUnixMs }: Facts): boolean =>
  openedAtUnixMs < sinceUnixMs && nowUnixMs - sinceUnixMs < IDLE_AFTER_MS;

function isSlowdownUnjudged(problem: JudgedProblem, members: readonly Watched[], facts: Facts): boolean {
  const { nowUnixMs } = facts;
  if (isOlderThanSamples(problem, facts)) return true;
  // A service whose members have all left has not recovered. After a while it counts as removed, and the problem ends.
  const hasLeftRecently = members.some(({ changedAtUnixMs }) => nowUnixMs - changedAtUnixMs < REMOVED_AFTER_MS);
  return hasLeftRecently && members.every(({ status }) => status === 'LEFT');
}
