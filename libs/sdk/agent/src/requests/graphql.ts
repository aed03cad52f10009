/**
 * Reads the errors in a GraphQL answer, which usually has the status 200. That shows what no hook of an executor sees: an
 * invalid document, an error below a root field of an imported Yoga, and a failure inside a bundle. The body is not kept.
 */
import { jsonIn } from '@muster/base';
import { fieldsOf } from '../hooks/guards.js';
import { refusalWith } from '../observe/faults.js';
import type { Exchange } from './exchange.js';
import { judgeError, SERVER_FAULT } from './graphql-errors.js';
import { addOutcome, OPERATIONS_MAX, type Outcome } from './operations.js';

const QUERY_BY_GET = /^[^?]*\/(?:graphql|gql|query)\/?(?:\?|$)|[?&](?:query|extensions)=/i;
/** An answer without data is short. A longer one is read only for fields whose errors no hook has seen. */
const BYTES_MAX = { withoutData: 16_384, withData: 1_000_000 };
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

/** Reads one written piece. Pieces are not joined, because servers write an answer at once. */
export function readGraphqlAnswer(exchange: Exchange, body: string | Buffer): void {
  const { operations, seesOnlyRoots } = exchange;
  // An answer can have errors although its execution had none, as when a gateway adds those of its subgraphs.
  if (!seesOnlyRoots && operations?.some(({ failure, refusal }) => failure ?? refusal)) return;
  if (body.length > (seesOnlyRoots ? BYTES_MAX.withData : BYTES_MAX.withoutData) || !body.includes('"errors"')) return;
  const answer = jsonIn(body.toString());
  if (seesOnlyRoots) for (const entry of [answer].flat()) addNestedErrors(exchange, fieldsOf(entry).errors);
  else readUnexecuted(exchange, answer);
}

/** The answer may mask an error. Yoga logs the original in that case, so the logged error of the same field is judged. */
function addNestedErrors({ operations = [], work }: Exchange, errors: unknown): void {
  const rootOf = (error: unknown): unknown => fieldsOf(fieldsOf(error).path)[0];
  for (const error of Array.isArray(errors) ? (errors as unknown[]).slice(0, OPERATIONS_MAX) : []) {
    // Several entries of a batch may use the same alias. The error of a root resolver has been judged where it arose.
    const named = operations.filter(({ keys }) => keys?.includes(String(rootOf(error))));
    const isJudged =
      fieldsOf(fieldsOf(error).path).length === 1 && named.some(({ failure, refusal }) => failure ?? refusal);
    const [operation] = named;
    if (operation === undefined || isJudged) continue;
    const logged = work.errors?.find((met) => rootOf(met.error) === rootOf(error));
    const { message, extensions = {} } = fieldsOf(error);
    addOutcome(operation, judgeError(logged?.error ?? { name: 'GraphQLError', message, extensions }, work, true));
  }
}

function readUnexecuted(exchange: Exchange, answer: unknown): void {
  const { errors, data } = fieldsOf(answer);
  const hasData = Object.entries(fieldsOf(data)).some(([name, value]) => value !== null && name !== '__typename');
  if (!Array.isArray(errors) || hasData) return;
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
