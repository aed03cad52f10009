/**
 * Reads the errors in a GraphQL answer, which usually has the status 200. That shows what no hook of an executor sees: an
 * invalid document, an error below a root field of an imported Yoga, a deferred error, and a failure inside a bundle.
 */
import { jsonIn } from '@muster/base';
import { fieldsOf } from '../hooks/guards.js';
import { refusalWith } from '../observe/faults.js';
import { ANSWER_BYTES_MAX, AnswerBody } from './answer-body.js';
import type { Exchange } from './exchange.js';
import { judgeError, SERVER_FAULT } from './graphql-errors.js';
import { addOutcome, OPERATIONS_MAX, type Outcome } from './operations.js';

const QUERY_BY_GET = /^[^?]*\/(?:graphql|gql|query)\/?(?:\?|$)|[?&](?:query|extensions)=/i;
const GRAPHQL_PATH = /^[^?]*\/(?:graphql|gql)\/?(?:\?|$)/i;
/** An answer without data is short. A longer one is read only for fields whose errors no hook has seen. */
const SHORT_BYTES = 16_384;
const INVALID_MAX = { documents: 64, messageLength: 1000 };

/** Holds the latest invalid documents by their first error's message, because servers cache what they have validated. */
const invalid = new Map<string, { readonly names: readonly string[]; readonly error: unknown }>();
const keyOf = (error: unknown): string => String(fieldsOf(error).message);

/** Any POST may be GraphQL, because an API may have any path. The shape of the response then decides. */
export const mayBeGraphql = (method: string | undefined, url: string): boolean =>
  method === 'POST' || QUERY_BY_GET.test(url);

/** `names` lists the root fields of the document that the schema has. Only the error's text is kept, and not its document. */
export function noteInvalidDocument(names: readonly string[], error: unknown): void {
  const { name, message, stack } = fieldsOf(error);
  if (String(message).length > INVALID_MAX.messageLength) return;
  if (invalid.size >= INVALID_MAX.documents) invalid.delete(invalid.keys().next().value ?? '');
  invalid.set(keyOf(error), { names, error: { name, message, stack } });
}

/** True if only the answer can tell how a request of GraphQL has ended. */
const dependsOnAnswer = ({ needsAnswer, operations, url }: Exchange): boolean =>
  needsAnswer || (operations === undefined && GRAPHQL_PATH.test(url));

/** Other answers are read only where that is cheap. A subscription is not read, because it may last for days. */
export function beginGraphqlBody(exchange: Exchange): AnswerBody | null {
  const encoding = exchange.headerOfAnswer('content-encoding');
  const isStream = exchange.headerOfAnswer('content-type').startsWith('text/event-stream');
  if (isStream && !exchange.needsAnswer) return null;
  if (dependsOnAnswer(exchange)) return new AnswerBody(encoding, ANSWER_BYTES_MAX);
  return encoding === '' ? new AnswerBody(encoding, SHORT_BYTES) : null;
}

/** Adds what the answer says to the outcomes of a request that has ended. */
export function readGraphqlAnswer(exchange: Exchange, body: AnswerBody): void {
  const { operations, needsAnswer, response } = exchange;
  // An answer can have errors although its execution had none, as when a gateway adds those of its subgraphs.
  if (!needsAnswer && operations?.some(({ failure, refusal }) => failure ?? refusal)) return;
  const text = body.isCut ? undefined : body.read();
  if (text === undefined || !response.writableEnded) exchange.isUnknown = dependsOnAnswer(exchange);
  if (!text?.includes('"errors"')) return;
  if (needsAnswer) readParts(exchange, text);
  else for (const answer of listUncounted(exchange, jsonIn(text))) readUnexecuted(exchange, answer);
}

/** A batch claims only one execution, and its others are counted by themselves. An entry that was executed has `data`. */
function listUncounted({ hasClaimedOperations }: Exchange, answer: unknown): unknown[] {
  if (!Array.isArray(answer)) return [answer];
  return hasClaimedOperations ? answer.filter((entry) => fieldsOf(entry).data === undefined) : answer;
}

