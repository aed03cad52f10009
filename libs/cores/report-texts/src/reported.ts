/** This file turns what one member has reported into the sentences that `muster why` prints. */
import {
  asSentence,
  exitOf,
  formatCount,
  formatExit,
  formatNearLimit,
  formatSeconds,
  formatWork,
  plain,
  reasonFields,
  reasonOf,
  withExit,
  type Wording,
} from '@muster/explain';
import {
  type Member,
  formatTargetName,
  selectOutageReports,
  type Figures,
  type Report,
  type ReportsView,
  addPodToLastWords,
  formatPod,
} from '@muster/reports';
import { formatFailure } from './targets.js';

const NAMED_MAX = 2;

/**
 * Describes the crashes of a member, what Kubernetes knows about them, and the member's current troubles, as sentences.
 */
export function reportedOf(member: Member, reports: ReportsView): string[] {
  return listReportedTexts(member, reports)
    .filter((text) => text !== '')
    .map((text) => asSentence(plain(text)));
}

function listReportedTexts(member: Member, reports: ReportsView): string[] {
  const crashes = describeCrashes(member, reports);
  const pod = formatPodSentence(member, reports);
  if (member.status === 'LEFT' || member.status === 'DOWN') return [pod, ...crashes];
  const report = reports.findReport(member);
  const troubles = report === undefined ? [] : describeTroubles(report);
  return crashes.length > 0 ? [...crashes, pod, ...troubles] : troubles;
}

/**
 * Adds what Kubernetes reports to the reason why a member is down. This is done whenever the reason is read, because
 * Kubernetes answers only after the reason has been stored.
 */
export function withPodLastWords<T extends Member>(member: T, reports: ReportsView | undefined, wording?: Wording): T {
  const pod = member.status === 'DOWN' ? reports?.findPodFacts(member) : undefined;
  if (pod === undefined) return member;
  const lastWords = addPodToLastWords(exitOf(member.reasonFacts), pod);
  if (lastWords === undefined) return member;
  return { ...member, ...reasonFields(withExit(reasonOf(member), lastWords), wording) };
}

/**
 * Returns a sentence with what Kubernetes reports about a member, or an empty string if nothing is known. The sentence
 * is kept apart from the text that says why the process ended. Rules search that text for addresses, and could mistake
 * the name of an image for an address.
 */
export function formatPodSentence(member: Member, reports: ReportsView | undefined): string {
  const pod = reports?.findPodFacts(member);
  const facts = pod && formatPod(pod);
  if (!facts) return '';
  const sentence = `Kubernetes reports: ${facts}.`;
  return member.status === 'LEFT' && pod.eviction ? `${asSentence(formatExit(pod.eviction))} ${sentence}` : sentence;
}

function describeCrashes({ nodeId, service, reasonFacts, status }: Member, reports: ReportsView): string[] {
  const crashes = reports.crashes.find((series) => series.nodeId === nodeId && series.service === service);
  if (crashes?.isAtStart === true) {
    const { count, lastAgoMs, lastWords } = crashes;
    const repetition = count === 1 ? '' : `, the last of ${formatCount(count, 'crash', 'crashes')}`;
    return [`it crashed on startup ${formatSeconds(lastAgoMs)} ago${repetition}: ${formatExit(lastWords)}`];
  }
  const earlierLastWords = reports.findEarlierLastWords(nodeId);
  if (earlierLastWords === undefined) return [];
  const isCurrentEndExplained = status === 'LEFT' || (status === 'DOWN' && exitOf(reasonFacts) !== undefined);
  if (isCurrentEndExplained) return [];
  return [`before its restart ${formatSeconds(reports.measureAgeMs(nodeId))} ago, ${formatExit(earlierLastWords)}`];
}

function describeTroubles({ blockedAt, nearLimits, routes, calls, isEjected, isStale }: Report): string[] {
  if (blockedAt !== undefined) return [`it is blocked at ${blockedAt}`];
  if (isStale) return [];
  return [
    ...(isEjected ? ['it is ejected from its Kubernetes Service, and will be tried again after a pause'] : []),
    ...nearLimits.map((limit) => `it uses ${formatNearLimit(limit)}`),
    ...pickFailing(routes).map(({ route, failures }) => `${formatWork(route)} is failing: ${formatFailure(failures)}`),
    ...pickFailing(calls).map(({ to, failures }) => {
      const trouble = failures === undefined ? 'are blocked' : `are failing: ${formatFailure(failures)}`;
      return `its calls to ${formatTargetName(to)} ${trouble}`;
    }),
  ];
}

const pickFailing = <T extends Figures>(reports: readonly T[]): T[] =>
  reports.flatMap((figures) => selectOutageReports([figures], { isOpen: true })).slice(0, NAMED_MAX);
