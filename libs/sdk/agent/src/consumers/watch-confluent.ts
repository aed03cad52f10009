/**
 * Reports to `ConsumerJudge` what a consumer of `@confluentinc/kafka-javascript` does. The consumer is polled, because
 * it emits no events.
 */
import type { TopicPartition } from '@muster/contracts';
import { safely } from '../hooks/guards.js';
import { ANSWER_MS_MAX, BrokerCheck } from './broker-check.js';
import { ConfluentEnds, type InternalClient } from './confluent-ends.js';
import { followHolding } from './confluent-holding.js';
import { placesIn, type RunConfig, watchedHandlers } from './kafkajs-handlers.js';
import type { ConfluentConsumer, ConsumerWatch, WatchableConsumer } from './port.js';
import type { Watch } from './watch.js';

interface Consumer extends ConfluentConsumer {
  paused(): Parameters<typeof placesIn>[0];
  committed(partitions: readonly TopicPartition[], timeoutMs: number): Promise<unknown>;
  run: (config?: RunConfig) => Promise<void>;
  disconnect: () => Promise<void>;
  _getInternalClient?(): InternalClient | null;
}

/** The end offsets are read at only one poll in four, because each of them costs a call into native code. */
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
  const ends = new ConfluentEnds(watch);
  let polls = 0;
  watch.beforeLook = () => {
    const held = heldBy(consumer);
    judge.assigned(held);
    const mayLag = watch.current.state !== 'idle' || ends.hasDoubt;
    if (mayLag && ++polls % POLLS_PER_READING === 0) ends.read(consumer._getInternalClient?.(), held);
    judge.paused(placesIn(consumer.paused()));
    if (judge.needsBrokerCheck) brokers.ask();
  };
  const { run, disconnect } = consumer;
  consumer.run = async (config = {}) => {
    safely(() => (watch.readHolding = followHolding(consumer._getInternalClient?.(), () => heldBy(consumer))));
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

function heldBy(consumer: Consumer): readonly TopicPartition[] {
  try {
    return consumer.assignment();
  } catch {
    // `assignment()` throws while the consumer is not connected, and then the consumer holds nothing.
    return [];
  }
}
