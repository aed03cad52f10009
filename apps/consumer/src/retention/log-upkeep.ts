/**
 * The background work on stored log records: retention, packing, conversion and indexing of what earlier releases wrote, and measuring.
 *
 * Work is done in small transactions with pauses between them. Several consumers may do it on one database.
 */
import { setTimeout as pause } from 'node:timers/promises';
import type { Logger, LogRecord } from '@muster/contracts';
import type { Registry } from 'prom-client';
import { Conversion, QUIET_MINUTES } from '../blocks/conversion.js';
import { Packer } from '../blocks/packer.js';
import { dropEmptyPartitions } from '../blocks/partitions.js';
import { reindex } from '../blocks/reindexing.js';
import { vacuum } from '../blocks/vacuum.js';
import type { Database } from '../database/database.js';
import { reasonOf } from '../database/error-facts.js';
import { describeLimits, hoursKept, keptFromUnixMs, LIMIT_OF_DATABASE } from '../database/keeping.js';
import { reviewLayout } from '../database/layout/review.js';
import { queryRows } from '../database/query-rows.js';
import {
  deleteBatch,
  type Deletion,
  OLD_BLOCKS,
  OLD_KEPT,
  OLD_RECENT,
  OLD_UNCONVERTED,
  sizeCutoff,
} from './deletions.js';
import { StorageMetrics } from './storage-metrics.js';

export interface LogUpkeepParts {
  readonly database: Database;
  /** The retention settings, under their names in the configuration. */
  readonly limits: { readonly logsKeepHours?: number | undefined; readonly logsKeepMegabytes: number };
  readonly registry: Registry;
  readonly logger: Logger;
}

const SWEEP_EVERY_MS = 60_000;
/** Share of the time that may be spent deleting or converting. */
const DUTY = 0.3;
/** Number of deleted or reindexed records that triggers a vacuum of the embedded database. A vacuum blocks it. */
const RECLAIM_AFTER_RECORDS = 20_000;
const MEGABYTE = 1_000_000;

export interface LogIntake {
  /** Resolves when a batch of this size may be written. */
  admit(bytes: number): Promise<void>;
  /** Called for a record that is dated more than a day ahead. It is stored like any other. */
  onFuture(record: LogRecord): void;
}

export class LogUpkeep implements LogIntake {
  private readonly metrics: StorageMetrics;
  private readonly packer: Packer;
  private readonly conversion: Conversion;
  private readonly stopping = new AbortController();
  /** Warnings since the last sweep; each is logged once in that time. */
  private readonly warned = new Set<string>();
  private isLogged = false;
  private isConverted = true;
  /** Warnings about objects of users. Each is logged once, and again when it changes. */
  private layoutWarnings: readonly string[] = [];
  private isConversionHeld = false;
  private unreclaimed = 0;

  constructor(private readonly parts: LogUpkeepParts) {
    this.metrics = new StorageMetrics(parts.registry);
    this.packer = new Packer(parts.database, (error) => this.failed('packed', error));
    this.conversion = new Conversion(parts.database);
  }

  start(): void {
    void this.run();
  }

  /** A running statement ends when the database closes. */
  stop(): void {
    this.stopping.abort();
  }

  admit(bytes: number): Promise<void> {
    return this.packer.admit(bytes);
  }

  onFuture({ service, source, timeUnixMs }: LogRecord): void {
    this.metrics.future.inc();
    this.warn(
      { recordService: service, source, recordTime: new Date(timeUnixMs).toISOString() },
      'a log record is dated more than a day ahead, and is listed before current ones: check the clock of its source',
    );
  }

  /** Applies the limits and measures the tables. Returns how many records it deleted. */
  async sweep(): Promise<number> {
    const { database, limits } = this.parts;
    let deleted = 0;
    await this.review();
    const tooOld = await this.ageCutoff();
    if (tooOld !== null)
      for (const deletion of database.layout.kind === 'table' ? [OLD_KEPT] : [OLD_BLOCKS, OLD_RECENT, OLD_UNCONVERTED])
        deleted += await this.delete(deletion, tooOld, 'expired');
    const tooMuch =
      limits.logsKeepMegabytes === 0 ? null : await sizeCutoff(database, limits.logsKeepMegabytes * MEGABYTE);
    if (tooMuch !== null) deleted += await this.delete(OLD_BLOCKS, tooMuch, 'evicted');
    await dropEmptyPartitions(database);
    await this.reclaim(deleted);
    await this.measure();
    return deleted;
  }

