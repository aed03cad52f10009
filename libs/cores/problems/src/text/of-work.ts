/** Words the requests, messages and jobs that fail in their own service. */
import type { FailureClass, Failures } from '@muster/contracts';
import {
  asSentence,
  formatCount,
  formatFailedWork,
  formatNames,
  formatNumber,
  formatSeconds,
  formatShare,
  formatWork,
  plain,
} from '@muster/explain';
import { formatFailure } from '@muster/report-texts';
import {
  ALL_ROUTES,
  classifyFailure,
  computeTallyShare,
  countFailuresOrStreak,
  HANDFUL,
  haveOtherShares,
  isRequest,
  sumBy,
  type Tally,
  WINDOW_MS,
  formatTargetName,
  findCommonestFailure,
} from '@muster/reports';
import { findErrorPlace } from '../input/errors.js';
import { type Facts, getFreshReport } from '../input/facts.js';
import { FAILING_OR_SLOW_CALL, lookFor, type Sign } from '../input/observation.js';
import type { Blame, CauseOf } from '../links/cause.js';
import { groupByRoute } from '../links/own-work.js';
import { classifyClientFault } from '../symptoms/of-calls.js';
import { countRouteRequests, countRouteFailures } from '../symptoms/of-work.js';
import { ANY_ROUTE, type WorkSymptom } from '../symptoms/loss.js';
import { listMembersWithSymptoms, filterByKind } from '../symptoms/symptom.js';
import type { Context, Service } from '../topology/topology.js';
import { isBlamedRoute, listFailingClients } from '../verdict/of-work.js';
import { findGradualLoss, findRouteFailure } from '../verdict/releases.js';
import { formatBusiestCode, formatCommonestOperation, formatConnectionHolder, wordStall } from './operations.js';
import { wordMissingReplyPartition } from './of-partitions.js';
import {
  attributeSentence,
  chooseWorkNoun,
  formatMembersTitle,
  formatUsualShare,
  joinSentences,
  listNodeIds,
  quoteMark,
  wordSighting,
} from './phrases.js';
import { adviseOnRelease, formatOnRelease } from './rollouts.js';
import { adviseOnHang, findAdviceFor } from './runtimes.js';
import { formatHotFunction } from './strain.js';
import type { Wording } from './words.js';

/** Holds the symptoms of one route on all members. */
type RouteSymptoms = readonly WorkSymptom[];

/** A message describes at most this many failing routes, and only names the others. */
const DESCRIBED_ROUTES_MAX = 2;

const ADVICE_BY_CLASS: Partial<Record<FailureClass, (name: string) => string>> = {
  schema: (name) =>
    `Run the missing migration, or undo the last one: the database lacks a table or column that ${name} expects.`,
  pool: (name) =>
    `Check ${name} for connections that are never released, or are held for long. If there are none, increase its pool size.`,
  local: (name) => `Check ${name} for a client that it has closed or misuses, and check its limit of open files.`,
  starved: (name) => `Find what blocks the event loop of ${name}: a CPU limit, a busy host or a long computation.`,
  disk: (name) => `Free disk space for ${name}, or enlarge its volume.`,
};

/** A title ends with one of these labels if the class of the failure says what is wrong. */
const LABELS_BY_CLASS: Partial<Record<FailureClass, string>> = {
  schema: 'missing table or column',
  pool: 'connection pool exhausted',
  starved: 'event loop blocked',
  disk: 'disk full',
};

type Advise = (service: Service, failure: Failures | undefined, nodeIds: string[], context: Context) => string;

/** Names the service behind a URL that the caller uses, or else the server. */
const nameCallee = (url: string | undefined, caller: Service, { topology }: Context): string =>
  topology.findTargetByUrl(url ?? '', caller)?.service ?? formatTargetName(url ?? '');

const ADVICE_BY_BLAME: Readonly<Record<Blame, Advise>> = {
  unsubscribed: ({ name }) =>
    `Restart ${name}. Then make it subscribe again, or exit, when its channel or connection closes.`,
  class: ({ name }, failure) => (failure && ADVICE_BY_CLASS[classifyFailure(failure)]?.(name)) ?? '',
  call: (service, failure, _nodeIds, context) =>
    `Check ${nameCallee(failure?.via, service, context)}, and what ${service.name} sends to it.`,
  error: ({ name }, failure) =>
    failure?.at === undefined || failure.handled
      ? `Start from the error in the details, and check the code, data or settings of ${name} that it points to.`
      : `Fix the error that ${name} throws at ${plain(failure.at)}.`,
  hang: ({ name, expected }, _failure, _nodeIds, { facts }) =>
    `Check ${name} for ${findAdviceFor(expected, facts).hangs}. It is not waiting for any of its calls.`,
  silence: (service, _failure, _nodeIds, { facts }) => adviseOnHang(service, facts),
  outlier: (_service, _failure, nodeIds) =>
    `Replace ${formatNames(nodeIds)}, or find what differs there. The other members are working.`,
  unknown: ({ name }, failure) =>
    hasError(failure)
      ? `Start from the error in the details, and search the logs of ${name} for it. Then check its last change.`
      : `Check the logs of ${name}, what it calls, and its last change.`,
};

