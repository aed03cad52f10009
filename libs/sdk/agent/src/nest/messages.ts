/**
 * Counts the messages that the handlers of a NestJS application finish, and keeps their errors. The handlers themselves
 * are wrapped, because an interceptor would not reach the microservices of a hybrid application, and the transport sees
 * only masked errors.
 */
import type { ModulesContainer } from '@nestjs/core';
import type { Agent } from '../agent.js';
import { currentAttempt } from '../consumers/masked-errors.js';
import { isEnabled } from '../hooks/disabled.js';
import { after, fieldsOf, safely } from '../hooks/guards.js';
import { tasksOf } from '../instrumentation.js';
import { destinationOf, type Observer, type Stream, type StreamClass } from '../integrations/nest-microservices.js';
import { noteSubscription } from '../observe/subscriptions.js';
import type { Task, TaskRule } from '../observe/tasks.js';
import { noteCounted } from '../observe/uncounted.js';
import { findGrpcClient, findSocketClient } from '../requests/clients.js';
import { refusalIn } from './error-replies.js';

type Handler = (this: object, ...args: unknown[]) => unknown;
/** Returns the agent that is to count a message. */
export type Count = () => Agent | undefined;
interface Outcome {
  succeeded(): void;
  failed(error: unknown): void;
}

export const GATEWAY_METADATA = 'websockets:is_gateway';
const HANDLER_METADATA = 'microservices:handler_type';
const SOCKET_HANDLER_METADATA = 'websockets:message_mapping';
const PATTERN_METADATA = 'microservices:pattern';
const GRPC = { metadata: 'microservices:transport', value: 4 };
const reflect = Reflect as unknown as { getMetadata(key: string, target: object): unknown };
/**
 * Finds the counting agent by controller instance, because several applications may share a class. A request-scoped
 * controller is found by its prototype.
 */
const counts = new WeakMap<object, Count>();
/** Holds the task rule of each handler, by the handler's wrapper. */
const rules = new WeakMap<object, TaskRule>();

const countOf = (controller: object | undefined): Count | undefined =>
  controller && (counts.get(controller) ?? counts.get(Object.getPrototypeOf(controller) as object));

/** A gateway, which takes the messages of WebSockets, is a provider. It is treated like a controller here. */
const controllersOf = (modules: ModulesContainer) =>
  [...modules.values()].flatMap(({ controllers, providers }) => [
    ...controllers.values(),
    ...[...providers.values()].filter(
      ({ metatype }) => typeof metatype === 'function' && reflect.getMetadata(GATEWAY_METADATA, metatype),
    ),
  ]);
const isOfSocket = (handler: object): boolean => reflect.getMetadata(SOCKET_HANDLER_METADATA, handler) !== undefined;
const prototypesOf = (modules: ModulesContainer): object[] =>
  controllersOf(modules).flatMap(({ metatype }) => (metatype?.prototype as object | undefined) ?? []);

/** Must be called before Nest binds the handlers. Call the returned function once the controllers exist. */
export function countMessages(modules: ModulesContainer, Observable: StreamClass, count: Count): () => void {
  wrapHandlers(modules, Observable);
  for (const prototype of prototypesOf(modules)) counts.set(prototype, count);
  return () => {
    for (const { instance } of controllersOf(modules)) if (instance) counts.set(instance as object, count);
  };
}

/** Wraps the message handlers of all controllers, and must be called before Nest binds the handlers. */
export function wrapHandlers(modules: ModulesContainer, Observable: StreamClass): void {
  for (const prototype of prototypesOf(modules)) wrapHandlersOf(prototype, Observable);
}

/** Counts the messages of one controller class, as soon as it is defined. Returns whether the class has handlers. */
export function countMessagesOf(prototype: object, Observable: StreamClass, count: Count): boolean {
  wrapHandlersOf(prototype, Observable);
  counts.set(prototype, count);
  return handlersOf(prototype).length > 0;
}

/** Counts a message that a guard or a pipe has kept from its handler. */
export function countStopped(controller: object, handler: object, error: unknown): void {
  const [agent, rule] = [countOf(controller)?.(), rules.get(handler)];
  if (agent !== undefined && rule !== undefined) countError(agent, tasksOf.get(agent)?.begin(rule), error);
}

