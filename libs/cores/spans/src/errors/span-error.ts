/** Reads and classifies the error of a span. It is classified before it is redacted, which would remove the reason. */
import type { FailureClass, Span, SpanAttributes } from '@muster/contracts';
import { classOfSqlState, copyText, isAddress } from '@muster/counting';
import { SPAN_LIMITS } from '../limits.js';
import { readText } from '../attributes.js';
import { type Raised, readStack, type Stack } from './stacks.js';
import {
  CANCELLATION,
  DRIVERS,
  lookUp,
  REPLIES,
  SQLSTATES,
  SYSTEM_ERRORS,
  SYSTEM_TYPES,
  TYPES,
  UNREACHED,
  UNREACHED_BY_DRIVER,
} from './tables.js';

/** Describes the innermost cause of an error, because wrappers say less and quote more. */
export interface SpanError {
  /** The name of the class without its package, or `Error`. It is no user's data. */
  readonly name: string;
  /** The first line of the message. It may hold users' data, unless `isMessageSafe`. */
  readonly message: string;
  readonly isMessageSafe: boolean;
  /** Holds the type and the message as they came. Two spans with the same text have recorded the same error. */
  readonly text: string;
  readonly class: FailureClass | undefined;
  /** A SQLSTATE, or a code such as `ECONNREFUSED`. */
  readonly code: string | undefined;
  readonly at: string | undefined;
  readonly statements: readonly string[];
  /** The scheme of the database whose driver has raised the error. */
  readonly driver: string | undefined;
  /** The `HOST:PORT` to which a runtime or driver says that it could not connect. */
  readonly unreached: string | undefined;
  readonly isCancellation: boolean;
  /** The top package of the class, if the class has one, has no known meaning and wraps no other error. */
  readonly package: string | undefined;
  readonly isRaisedByApplication: boolean;
}

type Meaning = Pick<SpanError, 'class' | 'code'> & { readonly words?: string };

const MESSAGE_LENGTH_MAX = 500;
const TYPE = /^\*?[\w$./-]{1,200}$/;
/** A bare word is no class, because `error.type` may hold any text. */
const CLASS_NAME = /(?:^|\.)((?:[A-Z][\w$]{0,50})?(?:Error|Exception))$|\.([A-Z][\w$]{1,60})$/;
/** Go's plain errors have these types, which say nothing. Their texts come from the runtime and its libraries. */
const GO_PLAIN_TYPE = /^$|^\*(?:errors|fmt|status)\./;
/** PostgreSQL and its drivers put these before the server's sentence. */
const LEAD = /^(?:connection (?:to server|failed).*?FATAL: +|(?:ERROR|FATAL|pq): +)/;
const SQLSTATE_IN_TEXT = /\(SQLSTATE ([\dA-Z]{5})\)/;

