/** Requests, messages and jobs that fail in their own service. */
import type { FailureClass, Failures } from '@muster/contracts';
import {
  asSentence,
  capital,
  formatCount,
  formatNames,
  formatNumber,
  formatSeconds,
  formatShare,
  plain,
} from '@muster/explain';
import {
  ALL_ROUTES,
  classOf,
  commonest,
  failureCountOf,
  formatFailure,
  formatWork,
  sumOf,
  targetNameOf,
  worstOf,
} from '@muster/reports';
import { placeOf } from '../input/errors.js';
import { freshReportOf } from '../input/facts.js';
import type { Blame, CauseOf } from '../links/cause.js';
import { byRoute } from '../links/own-work.js';
import { clientFaultOf } from '../symptoms/of-calls.js';
import { countOf, failedOf } from '../symptoms/of-work.js';
import { ANY_ROUTE, membersOf, only, type WorkSymptom } from '../symptoms/symptom.js';
import type { Context, Service } from '../topology/topology.js';
import { formatRollout, idsOf, nounOf, ofOne, rolloutWordsOf, type Row, titleOf } from './description.js';
import { busiestSentence, commonestSentence, holderSentence, stallDetailOf } from './operations.js';

/** Further routes are only named. */
const DESCRIBED_MAX = 2;

const ADVICE_BY_CLASS: Partial<Record<FailureClass, (name: string) => string>> = {
  schema: (name) =>
    `The database lacks a table or column that ${name} expects. Run the missing migration, or undo the last one.`,
  pool: (name) =>
    `Look for connections that ${name} never releases, or holds for long. If there are none, enlarge its pool.`,
  local: (name) => `Look for a client that ${name} has closed or misuses, and at its limit of open files.`,
  starved: (name) =>
    `The event loop of ${name} stands still while answers wait. Look for a CPU limit, a busy host or long computations.`,
  disk: (name) => `The disk of ${name} is full. Free some space, or enlarge the volume.`,
};

const hangAdviceOf = (name: string): string =>
  `Look for a lock, a queue or a promise that never settles in ${name}, and for a call that its agent cannot see.`;

const ADVICE: Readonly<Record<Blame, (name: string, failure: Failures | undefined, nodeIds: string[]) => string>> = {
  unsubscribed: (name) =>
    `Restart ${name}. Then make it subscribe again, or exit, when its channel or connection closes.`,
  class: (name, failure) => (failure && ADVICE_BY_CLASS[classOf(failure)]?.(name)) ?? '',
  call: (name, failure) => `Look at ${targetNameOf(failure?.via ?? '')}, and at what ${name} asks of it.`,
  error: (name, failure) =>
    failure?.at === undefined || failure.handled
      ? `Look for that error in the code and the settings of ${name}.`
      : `Fix that error in ${name}, where it is thrown.`,
  hang: (name) =>
    `It waits for none of its calls. Look for a lock, a queue or a promise that never settles in ${name}.`,
  silence: hangAdviceOf,
  outlier: (_name, _failure, nodeIds) =>
    `The other members answer. Replace ${formatNames(nodeIds)}, or look at what differs there.`,
  unknown: (name, failure) =>
    failure?.handled
      ? `Begin with that error, which ${name} has caught. Then look at its last change.`
      : `Look at what ${name} waits for or calls, and at its last change.`,
};

const standsStill = (own: readonly WorkSymptom[]): boolean =>
  own[0]?.isStuck === true && ['hung', 'unsubscribed'].includes(worstOf(own)?.code ?? '');

/** `shop fails GET /checkout`. `own`: the symptoms of one route. */
export const routeTitleOf = (who: string, own: readonly WorkSymptom[]): string =>
  own[0]?.route
    ? `${who} ${standsStill(own) ? 'stands still in' : 'fails'} ${formatWork(own[0].route)}`
    : `${who} fails its requests`;

function routeSentence(own: readonly WorkSymptom[]): string {
  const [first, failure, members] = [own[0], worstOf(own), membersOf(own)];
  if (first === undefined || failure === undefined) return '';
  const { route, member } = first;
  const [failed, count, where] = [failedOf(own), sumOf(own, countOf), formatNames(idsOf(members))];
  if (route === ANY_ROUTE) {
    // The mark has the figures of the time at which it was set, when the other members may still have been well.
    if (failed === 0)
      return ofOne(
        member,
        members,
        asSentence(member.failing?.detail.replace(/ in the last \d+ s.*/, ' when that began') ?? ''),
      );
    const share = formatShare(failed / count);
    const what =
      failure.code === ''
        ? `failed ${share} of ${formatCount(count, 'operation')}`
        : `answered ${share} of ${formatCount(count, 'request')} with ${failure.code}`;
    return `${members.length === 1 ? 'It' : 'They'} ${what} in the last 10 s.`;
  }
  const what = standsStill(own)
    ? 'stands still'
    : `failed ${formatNumber(failed)} of its last ${formatCount(count, nounOf(route))}`;
  return `${asSentence(`${formatWork(route)} ${what} on ${where}: ${formatFailure(failure)}`)} ${callSentenceOf(failure)}`;
}

function callSentenceOf({ via, class: known }: Failures): string {
  if (!via) return '';
  const target = plain(targetNameOf(via));
  if (known === 'pool') return `It waited for its exhausted pool of connections to ${target}.`;
  return known === 'timeout' ? `It mostly waited for ${target}.` : `It failed on a call to ${target}.`;
}

