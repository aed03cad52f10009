/**
 * Extracts fields from sentences. The stored state, checks and crashes provide some facts only as text, and this
 * file is the only place in the diagnosis that reads such text. Give a new fact a field in the contracts instead
 * of a parser here.
 */
import type { Failures, Problem } from '@muster/contracts';
import { causeOf, failedCheckIn, isOfFailedRequests, lastWordsIn } from '@muster/explain';
import { addressIn, type Crashes } from '@muster/reports';
import type { Watched } from './facts.js';

/** Returns the way in which a member was lost, such as `ended`, `frozen`, `silent`, or `ordered` by an operator. */
export const readLossKind = ({ reason }: Watched): ReturnType<typeof causeOf>['kind'] => causeOf(reason).kind;

/** True if the member runs again after a failure, and has not been admitted to the cluster yet. */
export const isBack = ({ status, reason }: Watched): boolean =>
  status === 'JOINING' && /^(back after DOWN|restarted without a word|beats again after)/.test(reason);

/** True if a member that is back has a new process. False if the old process was wrongly declared dead. */
export const wasRestarted = ({ reason }: Watched): boolean => !reason.startsWith('beats again');

/** Returns the member's last words, which are the error with which its process ended, or else an empty string. */
export const readLastWords = ({ reason }: Watched): string => lastWordsIn(reason);

/** Returns the name of the health check that the member fails. Returns undefined for a member that is down. */
export const readFailedCheck = ({ failing, status }: Watched): string | undefined =>
  failing?.cause === 'check' && status !== 'DOWN' ? failedCheckIn(failing.detail) : undefined;

/** True if failed requests are the reason for the member's low health score. */
export const isScoredForFailures = ({ reason }: Watched): boolean => isOfFailedRequests(reason);

/** Each row pairs the URLs of a product with the words that error messages use for that product. */
const PRODUCTS: readonly (readonly [url: RegExp, words: RegExp])[] = [
  [/^postgres:|:5432$/, /\bpg\b|postgres|typeorm|prisma|\bdb\b|database|terminating connection/i],
  [/:(?:3306|1433)$/, /sql|maria|tedious|typeorm|prisma|\bdb\b|database/i],
  [/:27017$/, /mongo|\bdb\b|database/i],
  [/^redis:|:6379$/, /redis|cache/i],
  [/^kafka:/, /kafka|broker/i],
  [/:5672$/, /amqp|rabbit|broker/i],
];
const ADDRESS = /(?:[a-z\d][\w.-]{0,252}|::1):\d{2,5}\b/gi;
/** Matches a source position such as `main.js:41` or `app.py:41`, which would otherwise pass for a host and a port. */
const SOURCE_LINE = /\.(?:[cm]?[jt]sx?|py|go|java|kt|scala|rb|php|cs):|^\d+:/;
const STARTS_WITH_IPV4 = /^[\d.]+:/;

const CONNECTION_LOST =
  /\bE(?:CONN[A-Z]+|PIPE|NOTFOUND|AI_AGAIN|TIMEDOUT|(?:HOST|NET)UNREACH)\b|fetch failed|socket hang up|terminating connection|connection (?:is |was )?(?:terminated|closed|lost|refused|error|timeout)|database system is|MaxRetriesPerRequest/i;

/** The name of the error, before the colon, is ignored. */
function containsFailureMessage(text: string, { error = '' }: Partial<Failures> = {}): boolean {
  const separatorIndex = error.indexOf(': ');
  return separatorIndex >= 0 && text.includes(error.slice(separatorIndex + 2));
}

const extractPort = (place: string): string => place.slice(place.lastIndexOf(':'));

/**
 * A mention describes which server an error text refers to. The text comes from a crash, a check or a stuck consumer.
 */
export interface Mention {
  /** The first `HOST:PORT` in the error text. */
  readonly place: string | undefined;
  /** Two error texts have the same fingerprint if they name the same address, or differ only in their numbers. */
  readonly fingerprint: string;
  readonly isOfConnection: boolean;
  /** Returns the URL that the error text refers to, or undefined if no single URL of the list fits. */
  readonly findUrlAmong: (urls: readonly string[]) => string | undefined;
  /** True if the error text contains the error of the given failures. */
  readonly isQuoting: (failures: Failures | undefined) => boolean;
}

export function parseMention(text = ''): Mention {
  const places = (text.match(ADDRESS) ?? [])
    .filter((match) => !SOURCE_LINE.test(match))
    .flatMap((match) => addressIn(`tcp://${match.replace('::1', 'localhost')}`)?.place ?? []);
  // An IP address in the text fits every URL with the same port, because errors quote the resolved
  // address, not the name.
  const fitsByPort = (url: string): boolean =>
    places.some((place) => STARTS_WITH_IPV4.test(place) && extractPort(place) === extractPort(url));
  const fitsByProduct = (url: string): boolean =>
    PRODUCTS.some(([productUrl, productWords]) => productUrl.test(url) && productWords.test(text));
  return {
    place: places[0],
    fingerprint: places[0] ?? text.replace(/\d+/g, ''),
    isOfConnection: CONNECTION_LOST.test(text),
    findUrlAmong(urls) {
      const fitting = new Set(urls.filter(places.length > 0 ? fitsByPort : fitsByProduct));
      const exact = urls.find((url) => places.includes(addressIn(url)?.place ?? ''));
      return exact ?? (fitting.size === 1 ? [...fitting][0] : undefined);
    },
    isQuoting: (failures) => containsFailureMessage(text, failures),
  };
}

/** Returns an id that is equal for members whose health checks fail with the same text. */
export const identifyCheckError = ({ failing }: Watched): string | undefined => failing?.detail;
export const parseCheckError = ({ failing }: Watched): Mention => parseMention(failing?.detail);
export const parseLastWords = ({ lastWords }: Pick<Crashes, 'lastWords'>): Mention => parseMention(lastWords);

/**
 * True if the name of the problem's cause ends with the given `HOST:PORT`, as `Kafka at broker:9092` does. The name
 * is read because a stored problem has no other field that says which of several brokers is meant. The name is built
 * in the `verdict` stage.
 */
export const isCauseNamedAfter = ({ cause }: Pick<Problem, 'cause'>, place: string): boolean =>
  cause?.name.endsWith(place) === true;

/** Returns the class at the start of an error message, such as `TypeError` or `java.io.IOException`, or else ''. */
export const readErrorClass = ({ error = '' }: Pick<Failures, 'error'>): string =>
  /^\*?[\w$]+(?:\.[\w$]+)*(?=:|$)/.exec(error)?.[0] ?? '';

/** A wrapper reports the requests that reach its program's port, and end no span, as failures of this route. */
export const UNFINISHED_REQUESTS = 'work without a span';

export const isUnseenHang = ({ route, failures }: { readonly route: string; readonly failures: Failures }): boolean =>
  route === UNFINISHED_REQUESTS && failures.code === 'hung';
