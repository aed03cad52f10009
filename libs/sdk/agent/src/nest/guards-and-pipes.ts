/** Follows the guards, pipes and interceptors around a message handler, because each of them can fail its message. */
import {
  after,
  before,
  type Fields,
  fieldsOf,
  type Method,
  oncePerClass,
  oncePerPrototype,
  safely,
  wrap,
} from '../hooks/guards.js';
import { prototypeOf } from '../hooks/libraries.js';
import { countStopped, runIntercepted } from './messages.js';

/** These files of NestJS have the classes that put guards and pipes in front of each handler. */
export const CONTEXT_CREATOR_FILES = {
  controller: '@nestjs/microservices/context/rpc-context-creator.js',
  gateway: '@nestjs/websockets/context/ws-context-creator.js',
};

/** Holds the controller and the handler that NestJS is binding right now. */
let binding: readonly unknown[] = [];

/** Wraps a check to count its rejections. NestJS awaits the promise too, so no unhandled rejection is hidden. */
function watchCheck(check: unknown): unknown {
  if (typeof check !== 'function') return check;
  const [controller, handler] = binding;
  const onError = (error: unknown): void => safely(() => countStopped(controller as object, handler as object, error));
  return function (this: unknown, ...args: unknown[]) {
    const result = (check as Method).apply(this, args);
    if (result instanceof Promise) result.catch(onError);
    return result;
  };
}

/**
 * True if a handler has any pipe. NestJS builds the function for pipes in any case, because it reads the parameters.
 */
const hasPipes = ([ofHandler, parameters]: unknown[]): boolean =>
  [ofHandler, ...(parameters as Fields[]).map(({ pipes }) => pipes)].some((pipes) => fieldsOf(pipes).length);

function watchResultOf(prototype: object, method: string, isNeeded: (args: unknown[]) => boolean): void {
  wrap(
    prototype,
    method,
    (create) =>
      function (...args) {
        const check = create.apply(this, args);
        return safely(() => (isNeeded(args) ? watchCheck(check) : check)) ?? check;
      },
  );
}

const observeInterceptors = oncePerClass((prototype) => {
  wrap(
    prototype,
    'intercept',
    (intercept) =>
      function (...args) {
        const [interceptors, given, controller, handler] = args as [unknown[] | undefined, unknown[], object, object];
        if (!interceptors?.length) return intercept.apply(this, args);
        return runIntercepted(controller, handler, given, () => intercept.apply(this, args));
      },
  );
});

const patch = oncePerPrototype((prototype) => {
  before(prototype, 'create', ({ interceptorsConsumer }: Fields, args) => {
    binding = args;
    observeInterceptors(interceptorsConsumer);
  });
  after(prototype, 'create', () => (binding = []));
  watchResultOf(prototype, 'createGuardsFn', () => true);
  watchResultOf(prototype, 'createPipesFn', hasPipes);
});

/** Takes the exports of one of the `CONTEXT_CREATOR_FILES`, and must be called before NestJS binds the handlers. */
export function observeGuardsAndPipes(classes: unknown): void {
  const prototype = prototypeOf(classes, 'RpcContextCreator') ?? prototypeOf(classes, 'WsContextCreator');
  if (prototype) patch(prototype as object);
}
