/** The size of the tables, their limits, and what the limits have removed. */
import { Counter, Gauge, type Registry } from 'prom-client';
import type { Database } from '../database/database.js';
import { queryRows } from '../database/query-rows.js';

const LOG_TABLES = ['log_id', 'log_recent', 'log_block'];
const OTHER_TABLES = ['cluster_event', 'member_state', 'member_change'];

const SIZES = `
  SELECT name, sum(pg_total_relation_size(relation))::float8 AS bytes FROM (
    SELECT 'log_record' AS name, unnest($1::regclass[]) AS relation
    UNION ALL SELECT 'log_record', inhrelid::regclass FROM pg_inherits WHERE inhparent = 'log_block_data'::regclass
    UNION ALL SELECT name, to_regclass(name) FROM unnest($2::text[]) AS name
  ) AS relations WHERE relation IS NOT NULL GROUP BY name`;

const BACKLOG = `
  SELECT (SELECT count(*) FROM log_recent)::float8 AS unpacked, (SELECT count(*) FROM log_block WHERE id_terms IS NULL)::float8 AS unindexed,
    CASE pg_relation_size($1::regclass) WHEN 0 THEN 0 ELSE pg_total_relation_size($1::regclass) END::float8 AS unconverted`;

export class StorageMetrics {
  readonly keptSeconds: Gauge;
  readonly keptBytes: Gauge;
  readonly expired: Counter;
  readonly evicted: Counter;
  readonly future: Counter;
  readonly obstacles: Gauge;
  private readonly tableBytes: Gauge;
  private readonly unpacked: Gauge;
  private readonly unindexed: Gauge;
  private readonly unconverted: Gauge;

  constructor(registry: Registry) {
    const registers = [registry];
    this.keptSeconds = new Gauge({
      name: 'consumer_logs_kept_seconds',
      help: 'How long log records are kept; 0 without a limit.',
      registers,
    });
    this.keptBytes = new Gauge({
      name: 'consumer_logs_kept_bytes',
      help: 'Size limit of the log records; 0 without a limit.',
      registers,
    });
    this.expired = new Counter({
      name: 'consumer_records_expired_total',
      help: 'Log records deleted because their retention period had ended.',
      registers,
    });
    this.evicted = new Counter({
      name: 'consumer_records_evicted_total',
      help: 'Log records deleted to meet the size limit.',
      registers,
    });
    this.future = new Counter({
      name: 'consumer_records_future_total',
      help: 'Log records read whose time lies more than a day ahead.',
      registers,
    });
    this.obstacles = new Gauge({
      name: 'consumer_logs_obstacles',
      help: 'Objects of users, such as policies and triggers, that conflict with storing log records in blocks.',
      registers,
    });
    this.tableBytes = new Gauge({
      name: 'consumer_table_bytes',
      help: 'Space that a table takes with its indexes.',
      labelNames: ['table'],
      registers,
    });
    this.unpacked = new Gauge({
      name: 'consumer_logs_unpacked_records',
      help: 'Log records that are not packed into blocks yet.',
      registers,
    });
    this.unindexed = new Gauge({
      name: 'consumer_logs_unindexed_blocks',
      help: 'Blocks of an earlier release whose attributes and ids are not indexed yet.',
      registers,
    });
    this.unconverted = new Gauge({
      name: 'consumer_logs_unconverted_bytes',
      help: 'Space of the log table of format 1; 0 once it is converted.',
      registers,
    });
  }

  async measure(database: Database): Promise<{ readonly isConverted: boolean }> {
    const oldTable = database.layout.kind === 'table' ? 'log_record' : 'log_unconverted';
    const sizes = await database.use((manager) =>
      queryRows<{ name: string; bytes: number }>(manager, SIZES, [[...LOG_TABLES, oldTable], OTHER_TABLES]),
    );
    for (const { name, bytes } of sizes) this.tableBytes.set({ table: name }, bytes);
    const [backlog] = await database.use((manager) =>
      queryRows<{ unpacked: number; unindexed: number; unconverted: number }>(manager, BACKLOG, [oldTable]),
    );
    const { unpacked, unindexed, unconverted } = backlog ?? { unpacked: 0, unindexed: 0, unconverted: 0 };
    this.unpacked.set(unpacked);
    this.unindexed.set(unindexed);
    this.unconverted.set(unconverted);
    return { isConverted: unconverted === 0 };
  }
}
