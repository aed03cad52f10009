/** What is wrong with the calls to a target, in words. */
import type { Failures } from '@muster/contracts';
import { asSentence, plain, spellCount, spellNames, spellNumber } from '@muster/explain';
import { sumOf } from './failing.js';
import type { Calls, Target } from './targets.js';

const SYMPTOMS: readonly (readonly [RegExp, string])[] = [
  [/ECONNREFUSED/, 'refuses connections'],
  [/ENOTFOUND|EAI_AGAIN/, 'is not found in DNS'],
  [/E(?:HOST|NET)UNREACH/, 'cannot be reached'],
  [/ECONNRESET|EPIPE|UND_ERR_SOCKET/, 'drops connections'],
  [/^\S*(?:timeout|ETIMEDOUT|DEADLINE_EXCEEDED|57014)/i, 'does not answer in time'],
  [/^\S*(?:CERT|ERR_TLS|ERR_SSL)/, 'fails the TLS handshake'],
  [/^(?:28\w{3}|NOAUTH|WRONGPASS) /, 'refuses the login'],
  [/^5\d\d /, 'answers with errors'],
];
const NOUNS = new Map<string, readonly [string, string]>([
  ['postgres', ['query', 'queries']],
  ['redis', ['command', 'commands']],
  ['kafka', ['send', 'sends']],
  ['tcp', ['connection', 'connections']],
]);
const MEANINGS = new Map([
  ['hung', 'the handler does not answer'],
  ['abandoned', 'the caller gave up waiting for the answer'],
  ['broken', 'the answer broke off'],
  ['timeout', 'no answer before the caller gave up'],
]);

export const memberCountOf = (calls: readonly Calls[]): number => new Set(calls.map(({ from }) => from)).size;
export const servicesOf = (calls: readonly Calls[]): string[] =>
  [...new Set(calls.map(({ from }) => from.service))].sort();
const countOf = (failures: Failures | undefined): number => Math.max(failures?.failed ?? 0, failures?.streak ?? 0);
const nounsOf = ({ scheme }: Pick<Target, 'scheme'>): readonly [string, string] =>
  NOUNS.get(scheme) ?? ['call', 'calls'];

export const worstOf = (calls: readonly Calls[]): Failures | undefined =>
  calls.flatMap(({ failures }) => failures ?? []).sort((a, b) => countOf(b) - countOf(a))[0];

/** `TypeError: x is not a function (status 500)`. */
export function formatFailure({ code, error }: Failures): string {
  const meaning = MEANINGS.get(code) ?? (/^\d{3}$/.test(code) ? `status ${code}` : code);
  if (error === undefined) return plain(meaning);
  const text = error.replace(/^Error: /, '');
  return plain(error.toLowerCase().includes(code.toLowerCase()) ? text : `${text} (${meaning})`);
}

/** The services whose calls all succeed now. */
function wellServicesOf({ calls, failing }: Target): string[] {
  const troubled = servicesOf([...failing, ...calls.filter(({ overdue, failures }) => overdue || failures?.streak)]);
  return servicesOf(calls.filter(({ n, old }) => n > 0 && !old)).filter((service) => !troubled.includes(service));
}

export interface Symptom {
  /** It holds names, and no text of an error. */
  readonly title: string;
  /** Other services, or most members, get their answers, so the target as a whole is not to blame. */
  readonly isPartial: boolean;
  readonly isWaiting: boolean;
}

export function symptomOf(target: Target): Symptom {
  const { name, failing, calls } = target;
  const worst = worstOf(failing);
  const isWaiting = worst === undefined || worst.code === 'pool-timeout';
  const well = calls.filter(({ n, old, overdue, failures }) => n > 0 && !old && !overdue && !failures);
  const isPartial = wellServicesOf(target).length > 0 || well.length > failing.length;
  const [, many] = nounsOf(target);
  const known = SYMPTOMS.find(([pattern]) => pattern.test(`${worst?.code} ${worst?.error}`))?.[1];
  const title = isPartial
    ? `The ${many} of ${spellNames(servicesOf(failing))} to ${name} ${isWaiting ? 'hang' : 'fail'}`
    : `${name} ${isWaiting ? 'does not answer' : (known ?? `fails its ${many}`)}`;
  return { title, isPartial, isWaiting };
}

/** A caller with an unknown driver, or one that only consumes from Kafka. */
const isConnections = ({ to, overdue, failures }: Calls): boolean =>
  to.startsWith('tcp:') || (to.startsWith('kafka:') && overdue === undefined && failures?.topic === undefined);

/** Who suffers, how much, and with which error. */
export function summaryOf(target: Target): string {
  const { calls } = target;
  const counted = target.failing.filter((one) => !isConnections(one));
  const failing = counted.length > 0 ? counted : target.failing;
  const others = servicesOf(counted.length > 0 ? target.failing.filter(isConnections) : []);
  const nouns = nounsOf(counted.length > 0 ? target : { scheme: 'tcp' });
  const failed = sumOf(failing, ({ failures }) => countOf(failures));
  const [overdue, queued] = [sumOf(failing, (one) => one.overdue), sumOf(failing, (one) => one.queued)];
  const topics = [...new Set(failing.flatMap(({ failures }) => failures?.topic ?? []))].map(plain);
  const to = topics.length === 0 ? '' : ` to the ${topics.length === 1 ? 'topic' : 'topics'} ${spellNames(topics)}`;
  const figures = [
    failed > 0 && `${spellCount(failed, ...nouns)}${to} ${failed === 1 ? 'has' : 'have'} failed`,
    overdue > 0 &&
      `${spellCount(overdue, ...nouns)}${failed > 0 ? '' : to} ${overdue === 1 ? 'has' : 'have'} waited for over 5 s`,
  ];
  const worst = worstOf(failing);
  const well = wellServicesOf(target);
  return [
    `${figures.filter(Boolean).join(' and ')}, in ${spellNames(servicesOf(failing), 5)} (${spellNumber(memberCountOf(failing))} of ${spellCount(memberCountOf(calls), 'calling member')}).`,
    queued > 0 &&
      `The pool is exhausted: ${spellNumber(queued)} of them ${queued === 1 ? 'waits' : 'wait'} for a connection.`,
    worst && asSentence(`the error: ${formatFailure(worst)}`),
    others.length > 0 && `The connections of ${spellNames(others)} fail too.`,
    well.length > 0 && `The ${nouns[1]} of ${spellNames(well)} succeed.`,
  ]
    .filter(Boolean)
    .join(' ');
}
