/** Log records on their way from producers through the bus into the database. */
import {
  byNode,
  counted,
  figure,
  GREEN_ABOVE_ZERO,
  lasting,
  perSecond,
  quantiles,
  rateBy,
  third,
  totalRate,
} from '../panels.mjs';

const each = (service, expr) => [byNode(expr, `service="${service}"`), '{{node_id}}'];
/** All consumers of a database report the same sizes. */
const TABLE_BYTES = 'max by (table) (consumer_table_bytes)';
const yesOrNo = figure('bool_yes_no', GREEN_ABOVE_ZERO);

export const dashboard = {
  uid: 'muster-pipeline',
  title: 'Muster pipeline',
  description: 'Log records from producers to the database: throughput, lag, losses and storage.',
  tags: ['muster'],
  variables: [],
  rows: [
    {
      title: 'Now',
      panels: [
        figure('cps')(
          'Accepted',
          'Log records that the bus acknowledged.',
          totalRate('producer_records_acknowledged_total'),
        ),
        figure('cps')(
          'Stored',
          'Log records written, over all databases.',
          totalRate('consumer_records_stored_total{topic="logs.records"}'),
        ),
        figure('short')(
          'Waiting',
          'Records on the bus that are not stored yet.',
          'sum(clamp_min(consumer_lag_records, 0))',
        ),
        yesOrNo('Bus', 'Whether every service reaches the bus.', 'min(messaging_bus_up)'),
        yesOrNo('Database', 'Whether every consumer can write to its database.', 'min(consumer_database_up)'),
        figure('bytes')(
          'Size',
          'Tables and indexes of the largest database.',
          'max(sum by (instance) (consumer_table_bytes))',
        ),
      ],
    },
    {
      title: 'Producers',
      panels: [
        perSecond(
          'Records in',
          'Acknowledged records by origin, and those that failed or were skipped.',
          [rateBy('origin', 'producer_records_acknowledged_total'), '{{origin}}'],
          [rateBy('reason', 'producer_records_failed_total'), 'failed: {{reason}}'],
          [rateBy('reason', 'producer_records_skipped_total'), 'skipped: {{reason}}'],
        ),
        lasting(
          'Time to publish',
          'From handing records to the bus until it acknowledges them.',
          ...quantiles(0.99, 'producer_publish_seconds', 'job'),
        ),
        counted(
          'In flight',
          'Records that wait for an acknowledgement.',
          each('producer', 'producer_records_in_flight'),
        ),
      ],
    },
    {
      title: 'Consumers',
      panels: [
        perSecond(
          'Records stored',
          'New records by topic, and duplicates that were not stored again.',
          [rateBy('topic', 'consumer_records_stored_total'), '{{topic}}'],
          [totalRate('consumer_records_duplicate_total'), 'duplicates'],
        ),
        lasting(
          'Time to store',
          'Time that the database takes for one batch.',
          ...quantiles(0.99, 'consumer_batch_seconds', 'job'),
        ),
        counted(
          'Lag',
          'Records that each consumer has yet to store.',
          each('consumer', 'clamp_min(consumer_lag_records, 0)'),
        ),
        counted('Partitions', 'Partitions that each consumer holds.', each('consumer', 'consumer_partitions_assigned')),
        perSecond('Dead letters', 'Records that cannot be processed. `muster dlq list` says why.', [
          rateBy('topic', 'messaging_dead_letters_total'),
          '{{topic}}',
        ]),
        perSecond('Lost', 'Records that the bus deleted before they were read.', [
          rateBy('topic', 'messaging_records_lost_total'),
          '{{topic}}',
        ]),
      ],
    },
    {
      title: 'Storage',
      panels: [
        third('bytes')(
          'Tables',
          'Size on disk with indexes, and the limit for log records (0: none).',
          [TABLE_BYTES, '{{table}}'],
          ['max(consumer_logs_kept_bytes)', 'limit'],
        ),
        perSecond(
          'Deleted',
          'Log records that the retention removed.',
          [totalRate('consumer_records_expired_total'), 'by age'],
          [totalRate('consumer_records_evicted_total'), 'by size'],
        ),
        counted('Not compressed yet', 'Log records that wait to be packed. Searches slow down when they pile up.', [
          'max(consumer_logs_unpacked_records)',
          'records',
        ]),
      ],
    },
  ],
};
