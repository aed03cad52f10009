/** Words failures that have become more frequent than usual, on a route or on calls to external hosts. */
import { asSentence, formatCount, formatNames, formatNumber, formatSeconds, formatShare, plain } from '@muster/explain';
import {
  computeTallyShare,
  formatFailure,
  formatWork,
  chooseCallNouns,
  type Rise,
  findCommonestFailure,
} from '@muster/reports';
import { groupByRoute } from '../links/own-work.js';
import { filterByKind, type RiseSymptom } from '../symptoms/symptom.js';
import { findRolloutBeforeRise } from '../topology/rollouts.js';
import { formatRoutes } from './of-work.js';
import { adviseOnPlace, chooseWorkNoun, joinSentences } from './phrases.js';
import { mentionRollout } from './rollouts.js';
import type { Wording } from './words.js';

export function formatUsualShare({ usualShare, isFromStart }: Pick<Rise, 'usualShare' | 'isFromStart'>): string {
  if (isFromStart) return 'as since it was first seen';
  if (usualShare === 0) return 'usually none';
  return `usually ${usualShare < 0.01 ? 'under 1%' : formatShare(usualShare)}`;
}

export const formatRiseTitle = ({ service, route, rise: { isFromStart } }: RiseSymptom): string =>
  `${service.name}: ${formatWork(route)} is failing ${isFromStart ? 'often' : 'more often than usual'}`;

/** Describes the first rise, and names the other routes of the same service. */
function formatRises([first, ...others]: readonly RiseSymptom[]): string {
  if (first === undefined) return '';
  const { route, service, rise, failures } = first;
  const counts = `${formatNumber(rise.failed)} of ${formatCount(rise.count, chooseWorkNoun(route))} in ${formatSeconds(rise.ms)}`;
  const shares = `${formatShare(computeTallyShare(rise))}, ${formatUsualShare(rise)}`;
  const otherRoutes = others.filter(({ key }) => key === first.key).map((other) => plain(other.route));
  return joinSentences(
    asSentence(`in ${service.name}, ${formatWork(route)} failed ${counts}: ${shares}`),
    asSentence(`most frequent error: ${formatFailure(failures)}`),
    otherRoutes.length > 0 && `Also failing: ${formatNames(otherRoutes)}.`,
  );
}

export const wordRise: Wording<'rise'> = ({ key, symptoms, target }, { facts }) => {
  const rises = target === undefined ? symptoms.filter((rise) => rise.key === key) : symptoms;
  const first = rises[0] as RiseSymptom;
  const { service, failures } = first;
  if (target !== undefined)
    return {
      title: `More ${chooseCallNouns(target)[1]} to ${target.name} are failing than usual`,
      reason: formatRises(rises),
      advice: `Check ${target.name}, and what ${service.name} sends to it.`,
    };
  const words = {
    title: formatRiseTitle(first),
    reason: formatRises(rises),
    advice: adviseOnPlace(service.name, failures.at),
  };
  return mentionRollout(words, findRolloutBeforeRise(first, facts));
};

/** The text names no external host, because those hosts may belong to customers. */
export const wordExternalHosts: Wording<'external'> = ({ key, service, symptoms }, { incident }) => {
  const { calls = [], rise, isMaterial } = symptoms[0] ?? {};
  const failure = findCommonestFailure(calls.flatMap((symptom) => symptom.calls));
  const commonest = failure ? `, most with ${formatFailure({ ...failure, error: undefined })}` : '';
  const ofService = incident.symptoms.filter((symptom) => symptom.key === key && symptom.isMaterial);
  return {
    title: isMaterial
      ? `${service.name}: many more calls to external hosts are failing`
      : `${service.name} is failing on calls to external hosts`,
    reason: joinSentences(
      rise && isMaterial && `About ${formatShare(rise.latestShare)} of them fail, ${formatUsualShare(rise)}.`,
      `Calls to ${formatCount(calls.length, 'host')} are failing or blocked${commonest}.`,
      formatRoutes(groupByRoute(filterByKind('work', ofService))) || formatRises(filterByKind('rise', ofService)),
    ),
    advice: isMaterial
      ? `Check what ${service.name} sends, and its egress: DNS, a proxy or a firewall. So many hosts rarely fail together.`
      : `Make ${service.name} tolerate failing external hosts, with a timeout or by pausing them. Some of them always fail.`,
  };
};
