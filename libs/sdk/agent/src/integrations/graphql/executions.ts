/** Follows one execution of a GraphQL document, and gives each of its root fields the errors that arose below it. */
import { fieldsOf, safely } from '../../hooks/guards.js';
import { currentWork } from '../../observe/context.js';
import { thrownFailure } from '../../observe/tasks.js';
import { Work } from '../../observe/work.js';
import { type Exchange, exchanges } from '../../requests/exchange.js';
import { judgeError, judgeRequestError } from '../../requests/graphql-errors.js';
import { addOutcome, type Operation, OperationCounter, OPERATIONS_MAX } from '../../requests/operations.js';
import { type Execution, listRootFields } from './root-fields.js';

export interface Running {
  succeeded(result: unknown): void;
  failed(error: unknown): void;
}

/** A list can fail in each of its items, so only the first errors of an execution are judged. */
const ERRORS_MAX = 200;

/** Holds the schemas whose executions a hook has seen. */
export const executedSchemas = new WeakSet<object>();

/** Finds the request by the running code's context, or else in the context value, where most servers put it. */
export function findExchange(contextValue: unknown): Exchange | undefined {
  const ofContext = exchanges.get(currentWork()?.request);
  if (ofContext !== undefined) return ofContext;
  const { req, reply } = fieldsOf(contextValue);
  return exchanges.get(req) ?? exchanges.get(fieldsOf(req ?? fieldsOf(reply).request).raw);
}

/** Returns undefined if the execution is not counted. `masksErrors` is true for a server that hides plain errors. */
export function beginExecution(execution: Execution, contextValue: unknown, masksErrors = false): Running | undefined {
  const counter = OperationCounter.current;
  if (counter === null) return undefined;
  executedSchemas.add(execution.schema);
  const exchange = safely(() => findExchange(contextValue));
  // An execution is only a step of other work if a job or a page runs it, or if a resolver delegates to another schema.
  if (exchange === undefined ? currentWork() !== undefined : !exchange.mayBeGraphql) return undefined;
  if (exchange !== undefined && (exchange.schema ??= execution.schema) !== execution.schema) return undefined;
  const operations = listRootFields(execution);
  if (operations.length === 0 || (exchange?.operations?.length ?? 0) >= OPERATIONS_MAX) return undefined;
  if (exchange !== undefined) (exchange.operations ??= []).push(...operations);
  const work = exchange?.work ?? new Work(performance.now());
  const end = (result: unknown): void => {
    const ran = addErrors(operations, result, work, masksErrors);
    for (const operation of operations) operation.isOpen = false;
    // The errors of deferred parts arise after the execution has returned, so only the answer shows them.
    if (isIncremental(result) && exchange !== undefined) exchange.needsAnswer = true;
    else if (isIncremental(result)) for (const operation of operations) operation.isUnknown = true;
    if (exchange === undefined) counter.offer(ran, work);
    else if (ran.length < operations.length)
      exchange.operations = exchange.operations?.filter((known) => ran.includes(known) || !operations.includes(known));
  };
  const failed = (error: unknown): void => {
    // A server aborts an execution when its client has left, so the request decides whether that was a failure.
    if (fieldsOf(error).name !== 'AbortedGraphQLExecutionError') end({ errors: [error], data: null });
  };
  return { succeeded: end, failed };
}

const isIncremental = (result: unknown): boolean => 'subsequentResults' in fieldsOf(result);

/** Returns the fields that have an outcome. A field has none if it was skipped, or if another's error has erased its value. */
function addErrors(operations: Operation[], result: unknown, work: Work, masksErrors: boolean): Operation[] {
  const { initialResult = result } = fieldsOf(result);
  const { errors, data } = fieldsOf(initialResult);
  for (const error of Array.isArray(errors) ? (errors as unknown[]).slice(0, ERRORS_MAX) : []) {
    const key = fieldsOf(fieldsOf(error).path)[0];
    const hit = operations.filter(
      ({ keys, failure }) => !failure && (key === undefined || keys?.includes(key as string)),
    );
    if (hit.length === 0) continue;
    const isOfRequest = key === undefined && data === undefined;
    const outcome = safely(() => (isOfRequest ? judgeRequestError(error) : judgeError(error, work, masksErrors)));
    for (const operation of hit) addOutcome(operation, outcome ?? { failure: thrownFailure(error) });
  }
  // Grafast may return its data as text, and a deferred result has none yet.
  if (typeof data !== 'object' || isIncremental(result)) return operations;
  return operations.filter(
    ({ keys, failure, refusal }) => failure ?? refusal ?? (data && keys?.some((key) => key in data)),
  );
}
