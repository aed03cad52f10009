/** Provides the helpers that hook into the application's code without letting the agent's errors reach that code. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { EventEmitter } from 'node:events';

export type Undo = () => void;
export type Method = (this: unknown, ...args: unknown[]) => unknown;
export type Fields = Readonly<Partial<Record<string, unknown>>>;

export const fieldsOf = (value: unknown): Fields => Object(value) as Fields;
export const isFunction = (value: unknown): boolean => typeof value === 'function';

/**
 * Returns the result of `run`, or undefined if it throws. Losing one observation is better than failing the
 * application's call. Code that runs for each request has its own `try` instead, which saves a closure.
 */
export function safely<T>(run: () => T): T | undefined {
  try {
    return run();
  } catch {
    return undefined;
  }
}

/** Subscribes to a diagnostics channel. Errors of `take` are ignored, because Node would raise them as uncaught. */
export function onChannel(name: string, take: (message: never) => void): Undo {
  const subscriber = (message: unknown): void => {
    try {
      take(message as never);
    } catch {
      // A fault of the agent must never reach the application, so the error is ignored as in `safely`.
    }
  };
  subscribe(name, subscriber);
  return () => void unsubscribe(name, subscriber);
}

/** Raises an emitter's limit of listeners by one, so that a listener of the agent causes no warning about a leak. */
export function allowOneMoreListener(emitter: EventEmitter): void {
  const limit = emitter.getMaxListeners();
  if (limit > 0) emitter.setMaxListeners(limit + 1);
}

/**
 * Replaces a method with a wrapper of the same name and length, and adds no enumerable property. Does nothing if there
 * is no such method. Undoing leaves the wrapper in place once somebody else has wrapped it.
 */
export function wrap(owner: unknown, name: string | symbol, wrapperOf: (original: Method) => Method): Undo {
  const methods = Object(owner) as Record<string | symbol, unknown>;
  const original = methods[name];
  if (typeof original !== 'function') return () => undefined;
  const isInherited = !Object.hasOwn(methods, name);
  const wrapper = wrapperOf(isInherited ? inherited(methods, name) : (original as Method));
  Object.defineProperties(wrapper, { name: { value: original.name }, length: { value: original.length } });
  // Symbols are copied, because `util.promisify` reads the names of the results from a symbol of the function.
  for (const symbol of Object.getOwnPropertySymbols(original))
    Reflect.defineProperty(wrapper, symbol, { value: Reflect.get(original, symbol) });
  if (isInherited) Reflect.defineProperty(methods, name, { value: wrapper, writable: true, configurable: true });
  else Reflect.set(methods, name, wrapper);
  return () => {
    if (methods[name] !== wrapper) return;
    if (isInherited) Reflect.deleteProperty(methods, name);
    else Reflect.set(methods, name, original);
  };
}

/** Looks an inherited method up at each call, because `node:domain` and tracers may patch the prototype later. */
const inherited = (owner: object, name: string | symbol): Method =>
  function (...args) {
    return ((Object.getPrototypeOf(owner) as Record<string | symbol, unknown>)[name] as Method).apply(this, args);
  };

/** Calls `take` before each call of a method. `take` may replace arguments in the array that it gets. */
export const before = (owner: unknown, name: string | symbol, take: (self: never, args: unknown[]) => void): Undo =>
  wrap(
    owner,
    name,
    (original) =>
      function (...args) {
        try {
          take(this as never, args);
        } catch {
          // A fault of the agent must never reach the application, so the error is ignored as in `safely`.
        }
        return original.apply(this, args);
      },
  );

/** Calls `take` with each result of a method. */
export const after = (
  owner: unknown,
  name: string | symbol,
  take: (result: never, self: never, args: unknown[]) => void,
): Undo =>
  wrap(
    owner,
    name,
    (original) =>
      function (...args) {
        const result = original.apply(this, args);
        safely(() => take(result as never, this as never, args));
        return result;
      },
  );

/**
 * Calls `take` when the property `name` is first set on an instance, where it then becomes an ordinary property. Until
 * then, the property reads as `unset`.
 */
export function onFirstSet(
  prototype: object,
  name: string,
  take: (self: never, value: never) => void,
  unset?: unknown,
): void {
  const ofOtherAgent = Object.getOwnPropertyDescriptor(prototype, name);
  Reflect.defineProperty(prototype, name, {
    configurable: true,
    get: () => unset,
    set(this: object, value: unknown) {
      ofOtherAgent?.set?.call(this, value);
      Reflect.defineProperty(this, name, { value, writable: true, enumerable: true, configurable: true });
      try {
        take(this as never, value as never);
      } catch {
        // A fault of the agent must never reach the application, so the error is ignored as in `safely`.
      }
    },
  });
}

/** Returns a function that calls `patch` only once for each prototype, for a class that is found in several ways. */
export function oncePerPrototype(patch: (prototype: object) => void): (prototype: object) => void {
  const patched = new WeakSet<object>();
  return (prototype) => {
    if (patched.has(prototype)) return;
    patched.add(prototype);
    patch(prototype);
  };
}

/** Returns a function that takes an instance and patches its prototype once, for a class that is not exported. */
export function oncePerClass(patch: (prototype: object) => void): (instance: unknown) => void {
  const once = oncePerPrototype(patch);
  return (instance) => once(Object.getPrototypeOf(instance) as object);
}

export interface Outcome {
  succeeded(result?: unknown): void;
  failed(error: unknown): void;
  /** Discards a call whose outcome says nothing about its target. */
  drop(): void;
  /** Runs the application's callback in the context of the work that made the call. */
  resume?(callback: Method, self: unknown, args: unknown[]): unknown;
}

/** Follows each call of a method that takes a callback or returns a promise, unless `begin` returns undefined. */
export const follow = (
  owner: unknown,
  name: string,
  begin: (self: never, args: unknown[]) => Outcome | undefined,
): Undo =>
  wrap(
    owner,
    name,
    (original) =>
      function (...args) {
        let outcome: Outcome | undefined;
        try {
          outcome = begin(this as never, args);
        } catch {
          // A fault of the agent must never reach the application, so the error is ignored as in `safely`.
        }
        if (outcome === undefined) return original.apply(this, args);
        const at = args.findLastIndex(isFunction);
        if (at >= 0) args[at] = followedCallback(args[at] as Method, outcome);
        let hasReturned = false;
        try {
          const result = original.apply(this, args);
          hasReturned = true;
          return at >= 0 ? result : followedPromise(result, outcome);
        } finally {
          if (!hasReturned) outcome.drop();
        }
      },
  );

export const followedCallback = (callback: Method, outcome: Outcome): Method =>
  function (...args) {
    try {
      if (args[0]) outcome.failed(args[0]);
      else outcome.succeeded(args[1]);
    } catch {
      // A fault of the agent must never reach the application, so the error is ignored as in `safely`.
    }
    return outcome.resume ? outcome.resume(callback, this, args) : callback.apply(this, args);
  };

/** Reports how a promise settles. The caller gets the derived promise, so an unhandled rejection stays unhandled. */
export function followedPromise(result: unknown, outcome: Omit<Outcome, 'drop'> & Partial<Outcome>): unknown {
  if (typeof fieldsOf(result).then !== 'function') {
    outcome.drop?.();
    return result;
  }
  return (result as PromiseLike<unknown>).then(
    (value) => {
      safely(() => outcome.succeeded(value));
      return value;
    },
    (error: unknown) => {
      safely(() => outcome.failed(error));
      throw error;
    },
  );
}
