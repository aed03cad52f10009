/** What one member has reported, as sentences for `why`. */
import {
  asSentence,
  lastWordsIn,
  plain,
  formatCount,
  formatSeconds,
  withLastWords,
  withoutLastWords,
} from '@muster/explain';
import { type Member, targetNameOf } from '../addresses.js';
import { formatNearLimit, formatPod, lastWordsWithPod } from './endings.js';
import { failingAmong, type Figures } from '../failing.js';
import type { Report, ReportsView } from '../view.js';
import { formatFailure, formatWork } from './targets.js';

const NAMED_MAX = 2;

export function reportedOf(member: Member, reports: ReportsView): string[] {
  const report = reports.of(member);
  const isGone = member.status === 'LEFT' || member.status === 'DOWN';
  const [crashes, pod] = [crashesOf(member, reports), podSentenceOf(member, reports)];
  const texts = isGone
    ? [pod, ...crashes]
    : [...crashes, crashes.length > 0 ? pod : '', ...(report ? troublesOf(report) : [])];
  return texts.filter((text) => text !== '').map((text) => asSentence(plain(text)));
}

/** Kubernetes answers after the verdict, so its last words are added to the reason when that is read. */
export function withPodLastWords<T extends Member>(member: T, reports: ReportsView | undefined): T {
  const pod = member.status === 'DOWN' ? reports?.podOf(member) : undefined;
  const words = pod && lastWordsWithPod(lastWordsIn(member.reason) || undefined, pod);
  return words === undefined ? member : { ...member, reason: withLastWords(withoutLastWords(member.reason), words) };
}

/** Empty if nothing is known. It is no part of the last words, where an image could be taken for an address. */
export function podSentenceOf(member: Member, reports: ReportsView | undefined): string {
  const pod = reports?.podOf(member);
  const text = pod && formatPod(pod);
  if (!text) return '';
  return `${member.status === 'LEFT' ? `${asSentence(pod.eviction ?? '')} ` : ''}Kubernetes reports: ${text}.`;
}

function crashesOf({ nodeId, service, reason, status }: Member, reports: ReportsView): string[] {
  const crashes = reports.crashes.find((one) => one.nodeId === nodeId && one.service === service);
  if (crashes?.isAtStart === true) {
    const { count, lastAgoMs, lastWords } = crashes;
    const often = count === 1 ? '' : `, the last of ${formatCount(count, 'crash', 'crashes')}`;
    return [`it crashed at start ${formatSeconds(lastAgoMs)} ago${often}: ${lastWords}`];
  }
  const earlier = reports.earlierLastWords(nodeId);
  if (earlier === undefined || status === 'LEFT' || (status === 'DOWN' && lastWordsIn(reason) !== '')) return [];
  return [`before its restart ${formatSeconds(reports.ageMs(nodeId))} ago, ${earlier}`];
}

function troublesOf({ blockedAt, nearLimits, routes, calls, isEjected, isStale }: Report): string[] {
  if (blockedAt !== undefined) return [`it stands at ${blockedAt}`];
  if (isStale) return [];
  const worst = <T extends Figures>(all: readonly T[]): T[] =>
    all.flatMap((one) => failingAmong([one], { isOpen: true })).slice(0, NAMED_MAX);
  return [
    ...(isEjected ? ['it is ejected from its Kubernetes Service, and will be tried again after a pause'] : []),
    ...nearLimits.map((limit) => `it uses ${formatNearLimit(limit)}`),
    ...worst(routes).map(({ route, failures }) => `it fails ${formatWork(route)}: ${formatFailure(failures)}`),
    ...worst(calls).map(
      ({ to, failures }) =>
        `its calls to ${targetNameOf(to)} ${failures === undefined ? 'hang' : `fail: ${formatFailure(failures)}`}`,
    ),
  ];
}
