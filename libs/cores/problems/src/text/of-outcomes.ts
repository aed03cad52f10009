/** Words outcomes that differ from the usual: more failures, other statuses, no requests, or failing external hosts. */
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
import {
  type AbsentSymptom,
  ANY_ROUTE,
  filterByKind,
  type RejectedSymptom,
  type RiseSymptom,
} from '../symptoms/symptom.js';
import { findRolloutAtOnset } from '../topology/rollouts.js';
import { classifyRejection, findLeadingRejection, type RejectionFault } from '../verdict/of-work.js';
import { formatCountedError } from './of-hidden.js';
import { formatRoutes } from './of-work.js';
import { adviseOnPlace, chooseWorkNoun, joinSentences } from './phrases.js';
import { mentionRollout } from './rollouts.js';
import type { Wording } from './words.js';

function formatUsualShare({ usualShare, isFromStart }: Rise): string {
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
  return mentionRollout(words, findRolloutAtOnset(service.name, service.expected, symptoms, facts));
};

const ADVICE_BY_REJECTION: Readonly<Record<RejectionFault, (name: string) => string>> = {
  redirected: (name) =>
    `Check where ${name} redirects to, its sessions, and the headers that its proxy sends, such as X-Forwarded-Proto.`,
  denied: (name) =>
    `Check for a key, a token or a permission that has changed or expired, in ${name} or at its callers.`,
  'not-found': (name) => `Check for a route or data that ${name} has lost, and check the paths that its proxy sends.`,
  throttled: (name) =>
    `Check the rate limit of ${name}, and whether it counts all callers as one, as it may behind a proxy.`,
  invalid: (name) => `Check what ${name} validates, and what has changed in the requests of its callers.`,
};

export const formatRejectionTitle = ({ service, route, status, rejection }: RejectedSymptom): string =>
  route === ANY_ROUTE
    ? `${service.name} returns ${status} for ${rejection.succeeded === 0 ? 'all' : 'most'} requests`
    : `${service.name}: ${route} returns ${status}`;

export const wordRejection: Wording<'rejected'> = (cause, { facts }) => {
  const { service, symptoms } = cause;
  const leading = findLeadingRejection(cause);
  const fault = classifyRejection(leading.status);
  const { sinceMs, succeeded, expected, rejected, isStray } = leading.rejection;
  const successes = succeeded === 0 ? 'no request' : `only ${formatCount(succeeded, 'request')}`;
  const otherRoutes = symptoms.filter((symptom) => symptom !== leading).map(({ route }) => plain(route));
  const error = leading.error ?? symptoms.find((symptom) => symptom.error)?.error;
  const words = {
    title: formatRejectionTitle(leading),
    reason: joinSentences(
      `In the last ${formatSeconds(sinceMs)}, ${successes} succeeded, where about ${formatNumber(expected)} usually do.`,
      `Instead, ${formatNumber(rejected)} were ${fault === 'redirected' ? 'redirected' : 'rejected'}${isStray ? ' before they reached a route' : ''}.`,
      error && asSentence(`error: ${formatCountedError(error)}`),
      otherRoutes.length > 0 &&
        `This ${leading.route === ANY_ROUTE ? 'includes' : 'also holds for'} ${formatNames(otherRoutes)}.`,
    ),
    advice: joinSentences(error && 'Start from the error in the details.', ADVICE_BY_REJECTION[fault](service.name)),
  };
  return mentionRollout(words, findRolloutAtOnset(service.name, service.expected, symptoms, facts));
};

/** The title mentions no rollout, because it may name several services. */
export const wordAbsence: Wording<'absent'> = ({ service, symptoms }, { facts }) => {
  const { sinceMs, count, expected } = (symptoms[0] as AbsentSymptom).absence;
  const received = count === 0 ? 'no request' : `only ${formatCount(count, 'request')}`;
  const words = {
    title: `Requests have stopped reaching ${formatNames(symptoms.map((symptom) => symptom.service.name))}`,
    reason: `In the last ${formatSeconds(sinceMs)}, ${service.name} got ${received}, where it usually gets at least ${formatNumber(expected)}. Its members are running, and health probes are not counted.`,
    advice: 'Send a request from outside. Check the ingress or load balancer, its certificate, and DNS.',
  };
  return {
    ...mentionRollout(words, findRolloutAtOnset(service.name, service.expected, symptoms, facts)),
    title: words.title,
  };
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
