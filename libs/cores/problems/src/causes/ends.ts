/**
 * Creates a finding for the target at the end of a chain of failing calls, if the target has none: its failures are too
 * few or too new, or only its callers see them.
 */
import { asSentence, capital, formatCount, formatNames } from '@muster/explain';
import {
  addressIn,
  CLEAR_SHARE,
  CRASH_RECENT_MS,
  FAILURES_MIN,
  isDestination,
  isHandler,
  nameOf,
  PRIOR_CALLS,
  SETTLING_MS,
  sinceMsOf,
  summaryOf,
  sumOf,
  SUSPECTED_FROM,
  symptomOf,
  type Target,
  worstOf,
} from '@muster/reports';
import { isOfConnection } from '../find/errors.js';
import { about, type Facts, type Finding, freshReportOf, nameIn, naming, serviceKey } from '../find/facts.js';
import { waitingHandlerIn } from '../find/of-consumers.js';
import { connection, dependency, dependencyFinding } from '../find/of-dependencies.js';
import { ofServices } from '../find/of-services.js';
import { sharedSentence } from '../find/traits.js';
import type { NamingCrash } from './by-names.js';
import { type Edge, failedOf, slowOf } from './edges.js';
import { type Evidence, type Observed, works } from './evidence.js';
import type { Link } from './graph.js';

const REFUSALS = new Map([
  ['auth', { what: 'refuses the login', advice: 'Check their credentials: they may have been changed or revoked.' }],
  ['overload', { what: 'is at its limit', advice: 'Raise its limit, or find out who uses it up.' }],
]);

export function endOf(key: string, links: readonly Link[], observed: Observed, evidence: Evidence): Finding | null {
  const { rest } = evidence;
  const crashes = evidence.crashes.filter((crash) => crash.key === key);
  const target = observed.targets.find((one) => one.key === key);
  const isUnconnected = links.every(({ edge }) => edge?.isUnconnected);
  const edges = alike(
    evidence.edges.filter((edge) => edge.target === target && (edge.isUnconnected || !isUnconnected)),
  );
  const failing = edges.flatMap(({ calls }) => calls);
  if (crashes.length > 0 && !key.startsWith('service/') && (works(target, crashes) || failing.length === 0))
    return works(target, crashes) && observed.open.has(key) ? null : ofCrashes(crashes, rest);
  if (target === undefined || failing.length === 0) return null;
  // The figures still hold failures that have ended, such as those of a restart.
  const isOver =
    !edges.some(({ isWaiting }) => isWaiting) &&
    failing.every(
      (one) =>
        one.failures === undefined ||
        (one.failures.streak === 0 && (target.excused.includes(one) || one.failures.lastMs > SETTLING_MS)),
    );
  if (target.service === null) return isOver ? null : dependencyFinding({ ...target, failing }, rest.nowUnixMs);
  if (edges.every((edge) => edge.isUnconnected) && failing.every((one) => target.excused.includes(one)))
    return (
      ofOwnFailures(target, [], evidence) ??
      ofRestart({ ...target, calls: [...target.calls, ...failing], failing }, rest)
    );
  const own = ofOwnFailures(target, edges, evidence);
  if (own !== null && (own.kind !== 'failing' || !edges.every((edge) => edge.isUnconnected))) return own;
  return isOver ? null : ofCallers({ ...target, failing }, edges, rest);
}

const isOfMessages = (edges: readonly Edge[]): boolean =>
  edges.some(({ calls }) => calls.some(({ to }) => isDestination(to)));

/** Leaves out the callers that have only ordinary errors. */
function alike(edges: readonly Edge[]): Edge[] {
  const shareOf = ({ failed, slow, count }: Edge): number => (failed + slow) / (count + PRIOR_CALLS);
  const highest = edges.reduce((most, edge) => Math.max(most, shareOf(edge)), 0);
  return edges.filter((edge) => shareOf(edge) >= CLEAR_SHARE * highest);
}

function ofCrashes(crashes: readonly NamingCrash[], { nowUnixMs }: Facts): Finding | null {
  const last = crashes.at(-1);
  const address = addressIn(last?.url ?? '');
  if (last === undefined || address === null || (last.lastAgoMs > CRASH_RECENT_MS && !last.isAtStart)) return null;
  const name = nameOf(address);
  const refusal = REFUSALS.get(last.class ?? '');
  return {
    key: last.key,
    kind: 'failing',
    severity: 'critical',
    cause: dependency(address),
    title: `${name} ${refusal?.what ?? (last.lastWords.includes('ECONNREFUSED') ? 'refuses connections' : last.isAtStart ? 'cannot be reached' : 'has dropped its connections')}`,
    ...(refusal && { fault: last.class }),
    reason: `${formatCount(crashes.length, 'member')} crashed on it. ${last.nodeId}: ${asSentence(last.lastWords)}`,
    advice:
      refusal?.advice ??
      `Check whether the server at ${address.place} runs, and start these members if nothing restarts them. Later, handle that error, so that a lost connection ends no process.`,
    ...naming(crashes.map(({ nodeId }) => nodeId)),
    openedAtUnixMs: Math.round(nowUnixMs - last.lastAgoMs),
  };
}

