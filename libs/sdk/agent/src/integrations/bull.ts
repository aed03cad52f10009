/** Observes the jobs and workers of Bull. The ioredis integration counts its commands. Job data is never read. */
import { handlerOfQueue } from '@muster/counting';
import { after, before, fieldsOf, safely, wrap } from '../hooks/guards.js';
import { privateSlot } from '../hooks/private-slot.js';
import { addressOf, CallTable } from '../observe/call-table.js';
import { noteSubscription } from '../observe/subscriptions.js';
import type { Transport } from '../observe/target.js';
import { type Task, Tasks } from '../observe/tasks.js';
import { onFinalState, unknownUnlessStored } from './final-states.js';
import type { Integration } from './integration.js';
import { forgetRetries, keepsRetrying } from './retries.js';

interface Queue {
  readonly name: string;
  readonly keyPrefix: string;
  /** Read `client` only if `clientInitialized` is true, because otherwise its getter opens a connection. */
  readonly client: { readonly options: unknown };
  readonly clientInitialized?: boolean;
}

interface Job {
  readonly id: unknown;
  readonly queue: Queue;
  readonly attemptsMade: number;
  readonly opts: { readonly attempts?: number };
}

const tasks = privateSlot<Task | undefined>();
const transports = privateSlot<Transport>();

function transportOf({ client: { options } }: Queue): Transport {
  const { host, port } = fieldsOf(fieldsOf(fieldsOf(options).sentinels)[0] ?? options);
  return host === undefined ? {} : { brokers: [addressOf(host, port)] };
}

/** Counts an added job as a successful send. No worker takes part, so a wait or failure belongs to the Redis call. */
function noteSend(queue: Queue): void {
  const transport = queue.clientInitialized ? (transports.get(queue) ?? transports.set(queue, transportOf(queue))) : {};
  CallTable.current?.send(`bull ${queue.name}`, transport).succeeded();
}

const beginJob = (job: Job): Task | undefined =>
  tasks.set(job, Tasks.current?.begin({ name: handlerOfQueue(job.queue.name, job.queue.keyPrefix) }));

function patchQueue({ prototype }: { prototype: object }): void {
  for (const method of ['add', 'addBulk']) before(prototype, method, noteSend);
  after(prototype, 'setHandler', (_, { name }: Queue) => noteSubscription(`bull ${name}`));
  wrap(
    prototype,
    'processJob',
    (original) =>
      function (...args) {
        const task = args[0] ? safely(() => beginJob(args[0] as Job)) : undefined;
        if (task === undefined) return original.apply(this, args);
        return unknownUnlessStored(
          task.run(() => original.apply(this, args)),
          () => task,
        );
      },
  );
  onFinalState(prototype, (queue: Queue, state, job: Job, error) => {
    if (state === 'completed') {
      forgetRetries(queue);
      tasks.get(job)?.succeeded();
    } else if (tasks.get(job) === undefined) beginJob(job)?.failed(error);
  });
}

/** Every attempt ends in `moveToCompleted` or `moveToFailed`, even if it times out or has no handler. */
function patchJob({ prototype }: { prototype: object }): void {
  before(prototype, 'moveToCompleted', (job: Job) => tasks.get(job)?.returned());
  before(prototype, 'moveToFailed', (job: Job, [error]) => {
    const [task, attempt] = [tasks.get(job), job.attemptsMade + 1];
    const isLast = attempt >= (job.opts.attempts ?? 0) || fieldsOf(job)['_discarded'] === true;
    // If the result could not be stored for want of Redis or of the lock, the job's state is not known yet.
    if (task?.returnedAtMs !== undefined && !(error instanceof TypeError)) task.unknown();
    else if (isLast || keepsRetrying(job.queue, job.id, attempt)) task?.failed(error);
    else task?.drop();
  });
}

export const bull: Integration = {
  module: 'bull',
  majors: [3, 4],
  patches: { 'lib/queue.js': patchQueue, 'lib/job.js': patchJob },
};
