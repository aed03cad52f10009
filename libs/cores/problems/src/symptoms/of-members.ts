/** Finds members that are lost, unhealthy or too few, versions that fail, and processes that crash or near a limit. */
import type { Failing } from '@muster/contracts';
import { roleOf } from '@muster/membership';
import {
  type Crashes,
  isOfRollout,
  LOOP_OVER_AFTER,
  NEAR_MS,
  PATTERN_FROM,
  QUICK_RETURN_MS,
  WINDOW_MS,
} from '@muster/reports';
import { type Facts, findLatest, convertToUnixMs, getFreshReport, isDealtWith, type Watched } from '../input/facts.js';
import { isBack, isScoredForFailures, readLastWords, readLossKind } from '../input/reasons.js';
import { isExcused } from '../topology/members.js';
import { compareReleases, listRollouts } from '../topology/rollouts.js';
import type { Context, Service } from '../topology/topology.js';
import type { CrashSymptom, LimitSymptom, MemberSymptom, ShortageSymptom, VersionSymptom } from './symptom.js';

type Judgement = Pick<MemberSymptom, 'condition' | 'isMaterial' | 'isLeftOver' | 'hasEnded'> & {
  readonly sinceUnixMs?: number;
};

export function findMemberSymptoms(service: Service, context: Context): (MemberSymptom | LimitSymptom)[] {
  const { key, expected } = service;
  const { nowUnixMs, graceMs } = context.facts;
  // A low health score is a symptom only if all members have one, because routing prefers the healthy members.
  const areAllWeak = expected.every(
    (member) => roleOf(member) === 'weak' && nowUnixMs - member.changedAtUnixMs >= graceMs,
  );
  const symptoms: (MemberSymptom | LimitSymptom)[] = [];
  for (const member of expected) {
    const judgement = judgeMember(member, key, context) ?? (areAllWeak ? judgeWeakMember(member) : undefined);
    if (judgement)
      symptoms.push({ kind: 'member', key, service, member, sinceUnixMs: member.changedAtUnixMs, ...judgement });
    const limitSymptom = findLimitSymptom(member, service, context);
    if (limitSymptom) symptoms.push(limitSymptom);
  }
  return symptoms;
}

/** Returns the most serious condition of a member, or undefined if nothing but its health score may be wrong. */
function judgeMember(member: Watched, key: string, context: Context): Judgement | undefined {
  const { facts, past } = context;
  const { status, marks } = member;
  if (marks.includes('damped')) {
    const isFrozen = status === 'SUSPECT' && readLossKind(member) === 'frozen';
    return isFrozen ? judgeStallingMember(member, key, context) : { condition: 'damped', isMaterial: true };
  }
  if (status === 'DOWN') return { condition: 'down', isMaterial: true };
  // The failure mark of a stuck consumer is ignored here, because the consumer group gets a symptom for that.
  const mark = member.failing?.cause === 'stuck' ? undefined : member.failing;
  const isMarkLasting = mark !== undefined && facts.nowUnixMs - mark.sinceUnixMs >= facts.graceMs;
  if (status === 'JOINING' && isMarkLasting) return { condition: 'not-ready', isMaterial: true };
  if (isDoubled(member, facts)) return { condition: 'doubled', isMaterial: true };
  if (isBack(member)) return judgeReturnedMember(member, key, context);
  const ofMark = mark && judgeMark(member, mark, facts);
  if (ofMark !== undefined && (ofMark.isMaterial || status !== 'SUSPECT')) return ofMark;
  // A member that is only suspected of being down cannot open a problem, but does keep an open problem open.
  return status === 'SUSPECT' ? { condition: 'suspect', isMaterial: past.open.has(key) } : undefined;
}

function judgeMark(
  member: Watched,
  { cause, sinceUnixMs }: Failing,
  { nowUnixMs, graceMs }: Facts,
): Judgement | undefined {
  const markedForMs = nowUnixMs - sinceUnixMs;
  // A mark for errors is ignored, because the failing routes get symptoms of their own. A member that refuses what its
  // peers serve has no failing route. Its mark must last, because gateways take it back if the refusals move on.
  if (cause === 'errors')
    return member.failing?.refusedStatus === undefined
      ? undefined
      : { condition: 'marked', isMaterial: markedForMs >= WINDOW_MS, sinceUnixMs };
  // Being marked as failing opens no problem if the member is still starting, or has been slow only briefly. Both
  // cases usually pass by themselves.
  const isMaterial = member.status !== 'JOINING' && (cause !== 'slow' || markedForMs >= graceMs);
  return { condition: 'marked', isMaterial, sinceUnixMs };
}

/** The newer of two processes with one node id looks like a restart, although nothing has gone down. Its own trouble comes first. */
const isDoubled = ({ nodeId, status, failing }: Watched, { sharedIds = {} }: Facts): boolean =>
  failing === undefined && status !== 'SUSPECT' && Object.hasOwn(sharedIds, nodeId);

/**
 * The mark of a member outlasts its stalls by a minute or more. Once they have stopped, the mark keeps a problem open,
 * but is no new cause. A problem about the stalls themselves keeps its cause, because they may only pause.
 */
function judgeStallingMember(member: Watched, key: string, { facts, past }: Context): Judgement {
  const hasStopped = getFreshReport(member, facts)?.hasStoppedStalling === true;
  const isReported = past.findProblem(key)?.faultKind === 'stalls';
  return { condition: 'stalls', isMaterial: true, hasEnded: hasStopped && !isReported };
}

