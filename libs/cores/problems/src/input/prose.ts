/**
 * Reads the texts of foreign errors, as crashes, checks and consumers quote them. This file is the only place in the
 * diagnosis that applies patterns to a text. Muster's own sentences are never read: their facts are fields.
 */
import type { ConsumerGroup, Exit, Failures, Problem } from '@muster/contracts';
import { errorOfVerdict } from '@muster/explain';
import { addressIn } from '@muster/reports';
import type { Watched } from './facts.js';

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

/** Returns the name and the error of the check that the member fails. The name often tells the product. */
function quoteCheck({ failing }: Watched): string | undefined {
  const facts = failing?.detailFacts;
  return facts?.kind === 'check' ? `${facts.name}: ${facts.detail}` : undefined;
}

/** Returns the parts of last words that the process or its libraries wrote, and the names of what it called. */
function quoteExit(exit: Exit | undefined): string {
  if (exit === undefined) return '';
  const parts = [
    'error' in exit && exit.error,
    'topic' in exit && exit.topic !== undefined && `kafka ${exit.topic}`,
    'frames' in exit && exit.frames,
    ...(exit.kind === 'exit'
      ? [exit.failedCall?.target, exit.failedCall?.error, exit.handled?.error, exit.handled?.at]
      : []),
    'blockedAt' in exit && exit.blockedAt,
    'stderr' in exit && exit.stderr,
    'text' in exit && exit.text,
  ];
  return parts.filter(Boolean).join(', ');
}

/** Returns an id that is equal for members whose health checks fail with the same text. */
export const identifyCheckError = quoteCheck;
export const parseCheckError = (member: Watched): Mention => parseMention(quoteCheck(member));
export const parseLastWords = (lastWords: Exit | undefined): Mention => parseMention(quoteExit(lastWords));
/** A consumer without a verdict is judged by the application's own check, so its reason is a foreign text. */
export const parseConsumerError = ({ reason, reasonFacts }: NonNullable<ConsumerGroup['reasons']>[number]): Mention =>
  parseMention(reasonFacts === undefined ? reason : errorOfVerdict(reasonFacts));
/** True if the error with which a process ended says that a server refused its connection. */
export const isConnectionRefused = (lastWords: Exit): boolean => quoteExit(lastWords).includes('ECONNREFUSED');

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
