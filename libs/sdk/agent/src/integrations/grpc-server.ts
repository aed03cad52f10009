/**
 * Counts the calls that a `@grpc/grpc-js` server answers, by the status that it sends. That status can differ from the
 * handler's answer, because an interceptor may change it, and because the answer may not be encodable.
 */
import type { EventEmitter } from 'node:events';
import { GRPC_FAULTS } from '@muster/counting';
import { callingFolderOf } from '../hooks/decorated.js';
import { isEnabled } from '../hooks/disabled.js';
import { allowOneMoreListener, before, type Fields, fieldsOf, type Method, safely } from '../hooks/guards.js';
import { prototypeOf } from '../hooks/libraries.js';
import { privateSlot } from '../hooks/private-slot.js';
import { originOf } from '../observe/origins.js';
import { failReply } from '../observe/replies.js';
import { type Task, type TaskRule, Tasks } from '../observe/tasks.js';
import { findGrpcClient } from '../requests/clients.js';

/** Holds what is known of a call that has reached its handler. */
interface Served {
  /** A handler of NestJS has no task here, because the hooks of NestJS count it. */
  readonly task: Task | undefined;
  /** The error with which the handler has answered. */
  error?: unknown;
  lastMessage?: unknown;
}

/** Health checks, reflection and channelz are no work. */
const OWN_SERVICE = /^\/?grpc\.(?:health|reflection|channelz)\./;
/** Maps the codes of gRPC to the HTTP statuses that mean the same. Any other refusal counts as a 400. */
const STATUSES: Readonly<Record<number, number>> = { 5: 404, 6: 409, 7: 403, 8: 429, 10: 409, 16: 401 };
const OK = 0;
const DEADLINE_EXCEEDED = 4;
/** gRPC gives an answer beyond its limit of size the code of a refusal, so only its words tell the server's fault. */
const ANSWER_TOO_LARGE = /^Sent message larger/;

/** Maps the path of each method that is counted to its rule. */
const rules = new Map<unknown, TaskRule>();
/** The key is the call at the wire, below all interceptors. It is null once that call has its status. */
const servedCalls = privateSlot<Served | null>();

/** True once the process has a gRPC handler that is counted. */
export const servesGrpc = (): boolean => rules.size > 0;

export function observeGrpcServer(prototype: unknown): void {
  before(prototype, 'register', (_, args) => {
    const [path, handler, , , type] = args;
    if (typeof path !== 'string' || typeof handler !== 'function' || OWN_SERVICE.test(path)) return;
    const rule = { name: `handler ${path.replace(/^\//, '')}`, isInTotals: true };
    rules.set(path, rule);
    const isOfNest = callingFolderOf('/node_modules/@nestjs/microservices/') !== undefined;
    args[1] = wrapHandler(handler as Method, isOfNest ? undefined : rule, type !== 'unary');
  });
}

/** Takes the exports of a file that may have the class of calls at the wire. Version 1.10 has replaced that class. */
export function observeGrpcStatuses(exports: unknown): void {
  const prototype = prototypeOf(exports, 'BaseServerInterceptingCall') ?? prototypeOf(exports, 'Http2ServerCallStream');
  before(prototype, 'sendStatus', (wire: Fields, [status]) => noteStatus(wire, fieldsOf(status)));
  before(prototype, 'sendMessage', (wire: Fields, [message]) => {
    const served = servedCalls.get(wire);
    if (served && served.task === undefined) served.lastMessage = message;
  });
}

function wrapHandler(handler: Method, rule: TaskRule | undefined, isStream: boolean): Method {
  const readsClients = isEnabled('clients');
  return function (...args) {
    const tasks = Tasks.current;
    const task = rule && safely(() => tasks?.begin(rule));
    const served: Served = { task };
    safely(() => servedCalls.set(findWire(args[0]), served));
    if (tasks === null || task === undefined) return handler.apply(this, args);
    task.isOpenEnded = isStream;
    if (readsClients) task.work.client = safely(() => findGrpcClient(fieldsOf(args[0]).metadata));
    safely(() => followCall(tasks, task, served, args));
    try {
      return task.run(() => handler.apply(this, args));
    } catch (error) {
      served.error = error;
      throw error;
    }
  };
}

function findWire(callOfHandler: unknown): object {
  let call = fieldsOf(fieldsOf(callOfHandler).call);
  while (call.nextCall !== undefined) call = fieldsOf(call.nextCall);
  return call;
}

/** A handler answers through its callback if it has one, and otherwise by ending its stream or emitting an error. */
function followCall(tasks: Tasks, task: Task, served: Served, args: unknown[]): void {
  const [call, callback] = args as [EventEmitter, Method | undefined];
  allowOneMoreListener(call);
  call.on('cancelled', () => safely(() => tasks.abandon(task)));
  if (callback === undefined) {
    // The listener comes first, because that of gRPC ends the call. gRPC listens for `error` too, so no error is hidden.
    call.prependListener('error', (error) => (served.error ??= error));
    return;
  }
  const answer: Method = function (...results) {
    served.error ??= results[0] || undefined;
    task.returned();
    return callback.apply(this, results);
  };
  args[1] = answer;
}

function noteStatus(wire: Fields, { code, details }: Fields): void {
  const known = servedCalls.get(wire);
  const rule = rules.get(fieldsOf(wire.handler).path);
  if (known === null || rule === undefined) return;
  servedCalls.set(wire, null);
  // The client chooses its deadline, so a call that runs into it is judged like one that the client has left.
  if (code === DEADLINE_EXCEEDED && known?.error === undefined) return;
  const { task, error: given, lastMessage } = known ?? beginStopped(rule);
  if (code === OK) return task?.succeeded();
  const error = given instanceof Error ? given : { name: 'Error', message: details };
  const isFault = GRPC_FAULTS.has(code) || ANSWER_TOO_LARGE.test(String(details)) || originOf(given) !== undefined;
  if (!isFault) task?.refused(error, STATUSES[Number(code)] ?? 400);
  else if (task === undefined) failReply(lastMessage, error);
  else task.failed(error);
}

/** Begins a call that an interceptor or the decoder has kept from its handler. Nobody knows how long it has taken. */
function beginStopped(rule: TaskRule): Served {
  const task = Tasks.current?.begin(rule);
  if (task !== undefined) task.isOpenEnded = true;
  return { task };
}
