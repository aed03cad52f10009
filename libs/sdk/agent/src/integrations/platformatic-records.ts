/**
 * Makes a task of each record that the application reads from a stream of `@platformatic/kafka`. That client has no
 * handler, so the way of reading says where the work on a record begins and ends.
 */
import type { Readable } from 'node:stream';
import { setImmediate } from 'node:timers';
import { types } from 'node:util';
import { ruleOfTopic } from '../consumers/kafkajs-handlers.js';
import {
  before,
  fieldsOf,
  followedCallback,
  followedPromise,
  type Method,
  oncePerClass,
  type Outcome,
  safely,
  wrap,
} from '../hooks/guards.js';
import { privateSlot } from '../hooks/private-slot.js';
import { enter, hasContext, startingWork } from '../observe/context.js';
import { type Task, Tasks } from '../observe/tasks.js';
import type { Work } from '../observe/work.js';
import { noteUnobserved } from './unobserved.js';

/**
 * Holds the reader of each stream, which is the loop or the pipe's destination that does the work. While a stream has a
 * reader, its `data` listeners get no task.
 */
const readers = privateSlot<object | undefined>();
const followedDestinations = new WeakSet<object>();
/** Holds the delivery of the `data` event that is being emitted right now. */
let delivery: Delivery | undefined;

function beginRecord(record: unknown): Task | undefined {
  return safely(() => {
    const { topic, offset, key } = fieldsOf(record);
    return typeof topic === 'string' && typeof offset === 'bigint'
      ? Tasks.current?.begin(ruleOfTopic(topic), key)
      : undefined;
  });
}

/**
 * Runs a function in a task, and drops the task if the function throws. The error is not caught, because that would
 * change the line that Node prints if nobody else catches it.
 */
function runOrDrop<T>(task: Task, run: () => T): T {
  let hasReturned = false;
  try {
    const result = task.run(run);
    hasReturned = true;
    return result;
  } finally {
    if (!hasReturned) task.drop();
  }
}

/**
 * Follows a record that `data` listeners work on. Its task ends when the event and all `async` listeners have ended.
 */
class Delivery implements Outcome {
  /** Counts who still works on the record: the event itself, and each `async` listener. */
  holders = 1;

  constructor(private readonly task: Task) {}

  succeeded(): void {
    if (--this.holders === 0) this.task.succeeded();
  }

  /**
   * The failure is counted later, so that Node reports an unhandled rejection first. Counting reads the error's stack,
   * and after that Node would not print the source line.
   */
  failed(error: unknown): void {
    setImmediate(() => this.task.failed(error)).unref();
  }

  drop(): void {
    this.task.drop();
  }
}

const emitInTask = (emit: Method): Method =>
  function (...args) {
    const stream = this as Readable;
    const reader = readers.get(stream);
    // A closed stream ends its loop. Otherwise the last record would stay in progress for ever if code that calls
    // `next()` itself never asked again.
    if (args[0] === 'close' && reader instanceof Loop) reader.leave();
    // A stream that is being closed flows without listeners, to discard its records.
    const isDiscarded = stream.readableFlowing === true && stream.listenerCount('data') === 0;
    const isForListeners = args[0] === 'data' && reader === undefined && !isDiscarded;
    const task = isForListeners ? beginRecord(args[1]) : undefined;
    if (task === undefined) return emit.apply(this, args);
    const [outer, own] = [delivery, new Delivery(task)];
    delivery = own;
    try {
      const hadListeners = runOrDrop(task, () => emit.apply(this, args));
      if (own.holders === 1)
        noteUnobserved('errors in work that goes on after a Kafka stream has handed out its record');
      own.succeeded();
      return hadListeners;
    } finally {
      delivery = outer;
    }
  };

/**
 * Follows the promise of a `data` listener, but only for an `async` function. Any other promise may be shared with code
 * that handles its rejection, and a promise derived from it would then be rejected without a handler.
 */