function judgeReturnedMember({ changedAtUnixMs, failedAtUnixMs }: Watched, key: string, { past }: Context): Judgement {
  const isQuickReturn = changedAtUnixMs - (failedAtUnixMs ?? -Infinity) < QUICK_RETURN_MS;
  const isMaterial = isQuickReturn || past.open.has(key) || past.harmed.has(key);
  return { condition: 'back', isMaterial, sinceUnixMs: failedAtUnixMs ?? changedAtUnixMs };
}

function judgeWeakMember(member: Watched): Judgement {
  return { condition: 'weak', isMaterial: true, isLeftOver: isScoredForFailures(member) };
}

function findLimitSymptom(member: Watched, service: Service, { facts, past }: Context): LimitSymptom | undefined {
  const { key } = service;
  const { nearLimits: [limit] = [], nearForMs = 0, isStale = true } = facts.reports?.findReport(member) ?? {};
  if (limit === undefined || nearForMs < NEAR_MS) return undefined;
  // An outdated report still keeps a problem open, because a process near its limit may be too busy to send a new one.
  if (isStale && !past.open.has(key)) return undefined;
  return {
    kind: 'limit',
    key,
    service,
    member,
    limit,
    isMaterial: true,
    sinceUnixMs: convertToUnixMs(nearForMs, facts),
  };
}

/**
 * Finds a service with fewer members than its minimum. The grace period restarts whenever a member joins or leaves, so
 * that a rollout in progress opens no problem.
 */
export function findShortageSymptoms(service: Service, { facts, past }: Context): ShortageSymptom[] {
  if (service.needed === null) return [];
  const { key } = service;
  const changing = service.all.filter(({ status }) => ['JOINING', 'LEAVING', 'LEFT'].includes(status));
  const sinceUnixMs = findLatest([facts.sinceUnixMs, ...changing.map(({ changedAtUnixMs }) => changedAtUnixMs)]);
  const isMaterial = past.open.has(key) || facts.nowUnixMs - sinceUnixMs >= facts.graceMs;
  return [{ kind: 'shortage', key, service, isMaterial, sinceUnixMs }];
}

/** Returns a symptom for the newest rollout that fails more than the previous version and still has running members. */
export function findVersionSymptoms(service: Service, { facts }: Context): VersionSymptom[] {
  for (const rollout of listRollouts(service.name, facts.reports)) {
    const { blame, agoMs } = rollout;
    if (blame === null) continue;
    const members = service.expected.filter((member) => isOfRollout(member, rollout) && member.status !== 'DOWN');
    const common = { key: service.key, service, isMaterial: true, sinceUnixMs: convertToUnixMs(agoMs, facts) };
    const work = { name: blame.route, outcome: 'failed' } as const;
    if (members.length > 0 && compareReleases(service, rollout, { work }, facts) === 'worse')
      return [{ kind: 'version', ...common, rollout: { ...rollout, blame, isWorse: true }, members }];
  }
  return [];
}

/** Returns one symptom for each node that has crashed, with the latest crash at the end of the list. */
export function findCrashSymptoms({ facts, topology }: Context): CrashSymptom[] {
  if (facts.reports === undefined) return [];
  const reported = facts.reports.crashes;
  return [...reconstructOlderCrashes(reported, facts), ...reported].map((crash) => {
    const service = topology.getService(crash.service);
    const { lastAgoMs, gapMs, isAtStart, count, firstAgoMs } = crash;
    // A slow leak crashes rarely. Its next crash is not awaited once another version has replaced the one that leaks.
    const isReplaced =
      crash.version !== undefined && service.expected.every(({ tags }) => tags['version'] !== crash.version);
    const loopOverAfterMs = Math.max(LOOP_OVER_AFTER.leastMs, isReplaced ? 0 : LOOP_OVER_AFTER.timesGap * gapMs);
    const isOngoing = service.servingCount === 0 || lastAgoMs < loopOverAfterMs;
    const isResolved = isAtStart && isDealtWith(service.key, convertToUnixMs(lastAgoMs, facts), facts);
    const isMaterial = isOngoing && !isResolved && (isAtStart || count >= PATTERN_FROM);
    return {
      kind: 'crash',
      key: service.key,
      service,
      crash,
      isMaterial,
      sinceUnixMs: convertToUnixMs(firstAgoMs, facts),
    };
  });
}

/**
 * Rebuilds the crashes of members that are still down, from the stored text that says why each process ended. This is
 * needed because exit reports expire after minutes.
 */
function reconstructOlderCrashes(reported: readonly Crashes[], { members, reports, nowUnixMs }: Facts): Crashes[] {
  const reportedIds = new Set(reported.map(({ nodeId }) => nodeId));
  return members
    .filter((member) => member.status === 'DOWN' && !isExcused(member))
    .filter((member) => !reportedIds.has(member.nodeId))
    .flatMap((member) => {
      const lastWords = readLastWords(member);
      if (lastWords === undefined) return [];
      const { nodeId, service, changedAtUnixMs } = member;
      const agoMs = nowUnixMs - changedAtUnixMs;
      const times = { firstAgoMs: agoMs, lastAgoMs: agoMs, gapMs: 0 };
      const targets = reports?.findReport(member)?.calls.map(({ to }) => to) ?? [];
      return { nodeId, service, count: 1, isAtStart: false, version: undefined, lastWords, targets, ...times };
    });
}
