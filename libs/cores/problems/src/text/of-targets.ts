/** Words the causes that lie in a server or in a called service. */
import {
  asSentence,
  capital,
  formatCount,
  formatNames,
  formatNumber,
  formatSeconds,
  formatWork,
  plain,
} from '@muster/explain';
import {
  chooseCallNouns,
  findDatabaseAdvice,
  describeEnvironmentDifferences,
  formatVersions,
  formatTargetHeadline,
  findKnownError,
  formatCallsBetween,
  formatPodSentence,
  formatTargetSummary,
} from '@muster/report-texts';
import {
  classifyFailure,
  CLEAR_SHARE,
  type Crashes,
  DRASTIC,
  HANDFUL,
  stripPort,
  formatAddressName,
  listReplacedAddresses,
  listCallingServices,
  measureTroubleMs,
  computeTargetState,
  findFailingStep,
  sumBy,
  type Target,
  findCommonestFailure,
  isDestination,
} from '@muster/reports';
import { isBadGateway, isErrorStatus } from '../input/errors.js';
import { type Facts, getFreshReport, extractKeyName } from '../input/facts.js';
import { FAILING_OR_BLOCKED_WORK, isAnyBlindTo, lookFor, mayHideTrouble } from '../input/observation.js';
import { isConnectionRefused } from '../input/prose.js';
import { mayWaitElsewhere } from '../links/by-callee.js';
import { findResolvedName } from '../links/by-step.js';
import type { DependencyCause } from '../links/cause.js';
import type { Refusals } from '../links/refusals.js';
import { countAnswered, isOnlyWaiting } from '../links/waits.js';
import { isObserved, type Service } from '../topology/topology.js';
import { findOutbound } from '../topology/upstreams.js';
import { findLatestCrash, listFailingCallers } from '../verdict/of-targets.js';
import { blameServices } from '../verdict/suspects.js';
import { formatServerIdentity } from './addresses.js';
import { formatCountedError } from './of-hidden.js';
import { type Detail, NO_DETAIL, wordOverload, wordSlowOperation, wordStall } from './operations.js';
import { chooseVerb, formatSharedTrait, joinSentences, quoteLastWords, wordSighting } from './phrases.js';
import { adviseOnRelease } from './rollouts.js';
import { adviseOnHang, findAdviceFor, formatUnseenHang, UNSEEN_WAIT } from './runtimes.js';
import type { Wording, Words } from './words.js';

export const wordDependency: Wording<'dependency'> = (cause, context) => {
  const { target } = cause;
  const { failing, calls } = target;
  const isWaitingAtServer = isWaitingAt(target);
  const detail = isWaitingAtServer ? wordWait(target, context.facts) : NO_DETAIL;
  const part = isWaitingAtServer && !cause.isPartial ? wordUnansweredPart(target, context.facts) : NO_DETAIL;
  const mayBeOverloaded = isWaitingAtServer || findCommonestClass(target) === 'overload';
  const overload = mayBeOverloaded ? wordOverload(target, measureTroubleMs(failing), context) : NO_DETAIL;
  const services = listCallingServices(failing);
  const peers = [...new Set(calls.map(({ from }) => from))].filter(({ service }) => services.includes(service));
  // If the title names an operation, the evidence about that operation comes before the figures of the whole server.
  const evidence = detail.title
    ? [detail.reason, formatTargetSummary(target)]
    : [formatTargetSummary(target), detail.reason];
  return {
    title: detail.title ?? part.title ?? formatTargetHeadline(target),
    reason: joinSentences(
      ...evidence,
      detail.title === undefined && part.reason,
      overload.reason,
      formatServerIdentity(target, context.topology),
      formatSharedTrait(listFailingCallers(target), peers),
      cause.isUnknown === true && formatDoubt(target, context.facts),
    ),
    advice: joinSentences(overload.advice, adviseOnDependency(cause, detail, context.facts)),
    isLocked: detail.isLocked ?? findKnownError(findCommonestFailure(failing))?.isLock ?? false,
  };
};

const formatDoubt = (target: Target, facts: Facts): string =>
  mayWaitElsewhere(target, facts)
    ? UNSEEN_WAIT
    : 'Muster cannot see whether that server or something behind it is at fault.';

function findCommonestClass({ failing }: Target): string | undefined {
  const failure = findCommonestFailure(failing);
  return failure && classifyFailure(failure);
}

/**
 * Returns true if the calls have reached the server and wait there, and not earlier in DNS, a proxy or a connection.
 */