function followListener(_: unknown, args: unknown[]): void {
  const [event, listener] = args as [unknown, Method];
  if (event !== 'data' || !types.isAsyncFunction(listener) || types.isGeneratorFunction(listener)) return;
  const followed: Method = function (...values) {
    const own = delivery;
    if (own === undefined) return listener.apply(this, values);
    own.holders += 1;
    return followedPromise(listener.apply(this, values), own);
  };
  // The wrapper gets a `listener` property, by which an emitter lists and removes it, as it does for `once`.
  args[1] = Object.assign(followed, { listener });
}

/**
 * Follows a pipe, where a record is in progress until the destination calls back. A destination that takes batches is
 * not followed, because it does not say when a single record is done.
 */
function followPipe(stream: object, [destination]: unknown[]): void {
  const { _write: write, _writev: writeBatch } = fieldsOf(destination);
  if (readers.get(stream) !== undefined || typeof write !== 'function' || writeBatch) return;
  const writable = destination as object;
  readers.set(stream, writable);
  if (followedDestinations.has(writable)) return;
  followedDestinations.add(writable);
  wrap(writable, '_write', writeInTask);
}

const writeInTask = (write: Method): Method =>
  function (...args) {
    const [record, encoding, callback] = args;
    const task = beginRecord(record);
    if (task === undefined) return write.apply(this, args);
    return runOrDrop(task, () => write.call(this, record, encoding, followedCallback(callback as Method, task)));
  };

function forgetPipe(stream: object, [destination]: unknown[]): void {
  const reader = readers.get(stream);
  if (reader && followedDestinations.has(reader) && (destination ?? reader) === reader) readers.set(stream, undefined);
}

/** Follows a `for await` loop over a stream. A record is in progress until the loop asks for the next record. */
class Loop {
  private task: Task | undefined;
  private workAround: Work | undefined;

  constructor(private readonly stream: Readable) {}

  /**
   * Begins the task of the next record. The body of a loop resumes in the context in which it began to wait, when the
   * record was not known yet. But the loop reads `value` first, so a getter for `value` enters the record's context.
   */
  take(result: IteratorResult<unknown>): IteratorResult<unknown> {
    this.task?.succeeded();
    const task = (this.task = result.done === true ? undefined : beginRecord(result.value));
    if (task === undefined || !hasContext()) return result;
    const settle = (value: unknown): unknown => {
      Reflect.defineProperty(result, 'value', { value, writable: true });
      return value;
    };
    const record: unknown = result.value;
    const enterAndSettle = (): unknown => {
      if (this.task === task) this.workAround = enter(task.work);
      return settle(record);
    };
    return Object.defineProperty(result, 'value', { get: enterAndSettle, set: settle });
  }

  askForNext(): void {
    readers.set(this.stream, this);
    this.release()?.succeeded();
  }

  /** Ends the loop. The outcome of the last record is unknown, because a `break` cannot be told from an error. */
  leave(): void {
    if (readers.get(this.stream) === this) readers.set(this.stream, undefined);
    this.release()?.unknown();
  }

  private release(): Task | undefined {
    const { task, workAround } = this;
    this.task = this.workAround = undefined;
    if (task !== undefined && startingWork() === task.work) enter(workAround);
    return task;
  }
}

const iterateInTasks = (iterate: Method): Method =>
  function (...args) {
    const iterator = iterate.apply(this, args);
    const loop = new Loop(this as Readable);
    wrap(
      iterator,
      'next',
      (next) =>
        function (...values) {
          safely(() => loop.askForNext());
          const coming = next.apply(this, values) as Promise<IteratorResult<unknown>>;
          return coming.then((result) => safely(() => loop.take(result)) ?? result);
        },
    );
    for (const name of ['return', 'throw']) before(iterator, name, () => loop.leave());
    return iterator;
  };

/** Takes any instance of `MessagesStream`, and patches its class once. */
export const followRecords = oncePerClass((prototype) => {
  wrap(prototype, 'emit', emitInTask);
  for (const name of ['on', 'addListener', 'prependListener']) before(prototype, name, followListener);
  before(prototype, 'pipe', followPipe);
  before(prototype, 'unpipe', forgetPipe);
  for (const name of [Symbol.asyncIterator, 'iterator']) wrap(prototype, name, iterateInTasks);
});
