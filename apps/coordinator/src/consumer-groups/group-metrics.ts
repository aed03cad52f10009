/** Metrics of consumer groups. Only the leader has them, and by group: partitions would be too many series. */
import type { ConsumerGroup } from '@muster/contracts';
import { Gauge, type Registry } from 'prom-client';
import type { GroupWatch } from './group-watch.js';

export function observeGroups(registry: Registry, watch: GroupWatch): void {
  const registers = [registry];
  const byGroup = (name: string, help: string, valueOf: (group: ConsumerGroup) => number | null): Gauge =>
    new Gauge({
      name,
      help,
      labelNames: ['kafka', 'group'],
      registers,
      collect() {
        this.reset();
        for (const one of watch.isLeading ? watch.view().groups : []) {
          const value = valueOf(one);
          if (value !== null) this.set({ kafka: one.kafka ?? '', group: one.group }, value);
        }
      },
    });
  byGroup(
    'kafka_consumer_lag_seconds',
    'How long the oldest uncommitted record of a group has been seen to wait.',
    (it) => it.lagSeconds,
  );
  byGroup('kafka_consumer_lag_records', 'Offsets that a group has not committed yet.', (it) => it.lagRecords);
  byGroup('kafka_consumer_stuck_partitions', 'Partitions of a group that are stuck.', (it) => it.stuckPartitions);
  new Gauge({
    name: 'kafka_groups_watch_up',
    help: '1 while all brokers of a Kafka in groups.kafka answer the questions about groups.',
    labelNames: ['kafka'],
    registers,
    collect() {
      this.reset();
      for (const { name, isAnswering } of watch.kafkas) this.set({ kafka: name }, Number(isAnswering));
    },
  });
}