/** Describes the worst route for each error, and names the others. */
export function routeSentences(routes: readonly (readonly WorkSymptom[])[]): string {
  const named = routes.filter(([first], at) => at === 0 || first?.route !== ANY_ROUTE);
  const byError = Map.groupBy(named, (own) => [worstOf(own)?.class, placeOf(worstOf(own))].join());
  const described = Array.from(byError.values(), ([first = []]) => first).slice(0, DESCRIBED_MAX);
  const others = named.filter((own) => !described.includes(own)).map(([first]) => plain(first?.route ?? ''));
  return `${described.map(routeSentence).join(' ')} ${others.length === 0 ? '' : `Failing too: ${formatNames(others)}.`}`;
}

/** What lies behind a failure of that class, on a call to `via`. */
function detailOf(
  service: Service,
  { class: known, via }: Pick<Failures, 'class' | 'via'>,
  { facts, topology }: Context,
): string {
  const target = via ? topology.targetAt(via, service) : undefined;
  if (known === 'pool') return holderSentence(service.name, target);
  if (known === 'starved') return busiestSentence(service.expected, facts);
  return known === 'timeout' && target
    ? stallDetailOf(target).reason.trim() || commonestSentence(service.name, target, facts)
    : '';
}

/** A few failures may all fall on one member. That member is not named if another has lately had the same error. */
function isAloneByChance([work]: readonly WorkSymptom[], { facts }: Context): boolean {
  if (work === undefined || work.isEstablished || placeOf(work.failures) === undefined) return false;
  return work.service.expected
    .flatMap((member) => (member === work.member ? [] : (freshReportOf(member, facts) ?? [])))
    .flatMap(({ routes, earlierRoutes }) => [...routes, ...earlierRoutes])
    .some(({ route, failures }) => route === work.route && placeOf(failures) === placeOf(work.failures));
}

export const work: Row<CauseOf<'work'>> = ({ service, routes, blame }, context) => {
  const [worst = []] = routes;
  const members = membersOf(routes.flat());
  const route = worst[0]?.route ?? ANY_ROUTE;
  const failure = route === ANY_ROUTE ? undefined : worstOf(worst);
  const isOfOneMember = members.length === 1 && service.expected.length > 1 && !isAloneByChance(worst, context);
  const who = isOfOneMember ? formatNames(idsOf(members)) : service.name;
  const rollout = rolloutWordsOf(service, members, context);
  return {
    kind: 'failing',
    title:
      (route === ANY_ROUTE
        ? titleOf(service, members, ['fails its requests', 'fail their requests'])
        : routeTitleOf(who, worst)) + rollout.title,
    reason: `${routeSentences(routes)} ${detailOf(service, failure ?? {}, context)} ${rollout.reason}`,
    advice: `${rollout.advice} ${ADVICE[blame](service.name, failure, idsOf(members))}`,
    members,
    of: service,
  };
};

export const version: Row<CauseOf<'version'>> = ({ service, version: { rollout, members }, symptoms }, { facts }) => {
  const { previous, agoMs, blame } = rollout;
  const name = `${formatRollout(rollout)} of ${service.name}`;
  const isAll = blame.route === ALL_ROUTES;
  const routes = members.flatMap((one) => freshReportOf(one, facts)?.routes ?? []);
  const worst = worstOf(routes.filter(({ route }) => isAll || route === blame.route));
  const others = byRoute(only('work', symptoms)).filter((own) => worstOf(own)?.at !== worst?.at);
  const figures = `${formatNumber(blame.own.failed)} of ${formatCount(blame.own.count, 'request')} failed${isAll ? '' : ' there'} on its ${formatCount(members.length, 'member')}`;
  const before = `${blame.previous.failed === 0 ? 'none' : formatNumber(blame.previous.failed)} of ${formatNumber(blame.previous.count)} on ${previous}`;
  return {
    kind: 'failing',
    cause: { kind: 'version', name },
    title: `${capital(name)} fails ${isAll ? 'more requests' : blame.route}`,
    reason: `${worst ? asSentence(formatFailure(worst)) : ''} Since its rollout ${formatSeconds(agoMs)} ago, ${figures}; ${before}. ${routeSentences(others)}`,
    advice: `Roll ${service.name} back to ${previous}.`,
    members,
    of: service,
  };
};

export const handler: Row<CauseOf<'handler'>> = ({ service, symptoms }) => {
  const [name, members] = [formatWork(symptoms[0]?.route ?? ''), membersOf(symptoms)];
  return {
    kind: 'failing',
    title: `${service.name} does not answer in ${name}`,
    reason: asSentence(
      `${name} has taken messages on ${formatNames(idsOf(members))}, and their senders got no answer in time`,
    ),
    advice: hangAdviceOf(service.name),
    members,
    of: service,
  };
};

const CLIENTS = {
  pool: ['has exhausted its pool of connections to', 'have got no connection in time, though the server is not slow'],
  local: ['cannot use its client of', 'have failed before they were sent'],
  starved: ['is too busy to read the answers of', 'have timed out while its event loop stood still'],
} as const;

export const client: Row<CauseOf<'client'>> = ({ service, symptoms }, context) => {
  const failing = commonest(symptoms, ({ to }) => to);
  const [failures, members] = [worstOf(failing), membersOf(failing)];
  const fault = clientFaultOf({ failures });
  const [state, what] = CLIENTS[fault];
  const count = sumOf(failing, (one) => one.overdue + failureCountOf(one.failures));
  const rollout = rolloutWordsOf(service, members, context);
  return {
    kind: 'failing',
    title: `${service.name} ${state} ${targetNameOf(failing[0]?.to ?? '')}${rollout.title}`,
    reason: `${formatCount(count, 'call')} on ${formatNames(idsOf(members))} ${what}. ${detailOf(service, { class: fault, via: failing[0]?.to }, context)} ${failures ? asSentence(`the error: ${formatFailure(failures)}`) : ''} ${rollout.reason}`,
    advice: `${rollout.advice} ${ADVICE_BY_CLASS[fault]?.(service.name)}`,
    members,
    of: service,
  };
};