/** An answer is one result, a batch of them, or a stream with one part in each line, as for `@defer`. */
function readParts(exchange: Exchange, text: string): void {
  const parts = jsonIn(text) ?? Array.from(text.matchAll(/^(?:data: ?)?(\{.*)$/gm), ([, line = '']) => jsonIn(line));
  for (const { errors, incremental, completed } of [parts].flat().map(fieldsOf)) {
    addNestedErrors(exchange, errors, false);
    for (const deferred of [incremental, completed].flat()) addNestedErrors(exchange, fieldsOf(deferred).errors, true);
  }
}

/** The answer may mask an error. Yoga logs the original in that case, so the logged error of the same field is judged. */
function addNestedErrors({ operations = [], work }: Exchange, errors: unknown, isDeferred: boolean): void {
  const rootOf = (error: unknown): unknown => fieldsOf(fieldsOf(error).path)[0];
  for (const error of Array.isArray(errors) ? (errors as unknown[]).slice(0, OPERATIONS_MAX) : []) {
    // Several entries of a batch may use the same alias. The error of a root resolver has been judged where it arose.
    const named = operations.filter(({ keys }) => keys?.includes(String(rootOf(error))));
    const isOfRoot = fieldsOf(fieldsOf(error).path).length === 1;
    const isJudged = named.some(({ failure, refusal, isOpen }) => (isOfRoot || !isOpen) && (failure ?? refusal));
    const [operation] = named;
    if (operation === undefined || isJudged) continue;
    const logged = work.errors?.find((met) => rootOf(met.error) === rootOf(error));
    const { message, extensions } = fieldsOf(error);
    // Yoga does not mask a deferred error, so without a code it may be a bug as well as a refusal.
    if (isDeferred && logged === undefined && extensions === undefined) operation.isUnknown = true;
    else
      addOutcome(
        operation,
        judgeError(logged?.error ?? { name: 'GraphQLError', message, extensions: extensions ?? {} }, work, true),
      );
  }
}

function readUnexecuted(exchange: Exchange, answer: unknown): void {
  const { errors, data } = fieldsOf(answer);
  const hasData = Object.entries(fieldsOf(data)).some(([name, value]) => value !== null && name !== '__typename');
  if (!Array.isArray(errors)) return;
  if (hasData) {
    // No hook has seen these errors, and servers give a deliberate error the same code as a bug.
    exchange.isUnknown ||= errors.some((error) => Array.isArray(fieldsOf(error).path) && isServerFault(error));
    return;
  }
  const document = invalid.get(keyOf(errors[0]));
  const outcome: Outcome = document ? { refusal: refusalWith(undefined, document.error) } : judgeAnswer(errors);
  if (document?.names.length) exchange.operations = document.names.map((name) => ({ name, isOpen: false, ...outcome }));
  else {
    exchange.failure ??= outcome.failure;
    exchange.refusal ??= outcome.refusal;
  }
}

function judgeAnswer(errors: readonly unknown[]): Outcome {
  const fault = errors.find(isServerFault);
  const error = { name: 'GraphQLError', message: fieldsOf(fault ?? errors[0]).message };
  if (fault !== undefined) return { failure: { class: 'other', code: 'graphql', error } };
  // Only GraphQL gives its errors a place in the request, so other answers with a field `errors` are left alone.
  return Array.isArray(fieldsOf(errors[0]).locations) ? { refusal: refusalWith(undefined, error) } : {};
}

/**
 * True if a GraphQL error is the server's fault. An HTTP status below 500, which NestJS adds, says that it is not. An
 * error without a code counts if it has a path, because then a resolver has failed and not the validation.
 */
function isServerFault(error: unknown): boolean {
  const { path, locations, extensions } = fieldsOf(error);
  const { code, status, originalError } = fieldsOf(extensions);
  if (Number(status ?? fieldsOf(originalError).statusCode) < 500) return false;
  return typeof code === 'string' ? SERVER_FAULT.test(code) : Array.isArray(path) && Array.isArray(locations);
}
