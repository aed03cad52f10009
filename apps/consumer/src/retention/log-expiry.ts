/**
 * Deletes expired log records in small batches, and measures the tables.
 *
 * It pauses between batches to leave the database free for other work. Only one replica deletes at a time. The embedded
 * database has no autovacuum, so it is vacuumed here.
 */
import { setTimeout as pause } from 'node:timers/promises';
import type { Logger } from '@muster/contracts';
import { Gauge, type Registry } from 'prom-client';
import type { Database } from '../database/database.js';
import { queryRows } from '../sink/position-store.js';
import type { SinkMetrics } from '../sink/sink-metrics.js';
import { hoursKept, keptFromUnixMs, LIMIT_OF_DATABASE } from './keeping.js';

export interface LogExpiryParts {
  readonly database: Database;
  /** Setting: hours; 0 keeps all, null leaves it to the database. */
  readonly logsKeepHours: number | null;
  readonly metrics: Pick<SinkMetrics, 'expired'>;
  readonly registry: Registry;
  readonly logger: Logger;
}

const SWEEP_EVERY_MS = 60_000;
const BATCH_ROWS = 1000;
/** Share of the time that may be spent deleting. */
const DUTY = 0.2;
/** Number of deleted rows that triggers a vacuum of the embedded database. A vacuum blocks it. */
const RECLAIM_AFTER_ROWS = 20_000;
/** Any number, the same in all replicas. */
const LOCK = 7_316_508_313;

/** $1 cutoff, $2 where the last batch ended, $3 lock. */
const DELETE = `
  WITH turn AS MATERIALIZED (SELECT pg_try_advisory_xact_lock($3) AS is_ours),
  old AS (
    SELECT ctid FROM log_record
    WHERE time < $1 AND time >= $2::timestamptz AND (SELECT is_ours FROM turn)
    ORDER BY time LIMIT ${BATCH_ROWS} FOR UPDATE SKIP LOCKED
  ),
  gone AS (DELETE FROM log_record WHERE ctid = ANY (ARRAY(SELECT ctid FROM old)) RETURNING time)
  SELECT count(*)::int AS count, max(time)::text AS until FROM gone`;

const TABLES = ['log_record', 'cluster_event', 'member_state'] as const;
const SIZES = `SELECT name, pg_total_relation_size(name::regclass)::text AS bytes FROM unnest($1::text[]) AS name`;

export class LogExpiry {
  private hours: number | null = null;
  /** The database's time, and when it was read. A local clock that runs ahead must not cause deletions. */
  private clock = { unixMs: 0, atMs: 0 };
  private isTold = false;
  private unreclaimed = 0;
  private readonly stopping = new AbortController();
  private readonly bytes: Gauge;

  constructor(private readonly parts: LogExpiryParts) {
    const registers = [parts.registry];
    this.bytes = new Gauge({
      name: 'consumer_table_bytes',
      help: 'Space that a table takes with its indexes.',
      labelNames: ['table'],
      registers,
    });
    const keptSeconds = (): number => (this.hours ?? 0) * 3600;
    new Gauge({
      name: 'consumer_logs_kept_seconds',
      help: 'How long log records are kept; 0 while all are.',
      registers,
      collect() {
        this.set(keptSeconds());
      },
    });
  }

  start(): void {
    void this.run();
  }

  /** A running statement ends when the database closes. */
  stop(): void {
    this.stopping.abort();
  }

  /** Whether a record of this time is too old to be stored. */
  isExpired(timeUnixMs: number): boolean {
    return timeUnixMs < this.keptFromUnixMs();
  }

  private keptFromUnixMs(): number {
    return keptFromUnixMs(this.hours, this.clock.unixMs + performance.now() - this.clock.atMs);
  }

  /** One round; returns how many it deleted. */
  async sweep(): Promise<number> {
    await this.learn();
    await this.measure();
    if (this.hours === null) return 0;
    const cutoff = new Date(this.keptFromUnixMs());
    let total = 0;
    for (let from = '-infinity'; !this.stopping.signal.aborted;) {
      const startMs = performance.now();
      const [row] = await this.parts.database.use((manager) =>
        queryRows<{ count: number; until: string | null }>(manager, DELETE, [cutoff, from, LOCK]),
      );
      const { count, until } = row ?? { count: 0, until: null };
      total += count;
      this.parts.metrics.expired(count);
      if (count < BATCH_ROWS || until === null) break;
      from = until;
      await this.pause((performance.now() - startMs) * (1 / DUTY - 1));
    }
    await this.reclaim(total);
    return total;
  }

  /** Never rejects. */
  private async run(): Promise<void> {
    while (!this.stopping.signal.aborted) {
      if (this.parts.database.state().state === 'up')
        await this.sweep().catch((error: unknown) =>
          this.parts.logger.debug({ error: String(error) }, 'old log records could not be deleted now'),
        );
      await this.pause(this.isTold ? SWEEP_EVERY_MS : 1000);
    }
  }

  private async learn(): Promise<void> {
    const { database, logsKeepHours, logger } = this.parts;
    const [row] = await database.use((manager) =>
      queryRows<{ comment: string | null; now_unix_ms: number }>(manager, LIMIT_OF_DATABASE, []),
    );
    this.clock = { unixMs: row?.now_unix_ms ?? 0, atMs: performance.now() };
    this.hours = hoursKept(logsKeepHours, row?.comment ?? null);
    if (this.isTold) return;
    this.isTold = true;
    if (this.hours === null)
      logger.info({}, 'all log records are kept, and the database grows: consumer.logsKeepHours sets a limit');
    else logger.info({}, `log records are kept for ${this.hours} hours, older ones are deleted`);
  }

  private async measure(): Promise<void> {
    const rows = await this.parts.database.use((manager) =>
      queryRows<{ name: string; bytes: string }>(manager, SIZES, [TABLES]),
    );
    for (const { name, bytes } of rows) this.bytes.set({ table: name }, Number(bytes));
  }

  private async reclaim(deleted: number): Promise<void> {
    if (this.parts.database.state().kind !== 'pglite') return;
    this.unreclaimed += deleted;
    if (this.unreclaimed < RECLAIM_AFTER_ROWS) return;
    this.unreclaimed = 0;
    await this.parts.database.use((manager) => manager.query('VACUUM log_record'));
  }

  private async pause(ms: number): Promise<void> {
    await pause(ms, undefined, { signal: this.stopping.signal }).catch(() => undefined);
  }
}
