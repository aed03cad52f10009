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
import { hasContext, startingWork } from '../observe/context.js';
import { afterReplies, noteReply } from '../observe/replies.js';
import { noteSubscription } from '../observe/subscriptions.js';
import type { Task, TaskRule } from '../observe/tasks.js';
import { noteCounted } from '../observe/uncounted.js';
import { findGrpcClient, findSocketClient } from '../requests/clients.js';
import { refusalIn } from './error-replies.js';
import { observeSocketIoReplies } from './replies.js';

type Handler = (this: object, ...args: unknown[]) => unknown;
/** Returns the agent that is to count a message. */
export type Count = () => Agent | undefined;

interface Rule extends TaskRule {
  /** True if the transport sends what the handler returns, and `replies.ts` learns when it cannot. */
  readonly hasReply: boolean;
  readonly isGrpc: boolean;
  readonly isSocket: boolean;
  readonly Observable: StreamClass;
}

/** Follows a message through its handler, or through the interceptors around that handler. */
interface Run {
  readonly task: Task | undefined;
  readonly rule: Rule;
  /** This task may be idle for any time if the result is a stream. Interceptors turn every result into a stream. */
  readonly idling?: Task | undefined;
  fail(error: unknown): void;
}

export const GATEWAY_METADATA = 'websockets:is_gateway';
const HANDLER_METADATA = 'microservices:handler_type';
const SOCKET_HANDLER_METADATA = 'websockets:message_mapping';
/** This is `PatternHandler.MESSAGE`, the type of a handler that replies. */
const REPLYING = 1;
const PATTERN_METADATA = 'microservices:pattern';
const GRPC = { metadata: 'microservices:transport', value: 4 };
const reflect = Reflect as unknown as { getMetadata(key: string, target: object): unknown };
/**
 * Finds the counting agent by controller instance, because several applications may share a class. A request-scoped
 * controller is found by its prototype.
 */
const counts = new WeakMap<object, Count>();
/** Holds the task rule of each handler, by the handler's wrapper. */
const rules = new WeakMap<object, Rule>();
/** Holds the tasks that have begun at their interceptors, by their work. */
const intercepted = new WeakMap<object, Task>();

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
  const rule = rules.get(handler);
  if (rule !== undefined) countError(findIntercepted(rule) ?? beginTask(controller, rule, []), error);
}

/**
 * Counts a message by what its interceptors make of it, because they may fail it after its handler has returned, as a
 * time limit does. That takes a context, in which the handler finds the task again.
 */
export function runIntercepted(
  controller: object,
  handler: object,
  args: unknown[],
  intercept: () => unknown,
): unknown {
  const rule = hasContext() ? rules.get(handler) : undefined;
  const task = rule && safely(() => beginTask(controller, rule, args));
  if (rule === undefined || task === undefined) return intercept();
  intercepted.set(task.work, task);
  return follow({ task, rule, fail: (error) => countError(task, error) }, intercept);
}

/** The task may be over, as when a handler outlives its time limit, or an interceptor runs it again. */
function findIntercepted(rule: Rule): Task | undefined {
  const work = startingWork();
  const task = work && intercepted.get(work);
  return task?.rule.name === rule.name ? task : undefined;
}

function beginTask(controller: object, rule: Rule, args: unknown[]): Task | undefined {
  const agent = countOf(controller)?.();
  const task = agent && tasksOf.get(agent)?.begin(rule);
  if (task === undefined) return undefined;
  if (rule.isGrpc) task.isOpenEnded = typeof fieldsOf(args[0]).pipe === 'function';
  if ((rule.isGrpc || rule.isSocket) && isEnabled('clients'))
    task.work.client = safely(() => (rule.isGrpc ? findGrpcClient(args[1]) : findSocketClient(args)));
  return task;
}

function countError(task: Task | undefined, error: unknown): void {
  const refusal = safely(() => refusalIn(error, task?.work));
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

function wrapHandler(handler: Handler, name: string, Observable: StreamClass): Handler {
  const isSocket = isOfSocket(handler);
  const isGrpc = reflect.getMetadata(GRPC.metadata, handler) === GRPC.value;
  const hasReply = isSocket || reflect.getMetadata(HANDLER_METADATA, handler) === REPLYING;
  const rule = {
    name: `handler ${name}`,
    isNested: !isSocket,
    isInTotals: true,
    hasReply,
    isGrpc,
    isSocket,
    Observable,
  };
  if (isSocket) ['socket.io', 'ws'].forEach(noteCounted);
  if (isSocket) observeSocketIoReplies();
  observeBinding();
  const wrapper: Handler = function (...args) {
    const attempt = currentAttempt();
    if (countOf(this) === undefined && attempt === undefined) return handler.apply(this, args);
    // Behind interceptors, the handler adds only its errors, which those may mask.
    const outer = findIntercepted(rule);
    const task = outer === undefined ? beginTask(this, rule, args) : undefined;
    const fail = (error: unknown): void => {
      if (attempt !== undefined) attempt.error = error;
      countError(outer ?? task, error);
    };
    return follow({ task, rule, idling: outer ?? task, fail }, () => handler.apply(this, args));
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

/** Runs a handler, and ends its task by the value, promise or stream that the handler returns. */
function follow(run: Run, handler: () => unknown): unknown {
  const { task, rule } = run;
  const rethrow = (error: unknown): never => {
    run.fail(error);
    throw error;
  };
  const end = (result: unknown): unknown => {
    if (!(result instanceof rule.Observable)) {
      noteValue(run, result);
      succeed(run);
    } else if (isSubject(result)) task?.unknown();
    else return new rule.Observable((to) => subscribe(run, result, to));
    return result;
  };
  try {
    const result = task === undefined ? handler() : task.run(handler);
    return result instanceof Promise ? result.then(end, rethrow) : end(result);
  } catch (error) {
    return rethrow(error);
  }
}

/** A task cannot hang after its first value, because a stream may never end. It may still fail. */
function noteValue({ task, rule }: Run, value: unknown): void {
  task?.returned();
  if (task && rule.hasReply) noteReply(value, (error) => task.failed(error));
}

function succeed({ task, rule }: Run): void {
  task?.returned();
  if (task && rule.hasReply) afterReplies(() => task.succeeded());
  else task?.succeeded();
}

function subscribe(run: Run, stream: Stream, to: Observer): unknown {
  const { task, rule, idling } = run;
  const observer: Observer = {
    next(value) {
      noteValue(run, value);
      to.next(value);
    },
    error(error) {
      run.fail(error);
      to.error(error);
    },
    complete() {
      succeed(run);
      to.complete();
    },
  };
  if (idling && (rule.isGrpc || rule.isSocket)) idling.isOpenEnded = true;
  const subscription = task === undefined ? stream.subscribe(observer) : task.run(() => stream.subscribe(observer));
  // A caller that leaves has got all that it wanted if there was a value, and otherwise nothing.
  subscription.add(() => (task?.returnedAtMs === undefined ? task?.drop() : succeed(run)));
  return subscription;
}
