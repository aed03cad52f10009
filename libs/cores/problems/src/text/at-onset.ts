/**
 * Lists what changed in a service when its loss of work began. The text says only that these things happened at the same
 * time, because nothing shows that one of them is the cause. Releases are left to `withRelease`.
 */
import { formatNames, plain } from '@muster/explain';
import { formatFailure } from '@muster/report-texts';
import { AT_ONSET, formatTargetName, WINDOW_MS } from '@muster/reports';
import { type Facts, getFreshReport, type Watched } from '../input/facts.js';
import { findSuspectRelease } from '../topology/rollouts.js';
import type { Context, Service } from '../topology/topology.js';
import { listNodeIds } from './phrases.js';

/** The onset of a loss, on the clock of the reports. */
interface Onset {
  readonly service: Service;
  readonly atMs: number;
  readonly facts: Facts & Required<Pick<Facts, 'reports'>>;
}

/** The text names at most this many members, and this many changes of each other kind. */
const NAMED_MAX = { members: 3, others: 2 };

/** Returns one sentence, or an empty string if no change is known. */
export function formatChangesAtOnset(service: Service, sinceUnixMs: number, context: Pick<Context, 'facts'>): string {
  const { facts } = context;
  const { reports } = facts;
  if (reports === undefined) return '';
  const onset = { service, atMs: reports.nowMs - (facts.nowUnixMs - sinceUnixMs), facts: { ...facts, reports } };
  const isRelease = findSuspectRelease(service, { sinceUnixMs }, facts) !== undefined;
  const changes = [
    ...listDroppedTargets(onset),
    ...listNewTopics(onset),
    ...(isRelease ? [] : listStarts(onset)),
    ...listRebalancedGroups(onset),
  ];
  return changes.length === 0 ? '' : `At the same time, ${changes.join('; ')}.`;
}

/** True if the time from `fromMs` to `untilMs` touches the time around the onset. */
const isNear = ({ atMs }: Onset, fromMs: number, untilMs = fromMs): boolean =>
  untilMs >= atMs - AT_ONSET.beforeMs && fromMs <= atMs + AT_ONSET.afterMs;

/** External hosts are never named, because they may belong to customers. */
function listDroppedTargets(onset: Onset): string[] {
  const { service, facts } = onset;
  const { reports } = facts;
  const isExternal = reports.baselines.get(service.name)?.isExternal;
  const isCalled = (url: string): boolean =>
    service.expected.some((member) =>
      getFreshReport(member, facts)?.calls.some(({ to, n, slow }) => to === url && (n > 0 || slow !== undefined)),
    );
  return (reports.findRecentChanges(service.name)?.listFailedTargets() ?? [])
    .filter(({ failedAtMs, failures }) => isNear(onset, failedAtMs - failures.streakMs + failures.lastMs, failedAtMs))
    .filter(({ url, failedAtMs }) => reports.nowMs - failedAtMs >= WINDOW_MS && !isExternal?.(url) && !isCalled(url))
    .slice(0, NAMED_MAX.others)
    .map(({ url, failures }) => {
      const calls = failures.streak > 1 ? 'calls' : 'call';
      return `the last ${calls} to ${plain(formatTargetName(url))} failed (${formatFailure(failures)}), and ${service.name} has not called it since`;
    });
}

function listNewTopics(onset: Onset): string[] {
  const { service, facts } = onset;
  return (facts.reports.findRecentChanges(service.name)?.listNewTopics() ?? [])
    .filter(({ firstAtMs }) => isNear(onset, firstAtMs))
    .slice(0, NAMED_MAX.others)
    .map(({ topic, isRead }) =>
      plain(`${service.name} was first seen ${isRead ? 'reading' : 'sending to'} the topic ${topic}`),
    );
}

function hasStarted(member: Watched, onset: Onset): boolean {
  const start = onset.facts.reports.findLatestStart(member);
  return start !== undefined && isNear(onset, start.startedMs);
}

function hasEnded({ status, changedAtUnixMs }: Watched, onset: Onset): boolean {
  const { nowUnixMs, reports } = onset.facts;
  return (status === 'DOWN' || status === 'LEFT') && isNear(onset, reports.nowMs - (nowUnixMs - changedAtUnixMs));
}

/** A start is called a restart only if an earlier process had the same name, because a new name may be an added member. */
function listStarts(onset: Onset): string[] {
  const { service, facts } = onset;
  const started = service.expected.filter((member) => hasStarted(member, onset));
  if (started.length === 0) return [];
  const isRestart = (member: Watched): boolean => {
    const start = facts.reports.findLatestStart(member);
    const before = start && facts.reports.findStarts(service.name)?.findEarlierStart(start, start.startedMs);
    return before?.nodeId === member.nodeId;
  };
  const verb = started.slice(0, NAMED_MAX.members).every(isRestart) ? 'restarted' : 'started';
  return [`${formatNames(listNodeIds(started), NAMED_MAX.members)} ${verb}`];
}

/**
 * Neither heartbeats nor the groups say who held a partition before. They do show that a consumer has come or gone, and
 * Kafka then assigns the partitions anew. A member that has gone is no longer listed in its group, so it counts as a
 * consumer only if all other members of its service are.
 */
function listRebalancedGroups(onset: Onset): string[] {
  const { service, facts } = onset;
  const running = service.expected.filter(({ status }) => status !== 'DOWN');
  const hasLostMember = service.all.some((member) => hasEnded(member, onset));
  return (facts.groups ?? [])
    .filter(({ members }) => {
      const consumerIds = new Set(members);
      const consumers = running.filter(({ nodeId }) => consumerIds.has(nodeId));
      const hasLostConsumer = hasLostMember && consumers.length > 0 && consumers.length === running.length;
      return hasLostConsumer || consumers.some((member) => hasStarted(member, onset));
    })
    .slice(0, NAMED_MAX.others)
    .map(({ group }) => plain(`the consumers of the group ${group} changed, so its partitions may have moved`));
}
