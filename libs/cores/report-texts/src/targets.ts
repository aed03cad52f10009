/** This file describes what is wrong with the calls to a target, as a headline and as a summary of the figures. */
import type { FailureClass, Failures } from '@muster/contracts';
import {
  asSentence,
  capital,
  formatCount,
  formatHandled,
  formatNames,
  formatNumber,
  formatSeconds,
  formatShort,
  plain,
} from '@muster/explain';
import {
  DESTINATION,
  countFailuresOrStreak,
  sumBy,
  classifyFailure,
  findSystemByScheme,
  countCallingMembers,
  findErrorToShow,
  isAnswered,
  isConnections,
  listSucceedingServices,
  listCallingServices,
  computeTargetState,
  findFailingStep,
  findCommonestFailure,
  type Calls,
  type Target,
} from '@muster/reports';
import { findKnownError } from './known-errors.js';

type Nouns = readonly [singular: string, plural: string];

/** A headline uses the phrase of the first pattern in this list that matches the error code. */
const PHRASES_BY_CODE: readonly (readonly [RegExp, string])[] = [
  [/ECONNREFUSED/, 'refuses connections'],
  [/ENOTFOUND|EAI_AGAIN/, 'is not found in DNS'],
  [/E(?:HOST|NET)UNREACH/, 'is unreachable'],
  [/ECONNRESET|EPIPE|UND_ERR_SOCKET/, 'is dropping connections'],
  [/^\S*(?:timeout|ETIMEDOUT|DEADLINE_EXCEEDED|57014)/i, 'is timing out'],
  [/^\S*(?:CERT|ERR_TLS|ERR_SSL)/, 'fails the TLS handshake'],
  [/^40[13] /, 'rejects the credentials'],
  [/^throttled /, 'is throttling its callers'],
  [/^429 /, 'is rate limiting its callers (429)'],
  [/^ER_USER_LIMIT_REACHED /, 'rejects a user who is at the limit of connections or queries'],
  [/^nacked /, 'rejects messages'],
  [/^blocked /, 'is blocking its publishers'],
  [/^5\d\d /, 'returns 5xx errors'],
];
/** A headline uses the phrase for the class of a failure only if there is no phrase for the error code. */
const PHRASES_BY_CLASS = new Map<FailureClass, string>([
  ['connect', 'is unreachable'],
  ['timeout', 'is timing out'],
  ['auth', 'rejects the login'],
  ['overload', 'is at its limit of connections'],
]);
/** A headline uses one of these phrases if calls wait or time out at a step before the request is even sent. */
const PHRASES_BY_STEP = new Map([
  ['lookup', 'cannot be resolved: DNS is timing out'],
  ['connect', 'is timing out on new connections'],
  ['tls', 'is timing out in the TLS handshake'],
]);
const IDLE_MS = 30_000;
const CALL_NOUNS: Nouns = ['call', 'calls'];
const NOUNS_BY_SCHEME = new Map<string, Nouns>([
  [DESTINATION, ['message', 'messages']],
  ['tcp', ['connection', 'connections']],
]);
const MEANINGS = new Map([
  ['hung', 'the handler has not returned'],
  ['abandoned', 'the caller timed out'],
  ['unsubscribed', 'its consumer has lost the subscription, and has not renewed it'],
  ['rejected', 'the handler has rejected the message'],
  ['nacked', 'a queue may be at its maximum length'],
  ['blocked', 'it takes no messages for lack of memory or disk space'],
  ['streamed', 'after the status 200'],
  ['silent', 'work has timed out while this server sent nothing'],
  ['throttled', 'the server says that its rate limit is exceeded'],
  ['broken', 'the response broke off'],
  ['no-span', 'their connections were closed without a span'],
  ['unanswered', 'its span has no response, as when the page for errors fails too'],
  ['timeout', 'timed out without a response'],
]);

/** Returns the singular and the plural of the word for one call to the target, such as "query" and "queries". */
export function chooseCallNouns({ scheme }: Pick<Target, 'scheme'>, calls: readonly Calls[] = []): Nouns {
  if (findCommonestFailure(calls)?.code === 'silent') return CALL_NOUNS;
  return findSystemByScheme(scheme)?.nouns ?? NOUNS_BY_SCHEME.get(scheme) ?? CALL_NOUNS;
}

