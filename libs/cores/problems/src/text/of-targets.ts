/** Servers and services whose callers fail. */
import { asSentence, capital, formatCount, formatNames, formatSeconds } from '@muster/explain';
import {
  classOf,
  CLEAR_SHARE,
  databaseAdviceOf,
  DRASTIC,
  environmentDifferences,
  formatVersions,
  headlineOf,
  hostIn,
  knownErrorOf,
  nameOf,
  podSentenceOf,
  replacedBy,
  rollbackOf,
  servicesOf,
  sinceMsOf,
  stateOf,
  stepOf,
  summaryOf,
  sumOf,
  type Target,
  worstOf,
} from '@muster/reports';
import { freshReportOf, nameIn, timeOf, type Watched } from '../input/facts.js';
import type { CauseOf, ServerCause } from '../links/cause.js';
import type { Context } from '../topology/topology.js';
import { outboundOf } from '../topology/upstreams.js';
import { serverSentences } from './addresses.js';
import { connection, dependency, type Description, type Row, sharedSentence } from './description.js';
import { type Detail, NO_DETAIL, overloadDetailOf, slowDetailOf, stallDetailOf } from './operations.js';

const callersOf = ({ failing }: Target): Watched[] => [...new Set(failing.map(({ from }) => from))];

export const dependencyFails: Row<CauseOf<'dependency'>> = ({ target, isPartial }, context) => {
  const { scheme, place, failing, calls } = target;
  const [services, { isWaiting }, worst] = [servicesOf(failing), stateOf(target), worstOf(failing)];
  const known = worst && classOf(worst);
  const fault = known === 'auth' || known === 'overload' ? known : 'unavailable';
  const ownAdvice =
    (isWaiting && databaseAdviceOf(target)?.ifWaiting) ||
    `Look at what differs for ${formatNames(services)}: its calls, its credentials and its network.`;
  // A Kafka cluster is named after one of its brokers, which need not be the one that fails.
  const kafkaAdvice =
    place === nameIn(target.key)
      ? `Check every broker of this Kafka, not only ${place}, and the network to them.`
      : `Check the broker at ${place} first, then the others, and the network to them.`;
  const serverAdvice =
    scheme === 'kafka'
      ? kafkaAdvice
      : `Check the server at ${place}, ${/^50[24]$/.test(worst?.code ?? '') ? 'and what it passes requests on to' : isWaiting ? 'its load, and the network to it' : 'and the network to it'}.`;
  const hasWaited = (isWaiting || known === 'timeout') && stepOf(failing) === '';
  const detail = hasWaited ? waitDetailOf(target, context) : NO_DETAIL;
  const load = hasWaited || known === 'overload' ? overloadDetailOf(target, sinceMsOf(failing), context) : NO_DETAIL;
  const inServer = (hasWaited && databaseAdviceOf(target)?.ifWaiting) || '';
  const advice = {
    auth: `Check the credentials that ${formatNames(services)} ${services.length === 1 ? 'uses' : 'use'} for ${place}: they may have been changed or revoked, or have expired.`,
    overload: `Raise the limit at ${place}, or find out who uses it up.`,
    unavailable:
      knownErrorOf(worst)?.advice(place) ??
      stepAdviceOf(target, context) ??
      detail.advice ??
      (isPartial ? ownAdvice : `${serverAdvice} ${inServer}`),
  }[fault];
  const peers = [...new Set(calls.map(({ from }) => from))].filter((one) => services.includes(one.service));
  return {
    kind: 'failing',
    cause: isPartial ? connection(services, target) : dependency({ scheme, place }),
    title: detail.title ?? headlineOf(target),
    reason: `${detail.title ? `${detail.reason} ${summaryOf(target)}` : `${summaryOf(target)} ${detail.reason}`} ${load.reason} ${serverSentences(target, context)} ${sharedSentence(callersOf(target), peers)}`,
    advice: `${load.advice ?? ''} ${advice}`,
    ...(services.length === 1 && { service: services[0] }),
    members: callersOf(target),
    openedAtUnixMs: timeOf(sinceMsOf(failing), context.facts),
  };
};

