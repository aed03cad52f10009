/** Reports to `ConsumerJudge` what a consumer of kafkajs does, through its public events and methods. */
import type { TopicPartition } from '@muster/contracts';
import { before, type Method, safely, wrap } from '../hooks/guards.js';
import { causesOf } from '../observe/failure.js';
import { identifyRefusal } from '../observe/kafka-refusals.js';
import { BrokerCheck } from './broker-check.js';
import { judgesByMemberId } from './kafkajs-fetches.js';
import { placesIn, placesOf, type RunConfig, watchedHandlers } from './kafkajs-handlers.js';
import { holdingsByMemberId, KafkaJsHolding } from './kafkajs-holding.js';
import type { ConsumerWatch, KafkaJsConsumer, WatchableConsumer } from './port.js';
import { errorText } from './error-text.js';
import type { Watch } from './watch.js';

interface BatchEvent extends TopicPartition {
  readonly highWatermark: string;
  readonly firstOffset: string | null;
  readonly lastOffset: string;
  readonly batchSize: number;
}

interface Membership {
  readonly groupId: string;
  readonly memberId: string;
}

interface Events {
  group_join: Membership & { readonly memberAssignment: Readonly<Record<string, readonly number[]>> };
  heartbeat: Membership;
  crash: { readonly groupId: string; readonly error: unknown; readonly restart: boolean };
  start_batch_process: BatchEvent;
  end_batch_process: BatchEvent;
  fetch_start: { readonly nodeId: unknown };
  fetch: { readonly nodeId: unknown };
  rebalancing: unknown;
  stop: unknown;
}

interface Consumer extends KafkaJsConsumer {
  on<Name extends keyof Events>(
    name: `consumer.${Name}`,
    listener: (event: { payload: Events[Name] }) => void,
  ): () => void;
  paused(): readonly { readonly topic: string; readonly partitions: readonly number[] }[];
  run: (config?: RunConfig) => Promise<void>;
  stop: () => Promise<void>;
  disconnect: () => Promise<void>;
}

type Config = Partial<Record<'sessionTimeout' | 'heartbeatInterval', number>>;

/** Holds the configuration of each consumer, because a consumer of kafkajs does not expose it. */
export const configs = new WeakMap<object, Config>();
/** Returns how much of the session is left at least when a handler begins. The defaults are those of kafkajs. */
const sessionLeftMs = ({ sessionTimeout = 30_000, heartbeatInterval = 3000 }: Config = {}): number =>
  sessionTimeout - heartbeatInterval;

/**
 * Returns the compression codec that kafkajs lacks. It comes with gzip only, and names any other in a fixed message.
 */
function missingCodecOf(error: unknown): string | undefined {
  const cause = causesOf(error).find(({ name }) => name === 'KafkaJSNotImplemented');
  return /^(\w+) compression not implemented$/.exec(String(cause?.message))?.[1];
}

export function isKafkaJs(consumer: WatchableConsumer): consumer is Consumer {
  try {
    return 'events' in consumer && 'GROUP_JOIN' in consumer.events && typeof consumer.run === 'function';
  } catch {
    // Clients that only imitate kafkajs have no `events`, or throw when that property is read.
    return false;
  }
}

export const watchKafkaJs = (consumer: Consumer, watch: Watch): ConsumerWatch => new KafkaJsWatch(consumer, watch);

class KafkaJsWatch implements ConsumerWatch {
  private readonly undo: (() => void)[] = [];
  /** The configuration is null if the consumer ran before it was watched. Only whole batches are seen then. */
  private config: RunConfig | null = null;
  private fetchingAs: string | null = null;
  private readonly holding = new KafkaJsHolding();
  private readonly brokers: BrokerCheck;

  constructor(
    private readonly consumer: Consumer,
    private readonly watch: Watch,
  ) {
    this.brokers = new BrokerCheck(watch.judge, async () => {
      const { groupId, state } = await consumer.describeGroup();
      if (watch.judge.group === '') watch.begin(groupId);
      return state.includes('Rebalance') ? 'rebalancing' : 'answering';
    });
    this.wrapMethods();
    this.followGroup();
    this.followBatches();
    watch.beforeLook = () => {
      watch.judge.paused(placesIn(consumer.paused()));
      if (watch.judge.needsBrokerCheck) this.brokers.ask();
    };
  }

