/**
 * Links a symptom to another symptom of the same service if the first is only a side effect of the second. For example,
 * a member is down because it has crashed.
 */
import { isDefect } from '../input/errors.js';
import { isUnseenHang } from '../input/prose.js';
import { type Condition, isOf, type MemberSymptom, type Symptom } from '../symptoms/symptom.js';
import { type Graph, isCause } from './graph.js';

/** Only work that fails at once or is refused says something about the health of a member. */
const concernsHealth = (symptom: Symptom): boolean =>
  symptom.kind === 'loss'
    ? symptom.form === 'rejected' || (symptom.form === 'failed' && !symptom.isGradual)
    : !isOf(symptom, 'calls', 'shortage', 'external');

const hasCondition = (symptom: Symptom, ...conditions: Condition[]): boolean =>
  symptom.kind === 'member' && conditions.includes(symptom.condition);

const isPresentTrouble = ({ isMaterial, hasEnded }: Symptom): boolean => isMaterial && !hasEnded;

const isLoss = (symptom: Symptom): boolean =>
  symptom.kind === 'crash' || hasCondition(symptom, 'down', 'damped', 'stalls');

/** True if the symptom says only that a member is slow, has a low health score or may be lost, without saying why. */
function isVague(symptom: Symptom): boolean {
  if (symptom.kind !== 'member') return false;
  const isMarkedSlow = symptom.condition === 'marked' && symptom.member.failing?.cause === 'slow';
  return isMarkedSlow || hasCondition(symptom, 'weak', 'suspect');
}

const isHang = (symptom: Symptom): boolean => symptom.form === 'failed' && isUnseenHang(symptom);

/** False if something else explains the mark, such as a server that its check names. That then explains the hang too. */
const isOwnOrOfHang = (mark: Symptom, graph: Graph): boolean =>
  graph.listLinksFrom(mark).every(({ to }) => !isCause(to) && isHang(to));

export function explainByConsequence(graph: Graph): void {
  const material = graph.symptoms.filter(isPresentTrouble);
  const materialByKey = Map.groupBy(material, ({ key }) => key);
  for (const symptom of graph.symptoms.filter(graph.isUnlinked)) {
    const origin = findOrigin(symptom, materialByKey.get(symptom.key) ?? [], graph);
    if (origin !== undefined) graph.link(symptom, [origin], 'consequence');
  }
}

/**
 * Returns the symptom from which the given symptom follows. `inService` holds those symptoms of the same service that
 * are serious enough for a problem.
 */
function findOrigin(symptom: Symptom, inService: readonly Symptom[], graph: Graph): Symptom | undefined {
  if (symptom.kind === 'shortage') return findOriginOfShortage(inService);
  if (!('member' in symptom)) return undefined;
  const onMember = graph.listMemberSymptoms(symptom.member.nodeId).filter(isPresentTrouble);
  if (symptom.kind === 'limit') return onMember.find((other) => hasCondition(other, 'down', 'damped'));
  const limit = onMember.find(({ kind }) => kind === 'limit');
  // A check that fails while requests hang says less than the hang.
  const hang = onMember.find(isHang);
  if (hang !== undefined && hasCondition(symptom, 'marked')) return hang;
  if (symptom.kind === 'member') return findOriginOfCondition(symptom, inService, limit);

  const badCondition = onMember.find((other) => hasCondition(other, 'marked', 'damped', 'stalls') && !isVague(other));
  if (symptom.kind === 'client') return badCondition;
  if (isHang(symptom) && badCondition && hasCondition(badCondition, 'marked') && isOwnOrOfHang(badCondition, graph))
    return undefined;
  if (symptom.form !== 'failed' || isDefect(symptom.failures)) return undefined;
  return badCondition ?? inService.find(({ kind }) => kind === 'client') ?? limit;
}

/**
 * Returns a symptom that explains why a service has too few members: a member that is lost, or
 * that is marked as failing.
 */
function findOriginOfShortage(inService: readonly Symptom[]): Symptom | undefined {
  return (
    inService.find((symptom) => isLoss(symptom) || hasCondition(symptom, 'marked', 'back')) ??
    inService.find((symptom) => symptom.form === 'failed' && symptom.member.failing)
  );
}

function findOriginOfCondition(
  symptom: MemberSymptom,
  inService: readonly Symptom[],
  limit: Symptom | undefined,
): Symptom | undefined {
  if (hasCondition(symptom, 'marked', 'not-ready') && !isVague(symptom)) return undefined;
  const crash = inService.find((other) => other.kind === 'crash' && other.crash.nodeId === symptom.member.nodeId);
  if (crash !== undefined) return crash;
  // A stalling member is linked to its resource limit, because garbage collection stalls a process whose heap is full.
  if (symptom.condition === 'stalls') return limit;
  if (isLoss(symptom)) return undefined;
  if (isVague(symptom)) return inService.find((other) => !isVague(other) && concernsHealth(other));
  return inService.find(isLoss);
}
