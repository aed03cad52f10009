/** Describes what is wrong with the calls to a target. */
import type { FailureClass, Failures } from '@muster/contracts';
import { asSentence, plain, formatCount, formatNames, formatNumber, formatSeconds, formatShort } from '@muster/explain';
import { DESTINATION } from './destinations.js';
import { commonest, failureCountOf, sumOf } from './failing.js';
import { classOf, codesOf } from './legacy.js';
import { MINOR_SHARE, ORDINARY_SHARE } from './policy.js';
import { systemOf } from './systems.js';
import type { Calls, Target } from './targets.js';

const SYMPTOMS: readonly (readonly [RegExp, string])[] = [
  [/ECONNREFUSED/, 'refuses connections'],
  [/ENOTFOUND|EAI_AGAIN/, 'is not found in DNS'],
  [/E(?:HOST|NET)UNREACH/, 'cannot be reached'],
  [/ECONNRESET|EPIPE|UND_ERR_SOCKET/, 'drops connections'],
  [/^\S*(?:timeout|ETIMEDOUT|DEADLINE_EXCEEDED|57014)/i, 'does not answer in time'],
  [/^\S*(?:CERT|ERR_TLS|ERR_SSL)/, 'fails the TLS handshake'],
  [/^40[13] /, 'refuses the credentials'],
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
  ['broken', 'the answer broke off'],
  ['timeout', 'no answer before the caller gave up'],
]);

export const memberCountOf = (calls: readonly Calls[]): number => new Set(calls.map(({ from }) => from)).size;
export const servicesOf = (calls: readonly Calls[]): string[] =>
  [...new Set(calls.map(({ from }) => from.service))].sort();
export const nounsOf = ({ scheme }: Pick<Target, 'scheme'>, calls: readonly Calls[] = []): readonly [string, string] =>
  worstOf(calls)?.code === 'silent'
    ? ['call', 'calls']
    : (systemOf(scheme)?.nouns ?? NOUNS.get(scheme) ?? ['call', 'calls']);

/** The failure that most members report, so that one member's figures cannot replace it. */
export function worstOf(calls: readonly Pick<Calls, 'failures'>[]): Failures | undefined {
  if (calls.length <= 1) return calls[0]?.failures;
  const all = calls.map(({ failures }) => failures).filter((one) => one !== undefined);
  return commonest(
    all.sort((a, b) => failureCountOf(b) - failureCountOf(a)),
    ({ code }) => code,
  )[0];
}

/** A route as a part of a sentence. */
export const formatWork = (route: string): string => route.replace(/^(?=handler of |job )/, 'the ');

/** `TypeError: x is not a function (status 500)`. */
export function formatFailure({ code, error, at }: Failures): string {
  const meaning = MEANINGS.get(code) ?? (/^\d{3}$/.test(code) ? `status ${code}` : code);
  if (error === undefined) return plain(meaning);
  const text = error.replace(/^Error: /, '');
  if (at !== undefined) return plain(`${text}, at ${at}`);
  return plain(error.toLowerCase().includes(code.toLowerCase()) ? text : `${text} (${meaning})`);
}

/** The services whose calls all succeed now. The report of a Kafka client may only mean that it is connected. */
function wellServicesOf({ calls, failing }: Target): string[] {
  const troubled = servicesOf([
    ...failing,
    ...calls.filter(
      ({ n, overdue, slow, failures }) =>
        overdue || slow || failures?.streak || (failures?.failed ?? 0) > ORDINARY_SHARE * n,
    ),
  ]);
  return servicesOf(calls.filter((one) => one.n > 0 && !one.old && !one.to.startsWith('kafka:'))).filter(
    (service) => !troubled.includes(service),
  );
}

export interface Symptom {
  /** Contains only names, never the text of an error. */
  readonly title: string;
  /** Other services, or most members, get their answers, so the target as a whole is not to blame. */
  readonly isPartial: boolean;
  readonly isWaiting: boolean;
}

/** The error to show. Undefined if most calls only wait: the few that fail are then ordinary errors. */
const errorOf = (failing: readonly Calls[]): Failures | undefined =>
  worstOf(
    failing.filter(
      ({ failures, slow = 0 }) => failures?.failed === 0 || failureCountOf(failures) >= ORDINARY_SHARE * slow,
    ),
  );

/** The other services fail much less often, and are not merely below the threshold. */
function isRestWell({ calls, failing }: Target): boolean {
  const services = servicesOf(failing);
  const shareOf = (some: readonly Calls[]): number =>
    sumOf(some, ({ failures, overdue = 0, slow = overdue }) => slow + failureCountOf(failures)) /
    Math.max(
      1,
      sumOf(some, ({ n }) => n),
    );
  return (
    shareOf(calls.filter(({ from }) => !services.includes(from.service))) < MINOR_SHARE * Math.min(1, shareOf(failing))
  );
}

/** Calls still end, and no more are overdue than wait at the pool. */
const isAnswered = ({ n, old, overdue = 0, queued = 0 }: Calls): boolean => n > 0 && overdue <= (old ? 0 : queued);

export function symptomOf(target: Target): Symptom {
  const { name, failing, calls } = target;
  const worst = errorOf(failing);
  const isWaiting = worst === undefined || worst.code === 'pool-timeout';
  const isSlow = worst === undefined && failing.every(isAnswered);
  const well = calls.filter(({ n, old, overdue, slow, failures }) => n > 0 && !old && !overdue && !slow && !failures);
  const isShared = servicesOf(failing).length > 1;
  const isPartial =
    (!isShared && wellServicesOf(target).length > 0 && isRestWell(target)) || well.length > calls.length / 2;
  const [, many] = nounsOf(target);
  const known =
    worst && (SYMPTOMS.find(([pattern]) => pattern.test(codesOf(worst)))?.[1] ?? BY_CLASS.get(classOf(worst)));
  const title = isPartial
    ? `The ${many} of ${formatNames(servicesOf(failing))} to ${name} ${isSlow ? 'are slow' : isWaiting ? 'hang' : 'fail'}`
    : `${name} ${isSlow ? 'answers slowly' : isWaiting ? 'does not answer' : (known ?? `fails its ${many}`)}`;
  return { title, isPartial, isWaiting };
}

/** A caller with an unknown driver, or one that only consumes from Kafka. */
export const isConnections = ({ to, overdue, slow, failures }: Calls): boolean =>
  to.startsWith('tcp:') ||
  (to.startsWith('kafka:') && (overdue ?? slow) === undefined && failures?.topic === undefined);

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
      `With one, each takes ${formatShort(sumOf(failing, ({ ms }) => ms) / failing.length)}.`,
    worst && asSentence(`the error: ${formatFailure(worst)}`),
    well.length > 0 && `The ${nouns[1]} of ${formatNames(well)} succeed.`,
    overdue === 0 && idleMs >= IDLE_MS && `The last attempt was ${formatSeconds(idleMs)} ago, so it may work by now.`,
  ]
    .filter(Boolean)
    .join(' ');
}
