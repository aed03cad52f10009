/**
 * Hooks the executors of GraphQL, once for each execution and never for each field. An executor returns the original
 * errors, before a server masks them.
 */
import { after, fieldsOf, followedPromise, type Method, onChannel, safely, wrap } from '../../hooks/guards.js';
import { noteInvalidDocument } from '../../requests/graphql.js';
import type { Integration } from '../integration.js';
import { beginExecution, type Running } from './executions.js';
import { type Document, type Execution, listRootFields, type Schema } from './root-fields.js';
import { wrapRootResolvers } from './root-resolvers.js';

const IMPORTED_YOGA = /\/node_modules\/(?:graphql-yoga|@envelop\/core)\/esm\//;
/** The stack is taken deeper than Node's ten frames, because those of the agent and of tracers lie above Yoga's. */
const FRAMES_MAX = 40;
const validatedSchemas = new WeakSet<object>();

const follow =
  (begin: (args: unknown[]) => Running | undefined) =>
  (execute: Method): Method =>
    function (...args) {
      const running = safely(() => begin(args));
      if (running === undefined) return execute.apply(this, args);
      let result: unknown;
      try {
        result = execute.apply(this, args);
      } catch (error) {
        safely(() => running.failed(error));
        throw error;
      }
      if (typeof fieldsOf(result).then === 'function') return followedPromise(result, running);
      safely(() => running.succeeded(result));
      return result;
    };

/** graphql 15 also takes its arguments one by one. */
function readArguments(args: unknown[]): [Execution, unknown] {
  const [schema, document, , contextValue, , operationName] = args;
  if (fieldsOf(schema).document === undefined) return [{ schema, document, operationName } as Execution, contextValue];
  return [schema as Execution, fieldsOf(schema).contextValue];
}

const patchExecute = (masksErrors: boolean) => (exports: unknown) =>
  wrap(
    exports,
    'execute',
    follow((args) => beginExecution(...readArguments(args), masksErrors)),
  );

function patchCompiler(exports: unknown): void {
  after(exports, 'compileQuery', (compiled: unknown, _, [schema, document, operationName]) => {
    const execution = { schema, document, operationName } as Execution;
    wrap(
      compiled,
      'query',
      follow(([, contextValue]) => beginExecution(execution, contextValue)),
    );
  });
}

function isCalledByImportedYoga(): boolean {
  const limit = Error.stackTraceLimit;
  // `Reflect.set` does not throw if the intrinsics are frozen.
  Reflect.set(Error, 'stackTraceLimit', FRAMES_MAX);
  const site = new Error('stack');
  Reflect.set(Error, 'stackTraceLimit', limit);
  return IMPORTED_YOGA.test(String(site.stack));
}

/** Validation is the one step of an imported Yoga that a hook sees, so the first one of each schema looks for Yoga. */
function noteValidation(schema: Schema, document: Document, errors: unknown): void {
  if (!validatedSchemas.has(schema)) {
    validatedSchemas.add(schema);
    if (isCalledByImportedYoga()) wrapRootResolvers(schema);
  }
  if (!Array.isArray(errors) || errors.length === 0) return;
  const names = listRootFields({ schema, document }).map(({ name }) => name);
  noteInvalidDocument(names, errors[0]);
}

const patchValidate = (exports: unknown): unknown =>
  after(exports, 'validate', (errors: unknown, _, [schema, document]) =>
    noteValidation(schema as Schema, document as Document, errors),
  );

/** graphql 17 is an ES module, and has diagnostics channels. Its channel for fields is never subscribed to. */
export function observeGraphqlChannels(): void {
  type Traced = Execution & { readonly result?: unknown; readonly error?: unknown };
  const runs = new WeakMap<Traced, Running | undefined>();
  const end = (traced: Traced): void => {
    if ('error' in traced) runs.get(traced)?.failed(traced.error);
    else if ('result' in traced) runs.get(traced)?.succeeded(traced.result);
  };
  // `execute` runs the root selection set at once, which is then the same execution. Apollo Server 6 runs only that set.
  let awaitsRoot = false;
  const begin = (traced: Traced): void => void runs.set(traced, beginExecution(traced, undefined));
  onChannel('tracing:graphql:execute:start', (traced: Traced) => {
    awaitsRoot = true;
    begin(traced);
  });
  onChannel('tracing:graphql:execute:end', () => (awaitsRoot = false));
  onChannel('tracing:graphql:execute:rootSelectionSet:start', (traced: Traced) => {
    if (awaitsRoot) awaitsRoot = false;
    else begin(traced);
  });
  for (const step of ['execute', 'execute:rootSelectionSet'])
    for (const event of ['end', 'asyncEnd']) onChannel(`tracing:graphql:${step}:${event}`, end);
  onChannel('tracing:graphql:validate:end', ({ schema, document, result }: Traced) =>
    noteValidation(schema, document, result),
  );
}

/** The CommonJS files of graphql 17 have the channels too, so a patch would see each execution twice. */
const unlessTraced =
  (patch: (exports: unknown) => unknown) =>
  (exports: unknown, version: string): unknown =>
    parseInt(version) >= 17 || patch(exports);

export const GRAPHQL: readonly Integration[] = [
  {
    module: 'graphql',
    majors: [15, 17],
    patches: {
      'execution/execute.js': unlessTraced(patchExecute(false)),
      'validation/validate.js': unlessTraced(patchValidate),
    },
  },
  { module: '@graphql-tools/executor', majors: [1, 4], patches: { 'cjs/execution/execute.js': patchExecute(true) } },
  {
    module: 'graphql-jit',
    majors: [0, 0],
    patches: { 'dist/cjs/execution.js': patchCompiler, 'dist/execution.js': patchCompiler },
  },
  { module: 'grafast', majors: [1, 1], patches: { 'dist/execute.js': patchExecute(false) } },
];
