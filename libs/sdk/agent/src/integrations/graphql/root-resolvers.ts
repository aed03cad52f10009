/**
 * Follows the root fields of Yoga if it was imported. Its executor is then an ES module, which no hook reaches, so the
 * resolvers of the root fields are wrapped instead. No other resolver is touched.
 */
import { type Method, safely, wrap } from '../../hooks/guards.js';
import { judgeError } from '../../requests/graphql-errors.js';
import { addOutcome, type Operation, OperationCounter, OPERATIONS_MAX } from '../../requests/operations.js';
import { executedSchemas, findExchange } from './executions.js';
import { findRootType, nameField, type Schema } from './root-fields.js';

interface Info {
  readonly schema: Schema;
  readonly path: { readonly prev: unknown; readonly key: string };
  readonly fieldNodes: readonly [Parameters<typeof nameField>[1]];
}

/** Remembers the execution of each operation by its context value, because the entries of a batch count apart. */
const contextValues = new WeakMap<Operation, unknown>();

export function wrapRootResolvers(schema: Schema): void {
  for (const [root, type] of ['query', 'mutation'].flatMap((kind) => [findRootType(schema, kind) ?? []]))
    for (const field of Object.values(type?.getFields() ?? {}))
      wrap(field, 'resolve', (resolve) => followResolver(resolve, root ?? ''));
}

const followResolver = (resolve: Method, root: string): Method =>
  function (...args) {
    const fail = safely(() => beginField(root, args[2], args[3] as Info));
    if (fail === undefined) return resolve.apply(this, args);
    try {
      const value = resolve.apply(this, args);
      // The executor awaits the promise too, so no unhandled rejection is hidden. Other thenables may run at each `then`.
      if (value instanceof Promise) value.catch(fail);
      return value;
    } catch (error) {
      fail(error);
      throw error;
    }
  };

/** Returns the function that takes the resolver's error, or undefined if the field is not counted here. */
function beginField(root: string, contextValue: unknown, info: Info): ((error: unknown) => void) | undefined {
  const { schema, path, fieldNodes } = info;
  if (path.prev !== undefined || executedSchemas.has(schema) || OperationCounter.current === null) return undefined;
  const exchange = findExchange(contextValue);
  if (!exchange?.mayBeGraphql || (exchange.schema ??= schema) !== schema) return undefined;
  exchange.needsAnswer = true;
  const [operations, name] = [(exchange.operations ??= []), nameField(root, fieldNodes[0], schema)];
  const known = operations.find((other) => other.name === name && contextValues.get(other) === contextValue);
  if (known === undefined && operations.length >= OPERATIONS_MAX) return undefined;
  const operation: Operation = known ?? { name, isOpen: true, keys: [] };
  if (known === undefined) operations.push(operation);
  contextValues.set(operation, contextValue);
  operation.keys?.push(path.key);
  // The operation stays open until its request ends, because the fields below it may still be running.
  return (error) => safely(() => addOutcome(operation, judgeError(error, exchange.work, true)));
}