const isWaitingAt = (target: Target): boolean =>
  (computeTargetState(target).isWaiting || findCommonestClass(target) === 'timeout') &&
  findFailingStep(target.failing) === '';

/**
 * Describes what the calls wait for at the server. An operation whose finished calls were slow is preferred, because
 * measured durations say more than calls that are still waiting.
 */
function wordWait(target: Target, facts: Facts): Detail {
  const { failing } = target;
  const routes = failing.flatMap(({ troubled = [] }) => troubled.flatMap(({ route }) => route ?? []));
  const slowFromMs = Math.max(DRASTIC.moreMs, (CLEAR_SHARE * sumBy(failing, ({ ms }) => ms)) / failing.length);
  const slow = computeTargetState(target).isSlow ? wordSlowOperation(target, slowFromMs, routes, facts) : NO_DETAIL;
  return slow.title === undefined ? wordStall(target) : slow;
}

/** Says which calls time out, if the server answers most other calls of the same members. */
function wordUnansweredPart(target: Target, facts: Facts): Detail {
  const { name, failing } = target;
  const answeredCount = sumBy(failing, countAnswered);
  const timedOutCount = sumBy(failing, ({ failures }) => failures?.failed);
  // Answers count only if they go on between the timeouts. Earlier answers stay in the figures after a server freezes.
  const areInterleaved = failing.every(
    ({ failures }) => failures !== undefined && failures.streak < failures.failed / 2,
  );
  if (!areInterleaved || answeredCount < Math.max(HANDFUL, timedOutCount)) return NO_DETAIL;
  const routes = failing.flatMap(({ from, to }) =>
    (getFreshReport(from, facts)?.routes ?? []).flatMap(({ route, failures }) => (failures.via === to ? route : [])),
  );
  const [, calls] = chooseCallNouns(target);
  const owners = formatNames([...new Set(routes)].map(formatWork).map(plain));
  return {
    title: `${name} is timing out on some ${calls}`,
    reason: `It has answered ${formatNumber(answeredCount)} others.${owners && ` Those that time out come from ${owners}.`}`,
  };
}

/** Returns the most specific advice that the evidence allows. */
function adviseOnDependency({ target, isPartial }: DependencyCause, detail: Detail, facts: Facts): string {
  const { place, failing } = target;
  const services = listCallingServices(failing);
  const failureClass = findCommonestClass(target);
  if (failureClass === 'auth')
    return `Check the credentials that ${formatNames(services)} ${chooseVerb(services.length, 'uses', 'use')} for ${place}: they may have been changed or revoked, or have expired.`;
  if (failureClass === 'overload') return `Find out what is using up the limit at ${place}, or raise the limit.`;
  const ofCallers = findAdviceFor(listFailingCallers(target), facts);
  const specific =
    findKnownError(findCommonestFailure(failing))?.advice(place, target.scheme, ofCallers) ??
    adviseOnStep(target, facts) ??
    detail.advice;
  if (specific !== undefined) return specific;
  const databaseAdvice = findDatabaseAdvice(target)?.ifWaiting;
  if (!isPartial) return joinSentences(adviseOnServer(target), isWaitingAt(target) && databaseAdvice);
  if (computeTargetState(target).isWaiting && databaseAdvice) return databaseAdvice;
  return `Check what differs for ${formatNames(services)}: the calls, the credentials and the network. Other callers are not failing.`;
}

function adviseOnServer(target: Target): string {
  const { scheme, place, key, failing } = target;
  // A Kafka cluster is named after one of its brokers, which need not be the broker that fails.
  if (scheme === 'kafka')
    return place === extractKeyName(key)
      ? `Check every broker of this Kafka, not only ${place}, and the network to them.`
      : `Check the broker at ${place} first, then the others, and the network to them.`;
  const failure = findCommonestFailure(failing);
  if (isBadGateway(failure)) return `Check the server at ${place}, and the upstream behind it.`;
  if (isErrorStatus(failure)) return `Check the server at ${place}: its logs, or the status page of its provider.`;
  if (findCommonestClass(target) === 'connect') return `Check that the server at ${place} is running and reachable.`;
  return `Check the server at ${place}, ${computeTargetState(target).isWaiting ? 'its load, ' : ''}and the network to it.`;
}