/** Returns the subject of a title, such as "Queries from orders to PostgreSQL at db:5432". */
export const formatCallsBetween = (callers: readonly string[], target: Target): string =>
  `${capital(chooseCallNouns(target)[1])} from ${formatNames(callers)} to ${target.name}`;

/** Formats a failure for people, such as `TypeError: x is not a function (status 500)`. */
export function formatFailure(failures: Failures): string {
  const error = formatError(failures);
  return failures.handled === undefined ? error : `${error}, ${plain(formatHandled(failures.handled))}`;
}

function formatError({ code, error, at: location }: Failures): string {
  const meaning = MEANINGS.get(code) ?? (/^\d{3}$/.test(code) ? `status ${code}` : code);
  if (error === undefined) return plain(meaning);
  const message = error.replace(/^Error: /, '');
  if (location !== undefined) return plain(`${message}, at ${location}`);
  const mentionsCode = error.toLowerCase().includes(code.toLowerCase());
  return plain(mentionsCode ? message : `${message} (${meaning})`);
}

const countOperations = (calls: readonly Calls[], field: 'waiting' | 'overtaken'): number =>
  sumBy(calls, ({ troubled = [] }) => sumBy(troubled, (operation) => operation[field]));

/**
 * Builds a one-line headline for a failing target. The headline contains names and fixed phrases,
 * but never error messages.
 */
export function formatTargetHeadline(target: Target): string {
  const { name, failing } = target;
  const { isPartial, isWaiting, isSlow } = computeTargetState(target);
  const [, plural] = chooseCallNouns(target);
  if (isPartial) {
    const subject = formatCallsBetween(listCallingServices(failing), target);
    if (isSlow) return `${subject} are slow`;
    return isWaiting ? `${subject} are blocked` : `${subject} are failing`;
  }
  if (isSlow) return `${name} is responding slowly`;
  const error = findErrorToShow(failing);
  const stepPhrase = findStepPhrase(failing, error);
  if (stepPhrase !== undefined) return `${name} ${stepPhrase}`;
  if (isWaiting) {
    const areMostOvertaken = 2 * countOperations(failing, 'overtaken') > countOperations(failing, 'waiting');
    return areMostOvertaken ? `${name} is not responding to some ${plural}` : `${name} is not responding`;
  }
  const errorPhrase = error && findErrorPhrase(error);
  return errorPhrase === undefined ? `${capital(plural)} to ${name} are failing` : `${name} ${errorPhrase}`;
}

function findStepPhrase(failing: readonly Calls[], error: Failures | undefined): string | undefined {
  const step = findFailingStep(failing);
  if (step === 'proxy') return 'is unreachable through the proxy';
  const hasWaited = error === undefined || classifyFailure(error) === 'timeout';
  if (hasWaited) return PHRASES_BY_STEP.get(step);
  return step === 'tls' && findKnownError(error) === undefined ? 'fails the TLS handshake' : undefined;
}

function findErrorPhrase(error: Failures): string | undefined {
  const text = `${error.code} `;
  return (
    findKnownError(error)?.state ??
    PHRASES_BY_CODE.find(([pattern]) => pattern.test(text))?.[1] ??
    PHRASES_BY_CLASS.get(classifyFailure(error))
  );
}

/** Builds a few sentences that say which callers of a failing target are affected, how badly, and by which error. */
export function formatTargetSummary(target: Target): string {
  // Some members report single calls, and others only connections. Failing connections are counted only if no member
  // reports failing calls, so that calls and connections are never added up.
  const failingCalls = target.failing.filter((call) => !isConnections(call));
  const hasCalls = failingCalls.length > 0;
  const counted = hasCalls ? failingCalls : target.failing;
  const uncounted = hasCalls ? target.failing.filter(isConnections) : [];
  const nouns = chooseCallNouns(hasCalls ? target : { scheme: 'tcp' }, counted);
  const error = findErrorToShow(counted);
  const succeeding = listSucceedingServices(target);
  return [
    describeGradualLoss(counted, nouns) ??
      `${describeCounts(counted, nouns)} ${describeCallers(target, counted, uncounted)}.`,
    ...describePool(counted, nouns, error),
    error && asSentence(`error: ${formatFailure(error)}`),
    succeeding.length > 0 && `${capital(nouns[1])} from ${formatNames(succeeding)} succeed.`,
    !counted.some(({ isGradual }) => isGradual) && describeLastAttempt(counted),
  ]
    .filter(Boolean)
    .join(' ');
}