function countError(agent: Agent | undefined, task: Task | undefined, error: unknown): void {
  const refusal = safely(() => refusalIn(error, task?.work));
  agent?.countMessage(refusal !== undefined);
  if (refusal === undefined) task?.failed(error);
  else task?.refused(refusal.error, refusal.status);
}

function wrapHandlersOf(prototype: object, Observable: StreamClass): void {
  if (!isEnabled('nestjs')) return;
  for (const [name, handler] of handlersOf(prototype))
    if (!rules.has(handler))
      Object.defineProperty(prototype, name, {
        value: wrapHandler(handler, `${prototype.constructor.name}.${name}`, Observable),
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
      typeof entry[1] === 'function' &&
      (reflect.getMetadata(HANDLER_METADATA, entry[1]) !== undefined || isOfSocket(entry[1])),
  );
}

let isBindingObserved = false;

/** Notes a subscription whenever NestJS reads the patterns of a handler, which it does to bind it to a transport. */
function observeBinding(): void {
  if (isBindingObserved) return;
  isBindingObserved = true;
  after(Reflect, 'getMetadata', (patterns: unknown[] | undefined, _, { 0: key }) => {
    if (key === PATTERN_METADATA) for (const pattern of patterns ?? []) noteSubscription(destinationOf(pattern));
  });
}

const findGrpcClientIn = ([, metadata]: unknown[]): number | undefined => findGrpcClient(metadata);

function wrapHandler(handler: Handler, name: string, Observable: StreamClass): Handler {
  const isSocket = isOfSocket(handler);
  const rule = { name: `handler ${name}`, isNested: !isSocket };
  if (isSocket) ['socket.io', 'ws'].forEach(noteCounted);
  const isGrpc = reflect.getMetadata(GRPC.metadata, handler) === GRPC.value;
  const findClient = isEnabled('clients') && ((isGrpc && findGrpcClientIn) || (isSocket && findSocketClient));
  observeBinding();
  const wrapper: Handler = function (...args) {
    const count = countOf(this);
    const attempt = currentAttempt();
    if (count === undefined && attempt === undefined) return handler.apply(this, args);
    const agent = count?.();
    const task = agent && tasksOf.get(agent)?.begin(rule);
    if (task && isGrpc) task.isOpenEnded = typeof fieldsOf(args[0]).pipe === 'function';
    if (task && findClient) task.work.client = safely(() => findClient(args));
    const inTask = <T>(run: () => T): T => (task === undefined ? run() : task.run(run));
    const outcome: Outcome = {
      succeeded() {
        agent?.countMessage(true);
        task?.succeeded();
      },
      failed(error) {
        if (attempt !== undefined) attempt.error = error;
        countError(agent, task, error);
      },
    };
    const subscribe = (stream: Stream, to: Observer): unknown => {
      if (task && (isGrpc || isSocket)) task.isOpenEnded = true;
      const subscription = inTask(() => stream.subscribe(forwardTo(to, outcome, () => task?.succeeded())));
      subscription.add(() => task?.drop());
      return subscription;
    };
    const fail = (error: unknown): never => {
      outcome.failed(error);
      throw error;
    };
    const end = (result: unknown): unknown => {
      if (result instanceof Observable && !isSubject(result)) return new Observable((to) => subscribe(result, to));
      outcome.succeeded();
      return result;
    };
    try {
      const result = inTask(() => handler.apply(this, args));
      return result instanceof Promise ? result.then(end, fail) : end(result);
    } catch (error) {
      return fail(error);
    }
  };
  rules.set(wrapper, rule);
  // Metadata is looked up along the prototype chain, so the handler keeps its patterns, guards and pipes.
  Object.setPrototypeOf(wrapper, handler);
  return Object.defineProperties(wrapper, { name: { value: handler.name }, length: { value: handler.length } });
}

/**
 * True for an rxjs `Subject`, which must not be replaced, because its caller may write to it. The result of a subject's
 * `pipe` has `next` too, but differs in having a `source`.
 */
const isSubject = (stream: Stream): boolean => 'next' in stream && !('source' in stream);

/** Passes a handler's stream on to its observer. The task ends at the first value, because a stream may never end. */
const forwardTo = (to: Observer, outcome: Outcome, onValue: () => void): Observer => ({
  next(value) {
    onValue();
    to.next(value);
  },
  error(error) {
    outcome.failed(error);
    to.error(error);
  },
  complete() {
    outcome.succeeded();
    to.complete();
  },
});