/** Celery records no exception of a task that it will run again, but quotes it in the reason. */
const RETRIED = /^Retry (?:in|at) [^(]*: (\w+)\((.*)\)$/s;

const cutToLine = (text: string): string => text.trimStart().slice(0, MESSAGE_LENGTH_MAX).split('\n', 1)[0] ?? '';

/** Reads the outermost exception. Without an event of one, the status of the span may still have a type and a text. */
function readRaised({ attributes, statusMessage }: Span, event: SpanAttributes | undefined): Raised {
  const given = readText(event ?? attributes, 'errorType') ?? '';
  // For an error status, `error.type` only repeats that status.
  const type = TYPE.test(given) && /[a-z]/.test(given) ? given : '';
  const message = (event && readText(event, 'errorMessage')) ?? statusMessage.slice(0, SPAN_LIMITS.textLength);
  return { type, message };
}

function readRetried({ attributes }: Span): Raised | undefined {
  const [, type, message = ''] = RETRIED.exec(readText(attributes, 'retryReason') ?? '') ?? [];
  return type === undefined ? undefined : { type, message };
}

/** The first line of the message stays, because a cause may have the same message, as below Django's errors. */
function readStackOf(event: SpanAttributes | undefined, message: string): Stack {
  const printed = String(event?.get('exception.stacktrace') ?? '').slice(0, SPAN_LIMITS.stackLength);
  const lineEnd = message.indexOf('\n');
  return readStack(lineEnd < 0 ? printed : printed.replaceAll(message, () => message.slice(0, lineEnd + 1)));
}

function findUnreached(message: string, driver: string | undefined): string | undefined {
  const start = message.slice(0, 2 * MESSAGE_LENGTH_MAX);
  const [, host = '', port] = (driver === undefined ? UNREACHED : UNREACHED_BY_DRIVER).exec(start) ?? [];
  const address = `${/^[\da-f:]*:[\da-f:]*$/i.test(host) ? `[${host}]` : host}:${port}`.toLowerCase();
  return port !== undefined && isAddress(address) ? copyText(address) : undefined;
}

/** Returns undefined if the span has neither an exception nor any words about its error. */
export function readError(span: Span): SpanError | undefined {
  const { events, attributes, hasError } = span;
  const event = events.findLast(({ name }) => name === 'exception')?.attributes;
  const outermost = readRetried(span) ?? (event !== undefined || hasError ? readRaised(span, event) : undefined);
  if (outermost === undefined) return undefined;
  const { type, message } = outermost;
  if (type === '' && message === '') return undefined;

  const stack = readStackOf(event, message);
  const chain = [outermost, ...stack.causes];
  const innermost = stack.causes.at(-1) ?? outermost;
  const driver = chain.map((raised) => lookUp(DRIVERS, raised.type)).find(Boolean);
  const isOfPostgres = (driver ?? readText(attributes, 'database') ?? '').startsWith('postgres');
  const meaning = classify(chain, { driver, isOfPostgres, state: readText(attributes, 'databaseStatus') });
  const [, usualName, otherName] = CLASS_NAME.exec(innermost.type) ?? [];
  // Every text is copied, because a part of a text keeps the whole stack in memory.
  return {
    name: copyText(usualName ?? otherName ?? 'Error'),
    message: meaning.words ?? copyText(cutToLine(innermost.message).replace(LEAD, '')),
    isMessageSafe: meaning.words !== undefined,
    text: copyText(`${innermost.type}: ${cutToLine(innermost.message)}`),
    class: meaning.class,
    code: meaning.code,
    at: stack.at && copyText(stack.at),
    statements: stack.statements.map(copyText),
    driver,
    unreached: meaning.class && findUnreached(innermost.message, driver),
    package: chain.length === 1 && !meaning.class && !driver ? readPackage(type) : undefined,
    isRaisedByApplication: stack.isRaisedByApplication,
    isCancellation: chain.some((raised) => CANCELLATION.test(`${raised.type}: ${cutToLine(raised.message)}`)),
  };
}

export function readPackage(name: string): string | undefined {
  const end = name.indexOf('.');
  return end < 0 ? undefined : copyText(name.slice(0, end));
}

interface Source {
  readonly driver: string | undefined;
  readonly isOfPostgres: boolean;
  readonly state: string | undefined;
}

/** The innermost exception with a known meaning decides. Only that exception can be a bug. */
function classify(chain: readonly Raised[], source: Source): Meaning {
  for (const [at, raised] of chain.toReversed().entries()) {
    const meaning = classifyOne(raised, source);
    if (meaning !== undefined && (at === 0 || meaning.class !== 'bug')) return meaning;
  }
  return { class: undefined, code: undefined };
}

function classifyOne({ type, message }: Raised, { driver, isOfPostgres, state }: Source): Meaning | undefined {
  const text = `${type}: ${message.slice(0, 2 * MESSAGE_LENGTH_MAX)}`;
  const ofType = lookUp(TYPES, type);
  const stated = SQLSTATE_IN_TEXT.exec(text)?.[1] ?? (isOfPostgres ? /^[\dA-Z]{5}$/.exec(state ?? '')?.[0] : undefined);
  const sqlState = stated ?? (isOfPostgres ? lookUp(SQLSTATES, cutToLine(text)) : undefined);
  if (sqlState !== undefined) return { class: classOfSqlState(sqlState), code: sqlState };
  const reply = lookUp(REPLIES[driver ?? ''] ?? [], text);
  if (reply !== undefined) return reply;
  // The message of any other type is the application's, and may quote whatever a user has typed.
  const mayBeOfSystem =
    ofType === 'connect' || driver !== undefined || SYSTEM_TYPES.test(type) || GO_PLAIN_TYPE.test(type);
  const ofSystem = mayBeOfSystem ? lookUp(SYSTEM_ERRORS, text) : undefined;
  return ofSystem ?? (ofType && { class: ofType, code: undefined });
}