  close(): void {
    for (const undo of this.undo.splice(0)) undo();
    this.takeFetchesOf(null);
    this.watch.close();
  }

  private takeFetchesOf(memberId: string | null): void {
    if (memberId === this.fetchingAs) return;
    if (this.fetchingAs !== null) {
      judgesByMemberId.delete(this.fetchingAs);
      holdingsByMemberId.delete(this.fetchingAs);
    }
    if (memberId !== null) {
      judgesByMemberId.set(memberId, this.watch.judge);
      holdingsByMemberId.set(memberId, this.holding);
    }
    this.fetchingAs = memberId;
  }

  private on<Name extends keyof Events>(name: Name, listener: (payload: Events[Name]) => void): void {
    this.undo.push(this.consumer.on<Name>(`consumer.${name}`, ({ payload }) => safely(() => listener(payload))));
  }

  /** Wraps `run`, `stop` and `disconnect`. A crash emits the same events as a deliberate stop, but calls no method. */
  private wrapMethods(): void {
    const { consumer, watch } = this;
    const thenRest = (end: Method) => () => (end.call(consumer) as Promise<void>).then(() => watch.rest());
    this.undo.push(
      before(consumer, 'run', (_, args) => {
        this.config = args[0] ?? {};
        args[0] = watchedHandlers(this.config, watch.judge);
      }),
      wrap(consumer, 'stop', thenRest),
      wrap(consumer, 'disconnect', thenRest),
    );
  }

  private followGroup(): void {
    const { watch } = this;
    const { judge } = watch;
    const noteMembership = ({ groupId, memberId }: Membership): void => {
      if (watch.memberId !== memberId) watch.begin(groupId);
      this.takeFetchesOf(memberId);
      watch.memberId = memberId;
    };
    let hasStopped = false;
    watch.readHolding = () => this.holding.read(hasStopped);
    this.on('heartbeat', noteMembership);
    this.on('group_join', (joined) => {
      judge.assigned(Object.entries(joined.memberAssignment).flatMap(([topic, held]) => placesOf(topic, held)));
      if (!hasStopped && watch.memberId !== joined.memberId) judge.evicted(sessionLeftMs(configs.get(this.consumer)));
      hasStopped = false;
      watch.begin(joined.groupId);
      noteMembership(joined);
    });
    this.on('rebalancing', () => judge.joining());
    this.on('stop', () => {
      hasStopped = true;
      this.takeFetchesOf(null);
      judge.joining();
    });
    this.on('crash', ({ groupId, error, restart }) => {
      judge.joining();
      if (restart) return;
      watch.begin(groupId);
      judge.crashed(errorText(error), missingCodecOf(error), identifyRefusal(error));
    });
  }

  private followBatches(): void {
    const { judge } = this.watch;
    const fetchingFrom = new Set<unknown>();
    this.on('fetch_start', ({ nodeId }) => {
      // If the previous fetch from this broker never ended, it has failed, and kafkajs may now wait between attempts.
      if (fetchingFrom.has(nodeId)) judge.brokers('away');
      fetchingFrom.add(nodeId);
    });
    this.on('fetch', ({ nodeId }) => {
      fetchingFrom.delete(nodeId);
      judge.fetched();
    });
    this.on('start_batch_process', ({ topic, partition, highWatermark, firstOffset, batchSize }) => {
      const work = judge.partition(topic, partition);
      work.noteEnd(Number(highWatermark));
      if (this.config !== null) return;
      if (judge.group === '') this.brokers.ask();
      // A batch that begins again without having ended has failed.
      if (work.inHand > 0) work.failed('');
      work.started(Number(firstOffset), batchSize);
    });
    this.on('end_batch_process', ({ topic, partition, lastOffset }) => {
      if (this.config === null) judge.partition(topic, partition).finished(Number(lastOffset));
    });
  }
}
