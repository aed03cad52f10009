/** Describes what is wrong with the calls to a target. */
import type { FailureClass, Failures } from '@muster/contracts';
import { asSentence, plain, formatCount, formatNames, formatNumber, formatSeconds, formatShort } from '@muster/explain';
import { DESTINATION } from '../addresses.js';
import { failureCountOf, sumOf } from '../failing.js';
import { classOf, codesOf } from '../legacy.js';
import { systemOf } from '../systems.js';
import {
  errorOf,
  isAnswered,
  isConnections,
  memberCountOf,
  servicesOf,
  stateOf,
  stepOf,
  wellServicesOf,
  worstOf,
} from '../target-state.js';
import type { Calls, Target } from '../targets.js';
import { knownErrorOf } from './known-errors.js';
import { formatHandled } from './handled.js';

const SYMPTOMS: readonly (readonly [RegExp, string])[] = [
  [/ECONNREFUSED/, 'refuses connections'],
  [/ENOTFOUND|EAI_AGAIN/, 'is not found in DNS'],
  [/E(?:HOST|NET)UNREACH/, 'cannot be reached'],
  [/ECONNRESET|EPIPE|UND_ERR_SOCKET/, 'drops connections'],
  [/^\S*(?:timeout|ETIMEDOUT|DEADLINE_EXCEEDED|57014)/i, 'does not answer in time'],
  [/^\S*(?:CERT|ERR_TLS|ERR_SSL)/, 'fails the TLS handshake'],
  [/^40[13] /, 'refuses the credentials'],
  [/^throttled /, 'throttles its callers'],
  [/^429 /, 'refuses calls beyond its rate limit'],
  [/^nacked /, 'rejects messages'],
  [/^blocked /, 'blocks its publishers'],
  [/^5\d\d /, 'answers with errors'],
];
/** Where the code says no more. */
const BY_CLASS = new Map<FailureClass, string>([
  ['connect', 'cannot be reached'],
  ['timeout', 'does not answer in time'],
  ['auth', 'refuses the login'],
  ['overload', 'is at its limit of connections'],
]);
/** Where calls wait or time out before they are sent. */
const BY_STEP = new Map([
  ['lookup', 'cannot be looked up in DNS'],
  ['connect', 'does not accept connections in time'],
  ['tls', 'does not finish the TLS handshake'],
]);
const IDLE_MS = 30_000;
const NOUNS = new Map<string, readonly [string, string]>([
  [DESTINATION, ['message', 'messages']],
  ['tcp', ['connection', 'connections']],
]);
const MEANINGS = new Map([
  ['hung', 'the handler does not answer'],
  ['abandoned', 'the caller gave up waiting for the answer'],
  ['unsubscribed', 'its consumer has lost the subscription, and has not renewed it'],
  ['rejected', 'the handler has rejected the message'],
  ['nacked', 'a queue may be at its maximum length'],
  ['blocked', 'it takes no messages for lack of memory or disk space'],
  ['streamed', 'after the status 200'],
  ['silent', 'work has timed out while this server sent nothing'],
  ['throttled', 'the server says that its rate limit is exceeded'],
  ['broken', 'the answer broke off'],
  ['timeout', 'no answer before the caller gave up'],
]);

export const nounsOf = ({ scheme }: Pick<Target, 'scheme'>, calls: readonly Calls[] = []): readonly [string, string] =>
  worstOf(calls)?.code === 'silent'
    ? ['call', 'calls']
    : (systemOf(scheme)?.nouns ?? NOUNS.get(scheme) ?? ['call', 'calls']);

/** A route as a part of a sentence. */
export const formatWork = (route: string): string => route.replace(/^(?=handler of |job )/, 'the ');

/** `TypeError: x is not a function (status 500)`. */
export const formatFailure = (failures: Failures): string =>
  formatOwn(failures) + (failures.handled === undefined ? '' : `, ${plain(formatHandled(failures.handled))}`);

function formatOwn({ code, error, at }: Failures): string {
  const meaning = MEANINGS.get(code) ?? (/^\d{3}$/.test(code) ? `status ${code}` : code);
  if (error === undefined) return plain(meaning);
  const text = error.replace(/^Error: /, '');
  if (at !== undefined) return plain(`${text}, at ${at}`);
  return plain(error.toLowerCase().includes(code.toLowerCase()) ? text : `${text} (${meaning})`);
}