const hasError = (failure: Failures | undefined): boolean => (failure?.error ?? failure?.handled) !== undefined;

const isBlocked = (symptoms: RouteSymptoms): boolean =>
  symptoms[0]?.isStuck === true && ['hung', 'unsubscribed'].includes(findCommonestFailure(symptoms)?.code ?? '');

/** Returns a title such as `shop: GET /checkout returns 500`. */
export function formatRouteTitle(who: string, symptoms: RouteSymptoms): string {
  const route = symptoms[0]?.route;
  if (!route) return `${who} is failing requests`;
  const gradual = findGradualLoss(symptoms);
  if (gradual)
    return `${who}: ${formatWork(route)} is failing ${gradual.usualShare === undefined ? 'often' : 'more often than usual'}`;
  const outcome = isBlocked(symptoms) ? 'is blocked' : formatOutcome(route, findCommonestFailure(symptoms));
  return `${who}: ${formatWork(route)} ${outcome}`;
}

/** Says how a route fails, as its callers see it. */
function formatOutcome(route: string, failure: Failures | undefined): string {
  const code = failure?.code ?? '';
  if (code === 'abandoned' || code === 'hung') return 'is timing out';
  if (code === 'killed') return 'is killed before it ends';
  return isRequest(route) && /^\d{3}$/.test(code) ? `returns ${code}` : 'is failing';
}

/**
 * Says how often a route has failed. A window that reaches back beyond the onset would understate the share, and nobody
 * has counted the work since the onset. The text then gives the run of consecutive failures, or else no total.
 */
function formatFailureCount({ route, total, sinceChange }: WorkSymptom, symptoms: RouteSymptoms): string {
  const [failed, count] = [countRouteFailures(symptoms), sumBy(symptoms, countRouteRequests)];
  const formatPartOf = (whole: number): string =>
    `failed ${formatNumber(failed)} of its last ${formatCount(whole, chooseWorkNoun(route))}`;
  // The longer count lags behind the window, so a share that it does not show yet has only just begun.
  const isUnseen = (longer: Tally): boolean =>
    computeTallyShare(longer) < failed / total && haveOtherShares(longer, { count: total, failed });
  const hasJustBegun = sinceChange !== undefined && (sinceChange.ms < WINDOW_MS || isUnseen(sinceChange));
  if (!hasJustBegun || failed < HANDFUL) return formatPartOf(count);
  if (symptoms.every(({ failures }) => failures.streak >= failures.failed)) return formatPartOf(failed);
  const failedInWindow = sumBy(symptoms, ({ failures }) => failures.failed);
  return `failed ${formatCount(failedInWindow, 'time')} in the last ${formatSeconds(WINDOW_MS)}`;
}

function formatRoute(symptoms: RouteSymptoms, context: Context): string {
  const [first] = symptoms;
  const failure = findCommonestFailure(symptoms);
  if (first === undefined || failure === undefined) return '';
  const { route } = first;
  if (route === ANY_ROUTE) return formatUnnamedRoutes(first, symptoms, failure);
  const { latest, usualShare } = findGradualLoss(symptoms) ?? {};
  if (latest !== undefined) {
    const counts = `${formatNumber(Math.round(latest.failed))} of ${formatCount(Math.round(latest.count), chooseWorkNoun(route))}`;
    const shares = `${formatShare(computeTallyShare(latest))}, ${formatUsualShare(usualShare)}`;
    return joinSentences(
      `In ${first.service.name}, ${plain(formatWork(route))} failed ${counts} in ${formatSeconds(latest.ms)}: ${shares}.`,
      asSentence(`most frequent error: ${formatFailure(failure)}`),
    );
  }
  const state = isBlocked(symptoms) ? 'is blocked' : formatFailureCount(first, symptoms);
  const where = formatNames(listNodeIds(listMembersWithSymptoms(symptoms)));
  return joinSentences(
    asSentence(`${formatWork(route)} ${state} on ${where}: ${formatFailure(failure)}`),
    formatFailedCall(failure, first.service, context),
  );
}