/**
 * A finding if the service confirms its callers' reports: it has a suspect, or at least half as many failures as they
 * have.
 */
function ofOwnFailures({ key, service }: Target, edges: readonly Edge[], { rest, shared }: Evidence): Finding | null {
  const members = rest.members.filter((one) => one.service === service);
  const failed = sumOf(members, (one) => sumOf(freshReportOf(one, rest)?.routes ?? [], failedOf));
  const isOfHandler =
    isOfMessages(edges) &&
    members
      .map((one) => freshReportOf(one, rest))
      .some(
        (one) =>
          (edges.some(({ isWaiting }) => isWaiting) && waitingHandlerIn(one)) ||
          one?.routes.some(
            ({ route, failures }) => isHandler(route) && failures.streak >= FAILURES_MIN && failures.failed > 0,
          ),
      );
  const isSuspected =
    isOfHandler ||
    (failed >= SUSPECTED_FROM &&
      failed >=
        sumOf(edges, ({ calls }) => sumOf(calls, (one) => (one.failures?.failed || failedOf(one)) + slowOf(one))) / 2);
  const found = ofServices(
    { ...rest, members },
    { open: new Set([key]), covered: shared.covered, targets: [], isSuspected },
  );
  return found.find((one) => one.key === key && one.kind !== 'degraded') ?? null;
}

/** The refused calls went to a member that is away or has just started, so the way to it is not at fault. */
const ofRestart = (target: Target, { nowUnixMs }: Facts): Finding => ({
  key: target.key,
  kind: 'failing',
  severity: 'warning',
  cause: { kind: 'connection', name: `a member of ${target.name} that was away` },
  title: `Calls went to a member of ${target.name} while it was away`,
  reason: summaryOf(target),
  isOfConnection: true,
  advice: `Keep a member of ${target.name} serving during a restart, and let its callers try another.`,
  service: target.name,
  ...naming([]),
  openedAtUnixMs: Math.round(nowUnixMs - sinceMsOf(target.failing)),
});

/** If several callers agree, the service is blamed. With one caller the connection is, under the caller's key. */
function ofCallers(target: Target, edges: readonly Edge[], facts: Facts): Finding {
  const { key, name, failing } = target;
  const callers = edges.map(({ service }) => service).sort();
  const [caller = name] = callers;
  const reports = facts.members.flatMap((one) => (one.service === name ? (freshReportOf(one, facts) ?? []) : []));
  // A service that reports no calls may only be passing on the failure of something that we cannot see.
  const isOpaque = reports.every(({ calls }) => calls.length === 0) && !edges.every((edge) => edge.isUnconnected);
  const common = {
    kind: 'failing',
    severity: 'warning',
    reason: summaryOf(target),
    isOfConnection: isOfConnection(worstOf(failing)),
    openedAtUnixMs: Math.round(facts.nowUnixMs - sinceMsOf(failing)),
  } as const;
  if (isOfMessages(edges) && !edges.every((edge) => edge.isUnconnected))
    return {
      ...common,
      key,
      // A broker whose client is not observed may have swallowed them.
      cause: { kind: 'unknown', name },
      title: `The messages of ${formatNames(callers)} to ${name} ${edges.some(({ isWaiting }) => isWaiting) ? 'get no answer' : 'fail'}`,
      advice: `No handler of ${name} fails or waits. Check that it still listens and keeps up, then its guards and the broker.`,
      service: name,
      ...naming([]),
    };
  const isAnswer = /^5\d\d$/.test(worstOf(failing)?.code ?? '');
  if (callers.length > 1)
    return {
      ...common,
      key,
      cause: { kind: isOpaque || isAnswer ? 'unknown' : 'service', name },
      title: symptomOf({ ...target, calls: failing }).title,
      advice: `Check ${name}: its load, the address that its callers use, and the network to it.`,
      service: name,
      ...naming([]),
    };
  const members = [...new Set(failing.map(({ from }) => from))];
  const isCounting = reports.some(({ requests }) => requests.count > 0);
  const cause = connection(callers, target);
  return {
    ...common,
    key: serviceKey(caller),
    cause: isOpaque || isAnswer ? { ...cause, kind: 'unknown' } : cause,
    title: `${capital(cause.name)} ${symptomOf(target).isWaiting ? 'are slow' : 'fail'}`,
    reason: `${common.reason} ${name} reports ${isCounting ? 'no such failures' : 'no requests, so its side is not known'}. ${sharedSentence(
      members,
      facts.members.filter(({ service, status }) => service === caller && status !== 'LEFT'),
    )}`,
    advice: `Check the address and the time limit that ${caller} uses for ${name}, and the network between them.`,
    service: caller,
    ...about(members),
  };
}

/** `keys`: the services on the cycle. */
export const ofCycle = (finding: Finding, keys: readonly string[]): Finding => {
  const name = formatNames(keys.map(nameIn).sort(), 5);
  return {
    ...finding,
    cause: { kind: 'unknown', name },
    title: `${name} fail, and call each other`,
    advice: 'Each of them fails to call the next. Look at which of them failed first, or was changed last.',
  };
};
