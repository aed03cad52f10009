/** Members that are lost, unwell or too few, and processes that crash or are about to. */
import { roleOf } from '@muster/membership';
import { isOfRollout, LOOP_FROM, LOOP_OVER_AFTER, NEAR_MS, QUICK_RETURN_MS } from '@muster/reports';
import { latest, timeOf, type Watched } from '../input/facts.js';
import { isBack, isScoredForFailures, lastWordsOf, lossOf } from '../input/prose.js';
import { isExcused } from '../topology/members.js';
import type { Context, Service } from '../topology/topology.js';
import type { CrashSymptom, LimitSymptom, MemberSymptom, ShortageSymptom, VersionSymptom } from './symptom.js';
import { rolloutsOf } from '../topology/rollouts.js';

export function ofMembers(service: Service, context: Context): (MemberSymptom | LimitSymptom)[] {
  const { key, expected } = service;
  const { nowUnixMs, graceMs } = context.facts;
  // Routing prefers the members that are well, so a low score matters only when none is.
  const areAllWeak = expected.every((one) => roleOf(one) === 'weak' && nowUnixMs - one.changedAtUnixMs >= graceMs);
  const all: (MemberSymptom | LimitSymptom)[] = [];
  for (const member of expected) {
    const found = conditionOf(member, areAllWeak, key, context);
    if (found) all.push({ kind: 'member', key, service, member, sinceUnixMs: member.changedAtUnixMs, ...found });
    const { nearLimits: [limit] = [], nearForMs = 0, isStale = true } = context.facts.reports?.of(member) ?? {};
    // Near its limit, a process may do little but collect garbage.
    if (limit === undefined || (isStale && !context.past.open.has(key)) || nearForMs < NEAR_MS) continue;
    const sinceUnixMs = timeOf(nearForMs, context.facts);
    all.push({ kind: 'limit', key, service, member, limit, isMaterial: true, sinceUnixMs });
  }
  return all;
}

type Found = Pick<MemberSymptom, 'condition' | 'isMaterial' | 'isLeftOver'> & { readonly sinceUnixMs?: number };

function conditionOf(member: Watched, areAllWeak: boolean, key: string, { facts, past }: Context): Found | undefined {
  const { status, marks, changedAtUnixMs, failedAtUnixMs } = member;
  // Failing requests and stuck consumers have symptoms of their own.
  const mark = member.failing?.cause === 'stuck' ? undefined : member.failing;
  const isLasting = mark !== undefined && facts.nowUnixMs - mark.sinceUnixMs >= facts.graceMs;
  if (marks.includes('damped'))
    return { condition: status === 'SUSPECT' && lossOf(member) === 'frozen' ? 'stalls' : 'damped', isMaterial: true };
  if (status === 'DOWN') return { condition: 'down', isMaterial: true };
  if (status === 'JOINING' && isLasting) return { condition: 'not-ready', isMaterial: true };
  if (isBack(member)) {
    const isQuick = changedAtUnixMs - (failedAtUnixMs ?? -Infinity) < QUICK_RETURN_MS;
    const isMaterial = isQuick || past.open.has(key) || past.harmed.has(key);
    return { condition: 'back', isMaterial, sinceUnixMs: failedAtUnixMs ?? changedAtUnixMs };
  }
  if (mark !== undefined && mark.cause !== 'errors') {
    // A member that starts may fail its checks at first, and slowness often passes.
    const isMaterial = status !== 'JOINING' && (mark.cause !== 'slow' || isLasting);
    if (isMaterial || status !== 'SUSPECT') return { condition: 'marked', isMaterial, sinceUnixMs: mark.sinceUnixMs };
  }
  // A suspect opens no problem, but keeps one open.
  if (status === 'SUSPECT') return { condition: 'suspect', isMaterial: past.open.has(key) };
  return areAllWeak ? { condition: 'weak', isMaterial: true, isLeftOver: isScoredForFailures(member) } : undefined;
}

/** Each step of a rollout restarts the grace period. */
export function ofShortage(service: Service, { facts, past }: Context): ShortageSymptom[] {
  const { key, all, needed } = service;
  if (needed === null) return [];
  const changes = all.filter(({ status }) => ['JOINING', 'LEAVING', 'LEFT'].includes(status));
  const sinceUnixMs = latest([facts.sinceUnixMs, ...changes.map(({ changedAtUnixMs }) => changedAtUnixMs)]);
  const isMaterial = past.open.has(key) || facts.nowUnixMs - sinceUnixMs >= facts.graceMs;
  return [{ kind: 'shortage', key, service, isMaterial, sinceUnixMs }];
}

export function ofVersion(service: Service, { facts }: Context): VersionSymptom[] {
  for (const rollout of rolloutsOf(service.name, facts.reports)) {
    const { blame, agoMs } = rollout;
    if (blame === null) continue;
    const members = service.expected.filter((one) => isOfRollout(one, rollout) && one.status !== 'DOWN');
    const common = { key: service.key, service, isMaterial: true, sinceUnixMs: timeOf(agoMs, facts) };
    if (members.length > 0) return [{ kind: 'version', ...common, rollout: { ...rollout, blame }, members }];
  }
  return [];
}

/** The latest one last. Exit reports expire after some minutes, and then the last words of a DOWN member stand in. */
export function ofCrashes({ facts, topology }: Context): CrashSymptom[] {
  const { reports, members, nowUnixMs } = facts;
  if (reports === undefined) return [];
  const reported = new Set(reports.crashes.map(({ nodeId }) => nodeId));
  const older = members
    .filter((one) => one.status === 'DOWN' && !isExcused(one) && !reported.has(one.nodeId) && lastWordsOf(one) !== '')
    .map((member) => {
      const { nodeId, service, changedAtUnixMs } = member;
      const times = { firstAgoMs: nowUnixMs - changedAtUnixMs, lastAgoMs: nowUnixMs - changedAtUnixMs, gapMs: 0 };
      const targets = reports.of(member)?.calls.map(({ to }) => to) ?? [];
      const lastWords = lastWordsOf(member);
      return { nodeId, service, count: 1, isAtStart: false, version: undefined, lastWords, targets, ...times };
    });
  return [...older, ...reports.crashes].map((crash) => {
    const service = topology.service(crash.service);
    const { lastAgoMs, gapMs, isAtStart, count, firstAgoMs } = crash;
    const isLasting =
      service.servingCount === 0 || lastAgoMs < Math.max(LOOP_OVER_AFTER.leastMs, LOOP_OVER_AFTER.timesGap * gapMs);
    const isMaterial = isLasting && (isAtStart || count >= LOOP_FROM);
    return { kind: 'crash', key: service.key, service, crash, isMaterial, sinceUnixMs: timeOf(firstAgoMs, facts) };
  });
}
