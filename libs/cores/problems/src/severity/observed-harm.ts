/** Decides what the users of one service, group or job suffer, from the symptoms that it has in an incident. */
import {
  addressIn,
  type Calls,
  countAbove,
  HANDFUL,
  isBroker,
  isConnections,
  ORDINARY_SHARE,
  findProductName,
  sumBy,
  USELESS_MS,
} from '@muster/reports';
import { type Facts, getFreshReport, extractKeyName, type Watched } from '../input/facts.js';
import { computeMeanDurationMs } from '../links/added-time.js';
import { isBatch } from '../links/slow-verdict.js';
import type { LossSymptom, WorkSymptom } from '../symptoms/loss.js';
import {
  type CallsSymptom,
  filterByKind,
  type GroupSymptom,
  type KeptOutSymptom,
  type LimitSymptom,
  type MemberSymptom,
  type ShedSymptom,
  type SlowSymptom,
  type Symptom,
  type UnheldSymptom,
} from '../symptoms/symptom.js';
import { isPeer } from '../topology/members.js';
import { COORDINATOR, type Context, type Service } from '../topology/topology.js';
import { measureFailedShares } from './failed-share.js';
import { findWorstHarm, type Harm, type HarmKind } from './harm.js';
import { countOnce } from './counted-once.js';
import { isOutage, rateLoss } from './lost-work.js';
import { assessUnfailedWork } from './unfailed-work.js';
import { assessUnheldPartitions } from './unheld-partitions.js';
import { assessKeptOut, assessShed } from './withheld.js';

const HARMS_OF_GROUPS: Readonly<Record<GroupSymptom['condition'], HarmKind>> = {
  stuck: 'consumers-stopped',
  unowned: 'consumers-stopped',
  overtaken: 'messages-lost',
  lags: 'lag',
  unfed: 'none',
};

/** Returns the worst harm that the symptoms show. All symptoms must have the given key. */
export function assessHarm(key: string, symptoms: readonly Symptom[], context: Context, wasCritical: boolean): Harm {
  const losses = countOnce(filterByKind('loss', symptoms));
  const shares = measureFailedShares(key, losses, context);
  const harms = symptoms.flatMap((symptom): Harm | [] => {
    if (symptom.kind === 'unheld') return assessUnheldPartitions(symptom, context.facts, wasCritical);
    if (symptom.kind === 'kept-out') return assessKeptOut(symptom, context);
    if (symptom.kind === 'shed') return assessShed(symptom, context);
    return symptom.kind === 'loss' ? [] : { key, kind: assessSymptom(symptom, context.facts) };
  });
  for (const ofSeries of Map.groupBy(losses, identifyLoss).values())
    harms.push(rateLoss(ofSeries, wasCritical, context.facts));
  // A mark outlasts its failures, and must not make a page of those that were none.
  if (filterByKind('failed', losses).some((work) => failsOnLastMember(work) && (wasCritical || !work.isLeftOver)))
    harms.push({ key, kind: 'route-fails' });
  for (const calls of filterByKind('calls', symptoms)) harms.push(...assessUnfailedWork(calls, context.facts));
  // A share is known only if enough requests have failed, so the count need not be checked again.
  if (isOutage({ count: Infinity, isFailure: true, ofService: shares.shareSinceOnset ?? shares.failedShare ?? 0 }))
    harms.push({ key, kind: 'requests-fail' });
  const missed = filterByKind('missed', symptoms).map(({ job }) => job.share);
  const lostShare = Math.max(0, ...missed, ...harms.map((harm) => harm.lostShare ?? 0));
  return { ...findWorstHarm(harms, key), lostShare, ...shares };
}

/** The last seconds and the time since the onset count the same failures, so they must not be added up. */
const identifyLoss = (symptom: LossSymptom): string =>
  [symptom.form, symptom.route, symptom.form === 'failed' && symptom.isGradual].join();

function assessSymptom(
  symptom: Exclude<Symptom, LossSymptom | UnheldSymptom | KeptOutSymptom | ShedSymptom>,
  facts: Facts,
): HarmKind {
  switch (symptom.kind) {
    case 'bus':
      return 'blind';
    case 'kafka':
    case 'backlog':
    case 'entry-point':
    case 'full':
      return 'less-seen';
    case 'turned-away':
      return 'not-joined';
    case 'locked-out':
      return 'kept-out';
    case 'unwatched':
      return 'was-blind';
    case 'job':
      return 'hasFitCandidate' in symptom.job && !symptom.job.hasFitCandidate ? 'job-undone' : 'some-fail';
    case 'group':
      return HARMS_OF_GROUPS[symptom.condition];
    case 'unconsumed':
    case 'handler':
      return 'consumers-stopped';
    case 'calls':
      return assessCalls(symptom, facts);
    case 'client':
      return symptom.overdue >= HANDFUL ? 'work-hangs' : 'none';
    case 'slow':
      return assessSlowWork(symptom, facts);
    case 'run':
      return 'job-undone';
    case 'missed':
      return 'job-missed';
    case 'version':
      return 'some-fail';
    case 'limit':
      return assessLimit(symptom);
    case 'member':
      return assessMember(symptom);
    case 'crash':
    case 'shortage':
      return (symptom.isMaterial ? assessLoss(symptom.service) : undefined) ?? 'reserve-lost';
    case 'external':
    case 'dependency':
      return 'none';
  }
}

