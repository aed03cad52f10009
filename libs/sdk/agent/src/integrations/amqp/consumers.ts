/** Follows the consumers of one channel. A delivery is done when its handler has ended and it is acknowledged. */
import { types } from 'node:util';
import { type Failure, handlerOfQueue } from '@muster/counting';
import { type Fields, fieldsOf, safely, type Undo } from '../../hooks/guards.js';
import { noteSubscription } from '../../observe/subscriptions.js';
import { type Task, Tasks } from '../../observe/tasks.js';
import type { Broker } from './broker.js';
import { type Acknowledgement, ALL, takeSettled, UNSETTLED_MAX } from './protocol.js';

interface Consumer {
  readonly queue: string;
  readonly noAck: boolean;
  isAsync: boolean;
}

interface Delivery {
  readonly task: Task;
  /** Counts the steps that the delivery still needs. The two steps are the handler's end and the acknowledgement. */
  stepCount: number;
  /**
   * True if the message has come back from a dead-letter queue, as delayed retries do. A further rejection is not
   * counted, because the first rejection has been counted.
   */
  readonly isRetry: boolean;
}

const REJECTED: Failure = { class: 'other', code: 'rejected' };
const LOSSES_MAX = 100;
/** Holds the lost subscriptions by queue and not by channel, because any channel may renew a subscription. */
const losses = new Map<string, Undo | undefined>();
/** Holds the consumers of every open channel that has subscribed to a queue. */
const consuming = new Set<Consumers>();

function endLoss(queue: string): void {
  losses.get(queue)?.();
  losses.delete(queue);
}

function finishStep(delivery: Delivery): void {
  if (--delivery.stepCount === 0) delivery.task.succeeded();
}

export class Consumers {
  private readonly byTag = new Map<unknown, Consumer>();
  private readonly unacknowledged = new Map<number, Delivery>();
  /**
   * True once the program has acknowledged several messages at once. From then on a delivery does not wait for its
   * acknowledgement, because such a program may hold a message until its batch is full.
   */
  private acknowledgesBatches = false;

  constructor(private readonly broker: Broker | undefined) {}

  add(tag: unknown, queue: string, noAck: boolean): void {
    this.byTag.set(tag, { queue, noAck, isAsync: false });
    consuming.add(this);
    endLoss(queue);
    noteSubscription(`amqp ${queue}`);
  }

  registered(tag: unknown, handler: unknown): void {
    const consumer = this.byTag.get(tag);
    if (consumer !== undefined) consumer.isAsync = types.isAsyncFunction(handler);
  }

  /** Forgets a consumer that the program cancels, or all consumers of a queue that the program deletes. */
  remove({ consumerTag, queue }: Fields): void {
    this.byTag.delete(consumerTag);
    if (typeof queue !== 'string') return;
    for (const { byTag } of consuming)
      for (const [tag, consumer] of byTag) if (consumer.queue === queue) byTag.delete(tag);
    endLoss(queue);
  }

  closed(): void {
    consuming.delete(this);
    this.requeued();
  }

  lose(error: unknown, tags = [...this.byTag.keys()]): void {
    const { broker } = this;
    const isAway = (nowMs: number): boolean => broker?.isAway(nowMs) === true;
    for (const tag of tags) {
      const queue = this.byTag.get(tag)?.queue;
      this.byTag.delete(tag);
      const isShared = [...consuming].some(({ byTag }) => [...byTag.values()].some((other) => other.queue === queue));
      if (queue !== undefined && !isShared && !losses.has(queue) && losses.size < LOSSES_MAX)
        losses.set(queue, Tasks.current?.unsubscribed(handlerOfQueue(queue), error, isAway));
    }
  }

  /** Runs the handler of a message as a task. amqplib ignores a handler's result, and catches what it throws. */
  deliver({ consumerTag, deliveryTag }: Fields, message: Fields, handler: () => unknown): unknown {
    const consumer = this.byTag.get(consumerTag);
    const task = consumer && safely(() => Tasks.current?.begin({ name: handlerOfQueue(consumer.queue) }));
    if (consumer === undefined || task === undefined) return handler();
    const isFollowed = !consumer.noAck && this.unacknowledged.size < UNSETTLED_MAX;
    const isRetry = 'x-death' in fieldsOf(fieldsOf(message.properties).headers);
    const delivery = { task, isRetry, stepCount: isFollowed && !this.acknowledgesBatches ? 2 : 1 };
    if (isFollowed) this.unacknowledged.set(Number(deliveryTag), delivery);
    const fail = (error: unknown): never => {
      task.failed(error);
      throw error;
    };
    try {
      const result = task.run(handler);
      // Only the promise of an async function is followed. No other code can handle that promise, so it is right that
      // its rethrown rejection stays unhandled.
      if (consumer.isAsync && result instanceof Promise)
        return result.then((value) => (finishStep(delivery), value), fail);
      // Without an acknowledgement to wait for, nothing shows how any other promise ends.
      if (result instanceof Promise && delivery.stepCount === 1 && (!isFollowed || this.acknowledgesBatches))
        task.unknown();
      else finishStep(delivery);
      return result;
    } catch (error) {
      return fail(error);
    }
  }

  acknowledged(fields: Acknowledgement): void {
    const settled = takeSettled(this.unacknowledged, fields);
    this.acknowledgesBatches ||= settled.length > 1;
    settled.forEach(finishStep);
  }

  rejected(fields: Acknowledgement): void {
    for (const { task, isRetry } of takeSettled(this.unacknowledged, fields))
      if (isRetry) task.drop();
      else task.failed(undefined, REJECTED);
  }

  /** Drops all unacknowledged deliveries without a result, because the broker has taken them back. */
  requeued(): void {
    for (const { task } of takeSettled(this.unacknowledged, ALL)) task.drop();
  }
}