function adviseOnStep({ place, failing }: Target, facts: Facts): string | undefined {
  const step = findFailingStep(failing);
  const resolvedName = findResolvedName(failing, facts);
  if (resolvedName !== undefined)
    return `Check that the container or service named ${stripPort(place)} is running. DNS itself works: it resolves ${resolvedName}.`;
  if (step === 'lookup')
    return `Check that the name ${stripPort(place)} still exists, and that its name servers answer.`;
  if (step === 'tls' && !failing.every(isOnlyWaiting))
    return `Check that ${place} and its callers agree on TLS: whether that port expects it, and which versions both allow.`;
  const [proxy] = step === 'proxy' ? failing.flatMap((calls) => findOutbound(calls, facts)?.proxy ?? []) : [];
  return proxy && `Check the logs of the proxy at ${proxy}: it may forbid ${place}, or fail to reach it.`;
}

export const wordVirtualHosts: Wording<'virtual-hosts'> = ({ servers: [first, ...others] }, context) => {
  const words = wordDependency(first, context);
  const places = formatNames(others.map(({ target }) => target.place));
  return { ...words, reason: `${words.reason} The same happens at ${places}, which seems to be the same server.` };
};

const REFUSALS = new Map([
  ['auth', { state: 'rejects the login', advice: 'Check their credentials: they may have been changed or revoked.' }],
  ['overload', { state: 'is at its limit', advice: 'Find out what is using up its limit, or raise the limit.' }],
]);

function formatLostConnection({ lastWords, isAtStart }: Crashes): string {
  if (isConnectionRefused(lastWords)) return 'refuses connections';
  return isAtStart ? 'is unreachable' : 'dropped its connections';
}

export const wordDropped: Wording<'dropped'> = ({ address, crashes }) => {
  const crash = findLatestCrash(crashes);
  const refusal = REFUSALS.get(crash.class ?? '');
  return {
    title: `${formatAddressName(address)} ${refusal?.state ?? formatLostConnection(crash)}`,
    reason: `${formatCount(crashes.length, 'member')} crashed because of it. ${crash.nodeId}: ${quoteLastWords(crash.lastWords)}`,
    advice:
      refusal?.advice ??
      `Check that the server at ${address.place} is running, and restart the crashed members if nothing else does. Later, handle the error, so that a lost connection crashes no process.`,
  };
};

export const wordServer: Wording<'dependency' | 'dropped'> = (cause, context) =>
  cause.kind === 'dropped' ? wordDropped(cause, context) : wordDependency(cause, context);

export const wordWrongAddress: Wording<'address'> = ({ service, added, server, nodeIds }, context) => {
  const { name } = service;
  const areOthersWell = nodeIds.length > 0 && nodeIds.length < service.expected.length;
  const formerNames = listReplacedAddresses(added.address, added).map(formatAddressName);
  const ago = formatSeconds((context.facts.reports?.nowMs ?? 0) - added.now.startedMs);
  const formerly = formerNames.length === 0 ? 'did not call that address' : `called ${formatNames(formerNames)}`;
  const differences = [...formatVersions(added).map(capital), ...describeEnvironmentDifferences(added)].join('; ');
  return {
    title: `${name} cannot reach ${formatAddressName(added.address)} since its restart`,
    reason: joinSentences(
      areOthersWell && `This concerns ${formatNames(nodeIds)}.`,
      `Before that restart, ${ago} ago, it ${formerly}.`,
      differences && `${differences}.`,
      wordServer(server, context).reason,
    ),
    advice: joinSentences(
      adviseOnRelease(context.release),
      `Check the setting that gives ${name} this address. If the address is right, check the server there and the network to it.`,
    ),
  };
};

export const wordUnanswered: Wording<'unanswered'> = ({ service, target }, { facts }) => {
  const [lastMember] = service.all.toSorted((left, right) => right.changedAtUnixMs - left.changedAtUnixMs);
  const eviction = lastMember?.status === 'LEFT' ? formatPodSentence(lastMember, facts.reports) : '';
  return {
    title: `${service.name} has no working member, and is still being called`,
    reason: joinSentences(formatTargetSummary(target), eviction && `${lastMember?.nodeId}: ${eviction}`),
    advice: `Start ${service.name}, or stop calling it.`,
  };
};

export const wordRestart: Wording<'restart'> = ({ service: { name }, target }) => ({
  title: `${name} dropped calls while a member was restarting`,
  reason: formatTargetSummary(target),
  advice: `Keep a member of ${name} serving during a restart, and let its callers retry on another.`,
});

