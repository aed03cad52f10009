/** The one rule of settling: how long a cause waits for better evidence before it is a problem. */
import type { Problem } from '@muster/contracts';
import { FAILURES_MIN, isJob, LEVELS, RECOVERY_MS, SETTLING_MS, SLOW_LASTING_MS, SUSPECT_MS } from '@muster/reports';
import { isDefect } from '../input/errors.js';
import { lastWordsOf, mentionIn } from '../input/prose.js';
import { mayBeOfServer } from '../links/by-names.js';
import type { Cause, SlowCause } from '../links/cause.js';
import type { Graph } from '../links/graph.js';
import { isBatch } from '../links/slow-verdict.js';
import { only, type SlowSymptom, type Symptom } from '../symptoms/symptom.js';
import type { Context } from '../topology/topology.js';

/** `material`: the symptoms that it explains. */
export function isSettled(cause: Cause, material: readonly Symptom[], graph: Graph, context: Context): boolean {
  const { facts, past } = context;
  const isSlow = material.every((one) => one.kind === 'slow');
  if (cause.kind === 'slow' && isSlow)
    return (
      past.problems.some((problem) => problem.key === cause.key && isKnownToBeSlow(problem, context)) ||
      material.some((one) => hasLasted(one, cause, graph))
    );
  // A reader without reports evaluates once.
  if (past.open.has(cause.key) || facts.reports === undefined) return true;
  const waitMs = waitMsOf(cause, material, graph, context);
  // The figures hold failures for 10 s after the last one.
  const work = only('work', material);
  const isGoingOn =
    waitMs < RECOVERY_MS ||
    work.length === 0 ||
    work.some(({ failures }) => failures.streak > 0 || failures.lastMs < SETTLING_MS);
  return waitMs === 0 || (past.lastedMs(`cause/${cause.key}`) >= waitMs && isGoingOn);
}

/** A server whose answers were late a moment ago is still in the same trouble, so its slowdown need not last first. */
const isKnownToBeSlow = ({ key, faultKind }: Problem, { past }: Context): boolean =>
  past.slow.has(key) || faultKind === 'unresponsive';

function waitMsOf(cause: Cause, material: readonly Symptom[], graph: Graph, context: Context): number {
  const { harmed, open } = context.past;
  const { key, kind, symptoms, isUnknown } = cause;
  // After an incident, its last failures drop out of the figures of callers and targets at different times.
  const isAfterIncident = symptoms.some((one) => one.isMaterial)
    ? harmed.has(key)
    : material.length > 0 &&
      material.every((one) => one.kind !== 'calls' && (harmed.has(one.key) || open.has(one.key)));
  // The same holds for work that has failed on calls which work again.
  const isOfEndedCalls = kind === 'work' && symptoms.every((one) => graph.from(one).length > 1);
  if (isOfEndedCalls || (isAfterIncident && kind !== 'slow' && !symptoms.some((one) => isNewFault(one, context))))
    return isOwnError(cause) && !isOfEndedCalls ? SETTLING_MS : RECOVERY_MS;
  if (symptoms.every((one) => one.kind === 'member' && one.condition === 'suspect') && kind !== 'zone')
    return SUSPECT_MS;
  return key.startsWith('service/') && (isUnknown || kind === 'connection' || kind === 'restart') ? SETTLING_MS : 0;
}

/** The service's own code goes on throwing. */
const isOwnError = (cause: Cause): boolean =>
  cause.kind === 'work' &&
  cause.blame === 'error' &&
  cause.symptoms.some(({ failures }) => failures.lastMs < SETTLING_MS / 2);

/** Whether it cannot be the after-effect of a failure elsewhere. */
function isNewFault(symptom: Symptom, { facts }: Context): boolean {
  if (symptom.kind === 'crash') return !mayBeOfServer(symptom.crash);
  if (symptom.kind === 'work') {
    const { failures } = symptom;
    return isDefect(failures) && failures.failed >= FAILURES_MIN && failures.lastMs < SETTLING_MS;
  }
  if (symptom.kind !== 'member') return ['limit', 'version', 'unconsumed'].includes(symptom.kind);
  const { member, condition } = symptom;
  const words = member.status === 'DOWN' ? lastWordsOf(member) : facts.reports?.earlierLastWords(member.nodeId);
  return (
    ['down', 'damped', 'back'].includes(condition) &&
    !mentionIn(words).isOfConnection &&
    !(words && facts.reports?.crashes.some((one) => one.nodeId === member.nodeId && one.isDeliberate))
  );
}

/** Bursts and cold starts show in the service itself, and pass. So do batches, and caches that fill. */
function hasLasted(symptom: SlowSymptom, { breakdown, rollout }: SlowCause, graph: Graph): boolean {
  const { work } = symptom;
  if (work === undefined) return false;
  const own = graph.from(symptom)[0]?.alone?.fault ?? breakdown.fault;
  const mayBeBatch = isBatch(work) && !['target', 'pool', 'starved'].includes(own);
  const mayPass =
    work.level !== LEVELS[0] && [own, breakdown.fault].some((one) => ['calls', 'traffic', 'pool'].includes(one));
  if (rollout === undefined && (mayBeBatch || mayPass)) return work.lastedMs >= SLOW_LASTING_MS.batch;
  const isOutside = (breakdown.fault === 'target' || breakdown.fault === 'connection') && !work.isSinceStart;
  return (
    work.lastedMs >=
    Math.max(work.level.lastingMs, SLOW_LASTING_MS[isJob(work.name) ? 'job' : isOutside ? 'target' : 'own'])
  );
}
