/**
 * Reports to `ConsumerJudge` what a consumer of `@confluentinc/kafka-javascript` does. It has no events, so it is
 * polled.
 */
import type { TopicPartition } from '@muster/contracts';
import { safely } from '../hooks/guards.js';
import { ANSWER_MS_MAX, BrokerCheck } from './broker-check.js';
import { placesIn, type RunConfig, watchedHandlers } from './kafkajs-handlers.js';
import type { ConfluentConsumer, ConsumerWatch, WatchableConsumer } from './port.js';
import { noteLagUnobserved } from './unobserved-lag.js';
import type { Watch } from './watch.js';

interface Consumer extends ConfluentConsumer {
  paused(): Parameters<typeof placesIn>[0];
  committed(partitions: readonly TopicPartition[], timeoutMs: number): Promise<unknown>;
  run: (config?: RunConfig) => Promise<void>;
  disconnect: () => Promise<void>;
  _getInternalClient?(): { getWatermarkOffsets?(topic: string, partition: number): { highOffset?: number } } | null;
}

/** Each end offset costs a call into native code, so they are read at one poll in four. */
const POLLS_PER_READING = 4;

export const isConfluent = (consumer: WatchableConsumer): consumer is Consumer =>
  ['run', 'assignment', 'paused', 'committed'].every(
    (name) => typeof Reflect.get(Object(consumer), name) === 'function',
  );

export function watchConfluent(consumer: Consumer, watch: Watch): ConsumerWatch {
  const { judge } = watch;
  const { group } = watch.options;
  if (group === undefined)
    throw new Error(
      "a consumer of @confluentinc/kafka-javascript does not tell its group: add the option { group: 'billing' }",
    );
  if (heldBy(consumer).length > 0) throw new Error('this consumer runs already: watch it before run()');
  const brokers = new BrokerCheck(judge, async () => {
    const some = heldBy(consumer).slice(0, 1);
    if (some.length > 0) await consumer.committed(some, ANSWER_MS_MAX);
    return 'answering';
  });
  let polls = 0;
  watch.beforeLook = () => {
    const held = heldBy(consumer);
    judge.assigned(held);
    if (watch.verdict.state !== 'idle' && ++polls % POLLS_PER_READING === 0) readEndOffsets(consumer, held, watch);
    judge.paused(placesIn(consumer.paused()));
    if (judge.needsBrokerCheck) brokers.ask();
  };
  const { run, disconnect } = consumer;
  consumer.run = async (config = {}) => {
    await run.call(consumer, watchedHandlers(config, judge));
    watch.begin(group);
  };
  consumer.disconnect = () => disconnect.call(consumer).then(() => watch.rest());
  return {
    close() {
      Object.assign(consumer, { run, disconnect });
      watch.close();
    },
  };
}

/** librdkafka fetches ahead in a thread of its own, and keeps the end offsets of its latest fetch. No broker is asked. */
function readEndOffsets(consumer: Consumer, held: readonly TopicPartition[], watch: Watch): void {
  for (const { topic, partition } of held) {
    const client = consumer._getInternalClient?.();
    if (client?.getWatermarkOffsets === undefined) return noteLagUnobserved(watch, 'its client shows no end offsets');
    const offsets = safely(() => client.getWatermarkOffsets?.(topic, partition));
    watch.judge.findHeld(topic, partition)?.fetched(offsets?.highOffset ?? -1);
  }
}

function heldBy(consumer: Consumer): readonly TopicPartition[] {
  try {
    return consumer.assignment();
  } catch {
    // The consumer is not connected.
    return [];
  }
}