/** Describes the failures of members that do not report their routes. */
function formatUnnamedRoutes({ member }: WorkSymptom, symptoms: RouteSymptoms, { code }: Failures): string {
  const members = listMembersWithSymptoms(symptoms);
  const failed = countRouteFailures(symptoms);
  if (failed === 0) {
    // The only figures are those from the moment when the member was marked as failing. They are old, so the text
    // leaves out their time span and their comparison with other members.
    const fault = member.failing?.detailFacts;
    const figures =
      fault?.kind === 'errors'
        ? asSentence(`${formatFailedWork(fault)} when it was flagged`)
        : quoteMark(member.failing);
    return attributeSentence(member, members, figures);
  }
  const count = sumBy(symptoms, countRouteRequests);
  const share = formatShare(failed / count);
  const outcome =
    code === ''
      ? `failed ${share} of ${formatCount(count, 'operation')}`
      : `returned ${code} for ${share} of ${formatCount(count, 'request')}`;
  return `${members.length === 1 ? 'It' : 'They'} ${outcome} in the last 10 s.`;
}

function formatFailedCall({ via, class: failureClass }: Failures, caller: Service, context: Context): string {
  if (!via) return '';
  const target = plain(nameCallee(via, caller, context));
  if (failureClass === 'pool') return `It waited for a free connection to ${target}, and the pool is exhausted.`;
  return failureClass === 'timeout' ? `It mostly waited for ${target}.` : `It failed on a call to ${target}.`;
}

/** Describes the worst route for each error, and only names the other routes. */
export function formatRoutes(routes: readonly RouteSymptoms[], context: Context): string {
  const named = routes.filter(([first], rank) => rank === 0 || first?.route !== ANY_ROUTE);
  const byError = Map.groupBy(named, (symptoms) =>
    [findCommonestFailure(symptoms)?.class, findErrorPlace(findCommonestFailure(symptoms))].join(),
  );
  const described = Array.from(byError.values(), ([worst = []]) => worst).slice(0, DESCRIBED_ROUTES_MAX);
  const others = named.filter((symptoms) => !described.includes(symptoms)).map(([first]) => plain(first?.route ?? ''));
  return joinSentences(
    ...described.map((symptoms) => formatRoute(symptoms, context)),
    others.length > 0 && `Also failing: ${formatNames(others)}.`,
  );
}

/** Names the route or operation behind an exhausted pool, a busy event loop or a timeout. */
function formatBackground(service: Service, failure: Pick<Failures, 'class' | 'via'>, context: Context): string {
  const { facts, topology } = context;
  const target = failure.via ? topology.findTargetByUrl(failure.via, service) : undefined;
  if (failure.class === 'pool') return formatConnectionHolder(service.name, target);
  if (failure.class === 'starved') return formatBusiestCode(service.expected, facts);
  if (failure.class !== 'timeout') return '';
  if (target === undefined) return formatHotFunction(service.expected, facts);
  return wordStall(target).reason || formatCommonestOperation(service.name, target, facts);
}

/**
 * Returns true if a route's few failures may have fallen on one member only by chance. That is assumed if another
 * member has lately had the same error on that route.
 */
function isAloneByChance([work]: RouteSymptoms, facts: Facts): boolean {
  if (work === undefined || work.isEstablished || findErrorPlace(work.failures) === undefined) return false;
  return work.service.expected
    .flatMap((member) => (member === work.member ? [] : (getFreshReport(member, facts) ?? [])))
    .flatMap(({ routes, earlierRoutes }) => [...routes, ...earlierRoutes])
    .some(({ route, failures }) => route === work.route && findErrorPlace(failures) === findErrorPlace(work.failures));
}

function formatWorkTitle({ service, routes, blame }: CauseOf<'work'>, facts: Facts): string {
  const [worstRoute = []] = routes;
  const members = listMembersWithSymptoms(routes.flat());
  const failure = findRouteFailure(worstRoute);
  if (failure === undefined)
    return formatMembersTitle(service, members, ['is failing requests', 'are failing requests']);
  const isOneOfSeveral = members.length === 1 && service.expected.length > 1;
  const namesMember = isOneOfSeveral && !findGradualLoss(worstRoute) && !isAloneByChance(worstRoute, facts);
  const title = formatRouteTitle(namesMember ? formatNames(listNodeIds(members)) : service.name, worstRoute);
  const label =
    blame === 'class' && !findGradualLoss(worstRoute) ? LABELS_BY_CLASS[classifyFailure(failure)] : undefined;
  return label === undefined ? title : `${title} (${label})`;
}

/** A lead is a call or a caught error that could explain a failure. */
const LEAD: Sign = { ...FAILING_OR_SLOW_CALL, kinds: [...FAILING_OR_SLOW_CALL.kinds, 'caught-errors'] };

