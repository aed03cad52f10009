/**
 * Counts the messages that the handlers of a NestJS application finish, and keeps their errors. It wraps the methods: an
 * interceptor would not reach the microservices of a hybrid application, and the transport sees only masked errors.
 */
import type { ModulesContainer } from '@nestjs/core';
import { currentAttempt } from '../consumers/masked-errors.js';
import { isEnabled } from '../hooks/disabled.js';
import { type Fields, safely } from '../hooks/guards.js';
import { within } from '../observe/context.js';
import { Work } from '../observe/work.js';
import { GRPC_FAULTS } from '../vitals/grpc-faults.js';

type Handler = (this: object, ...args: unknown[]) => unknown;
export type Count = (ok: boolean, handler: string, error?: unknown) => void;
interface Outcome {
  succeeded(): void;
  failed(error: unknown): void;
}
interface Observer {
  next(value: unknown): void;
  error(error: unknown): void;
  complete(): void;
}
export interface Stream {
  subscribe(observer: Observer): unknown;
}
/** `Observable` of the application's rxjs. */
export type StreamClass = new (subscribe: (observer: Observer) => unknown) => Stream;

const HANDLER_METADATA = 'microservices:handler_type';
const reflect = Reflect as unknown as { getMetadata(key: string, target: object): unknown };
/** By controller, or by its prototype for request-scoped ones: several applications may share a class. */
const counts = new WeakMap<object, Count>();
const wrappers = new WeakSet<object>();

const controllersOf = (modules: ModulesContainer) =>
  [...modules.values()].flatMap((one) => [...one.controllers.values()]);
const prototypesOf = (modules: ModulesContainer): object[] =>
  controllersOf(modules).flatMap(({ metatype }) => (metatype?.prototype as object | undefined) ?? []);

/** Call it before Nest binds the handlers. Returns a function to call once the controllers exist. */
export function countMessages(modules: ModulesContainer, Observable: StreamClass, count: Count): () => void {
  wrapHandlers(modules, Observable);
  for (const prototype of prototypesOf(modules)) counts.set(prototype, count);
  return () => {
    for (const { instance } of controllersOf(modules)) if (instance) counts.set(instance as object, count);
  };
}

/** Call it before Nest binds the handlers. */
export function wrapHandlers(modules: ModulesContainer, Observable: StreamClass): void {
  for (const prototype of prototypesOf(modules)) wrapHandlersOf(prototype, Observable);
}

/** For one class of controllers, as soon as it is defined. */
export function countMessagesOf(prototype: object, Observable: StreamClass, count: Count): void {
  wrapHandlersOf(prototype, Observable);
  counts.set(prototype, count);
}

function wrapHandlersOf(prototype: object, Observable: StreamClass): void {
  if (!isEnabled('nestjs')) return;
  for (const [name, handler] of handlersOf(prototype))
    if (!wrappers.has(handler))
      Object.defineProperty(prototype, name, {
        value: counted(handler, `${prototype.constructor.name}.${name}`, Observable),
        writable: true,
        configurable: true,
      });
}

function handlersOf(prototype: object): [string, Handler][] {
  const all = new Map<string, unknown>();
  for (let at: object | null = prototype; at !== null; at = Object.getPrototypeOf(at) as object | null)
    for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(at)))
      if (!all.has(name)) all.set(name, value);
  return [...all].filter(
    (entry): entry is [string, Handler] =>
      typeof entry[1] === 'function' && reflect.getMetadata(HANDLER_METADATA, entry[1]) !== undefined,
  );
}

function counted(handler: Handler, name: string, Observable: StreamClass): Handler {
  const wrapper: Handler = function (...args) {
    const count = counts.get(this) ?? counts.get(Object.getPrototypeOf(this ?? {}) as object);
    const attempt = currentAttempt();
    if (count === undefined && attempt === undefined) return handler.apply(this, args);
    const work = new Work('message', performance.now());
    const finish = (report: () => void): void => {
      safely(() => within(work, report));
      work.end();
    };
    const outcome: Outcome = {
      succeeded: () => finish(() => count?.(true, name)),
      failed(error) {
        if (attempt !== undefined) attempt.error = error;
        finish(() => count?.(!isFault(error), name, error));
      },
    };
    const fail = (error: unknown): never => {
      outcome.failed(error);
      throw error;
    };
    const end = (result: unknown): unknown => {
      if (result instanceof Observable && !isSubject(result))
        return new Observable((to) => within(work, () => result.subscribe(observedInto(to, outcome))));
      outcome.succeeded();
      return result;
    };
    try {
      const result = within(work, () => handler.apply(this, args));
      return result instanceof Promise ? result.then(end, fail) : end(result);
    } catch (error) {
      return fail(error);
    }
  };
  wrappers.add(wrapper);
  // Metadata is looked up along the prototype chain, so the handler keeps its patterns, guards and pipes.
  Object.setPrototypeOf(wrapper, handler);
  return Object.defineProperties(wrapper, { name: { value: handler.name }, length: { value: handler.length } });
}

/** Its caller may write to it, so it is not replaced. The result of its `pipe` has a `source`. */
const isSubject = (stream: Stream): boolean => 'next' in stream && !('source' in stream);

const observedInto = (to: Observer, outcome: Outcome): Observer => ({
  next: (value) => to.next(value),
  error(error) {
    outcome.failed(error);
    to.error(error);
  },
  complete() {
    outcome.succeeded();
    to.complete();
  },
});

/** An `RpcException` is a deliberate refusal, like 4xx, unless it carries an error or the status of a fault. */
function isFault(error: unknown): boolean {
  const { getStatus, getError } = Object(error) as Fields;
  if (typeof getStatus === 'function') return Number(getStatus.call(error)) >= 500;
  if (typeof getError !== 'function') return true;
  const reply: unknown = getError.call(error);
  if (reply instanceof Error) return reply === error || isFault(reply);
  const { status, statusCode, code } = Object(reply) as Fields;
  return Number(statusCode ?? status) >= 500 || GRPC_FAULTS.has(code);
}