/** While calls still end, their durations say more than those that are under way. */
function waitDetailOf(target: Target, { facts }: Context): Detail {
  const { failing } = target;
  const routes = failing.flatMap(({ troubled = [] }) => troubled.flatMap(({ route }) => route ?? []));
  const limitMs = Math.max(DRASTIC.moreMs, (CLEAR_SHARE * sumOf(failing, ({ ms }) => ms)) / failing.length);
  const slow = stateOf(target).isSlow ? slowDetailOf(target, limitMs, routes, facts) : NO_DETAIL;
  return slow.title === undefined ? stallDetailOf(target) : slow;
}

function stepAdviceOf({ place, failing }: Target, { facts }: Context): string | undefined {
  const step = stepOf(failing);
  if (step === 'lookup') return `Check that the name ${hostIn(place)} still exists, and that its name servers answer.`;
  const [proxy] = step === 'proxy' ? failing.flatMap((one) => outboundOf(one, facts)?.proxy ?? []) : [];
  return proxy && `Look in the log of the proxy at ${proxy}: it may forbid ${place}, or fail to reach it.`;
}

export const virtualHosts: Row<CauseOf<'virtual-hosts'>> = ({ servers: [first, ...others] }, ...rest) => {
  const { service: _, ...lead } = dependencyFails(first, ...rest);
  const places = formatNames(others.map(({ target }) => target.place));
  return {
    ...lead,
    reason: `${lead.reason} The same happens at ${places}, which seems to be the same server.`,
    members: [first, ...others].flatMap(({ target }) => callersOf(target)),
  };
};

const REFUSALS = new Map([
  ['auth', { what: 'refuses the login', advice: 'Check their credentials: they may have been changed or revoked.' }],
  ['overload', { what: 'is at its limit', advice: 'Raise its limit, or find out who uses it up.' }],
]);

export const dropped: Row<CauseOf<'dropped'>> = ({ address, crashes }, { facts }) => {
  const last = crashes.map(({ crash }) => crash).reduce((a, b) => (b.lastAgoMs <= a.lastAgoMs ? b : a));
  const refusal = REFUSALS.get(last.class ?? '');
  const lost = last.lastWords.includes('ECONNREFUSED')
    ? 'refuses connections'
    : last.isAtStart
      ? 'cannot be reached'
      : 'has dropped its connections';
  return {
    kind: 'failing',
    cause: dependency(address),
    title: `${nameOf(address)} ${refusal?.what ?? lost}`,
    reason: `${formatCount(crashes.length, 'member')} crashed on it. ${last.nodeId}: ${asSentence(last.lastWords)}`,
    advice:
      refusal?.advice ??
      `Check whether the server at ${address.place} runs, and start these members if nothing restarts them. Later, handle that error, so that a lost connection ends no process.`,
    members: crashes.map(({ crash: { nodeId } }) => ({ nodeId })),
    openedAtUnixMs: timeOf(last.lastAgoMs, facts),
  };
};

const server: Row<ServerCause> = (cause, ...rest) =>
  cause.kind === 'dropped' ? dropped(cause, ...rest) : dependencyFails(cause, ...rest);

export const brokers: Row<CauseOf<'brokers'>> = ({ servers: [first, ...others], isBus }, ...rest) => {
  const lead = server(first, ...rest);
  const more = others.map((one) => server(one, ...rest)).map(({ title, reason }) => `${title}: ${reason}`);
  const bus = isBus ? 'The leading coordinator cannot reach Kafka either.' : '';
  return { ...lead, kind: isBus ? 'bus' : lead.kind, reason: [lead.reason, bus, ...more].join(' ') };
};