/**
 * Returns the harm of having too few members, or undefined if enough members serve. If `lostMember` is given, only
 * members that do the same kind of work can stand in for it, so a worker does not replace an HTTP server.
 */
export function assessLoss({ name, serving, needed }: Service, lostMember?: Watched): HarmKind | undefined {
  const canStandIn = (member: Watched): boolean => lostMember === undefined || isPeer(member, [lostMember]);
  if (!serving.some(canStandIn)) return 'no-member';
  // Coordinators below their minimum do no harm yet, because a leader that runs this diagnosis still has a majority.
  return needed !== null && name !== COORDINATOR ? 'below-minimum' : undefined;
}

function assessMember({ condition, service, member }: MemberSymptom): HarmKind {
  const mayServe = condition === 'back' || condition === 'suspect';
  const loss = mayServe ? undefined : assessLoss(service, member);
  return condition === 'stalls' && loss === 'no-member' ? 'only-stalling' : (loss ?? 'reserve-lost');
}

/** True if the member is marked as failing all its requests, and too few other members serve. */
const failsOnLastMember = ({ isMarked, isOnTop, member, service }: WorkSymptom): boolean =>
  isMarked && !isOnTop && member.failing?.isTotal === true && assessLoss(service) !== undefined;

/** The last few descriptors are no reserve, because the count is a snapshot of sockets that open and close. */
function assessLimit({ limit: { resource, used, limit } }: LimitSymptom): HarmKind {
  return resource === 'files' && limit - used < HANDFUL ? 'connections-reset' : 'reserve-lost';
}

function assessCalls({ target, calls, isFailing, isBlocking }: CallsSymptom, facts: Facts): HarmKind {
  if (isBlocking) return 'consumers-stopped';
  const product = findProductName({ scheme: target.scheme, place: extractKeyName(target.key) });
  if (isFailing && target.service === null && isBroker(product))
    return calls.every(isConnections) ? 'consumers-stopped' : 'messages-lost';
  if (isFailing && calls.some((report) => !report.isGradual && isRedisUsedAsQueue(report, facts)))
    return 'consumers-stopped';
  const hanging = calls.filter((report) => report.overdue && !report.isBackground && isAwaited(report, facts));
  return sumBy(hanging, ({ overdue }) => overdue) >= HANDFUL ? 'work-hangs' : 'none';
}

/** Returns true if some work of the calling member waits for these calls, or for a connection to make them. */
const isAwaited = ({ from, to, queued }: Calls, facts: Facts): boolean =>
  Boolean(queued) || getFreshReport(from, facts)?.waiting.some(({ via = to }) => via === to) === true;

/** Redis may be a cache or a queue. It counts as a queue if the member consumes messages and calls no other broker. */
function isRedisUsedAsQueue({ from, to }: Calls, facts: Facts): boolean {
  const { subscriptions = '', calls = [] } = getFreshReport(from, facts) ?? {};
  if (subscriptions === '' || !to.startsWith('redis:')) return false;
  const products = calls.map((report) => findProductName(addressIn(report.to) ?? { scheme: '', place: '' }));
  return products.filter((product) => product === 'Redis' || isBroker(product)).length === 1;
}

function assessSlowWork({ service, work }: SlowSymptom, { reports }: Facts): HarmKind {
  // Jobs, and routes that usually take very long, never get the harm `too-slow`, because their users expect to wait.
  if (work === undefined || isBatch(work) || computeMeanDurationMs(work.usual) >= USELESS_MS) return 'slow';
  const uselessCount = countAbove(work.now, USELESS_MS);
  const load = reports?.baselines.get(service.name)?.load.sumSince(work.sinceMs);
  const shareOfService = load?.n ? uselessCount / work.now.spanMs / (load.n / load.spanMs) : 0;
  const isWidespread = uselessCount > work.now.n / 2 || shareOfService >= ORDINARY_SHARE;
  return uselessCount >= HANDFUL && isWidespread ? 'too-slow' : 'slow';
}
