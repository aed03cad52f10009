/**
 * Carries traces over the bus, in the W3C headers of records. Readers that do not trace ignore these headers.
 *
 * A record is traced if its sender gave it a `traceparent`. Only a heartbeat begins a trace here.
 */
import { endAfter, type Span, type SpanAttributes, type Tracer } from '@muster/base';
import {
  type BusStatus,
  HEARTBEATS_TOPIC,
  type MessageBus,
  type OutgoingRecord,
  type PartitionOffsets,
  type RecordBatch,
  type SubscribeOptions,
  type Subscription,
  type TopicPartition,
  type TopicSpec,
} from '@muster/contracts';

/** Limits the work for a batch. Further traces end at the bus. */
const TRACES_PER_BATCH_MAX = 128;

export class TracedBus implements MessageBus {
  readonly kind: MessageBus['kind'];
  readonly partitionCount?: (topic: string) => Promise<number>;
  readonly partitionOffsets?: (at: TopicPartition) => Promise<PartitionOffsets>;
  readonly groupLabels?: (group: string) => Promise<readonly string[] | null>;
  /** Called for each traced record with a key, before its batch is handled. */
  onReceived: (topic: string, key: string, span: Span) => void = () => undefined;

  constructor(
    private readonly bus: MessageBus,
    readonly tracer: Tracer,
  ) {
    this.kind = bus.kind;
    if (bus.partitionCount !== undefined) this.partitionCount = bus.partitionCount.bind(bus);
    if (bus.partitionOffsets !== undefined) this.partitionOffsets = bus.partitionOffsets.bind(bus);
    if (bus.groupLabels !== undefined) this.groupLabels = bus.groupLabels.bind(bus);
  }

  publish(topic: string, records: readonly OutgoingRecord[]): Promise<void> {
    // A heartbeat for a given partition is a coordinator's test of that partition.
    const isTraced = ({ headers, partition }: OutgoingRecord): boolean =>
      headers?.['traceparent'] !== undefined || (topic === HEARTBEATS_TOPIC.name && partition === undefined);
    if (!records.some(isTraced)) return this.bus.publish(topic, records);
    const spans = new BatchSpans(this.tracer, `send ${topic}`, 'producer');
    const sent = records.map((record) => {
      const span = isTraced(record) ? spans.of(record) : null;
      return span === null ? record : { ...record, headers: { ...record.headers, ...span.headers() } };
    });
    return spans.around(this.attributes('send', topic, records.length), () => this.bus.publish(topic, sent));
  }

  subscribe(options: SubscribeOptions): Promise<Subscription> {
    return this.bus.subscribe({ ...options, onBatch: (batch) => this.process(batch, options) });
  }

  ensureTopics(topics: readonly TopicSpec[]): Promise<void> {
    return this.bus.ensureTopics(topics);
  }

  status(): BusStatus {
    return this.bus.status();
  }

  close(): Promise<void> {
    return this.bus.close();
  }

  private process(batch: RecordBatch, { group, onBatch }: SubscribeOptions): Promise<void> {
    const { topic, partition, records } = batch;
    let spans: BatchSpans | undefined;
    for (const record of records) {
      if (record.headers['traceparent'] === undefined) continue;
      spans ??= new BatchSpans(this.tracer, `process ${topic}`, 'consumer');
      const span = spans.of(record);
      if (span !== null && record.key !== null) this.onReceived(topic, record.key, span);
    }
    if (spans === undefined) return onBatch(batch);
    const attributes = {
      ...this.attributes('process', topic, records.length),
      'messaging.consumer.group.name': group,
      'messaging.destination.partition.id': String(partition),
    };
    return spans.around(attributes, () => onBatch(batch));
  }

  private attributes(operation: string, topic: string, count: number): SpanAttributes {
    return {
      'messaging.system': this.kind,
      'messaging.operation.name': operation,
      'messaging.destination.name': topic,
      'messaging.batch.message_count': count,
    };
  }
}

/** One span for each parent among the records of a batch. */
class BatchSpans {
  private readonly byParent = new Map<string | undefined, Span>();

  constructor(
    private readonly tracer: Tracer,
    private readonly name: string,
    private readonly kind: 'producer' | 'consumer',
  ) {}

  of({ headers }: OutgoingRecord): Span | null {
    const parent = headers?.['traceparent'];
    const known = this.byParent.get(parent);
    if (known !== undefined || this.byParent.size >= TRACES_PER_BATCH_MAX) return known ?? null;
    const span = this.tracer.start(this.name, this.kind, headers);
    if (span !== null) this.byParent.set(parent, span);
    return span;
  }

  around(attributes: SpanAttributes, work: () => Promise<void>): Promise<void> {
    if (this.byParent.size === 0) return work();
    return endAfter(
      Array.from(this.byParent.values(), (span) => span.set(attributes)),
      work,
    );
  }
}
