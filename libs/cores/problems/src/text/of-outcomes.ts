/** Words calls that fail more often than usual, to one target or to external hosts. */
import { formatCount, formatShare } from '@muster/explain';
import { formatFailure, chooseCallNouns } from '@muster/report-texts';
import { computeTallyShare, findCommonestFailure } from '@muster/reports';
import { groupByRoute } from '../links/own-work.js';
import { filterByKind } from '../symptoms/symptom.js';
import { formatRoutes } from './of-work.js';
import { NO_DETAIL, wordStall } from './operations.js';
import { formatUsualShare, joinSentences } from './phrases.js';
import type { Wording } from './words.js';

/** A part of the queries times out when they wait for a lock on a few rows, so such queries are named as in a stall. */
export const wordRise: Wording<'rise'> = ({ symptoms, target }, context) => {
  const stall = findCommonestFailure(symptoms)?.class === 'timeout' ? wordStall(target) : NO_DETAIL;
  return {
    title: `More ${chooseCallNouns(target)[1]} to ${target.name} are failing than usual`,
    reason: joinSentences(
      formatRoutes(groupByRoute(symptoms.filter(({ key }) => key === symptoms[0]?.key)), context),
      stall.reason,
    ),
    advice: stall.advice ?? `Check ${target.name}, and what ${symptoms[0]?.service.name} sends to it.`,
  };
};

/** The text names no external host, because those hosts may belong to customers. */
export const wordExternalHosts: Wording<'external'> = ({ key, service, symptoms }, context) => {
  const { calls = [], rise, isMaterial } = symptoms[0] ?? {};
  const failure = findCommonestFailure(calls.flatMap((symptom) => symptom.calls));
  const commonest = failure ? `, most with ${formatFailure({ ...failure, error: undefined })}` : '';
  const ofService = context.incident.symptoms.filter((symptom) => symptom.key === key && symptom.isMaterial);
  return {
    title: isMaterial
      ? `${service.name}: many more calls to external hosts are failing`
      : `${service.name} is failing on calls to external hosts`,
    reason: joinSentences(
      rise &&
        isMaterial &&
        `About ${formatShare(computeTallyShare(rise.latest))} of them fail, ${formatUsualShare(rise.usualShare)}.`,
      `Calls to ${formatCount(calls.length, 'host')} are failing or blocked${commonest}.`,
      formatRoutes(groupByRoute(filterByKind('failed', ofService)), context),
    ),
    advice: isMaterial
      ? `Check what ${service.name} sends, and its egress: DNS, a proxy or a firewall. So many hosts rarely fail together.`
      : `Make ${service.name} tolerate failing external hosts, with a timeout or by pausing them. Some of them always fail.`,
  };
};