/** The last seconds hold few such calls or none, so the figures are those since the onset. */
function describeGradualLoss(failing: readonly Calls[], nouns: Nouns): string | undefined {
  const losses = [...new Set(failing.flatMap(({ isGradual, sinceOnset }) => (isGradual && sinceOnset) || []))];
  if (losses.length === 0 || !failing.every(({ isGradual }) => isGradual)) return undefined;
  const [failed, count] = [sumBy(losses, (loss) => loss.failed), sumBy(losses, (loss) => loss.count)];
  const time = formatSeconds(Math.max(...losses.map(({ sinceMs }) => sinceMs)));
  return `${formatNumber(failed)} of ${formatCount(count, ...nouns)} failed in ${formatNames(listCallingServices(failing), 5)} within ${time}.`;
}

function describeCounts(failing: readonly Calls[], nouns: Nouns): string {
  const failed = sumBy(failing, ({ failures }) => countFailuresOrStreak(failures));
  const overdue = sumBy(failing, (call) => call.overdue);
  const slow = sumBy(failing, (call) => call.slow);
  const clauses: string[] = [];
  const addClause = (count: number, outcome: string): void => {
    const topics = clauses.length === 0 ? describeTopics(failing) : '';
    clauses.push(`${formatCount(count, ...nouns)}${topics} ${outcome}`);
  };
  if (failed > 0) addClause(failed, 'failed');
  if (overdue > 0) addClause(overdue, 'waited over 5 s');
  else if (slow > 0) addClause(slow, 'waited over five times as long as usual');
  return clauses.join(' and ');
}

function describeTopics(failing: readonly Calls[]): string {
  const names = [
    ...new Set(failing.flatMap(({ failures, destination }) => failures?.topic ?? destination?.name ?? [])),
  ];
  if (names.length === 0) return '';
  const noun = failing.some(({ destination }) => destination?.isTopic === false) ? 'pattern' : 'topic';
  return ` to the ${noun}${names.length === 1 ? '' : 's'} ${formatNames(names.map(plain))}`;
}

function describeCallers(target: Target, counted: readonly Calls[], uncounted: readonly Calls[]): string {
  const services = formatNames(listCallingServices(counted), 5);
  const others =
    uncounted.length === 0 ? '' : `, and the connections of ${formatNames(listCallingServices(uncounted))} fail too`;
  const failingMembers = formatNumber(countCallingMembers(target.failing));
  const callerCount = countCallingMembers(target.calls);
  const part = callerCount === 1 ? '' : ` (${failingMembers} of ${formatCount(callerCount, 'calling member')})`;
  return `in ${services}${others}${part}`;
}

function describePool(failing: readonly Calls[], nouns: Nouns, error: Failures | undefined): string[] {
  const queued = sumBy(failing, (call) => call.queued);
  if (queued === 0) return [];
  const exhausted = `The pool is exhausted: ${formatCount(queued, ...nouns)} ${queued === 1 ? 'waits' : 'wait'} for a connection.`;
  const areAllAnswered =
    error === undefined && failing.every(isAnswered) && countOperations(failing, 'overtaken') === 0;
  if (!areAllAnswered) return [exhausted];
  const meanMs = sumBy(failing, ({ ms }) => ms) / failing.length;
  return [exhausted, `Once connected, each takes ${formatShort(meanMs)}.`];
}

function describeLastAttempt(failing: readonly Calls[]): string | undefined {
  const idleMs = failing.reduce((leastMs, { failures }) => Math.min(leastMs, failures?.lastMs ?? 0), Infinity);
  const isIdle = idleMs >= IDLE_MS && !failing.some(({ overdue }) => overdue);
  return isIdle ? `The last attempt was ${formatSeconds(idleMs)} ago, so it may work by now.` : undefined;
}