  /** Never rejects. It also runs while writes fail, because deleting is what helps a full disk. */
  private async run(): Promise<void> {
    while (!this.stopping.signal.aborted) {
      const nextMs = performance.now() + SWEEP_EVERY_MS;
      this.warned.clear();
      await this.sweep().catch((error: unknown) => this.failed('deleted', error));
      void this.packer.packWhatIsDue();
      await this.reindex(nextMs).catch((error: unknown) => this.failed('indexed', error));
      await this.convert(nextMs).catch((error: unknown) => this.failed('converted', error));
      await this.pause(this.isLogged ? nextMs - performance.now() : 1000);
    }
  }

  private async review(): Promise<void> {
    const { database, logger } = this.parts;
    const { layout, warnings, obstacleCount, isConversionHeld } = await database.use((manager) =>
      reviewLayout((sql, parameters) => manager.query(sql, parameters), database.layout),
    );
    database.layout = layout;
    this.isConversionHeld = isConversionHeld;
    this.metrics.obstacles.set(obstacleCount);
    for (const warning of warnings) if (!this.layoutWarnings.includes(warning)) logger.warn({}, warning);
    this.layoutWarnings = warnings;
  }

  /** Uses the database's clock: a local clock that runs ahead must not cause deletions. */
  private async ageCutoff(): Promise<string | null> {
    const { database, limits, logger } = this.parts;
    const [row] = await database.use((manager) =>
      queryRows<{ comment: string | null; now_unix_ms: number }>(manager, LIMIT_OF_DATABASE, []),
    );
    const hours = hoursKept(limits.logsKeepHours ?? null, row?.comment ?? null);
    this.metrics.keptSeconds.set((hours ?? 0) * 3600);
    this.metrics.keptBytes.set(limits.logsKeepMegabytes * MEGABYTE);
    if (!this.isLogged) logger.info({}, describeLimits(hours, limits.logsKeepMegabytes));
    this.isLogged = true;
    return hours === null ? null : new Date(keptFromUnixMs(hours, row?.now_unix_ms ?? 0)).toISOString();
  }

  private async delete(deletion: Deletion, cutoff: string, counter: 'expired' | 'evicted'): Promise<number> {
    let [total, from] = [0, '-infinity'];
    await this.runWithPauses(async () => {
      const { records, until } = await deleteBatch(this.parts.database, deletion, cutoff, from);
      total += records;
      this.metrics[counter].inc(records);
      from = until ?? from;
      return records > 0;
    });
    return total;
  }

  private reindex(untilMs: number): Promise<void> {
    return this.runWithPauses(async () => {
      const records = performance.now() < untilMs ? await reindex(this.parts.database) : 0;
      this.unreclaimed += records;
      return records > 0;
    });
  }

  private convert(untilMs: number): Promise<void> {
    const isDue = !this.isConverted && !this.isConversionHeld;
    return this.runWithPauses(async () => isDue && performance.now() < untilMs && (await this.conversion.step()));
  }

  /** Repeats `step` while it returns true. */
  private async runWithPauses(step: () => Promise<boolean>): Promise<void> {
    while (!this.stopping.signal.aborted) {
      const startMs = performance.now();
      if (!(await step())) return;
      await this.pause((performance.now() - startMs) * (1 / DUTY - 1));
    }
  }

  private async measure(): Promise<void> {
    const { isConverted } = await this.metrics.measure(this.parts.database);
    if (isConverted === this.isConverted || this.isConversionHeld) return;
    this.isConverted = isConverted;
    this.parts.logger.info(
      {},
      isConverted
        ? 'all log records of the earlier release are converted'
        : `log records of the earlier release are converted in the background, from ${QUIET_MINUTES} minutes after its last write`,
    );
  }

  private async reclaim(deleted: number): Promise<void> {
    if (this.parts.database.state().kind !== 'pglite') return;
    this.unreclaimed += deleted;
    if (this.unreclaimed < RECLAIM_AFTER_RECORDS) return;
    this.unreclaimed = 0;
    for (const table of ['log_id', 'log_recent', 'log_block', 'log_block_data'])
      await vacuum(this.parts.database, table);
  }

  /** An outage is reported by `Database`. */
  private failed(verb: string, error: unknown): void {
    if (this.stopping.signal.aborted || this.parts.database.state().state !== 'up') return;
    this.warn({ error: reasonOf(error) }, `log records could not be ${verb}; trying again`);
  }

  private warn(facts: Readonly<Record<string, string>>, text: string): void {
    if (!this.warned.has(text)) this.parts.logger.warn(facts, text);
    this.warned.add(text);
  }

  private async pause(ms: number): Promise<void> {
    await pause(Math.max(0, ms), undefined, { signal: this.stopping.signal }).catch(() => undefined);
  }
}