export const wordWork: Wording<'work'> = (cause, context) => {
  const { service, routes, blame } = cause;
  const [worstRoute = []] = routes;
  const members = listMembersWithSymptoms(routes.flat());
  const failure = findRouteFailure(worstRoute);
  const hasNothingToPointTo =
    blame === 'unknown' && context.release === undefined && !hasError(failure) && !failure?.via;
  const unseen = wordSighting(lookFor(LEAD, members, context.facts), {
    seen: 'saw no error, and cannot tie these failures to the calls that are failing or slow',
    absent: 'saw no error and no failing call',
    unknown: `cannot see all errors and calls of ${service.name}`,
  });
  return {
    title: formatWorkTitle(cause, context.facts),
    reason: joinSentences(
      formatRoutes(routes, context),
      formatBackground(service, failure ?? {}, context),
      hasNothingToPointTo && `The cause is unknown: Muster ${unseen}.`,
    ),
    advice: ADVICE_BY_BLAME[blame](service, failure, listNodeIds(members), context),
  };
};

export const wordVersion: Wording<'version'> = (cause, context) => {
  const { service, symptoms } = cause;
  const { rollout, members } = cause.version;
  const { route, own: onNew, previous: onOld } = rollout.blame;
  const reportedRoutes = members.flatMap((member) => getFreshReport(member, context.facts)?.routes ?? []);
  const failure = findCommonestFailure(reportedRoutes.filter((report) => isBlamedRoute(cause, report)));
  const otherRoutes = groupByRoute(filterByKind('failed', symptoms)).filter(
    (other) => findCommonestFailure(other)?.at !== failure?.at,
  );
  const newFigures = `${formatNumber(onNew.failed)} of ${formatCount(onNew.count, 'request')} failed${route === ALL_ROUTES ? '' : ' there'} on its ${formatCount(members.length, 'member')}`;
  const outcome = onNew.failed > onNew.count / 2 ? formatOutcome(route, failure) : 'is failing more often';
  const what = route === ALL_ROUTES ? 'more requests are failing' : `${route} ${outcome}`;
  const oldFigures = `${onOld.failed === 0 ? 'none' : formatNumber(onOld.failed)} of ${formatNumber(onOld.count)} on ${rollout.previous}`;
  return {
    title: `${service.name}: ${what} ${formatOnRelease(rollout)}`,
    reason: joinSentences(
      failure && asSentence(formatFailure(failure)),
      `Since ${rollout.isRollback ? 'the rollback' : 'its rollout'} ${formatSeconds(rollout.agoMs)} ago, ${newFigures}, against ${oldFigures}.`,
      formatRoutes(otherRoutes, context),
    ),
    advice: adviseOnRelease(context.release),
  };
};

export const wordHandler: Wording<'handler'> = ({ service, symptoms }, { facts }) => {
  const handler = formatWork(symptoms[0]?.route ?? '');
  const where = formatNames(listNodeIds(listMembersWithSymptoms(symptoms)));
  return {
    title: `${service.name}: ${handler} is not responding`,
    reason: asSentence(`${handler} received messages on ${where}, and their senders timed out waiting for a reply`),
    advice: adviseOnHang(service, facts),
  };
};

const CLIENT_FAULTS = {
  pool: {
    state: 'has exhausted its connection pool for',
    outcome: 'timed out waiting for a connection, although the server is not slow',
  },
  local: { state: 'cannot use its client for', outcome: 'failed before they were sent' },
  starved: { state: 'is too busy to read responses from', outcome: 'timed out while its event loop was blocked' },
} as const;

export const wordClient: Wording<'client'> = (cause, context) => {
  const { service } = cause;
  const clients = listFailingClients(cause);
  const members = listMembersWithSymptoms(clients);
  const failures = findCommonestFailure(clients);
  const fault = classifyClientFault({ failures });
  const via = clients[0]?.to;
  const count = sumBy(clients, (client) => client.overdue + countFailuresOrStreak(client.failures));
  return (
    wordMissingReplyPartition(clients, context.facts) ?? {
      title: `${service.name} ${CLIENT_FAULTS[fault].state} ${nameCallee(via, service, context)}`,
      reason: joinSentences(
        `${formatCount(count, 'call')} on ${formatNames(listNodeIds(members))} ${CLIENT_FAULTS[fault].outcome}.`,
        formatBackground(service, { class: fault, via }, context),
        failures && asSentence(`error: ${formatFailure(failures)}`),
      ),
      advice: ADVICE_BY_CLASS[fault]?.(service.name) ?? '',
    }
  );
};
