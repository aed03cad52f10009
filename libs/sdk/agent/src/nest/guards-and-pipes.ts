/** Sees the errors with which guards and pipes stop a message. Its handler never runs then, and so cannot count it. */
import { after, before, type Fields, fieldsOf, type Method, oncePerPrototype, safely, wrap } from '../hooks/guards.js';
import { prototypeOf } from '../hooks/libraries.js';
import { countStopped } from './messages.js';

/** The file with the class that puts guards and pipes in front of each handler. */
export const CONTEXT_CREATOR_FILE = '@nestjs/microservices/context/rpc-context-creator.js';

/** The controller and the handler that NestJS is binding right now. */
let binding: readonly unknown[] = [];

/** NestJS awaits the promise of a check, so another listener hides no unhandled rejection. */
function watched(check: unknown): unknown {
  if (typeof check !== 'function') return check;
  const [controller, handler] = binding;
  const onError = (error: unknown): void => safely(() => countStopped(controller as object, handler as object, error));
  return function (this: unknown, ...args: unknown[]) {
    const result = (check as Method).apply(this, args);
    if (result instanceof Promise) result.catch(onError);
    return result;
  };
}

/** NestJS reads the parameters of a handler in the same function, also if the handler has no pipe. */
const hasPipes = ([ofHandler, parameters]: unknown[]): boolean =>
  [ofHandler, ...(parameters as Fields[]).map(({ pipes }) => pipes)].some((pipes) => fieldsOf(pipes).length);

function watchResultOf(prototype: object, method: string, isNeeded: (args: unknown[]) => boolean): void {
  wrap(
    prototype,
    method,
    (create) =>
      function (...args) {
        const check = create.apply(this, args);
        return safely(() => (isNeeded(args) ? watched(check) : check)) ?? check;
      },
  );
}

const patch = oncePerPrototype((prototype) => {
  before(prototype, 'create', (_, args) => (binding = args));
  after(prototype, 'create', () => (binding = []));
  watchResultOf(prototype, 'createGuardsFn', () => true);
  watchResultOf(prototype, 'createPipesFn', hasPipes);
});

/** `classes` are the exports of that file. Call it before NestJS binds the handlers. */
export function observeGuardsAndPipes(classes: unknown): void {
  const prototype = prototypeOf(classes, 'RpcContextCreator');
  if (prototype) patch(prototype as object);
}