/** No handler is called well, because an agent does not report a message that hangs while later ones are handled. */
export const wordMessages: Wording<'messages'> = ({ service: { name }, target, symptoms, refusals }) => {
  const senders = formatNames(listCallingServices(target.failing));
  if (refusals !== undefined) return wordRefusals(name, senders, target, refusals);
  const isWaiting = symptoms.some((calls) => calls.isWaiting);
  const isDirect = target.failing.some(({ to, peer }) => peer !== undefined || !isDestination(to));
  const way = isDirect ? `the network from ${senders} to it` : 'its subscription and the broker';
  return {
    title: `Messages from ${senders} to ${name} ${isWaiting ? 'get no reply' : 'are failing'}`,
    reason: formatTargetSummary(target),
    // An error reply proves that the message has arrived, and its error may come from code around the handler.
    advice:
      !isWaiting && isErrorStatus(findCommonestFailure(target.failing))
        ? `Check the logs of ${name} for the error behind that reply, and its guards, pipes and interceptors.`
        : `Check that the handler in ${name} returns and keeps up, then check ${way}.`,
  };
};

function wordRefusals(name: string, senders: string, target: Target, refusals: Refusals): Words {
  const { leading } = refusals;
  return {
    title: `${name}${leading ? `: ${formatWork(leading.route)}` : ''} refuses messages from ${senders}`,
    reason: joinSentences(
      leading && asSentence(`error: ${formatCountedError(leading.counted)}`),
      `NestJS hides that refusal from the sender: ${formatTargetSummary(target)}`,
    ),
    advice: `Check why ${name} refuses them. If it is right to, throw an RpcException there, so that ${senders} can tell a refusal from a failure.`,
  };
}

/** Says what a called service reports of the trouble that its callers have. */
const formatCalleeSide = ({ name, expected }: Service, facts: Facts): string =>
  wordSighting(lookFor(FAILING_OR_BLOCKED_WORK, expected, facts), {
    seen: `${name} has some failing or waiting work, which does not account for that.`,
    absent: `${name} reports no such failures.`,
    unknown: `Muster cannot see all work and calls of ${name}.`,
  });

export const wordCallers: Wording<'callers'> = ({ service, target }, { facts }) => {
  const { name, expected } = service;
  const mayHang = isWaitingAt(target) && isAnyBlindTo(expected, ['unfinished'], facts);
  const unseen =
    isObserved(service, facts) && mayHang ? formatUnseenHang(name) : `Muster cannot see all work and calls of ${name}.`;
  return {
    title: formatTargetHeadline({ ...target, calls: target.failing }),
    reason: joinSentences(formatTargetSummary(target), mayHideTrouble(expected, facts) && unseen),
    advice: mayHang
      ? `${adviseOnHang(service, facts)} If nothing waits there, check whether the calls arrive.`
      : `Check ${name}: its load, the address that its callers use, and the network to it.`,
  };
};

export const wordUnreached: Wording<'unreached'> = ({ service, target }, { facts }) => ({
  title: `${formatCallsBetween(listCallingServices(target.failing), target)} get no answer`,
  reason: joinSentences(formatTargetSummary(target), formatCalleeSide(service, facts)),
  advice: `Check the network between them, such as a network policy, a firewall or a proxy, and the address and the timeout that they use for ${service.name}.`,
});

export const wordErrorAnswers: Wording<'error-answers'> = ({ service: { name }, target }) => ({
  title: `${name} returns ${findCommonestFailure(target.failing)?.code ?? 'errors'}`,
  reason: `${formatTargetSummary(target)} Muster does not observe the requests of ${name}, so it cannot see the error.`,
  advice: `Check the logs of ${name} for the error, and its last change.`,
});

export const wordConnection: Wording<'connection'> = ({ service, target }, { facts, topology }) => {
  const callee = topology.getService(target.name);
  const countsRequests = callee.all.some((member) => getFreshReport(member, facts)?.requests.count);
  return {
    title: `${formatCallsBetween([service.name], target)} are ${computeTargetState(target).isWaiting ? 'slow' : 'failing'}`,
    reason: joinSentences(
      formatTargetSummary(target),
      countsRequests
        ? formatCalleeSide(callee, facts)
        : `${target.name} reports no requests, so its side is not known.`,
      formatSharedTrait(listFailingCallers(target), service.expected),
    ),
    advice: `Check the address and the timeout that ${service.name} uses for ${target.name}, and the network between them.`,
  };
};

export const wordCycle: Wording<'cycle'> = ({ symptoms }) => ({
  title: `${blameServices(symptoms.map(({ service }) => service.name).sort()).name} are failing on calls to each other`,
  reason: symptoms
    .map(({ target, calls }) => `To ${target.name}: ${formatTargetSummary({ ...target, failing: [...calls] })}`)
    .join(' '),
  advice: 'Find out which of them failed first, or was changed last. Each of them fails on its calls to the next.',
});
