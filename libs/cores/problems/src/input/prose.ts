/**
 * Turns sentences into fields. The agreed state and released agents have some facts only as prose, and no later stage
 * reads any. It is frozen: a new fact gets a field in the contracts.
 */
import type { ConsumerGroup, Failures } from '@muster/contracts';
import { causeOf, failedCheckIn, isOfFailedRequests, lastWordsIn, reasonsOf, stuckHandlerIn } from '@muster/explain';
import { addressIn, type Crashes, isConnectionLost, quotes } from '@muster/reports';
import type { Watched } from './facts.js';

/** How a member was lost: `ended`, `frozen`, `silent`, `ordered` by an operator, and so on. */
export const lossOf = ({ reason }: Watched): ReturnType<typeof causeOf>['kind'] => causeOf(reason).kind;

/** The member runs again after a failure, and has not been admitted yet. */
export const isBack = ({ status, reason }: Watched): boolean =>
  status === 'JOINING' && /^(back after DOWN|restarted without a word|beats again after)/.test(reason);

/** For a member that is back. False if it was only taken for dead. */
export const wasRestarted = ({ reason }: Watched): boolean => !reason.startsWith('beats again');

/** Empty if it has none. */
export const lastWordsOf = ({ reason }: Watched): string => lastWordsIn(reason);

export const checkOf = ({ failing, status }: Watched): string | undefined =>
  failing?.cause === 'check' && status !== 'DOWN' ? failedCheckIn(failing.detail) : undefined;

/** Its health score is low because of requests that have failed. */
export const isScoredForFailures = ({ reason }: Watched): boolean => isOfFailedRequests(reason);

/** The product names by which drivers and people refer to the server behind a URL. */
const PRODUCTS: readonly (readonly [url: RegExp, text: RegExp])[] = [
  [/^postgres:|:5432$/, /\bpg\b|postgres|typeorm|prisma|\bdb\b|database|terminating connection/i],
  [/:(?:3306|1433)$/, /sql|maria|tedious|typeorm|prisma|\bdb\b|database/i],
  [/:27017$/, /mongo|\bdb\b|database/i],
  [/^redis:|:6379$/, /redis|cache/i],
  [/^kafka:/, /kafka|broker/i],
  [/:5672$/, /amqp|rabbit|broker/i],
];
const ADDRESS = /(?:[a-z\d][\w.-]{0,252}|::1):\d{2,5}\b/gi;
const SOURCE_LINE = /\.[cm]?[jt]sx?:|^\d+:/;

const portOf = (place: string): string => place.slice(place.lastIndexOf(':'));

/** What last words, the error of a check or the verdict on a consumer refer to. */
export interface Mention {
  /** The first `HOST:PORT` in it. */
  readonly place: string | undefined;
  /** Equal for errors that have one address, or differ only in their numbers. */
  readonly fingerprint: string;
  readonly isOfConnection: boolean;
  /** The one of these URLs that it refers to. */
  readonly among: (urls: readonly string[]) => string | undefined;
  /** Whether it contains the error with which these calls fail. */
  readonly repeats: (failures: Failures | undefined) => boolean;
}

export function mentionIn(text = ''): Mention {
  const places = (text.match(ADDRESS) ?? [])
    .filter((one) => !SOURCE_LINE.test(one))
    .flatMap((one) => addressIn(`tcp://${one.replace('::1', 'localhost')}`)?.place ?? []);
  // Errors quote the resolved address, so sometimes only the port matches.
  const fits = (url: string): boolean =>
    places.length > 0
      ? places.some((place) => /^[\d.]+:/.test(place) && portOf(place) === portOf(url))
      : PRODUCTS.some(([isOf, isNamed]) => isOf.test(url) && isNamed.test(text));
  return {
    place: places[0],
    fingerprint: places[0] ?? text.replace(/\d+/g, ''),
    isOfConnection: isConnectionLost(text),
    among(urls) {
      const fitting = new Set(urls.filter(fits));
      const exact = urls.find((url) => places.includes(addressIn(url)?.place ?? ''));
      return exact ?? (fitting.size === 1 ? [...fitting][0] : undefined);
    },
    repeats: (failures) => quotes(text, failures),
  };
}

/** Equal for members whose checks fail in the same words. */
export const checkErrorIdOf = ({ failing }: Watched): string | undefined => failing?.detail;
export const mentionOfCheck = ({ failing }: Watched): Mention => mentionIn(failing?.detail);
export const mentionOfCrash = ({ lastWords }: Pick<Crashes, 'lastWords'>): Mention => mentionIn(lastWords);

/** Whether the verdict on a stuck consumer says that its handler does not return. */
export const isHandlerHeld = ({ reason }: { readonly reason: string }): boolean => stuckHandlerIn(reason) !== undefined;
/** Whether the group's handler takes so long that Kafka takes its partitions away. */
export const isHandlerTooSlow = (group: ConsumerGroup): boolean =>
  stuckHandlerIn(reasonsOf(group)[0] ?? '') === 'outlasts';
export const mentionOfConsumer = ({ reason }: { readonly reason: string }): Mention => mentionIn(reason);

/** Released agents send the class of an error only before its message, as in `TypeError: …`. Empty if there is none. */
export const readErrorClass = ({ error = '' }: Pick<Failures, 'error'>): string =>
  /^[\w$]+(?=:|$)/.exec(error)?.[0] ?? '';

/** The error of an agent up to 1.1, which sends no class. */
export const unclassifiedErrorOf = (failures: Failures): string | undefined =>
  failures.class === undefined ? failures.error : undefined;

/** Whether such an agent's route has failed with the error of these calls. */
export const repeatsError = (ofRoute: Failures, ofCalls: Failures | undefined): boolean =>
  quotes(unclassifiedErrorOf(ofRoute), ofCalls);
