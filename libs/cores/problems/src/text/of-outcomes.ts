/** Outcomes that differ from the usual: more failures, other statuses, no requests, and external hosts that fail. */
import { asSentence, formatCount, formatNames, formatNumber, formatSeconds, formatShare, plain } from '@muster/explain';
import { failedShareOf, formatFailure, formatWork, nounsOf, type Rise, worstOf } from '@muster/reports';
import { nameIn } from '../input/facts.js';
import type { CauseOf } from '../links/cause.js';
import { byRoute } from '../links/own-work.js';
import { type AbsentSymptom, ANY_ROUTE, only, type RejectedSymptom, type RiseSymptom } from '../symptoms/symptom.js';
import { dependency, nounOf, rolloutWordsOf, type Row } from './description.js';
import { routeSentences } from './of-work.js';

const formatUsual = ({ usualShare, isFromStart }: Rise): string =>
  isFromStart
    ? 'as since it was first seen'
    : `usually ${usualShare === 0 ? 'none' : usualShare < 0.01 ? 'under 1%' : formatShare(usualShare)}`;

export const riseTitleOf = ({ service, route, rise: { isFromStart } }: RiseSymptom): string =>
  `${service.name} fails ${formatWork(route)} ${isFromStart ? 'often' : 'more often than usual'}`;

function riseSentences([first, ...others]: readonly RiseSymptom[]): string {
  if (first === undefined) return '';
  const { route, service, rise: own, failures } = first;
  const figures = `${formatNumber(own.failed)} of ${formatCount(own.count, nounOf(route))} in ${formatSeconds(own.ms)}`;
  const rest = others.filter(({ key }) => key === first.key).map((one) => plain(one.route));
  return [
    asSentence(
      `in ${service.name}, ${formatWork(route)} failed ${figures}: ${formatShare(failedShareOf(own))}, ${formatUsual(own)}`,
    ),
    asSentence(`the commonest error: ${formatFailure(failures)}`),
    rest.length === 0 ? '' : `Failing too: ${formatNames(rest)}.`,
  ].join(' ');
}

export const rise: Row<CauseOf<'rise'>> = ({ key, symptoms, target }, context) => {
  const own = target === undefined ? symptoms.filter((one) => one.key === key) : symptoms;
  const [first, reason] = [own[0] as RiseSymptom, riseSentences(own)];
  const { service, failures } = first;
  if (target !== undefined)
    return {
      kind: 'failing',
      title: `More ${nounsOf(target)[1]} to ${target.name} fail than usual`,
      reason,
      advice: `Look at ${target.name}, and at what ${service.name} asks of it.`,
      ...(target.service === null
        ? { cause: dependency({ scheme: target.scheme, place: nameIn(key) }) }
        : { of: context.topology.service(target.service) }),
    };
  const rollout = rolloutWordsOf(service, service.expected, context);
  return {
    kind: 'failing',
    title: riseTitleOf(first) + rollout.title,
    reason: `${reason} ${rollout.reason}`,
    advice: `${rollout.advice} Look for that error in the ${failures.at === undefined ? 'log' : 'code'} of ${service.name}, and at what has changed in its input.`,
    of: service,
  };
};

function adviceOn(status: number, name: string): string {
  if (status < 400)
    return `Look at where ${name} redirects to, at its sessions, and at the headers that its proxy sends, such as X-Forwarded-Proto.`;
  if (status === 401 || status === 403)
    return `Look for a key, a token or a permission that has changed or expired, in ${name} or at its callers.`;
  if (status === 404 || status === 405 || status === 410)
    return `Look for a route or data that ${name} has lost, and at the paths that its proxy sends.`;
  if (status === 429) return `Look at the rate limit of ${name}, and at whether it takes all callers for one.`;
  return `Look at what ${name} validates, and at what has changed in the requests of its callers.`;
}

export const rejectedTitleOf = ({ service, route, status }: RejectedSymptom): string =>
  `${service.name} answers ${route === ANY_ROUTE ? 'its requests' : route} with ${status}`;

export const rejected: Row<CauseOf<'rejected'>> = ({ service, symptoms }, context) => {
  const lead = symptoms.find(({ route }) => route === ANY_ROUTE) ?? (symptoms[0] as RejectedSymptom);
  const { sinceMs, succeeded, expected, rejected: count, isStray } = lead.rejection;
  const routes = symptoms.filter((one) => one !== lead).map(({ route }) => plain(route));
  const rollout = rolloutWordsOf(service, service.expected, context);
  return {
    kind: 'failing',
    title: rejectedTitleOf(lead) + rollout.title,
    reason: [
      `In the last ${formatSeconds(sinceMs)}, ${succeeded === 0 ? 'no request' : `only ${formatCount(succeeded, 'request')}`} succeeded, where about ${formatNumber(expected)} usually do.`,
      `Instead, ${formatNumber(count)} were ${lead.status < 400 ? 'redirected' : 'refused'}${isStray ? ' before they reached a route' : ''}.`,
      routes.length === 0
        ? ''
        : `This ${lead.route === ANY_ROUTE ? 'includes' : 'also holds for'} ${formatNames(routes)}.`,
      rollout.reason,
    ].join(' '),
    advice: `${rollout.advice} ${adviceOn(lead.status, service.name)}`,
    members: service.expected,
    of: service,
  };
};

export const absent: Row<CauseOf<'absent'>> = ({ service, symptoms }, context) => {
  const names = formatNames(symptoms.map((one) => one.service.name));
  const { sinceMs, count, expected } = (symptoms[0] as AbsentSymptom).absence;
  const rollout = rolloutWordsOf(service, service.expected, context);
  return {
    kind: 'failing',
    cause: { kind: 'entry', name: `the way to ${names}` },
    title: `Requests no longer reach ${names}`,
    reason: `In the last ${formatSeconds(sinceMs)}, ${service.name} got ${count === 0 ? 'no request' : `only ${formatCount(count, 'request')}`}, where it usually gets at least ${formatNumber(expected)}. Its members run, and health probes are not counted. ${rollout.reason}`,
    advice: `${rollout.advice} Try it from outside. Look at the ingress or load balancer, its certificate, and DNS.`,
    service: service.name,
  };
};

/** Names no host: they may be those of customers. */
export const external: Row<CauseOf<'external'>> = ({ key, service, symptoms }, _, incident) => {
  const { calls = [], rise: jump, isMaterial } = symptoms[0] ?? {};
  const worst = worstOf(calls.flatMap((one) => one.calls));
  const own = incident.symptoms.filter((one) => one.key === key && one.isMaterial);
  return {
    kind: 'failing',
    cause: { kind: 'external', name: `the external hosts of ${service.name}` },
    title: isMaterial
      ? `Many more calls of ${service.name} to external hosts fail`
      : `Work of ${service.name} fails on external hosts`,
    reason: [
      jump && isMaterial ? `About ${formatShare(jump.latestShare)} of them fail, ${formatUsual(jump)}.` : '',
      `Calls to ${formatCount(calls.length, 'host')} are seen to fail or wait${worst ? `, most with ${formatFailure({ ...worst, error: undefined })}` : ''}.`,
      routeSentences(byRoute(only('work', own))).trim() || riseSentences(only('rise', own)),
    ].join(' '),
    advice: isMaterial
      ? `So many rarely fail together. Look at what ${service.name} sends, and at its way out: DNS, a proxy or a firewall.`
      : `Some external hosts always fail. Make ${service.name} cope with that, by a time limit or by pausing them.`,
    service: service.name,
  };
};
