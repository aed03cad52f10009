/** Counts the calls that the handlers of a plain `@grpc/grpc-js` server answer. NestJS's handlers are counted by its hooks. */
import type { EventEmitter } from 'node:events';
import { GRPC_FAULTS } from '@muster/counting';
import { callingFolderOf } from '../hooks/decorated.js';
import { isEnabled } from '../hooks/disabled.js';
import { allowOneMoreListener, before, fieldsOf, type Method, safely } from '../hooks/guards.js';
import { originOf } from '../observe/origins.js';
import { type Task, type TaskRule, Tasks } from '../observe/tasks.js';
import { findGrpcClient } from '../requests/clients.js';

/** Health checks, reflection and channelz are no work. */
const OWN_SERVICE = /^\/?grpc\.(?:health|reflection|channelz)\./;
/** Maps the codes of gRPC to the HTTP statuses that mean the same. Any other refusal counts as a 400. */
const STATUSES: Readonly<Record<number, number>> = { 5: 404, 6: 409, 7: 403, 8: 429, 10: 409, 16: 401 };

let isServing = false;

/** True once the process has a gRPC handler that is counted. */
export const servesGrpc = (): boolean => isServing;

export function observeGrpcServer(prototype: unknown): void {
  before(prototype, 'register', (_, args) => {
    const [path, handler, , , type] = args;
    if (typeof path !== 'string' || typeof handler !== 'function' || OWN_SERVICE.test(path)) return;
    isServing = true;
    if (callingFolderOf('/node_modules/@nestjs/microservices/') !== undefined) return;
    const rule = { name: `handler ${path.replace(/^\//, '')}`, isInTotals: true };
    args[1] = wrapHandler(handler as Method, rule, type !== 'unary');
  });
}

function wrapHandler(handler: Method, rule: TaskRule, isStream: boolean): Method {
  const readsClients = isEnabled('clients');
  return function (...args) {
    const tasks = Tasks.current;
    const task = safely(() => tasks?.begin(rule));
    if (tasks === null || task === undefined) return handler.apply(this, args);
    task.isOpenEnded = isStream;
    if (readsClients) task.work.client = safely(() => findGrpcClient(fieldsOf(args[0]).metadata));
    safely(() => followCall(tasks, task, args));
    try {
      return task.run(() => handler.apply(this, args));
    } catch (error) {
      task.failed(error);
      throw error;
    }
  };
}

/** A handler answers through its callback if it has one, and otherwise by ending its stream or emitting an error. */
function followCall(tasks: Tasks, task: Task, args: unknown[]): void {
  const [call, callback] = args as [EventEmitter, Method | undefined];
  allowOneMoreListener(call);
  call.on('cancelled', () => safely(() => tasks.abandon(task)));
  if (callback === undefined) {
    // The listeners come first, because those of gRPC end the call. gRPC listens for `error` too, so no error is hidden.
    call.prependListener('error', (error) => safely(() => end(task, error)));
    call.prependListener('finish', () => task.succeeded());
    return;
  }
  const answer: Method = function (...results) {
    safely(() => end(task, results[0]));
    return callback.apply(this, results);
  };
  args[1] = answer;
}

/** gRPC sends an error without a numeric code as `UNKNOWN`, which is a fault. */
function end(task: Task, given: unknown): void {
  if (!given) return task.succeeded();
  const { code, message, details = message } = fieldsOf(given);
  const error = given instanceof Error ? given : { name: 'Error', message: details };
  const isRefusal = Number.isInteger(code) && !GRPC_FAULTS.has(code) && originOf(given) === undefined;
  if (isRefusal) task.refused(error, STATUSES[Number(code)] ?? 400);
  else task.failed(error);
}
