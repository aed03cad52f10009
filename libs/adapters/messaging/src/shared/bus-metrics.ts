/** Bus metrics, the same for both adapters. Without a registry nothing is recorded. */
import { createRequire } from 'node:module';
import type { SubscribeOptions } from '@muster/contracts';
import type { Counter, Gauge, Histogram, Registry } from 'prom-client';

// Loaded on demand: the embedded broker is smaller without prom-client.
const require = createRequire(import.meta.url);
const library = (): typeof import('prom-client') => require('prom-client') as typeof import('prom-client');

export interface BusMetrics {
  published(topic: string, records: number, seconds: number): void;
  publishFailed(topic: string, code: string): void;
  /** Starts the counters of a subscription's rare events at zero, so that `rate()` shows the first one. */
  subscribed(options: Pick<SubscribeOptions, 'topics' | 'group' | 'from'>): void;
  handled(topic: string, group: string, records: number, seconds: number): void;
  retried(topic: string, group: string, why: 'later' | 'failed'): void;
  deadLettered(topic: string): void;
  lost(topic: string, group: string, records: number): void;
  reconnected(): void;
  /** Reads live state whenever the metrics are read. */
  observe(live: LiveState): void;
}

export interface LiveState {
  isUp(): boolean;
  queued(): { readonly records: number; readonly bytes: number };
  /** Lag of each group; null where it is not known yet. */
  lags(): ReadonlyMap<string, number | null>;
  /** How far our clock is ahead of the brokers'; null where that is not known. Milliseconds. */
  clockAheadMs?(): number | null;
  /** For each topic, how many more replicas it should have. */
  replicasMissing?(): ReadonlyMap<string, number>;
  /** For each topic that this process has prepared, whether it is missing now. */
  topicsMissing?(): ReadonlyMap<string, boolean>;
}

const nothing = (): void => undefined;
const NONE: BusMetrics = {
  published: nothing,
  publishFailed: nothing,
  subscribed: nothing,
  handled: nothing,
  retried: nothing,
  deadLettered: nothing,
  lost: nothing,
  reconnected: nothing,
  observe: nothing,
};
const SECONDS = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

/** `own` maps topic and group names to those that the application uses. */
export function busMetrics(registry: Registry | undefined, own: (name: string) => string = (name) => name): BusMetrics {
  if (registry === undefined) return NONE;
  const registers = [registry];
  const { Counter, Histogram } = library();
  const counter = (name: string, help: string, labelNames: string[]): Counter =>
    (registry.getSingleMetric(name) as Counter | undefined) ?? new Counter({ name, help, labelNames, registers });
  const histogram = (name: string, help: string, labelNames: string[]): Histogram =>
    (registry.getSingleMetric(name) as Histogram | undefined) ??
    new Histogram({ name, help, labelNames, buckets: SECONDS, registers });

  const published = counter('messaging_records_published_total', 'Records that the bus acknowledged', ['topic']);
  const publishFailures = counter('messaging_publish_failures_total', 'Calls of publish that failed', [
    'topic',
    'code',
  ]);
  const publishSeconds = histogram('messaging_publish_duration_seconds', 'Time from publish to acknowledgement', [
    'topic',
  ]);
  const handled = counter('messaging_records_handled_total', 'Records that a handler finished', ['topic', 'group']);
  const handleSeconds = histogram('messaging_batch_duration_seconds', 'Time to handle one batch, waits included', [
    'topic',
    'group',
  ]);
  const retries = counter('messaging_batch_retries_total', 'Batches handed out again', ['topic', 'group', 'why']);
  const deadLetters = counter(
    'messaging_dead_letters_total',
    'Records sent to the dead-letter topic because they could not be processed',
    ['topic'],
  );
  const lost = counter('messaging_records_lost_total', 'Records that the bus deleted before the group read them', [
    'topic',
    'group',
  ]);
  const reconnects = counter('messaging_reconnects_total', 'Reconnections to the bus', []);

  return {
    published: (topic, records, seconds) => {
      published.inc({ topic: own(topic) }, records);
      publishSeconds.observe({ topic: own(topic) }, seconds);
    },
    publishFailed: (topic, code) => publishFailures.inc({ topic: own(topic), code }),
    subscribed: ({ topics, group, from }) => {
      for (const topic of topics) {
        deadLetters.inc({ topic: own(topic) }, 0);
        if (from === 'earliest') lost.inc({ topic: own(topic), group: own(group) }, 0);
      }
    },
    handled: (topic, group, records, seconds) => {
      handled.inc({ topic: own(topic), group: own(group) }, records);
      handleSeconds.observe({ topic: own(topic), group: own(group) }, seconds);
    },
    retried: (topic, group, why) => retries.inc({ topic: own(topic), group: own(group), why }),
    deadLettered: (topic) => deadLetters.inc({ topic: own(topic) }),
    lost: (topic, group, records) => lost.inc({ topic: own(topic), group: own(group) }, records),
    reconnected: () => reconnects.inc(),
    observe: (live) => observeLive(registry, live, own),
  };
}

/** Gauges that are read at scrape time. With several buses in one registry, the newest is shown. */
function observeLive(registry: Registry, live: LiveState, own: (name: string) => string): void {
  const { Gauge } = library();
  const gauge = (name: string, help: string, labelNames: string[], read: (gauge: Gauge) => void): void => {
    registry.removeSingleMetric(name);
    new Gauge({
      name,
      help,
      labelNames,
      registers: [registry],
      collect() {
        read(this);
      },
    });
  };
  gauge('messaging_bus_up', '1 while the bus can be reached', [], (it) => it.set(live.isUp() ? 1 : 0));
  gauge('messaging_publish_queue_records', 'Records that wait for an acknowledgement', [], (it) =>
    it.set(live.queued().records),
  );
  gauge('messaging_publish_queue_bytes', 'Bytes of records that wait for an acknowledgement', [], (it) =>
    it.set(live.queued().bytes),
  );
  if (live.clockAheadMs !== undefined)
    gauge('messaging_clock_ahead_seconds', 'How far the clock of this machine is ahead of the brokers', [], (it) =>
      it.set((live.clockAheadMs?.() ?? 0) / 1000),
    );
  if (live.replicasMissing !== undefined)
    gauge('messaging_topic_replicas_missing', 'How many more replicas the topic should have', ['topic'], (it) => {
      for (const [topic, count] of live.replicasMissing?.() ?? []) it.set({ topic: own(topic) }, count);
    });
  if (live.topicsMissing !== undefined)
    gauge('messaging_topic_missing', '1 while a topic that this process uses does not exist', ['topic'], (it) => {
      for (const [topic, isMissing] of live.topicsMissing?.() ?? []) it.set({ topic: own(topic) }, isMissing ? 1 : 0);
    });
  gauge(
    'messaging_consumer_lag_records',
    'Records of the partitions held that were not handled yet',
    ['group'],
    (it) => {
      it.reset();
      for (const [group, lag] of live.lags()) if (lag !== null) it.set({ group: own(group) }, lag);
    },
  );
}
