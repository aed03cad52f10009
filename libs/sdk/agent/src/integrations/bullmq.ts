/** Observes the jobs and workers of BullMQ. Its driver's integration counts its commands. Job data is never read. */
import { handlerOfQueue } from '@muster/counting';
import { before, fieldsOf, follow, type Outcome, safely, type Undo, wrap } from '../hooks/guards.js';
import { prototypeOf } from '../hooks/libraries.js';
import { privateSlot } from '../hooks/private-slot.js';
import { addressOf, CallTable } from '../observe/call-table.js';
import { originOf } from '../observe/origins.js';
import { noteSubscription } from '../observe/subscriptions.js';
import type { Transport } from '../observe/target.js';
import { type Task, Tasks } from '../observe/tasks.js';
import { onFinalState, unknownUnlessStored } from './final-states.js';
import type { Integration } from './integration.js';
import { forgetRetries, keepsRetrying } from './retries.js';

interface Queue {
  readonly name: string;
  readonly opts: { readonly connection?: unknown; readonly prefix?: string };
}

type Worker = Queue & Readonly<Record<'running' | 'closing' | 'paused' | 'processFn', unknown>>;

interface Job {
  readonly id: string;
  readonly attemptsMade: number;
  /** It is set once the job will not be tried again. */
  readonly finishedOn?: number;
  readonly discarded?: boolean;
  readonly opts: { readonly attempts?: number };
}

/** A processor throws these errors to put its job back into the queue, so they are not failures. */
const POSTPONED = /^(?:Delayed|Waiting|WaitingChildren)Error$/;
const RATE_LIMITED = 'bullmq:rateLimitExceeded';
/** If a Redis server has ended a worker's loop, that server keeps the blame for this long after its last failure. */
const AWAY_MS = 60_000;

const tasks = privateSlot<Task | undefined>();
const losses = new WeakMap<Worker, Undo | undefined>();
const transports = new WeakMap<Queue, Transport>();

/** Names a handler after its queue and prefix, because queues of one name may have a prefix for each tenant. */
const handlerOf = ({ name, opts }: Worker): string => handlerOfQueue(name, opts.prefix ?? 'bull');

function isFailure(worker: Worker, job: Job, error: unknown): boolean {
  const { name, message } = fieldsOf(error);
  if (POSTPONED.test(String(name)) || message === RATE_LIMITED) return false;
  // Version 4 counts an attempt when it begins. Later versions have `attemptsStarted`, and count it at its end.
  const attempt = job.attemptsMade + ('attemptsStarted' in job ? 1 : 0);
  const isLastAttempt = attempt >= (job.opts.attempts ?? 0) || job.discarded || name === 'UnrecoverableError';
  if (isLastAttempt) return true;
  return keepsRetrying(worker, job.id, attempt);
}

function failJob(worker: Worker, job: Job, error: unknown): void {
  const task = tasks.get(job);
  if (safely(() => isFailure(worker, job, error))) task?.failed(error);
  else task?.drop();
}

/** A job without a task has failed before its processor could run, as after it has stalled too often. */
function endJob(worker: Worker, state: 'completed' | 'failed', job: Job, error: unknown): void {
  const task = tasks.get(job);
  if (state === 'completed') {
    forgetRetries(worker);
    task?.succeeded();
  } else if (task === undefined) Tasks.current?.begin({ name: handlerOf(worker) }).failed(error);
  else if (job.finishedOn) task.failed(error);
  else task.drop();
}

function beginLoop(worker: Worker): Outcome | undefined {
  if (worker.running || !worker.processFn) return undefined;
  losses.get(worker)?.();
  noteSubscription(`bullmq ${worker.name}`);
  const ended = (error?: unknown): void => {
    if (worker.running || worker.closing || worker.paused) return;
    const redis = originOf(error)?.target;
    const isAway = (nowMs: number): boolean => redis?.isFailing === true && redis.hasFailedSince(nowMs - AWAY_MS);
    losses.set(worker, Tasks.current?.unsubscribed(handlerOf(worker), error, isAway));
  };
  return { succeeded: ended, failed: ended, drop: () => undefined };
}

function patchWorker(exports: unknown): void {
  const prototype = prototypeOf(exports, 'Worker');
  follow(prototype, 'run', beginLoop);
  for (const method of ['close', 'pause']) before(prototype, method, (worker: Worker) => losses.get(worker)?.());
  wrap(
    prototype,
    'callProcessJob',
    (original) =>
      function (...args) {
        const [worker, job] = [this as Worker, args[0] as Job];
        const task = safely(() => tasks.set(job, Tasks.current?.begin({ name: handlerOf(worker) })));
        const run = (): unknown => original.apply(this, args);
        if (task === undefined) return run();
        return task.runAwaited(run, {
          succeeded: () => task.returned(),
          failed: (error) => failJob(worker, job, error),
        });
      },
  );
  wrap(
    prototype,
    'processJob',
    (original) =>
      function (...args) {
        return unknownUnlessStored(original.apply(this, args), () => tasks.get(args[0]));
      },
  );
  onFinalState(prototype, endJob);
}

/** Finds the Redis address of a queue. The `connection` option is either a client or the options for a client. */
function transportOf({ opts: { connection } }: Queue): Transport {
  const options = fieldsOf(fieldsOf(connection).options ?? connection);
  const { url, sentinels, socket } = options;
  const place = typeof url === 'string' ? safely(() => new URL(url)) : (fieldsOf(sentinels)[0] ?? socket ?? options);
  const { hostname, host = '127.0.0.1', port } = fieldsOf(place);
  return { brokers: [addressOf(hostname ?? host, port || 6379)] };
}

/** Counts an added job as a successful send. No worker takes part, so a wait or failure belongs to the Redis call. */
function noteSend(queue: Queue): void {
  if (!transports.has(queue)) transports.set(queue, transportOf(queue));
  CallTable.current?.send(`bullmq ${queue.name}`, transports.get(queue) ?? {}).succeeded();
}

function patchQueue(exports: unknown): void {
  for (const method of ['add', 'addBulk']) before(prototypeOf(exports, 'Queue'), method, noteSend);
}

export const bullmq: Integration = {
  module: 'bullmq',
  majors: [4, 6],
  patches: { 'dist/cjs/classes/worker.js': patchWorker, 'dist/cjs/classes/queue.js': patchQueue },
};