export const wrongAddress: Row<CauseOf<'address'>> = (
  { service: { name }, added, nodeIds, ...cause },
  context,
  incident,
) => {
  const { address, now } = added;
  const { reason, openedAtUnixMs } = server(cause.server, context, incident);
  const former = replacedBy(address, added).map(nameOf);
  const ago = formatSeconds((context.facts.reports?.nowMs ?? 0) - now.startedMs);
  const called = former.length === 0 ? 'did not call that address' : `called ${formatNames(former)}`;
  const differences = [...formatVersions(added).map(capital), ...environmentDifferences(added)].join('; ');
  const previous = rollbackOf(added);
  return {
    kind: 'failing',
    cause: { kind: 'service', name },
    title: `${name} cannot reach ${nameOf(address)} since its restart`,
    reason: `Before that restart, ${ago} ago, it ${called}. ${differences && `${differences}.`} ${reason}`,
    advice: `Check the setting that gives ${name} this address${previous ? `, or roll back to ${previous}` : ''}. If the address is right, check the server there and the network to it.`,
    service: name,
    members: nodeIds.map((nodeId) => ({ nodeId })),
    openedAtUnixMs,
  };
};

const ofCallee = (
  { name }: { readonly name: string },
  target: Target,
): Pick<Description, 'kind' | 'cause' | 'service' | 'reason'> => ({
  kind: 'failing',
  cause: { kind: 'service', name },
  service: name,
  reason: summaryOf(target),
});

export const unanswered: Row<CauseOf<'unanswered'>> = ({ service, target }, { facts }) => {
  const [last] = service.all.toSorted((a, b) => b.changedAtUnixMs - a.changedAtUnixMs);
  const evicted = last?.status === 'LEFT' ? podSentenceOf(last, facts.reports) : '';
  return {
    kind: 'failing',
    title: 'no member serves, and it is still called',
    reason: `${summaryOf(target)} ${evicted && `${last?.nodeId}: ${evicted}`}`,
    advice: `Start ${service.name}, or stop calling it.`,
    of: service,
  };
};

export const restart: Row<CauseOf<'restart'>> = ({ service: { name }, target }) => ({
  ...ofCallee({ name }, target),
  cause: { kind: 'connection', name: `a member of ${name} that was away` },
  title: `Calls went to a member of ${name} while it was away`,
  advice: `Keep a member of ${name} serving during a restart, and let its callers try another.`,
});

export const messages: Row<CauseOf<'messages'>> = ({ service: { name }, target, symptoms }) => ({
  ...ofCallee({ name }, target),
  title: `The messages of ${formatNames(servicesOf(target.failing))} to ${name} ${symptoms.some(({ isWaiting }) => isWaiting) ? 'get no answer' : 'fail'}`,
  advice: `No handler of ${name} fails or waits. Check that it still listens and keeps up, then its guards and the broker.`,
});

export const callers: Row<CauseOf<'callers'>> = ({ service: { name }, target }) => ({
  ...ofCallee({ name }, target),
  title: headlineOf({ ...target, calls: target.failing }),
  advice: `Check ${name}: its load, the address that its callers use, and the network to it.`,
});

export const oneCaller: Row<CauseOf<'connection'>> = ({ service, target }, { facts, topology }) => {
  const isCounting = topology.service(target.name).all.some((one) => freshReportOf(one, facts)?.requests.count);
  const cause = connection([service.name], target);
  const side = isCounting ? 'no such failures' : 'no requests, so its side is not known';
  return {
    ...ofCallee(service, target),
    cause,
    title: `${capital(cause.name)} ${stateOf(target).isWaiting ? 'are slow' : 'fail'}`,
    reason: `${summaryOf(target)} ${target.name} reports ${side}. ${sharedSentence(callersOf(target), service.expected)}`,
    advice: `Check the address and the time limit that ${service.name} uses for ${target.name}, and the network between them.`,
    members: callersOf(target),
  };
};

export const cycle: Row<CauseOf<'cycle'>> = ({ key, symptoms }) => {
  const name = formatNames(symptoms.map(({ service }) => service.name).sort(), 5);
  return {
    kind: 'failing',
    cause: { kind: 'service', name },
    title: `${name} fail, and call each other`,
    reason: symptoms
      .map(({ target, calls }) => `To ${target.name}: ${summaryOf({ ...target, failing: [...calls] })}`)
      .join(' '),
    advice: 'Each of them fails to call the next. Look at which of them failed first, or was changed last.',
    service: nameIn(key),
    members: symptoms.flatMap(({ calls }) => calls.map(({ from }) => from)),
  };
};