const troubledCount = (calls: readonly Calls[], field: 'waiting' | 'overtaken'): number =>
  sumOf(calls, ({ troubled = [] }) => sumOf(troubled, (one) => one[field]));

/** Contains only names, never the text of an error. */
export function headlineOf(target: Target): string {
  const { name, failing } = target;
  const { isPartial, isWaiting, isSlow } = stateOf(target);
  const worst = errorOf(failing);
  const [, many] = nounsOf(target);
  const known =
    worst &&
    (knownErrorOf(worst)?.state ??
      SYMPTOMS.find(([pattern]) => pattern.test(codesOf(worst)))?.[1] ??
      BY_CLASS.get(classOf(worst)));
  const step = stepOf(failing);
  const hasWaited = worst === undefined || classOf(worst) === 'timeout';
  const early = step === 'proxy' ? 'cannot be reached through the proxy' : hasWaited && BY_STEP.get(step);
  if (early && !isPartial && !isSlow) return `${name} ${early}`;
  const isOvertaken = 2 * troubledCount(failing, 'overtaken') > troubledCount(failing, 'waiting');
  const unanswered = isOvertaken ? `does not answer some ${many}` : 'does not answer';
  return isPartial
    ? `The ${many} of ${formatNames(servicesOf(failing))} to ${name} ${isSlow ? 'are slow' : isWaiting ? 'hang' : 'fail'}`
    : `${name} ${isSlow ? 'answers slowly' : isWaiting ? unanswered : (known ?? `fails its ${many}`)}`;
}

/** Who suffers, how much, and with which error. */
export function summaryOf(target: Target): string {
  const { calls } = target;
  const counted = target.failing.filter((one) => !isConnections(one));
  const failing = counted.length > 0 ? counted : target.failing;
  const others = servicesOf(counted.length > 0 ? target.failing.filter(isConnections) : []);
  const nouns = nounsOf(counted.length > 0 ? target : { scheme: 'tcp' }, failing);
  const failed = sumOf(failing, ({ failures }) => failureCountOf(failures));
  const [overdue, queued] = [sumOf(failing, (one) => one.overdue), sumOf(failing, (one) => one.queued)];
  const slow = sumOf(failing, (one) => one.slow);
  const idleMs = failing.reduce((least, { failures }) => Math.min(least, failures?.lastMs ?? 0), Infinity);
  const topics = [...new Set(failing.flatMap(({ failures }) => failures?.topic ?? []))].map(plain);
  const to = topics.length === 0 ? '' : ` to the ${topics.length === 1 ? 'topic' : 'topics'} ${formatNames(topics)}`;
  const figures = [
    failed > 0 && `${formatCount(failed, ...nouns)}${to} ${failed === 1 ? 'has' : 'have'} failed`,
    overdue > 0 &&
      `${formatCount(overdue, ...nouns)}${failed > 0 ? '' : to} ${overdue === 1 ? 'has' : 'have'} waited for over 5 s`,
    overdue === 0 &&
      slow > 0 &&
      `${formatCount(slow, ...nouns)}${failed > 0 ? '' : to} ${slow === 1 ? 'has' : 'have'} waited over five times as long as usual`,
  ];
  const worst = errorOf(failing);
  const well = wellServicesOf(target);
  const too = others.length === 0 ? '' : `, and the connections of ${formatNames(others)} fail too`;
  return [
    `${figures.filter(Boolean).join(' and ')}, in ${formatNames(servicesOf(failing), 5)}${too} (${formatNumber(memberCountOf(target.failing))} of ${formatCount(memberCountOf(calls), 'calling member')}).`,
    queued > 0 &&
      `The pool is exhausted: ${formatCount(queued, ...nouns)} ${queued === 1 ? 'waits' : 'wait'} for a connection.`,
    queued > 0 &&
      !worst &&
      failing.every(isAnswered) &&
      troubledCount(failing, 'overtaken') === 0 &&
      `With one, each takes ${formatShort(sumOf(failing, ({ ms }) => ms) / failing.length)}.`,
    worst && asSentence(`the error: ${formatFailure(worst)}`),
    well.length > 0 && `The ${nouns[1]} of ${formatNames(well)} succeed.`,
    overdue === 0 && idleMs >= IDLE_MS && `The last attempt was ${formatSeconds(idleMs)} ago, so it may work by now.`,
  ]
    .filter(Boolean)
    .join(' ');
}
