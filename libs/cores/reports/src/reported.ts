/** What one member has reported, as sentences for `why`. */
import { asSentence, lastWordsIn, plain, spellCount, spellSeconds } from '@muster/explain';
import { addressIn, type Member, nameOf } from './addresses.js';
import { formatNearLimit } from './ending-text.js';
import { failingAmong, type Figures } from './failing.js';
import type { Report, ReportsView } from './reports.js';
import { formatFailure } from './target-text.js';

const NAMED_MAX = 2;

export function reportedOf(member: Member, reports: ReportsView): string[] {
  const report = reports.of(member);
  const isGone = member.status === 'LEFT' || member.status === 'DOWN';
  return [...crashesOf(member, reports), ...(isGone || report === undefined ? [] : troublesOf(report))].map((text) =>
    asSentence(plain(text)),
  );
}

function crashesOf({ nodeId, service, reason, status }: Member, reports: ReportsView): string[] {
  const crashes = reports.crashes.find((one) => one.nodeId === nodeId && one.service === service);
  if (crashes?.isAtStart === true) {
    const { count, lastAgoMs, lastWords } = crashes;
    const often = count === 1 ? '' : `, the last of ${spellCount(count, 'crash', 'crashes')}`;
    return [`it crashed at start ${spellSeconds(lastAgoMs)} ago${often}: ${lastWords}`];
  }
  const earlier = reports.earlierWords(nodeId);
  if (earlier === undefined || status === 'LEFT' || (status === 'DOWN' && lastWordsIn(reason) !== '')) return [];
  return [`before its restart ${spellSeconds(reports.ageMs(nodeId))} ago, ${earlier}`];
}

function troublesOf({ blockedAt, nearLimits, routes, calls, isEjected, isStale }: Report): string[] {
  if (blockedAt !== undefined) return [`it stands at ${blockedAt}`];
  if (isStale) return [];
  const worst = <T extends Figures>(all: readonly T[]): T[] =>
    all.flatMap((one) => failingAmong([one], { isOpen: true })).slice(0, NAMED_MAX);
  return [
    ...(isEjected ? ['it is ejected from its Kubernetes Service, and will be tried again after a pause'] : []),
    ...nearLimits.map((limit) => `it uses ${formatNearLimit(limit)}`),
    ...worst(routes).map(({ route, failures }) => `it fails ${route}: ${formatFailure(failures)}`),
    ...worst(calls).map(({ to, failures }) => {
      const address = addressIn(to);
      const name = address === null ? to : address.scheme === 'muster' ? address.place : nameOf(address);
      return `its calls to ${name} ${failures === undefined ? 'hang' : `fail: ${formatFailure(failures)}`}`;
    }),
  ];
}
