/**
 * Stores a batch exactly once, by writing its rows and its position in one atomic statement.
 *
 * A batch repeated after a crash finds the position advanced and stores nothing. A record sent twice is dropped by its
 * id. A replaced consumer is fenced by its epoch. Records that can never be stored go to the dead-letter topic, and the
 * rest is stored. The batch waits during an outage. Commits that the database lost are read from the bus again.
 */
import { inSpan } from '@muster/base';
import { type BusRecord, partitionKey, type RecordBatch, RetryLater } from '@muster/contracts';
import { AdaptiveTimeout } from '../database/adaptive-timeout.js';
import { type Database, SHORT_MS_MAX } from '../database/database.js';
import { faultOf, reasonOf } from '../database/error-facts.js';
import { FREQUENT } from '../database/open-database.js';
import { queryRows } from '../database/query-rows.js';
import type { BatchTimes } from './batch-report.js';
import { isOlder, type PositionStore, type StoredPosition } from './position-store.js';
import type { SinkMetrics } from './sink-metrics.js';
import type { DecodedRow, Insert, SinkTable } from './sink-table.js';

export interface BatchWriterParts {
  readonly database: Database;
  readonly positions: PositionStore;
  readonly table: SinkTable;
  readonly metrics: SinkMetrics;
  /** Called for each batch, so that failures lower the health score. */
  readonly operation: (ok: boolean, times: BatchTimes) => void;
  /** How long one statement may take at most. Milliseconds. */
  readonly statementMsMax: number;
}

/** Part of a batch: contiguous records with what they decoded to. */
interface Span {
  readonly records: readonly BusRecord[];
  readonly rows: readonly DecodedRow[];
}

interface Attempt {
  readonly moved: boolean;
  readonly stored: number;
}

/** Maximum attempts for a span while the stored position is not the expected one. Each failure rereads it. */
const SURPRISES_MAX = 5;

export class BatchWriter {
  /** Dead-lettered offsets of unfinished batches, by partition, so that a retry does not send them again. */
  private readonly setAside = new Map<string, Set<bigint>>();
  private readonly adaptiveTimeout = new Map<string, AdaptiveTimeout>();

  private readonly database: Database;
  private readonly positions: PositionStore;
  private readonly table: SinkTable;
  private readonly metrics: SinkMetrics;

  constructor(private readonly parts: BatchWriterParts) {
    ({ database: this.database, positions: this.positions, table: this.table, metrics: this.metrics } = parts);
  }

  /** Resolves when every record is stored or set aside; rejects with `RetryLater` while that is not possible. */
  async write(batch: RecordBatch): Promise<void> {
    if (batch.isStale()) return;
    const startMs = performance.now();
    const rows = batch.records.map((record) => this.table.decode(record));
    const decodeMs = performance.now() - startMs;
    let storeFromMs: number | undefined;
    const report = (ok: boolean, nowMs = performance.now()): void =>
      this.parts.operation(ok, {
        topic: batch.topic,
        ms: nowMs - startMs,
        decodeMs,
        storeMs: storeFromMs && nowMs - storeFromMs,
      });
    try {
      await this.table.admit?.(batch.records);
      await this.setPoisonAside(batch, rows);
      storeFromMs = performance.now();
      await inSpan('INSERT', { 'db.system.name': 'postgresql', 'db.operation.batch.size': rows.length }, () =>
        this.store(batch, { records: batch.records, rows }),
      );
      this.setAside.delete(partitionKey(batch));
      report(true);
    } catch (error) {
      report(false);
      throw error instanceof RetryLater ? error : new RetryLater(reasonOf(error), { cause: error });
    }
  }

  private async setPoisonAside(batch: RecordBatch, rows: readonly DecodedRow[]): Promise<void> {
    for (const [index, decoded] of rows.entries()) {
      const record = batch.records[index];
      if (decoded.kind === 'poison' && record !== undefined) await this.deadLetter(batch, record, decoded.reason);
    }
  }

  private async deadLetter(batch: RecordBatch, record: BusRecord, reason: string): Promise<void> {
    const key = partitionKey(batch);
    const sent = this.setAside.get(key) ?? new Set<bigint>();
    if (sent.has(record.offset)) return;
    await batch.deadLetter(record, reason);
    this.setAside.set(key, sent.add(record.offset));
    this.metrics.deadLettered(batch.topic, 1);
  }

  /** Stores the span; if one of its values cannot be stored, halves it until that record stands alone. */
  private async store(batch: RecordBatch, span: Span): Promise<void> {
    try {
      await this.storeWhole(batch, span);
      return;
    } catch (error) {
      if (faultOf(error) !== 'data') throw error;
      const [only] = span.records;
      if (span.records.length === 1 && only !== undefined) {
        await this.deadLetter(batch, only, `cannot be stored: ${reasonOf(error)}`);
        await this.storeWhole(batch, { records: span.records, rows: [] });
        return;
      }
    }
    await batch.heartbeat();
    const middle = Math.ceil(span.records.length / 2);
    await this.store(batch, sliceOf(span, 0, middle));
    await this.store(batch, sliceOf(span, middle));
  }

  private async storeWhole(batch: RecordBatch, whole: Span): Promise<void> {
    let span = whole;
    for (let surprises = 0; surprises < SURPRISES_MAX; surprises++) {
      if (span.records.length === 0) {
        // An earlier write succeeded, but its response was lost.
        this.database.stored(partitionKey(batch));
        return;
      }
      const known = this.positions.knownOf(batch);
      if (known === null) throw new RetryLater(`${partitionKey(batch)} has no position yet`);
      const startMs = performance.now();
      const attempt = await this.attempt(batch, known, span);
      if (attempt.moved) {
        const rowCount = span.rows.filter(({ kind }) => kind === 'row').length;
        this.metrics.stored(batch.topic, {
          stored: attempt.stored,
          duplicates: rowCount - attempt.stored,
          seconds: (performance.now() - startMs) / 1000,
        });
        return;
      }
      span = await this.afterSurprise(batch, known, span);
    }
    throw new RetryLater(`the position of ${partitionKey(batch)} keeps moving: another consumer writes it`);
  }

  private async attempt(batch: RecordBatch, known: StoredPosition, { records, rows }: Span): Promise<Attempt> {
    const key = partitionKey(batch);
    const first = records[0]?.offset ?? 0n;
    const next = (records.at(-1)?.offset ?? -1n) + 1n;
    const values = rows.flatMap((decoded) => (decoded.kind === 'row' ? [decoded.row] : []));
    const insert = this.table.insertOf(values, this.database.layout);
    const parameters = [
      this.positions.group,
      this.positions.topicOf(batch),
      batch.partition,
      String(known.epoch),
      known.nextOffset === null ? null : String(known.nextOffset),
      String(first),
      String(next),
      ...insert.parameters,
    ];
    const [answer] = await this.patiently(key, (withinMs) =>
      this.database.use(
        (manager) => queryRows<{ moved: number; stored: number }>(manager, statementFor(insert), parameters),
        { withinMs, writer: key },
      ),
    );
    if (answer?.moved !== 1) return { moved: false, stored: 0 };
    this.positions.moved(batch, next);
    this.database.stored(key);
    return { moved: true, stored: answer.stored };
  }

  /** Runs `write` with an adaptive timeout, so that a slow server gets more time on the retry. */
  private async patiently<T>(key: string, write: (withinMs: number) => Promise<T>): Promise<T> {
    const adaptiveTimeout =
      this.adaptiveTimeout.get(key) ?? new AdaptiveTimeout(SHORT_MS_MAX, this.parts.statementMsMax);
    this.adaptiveTimeout.set(key, adaptiveTimeout);
    const startMs = performance.now();
    try {
      const answer = await write(adaptiveTimeout.limitMs);
      adaptiveTimeout.answered(performance.now() - startMs);
      return answer;
    } catch (error) {
      if (performance.now() - startMs >= adaptiveTimeout.limitMs) adaptiveTimeout.unanswered();
      throw error;
    }
  }

  /** The position was not where this batch begins: finds out why, and returns what is left to store. */
  private async afterSurprise(batch: RecordBatch, known: StoredPosition, span: Span): Promise<Span> {
    const stored = await this.positions.read(batch);
    if (stored !== null && stored.epoch > known.epoch) {
      this.metrics.fenced(batch.topic);
      throw new RetryLater(
        `${partitionKey(batch)} was taken over: this assignment has epoch ${known.epoch}, the newest is ${stored.epoch}`,
      );
    }
    if (stored === null || isOlder(stored, known)) {
      this.positions.wentBack();
      throw new RetryLater(`the database has lost what was stored of ${partitionKey(batch)}: it is read again`);
    }
    const { nextOffset } = stored;
    this.positions.moved(batch, nextOffset);
    if (nextOffset === null) return span;
    if (batch.highWatermark < nextOffset) {
      // The partition ends before the stored position: the topic was recreated and its offsets restarted.
      this.metrics.topicRecreated(batch, nextOffset);
      await this.positions.beginGeneration(batch, known.epoch);
      return span;
    }
    const fresh = span.records.findIndex((record) => record.offset >= nextOffset);
    const repeated = fresh === -1 ? span.records.length : fresh;
    this.metrics.repeated(batch.topic, repeated);
    return sliceOf(span, repeated);
  }
}

function sliceOf({ records, rows }: Span, from: number, to?: number): Span {
  return { records: records.slice(from, to), rows: rows.slice(from, to) };
}

/** $1 group, $2 topic, $3 partition, $4 epoch, $5 known position, $6 first offset, $7 next offset, $8 rows. */
const statementFor = ({ sql, isFrequent = false }: Insert): string => `${isFrequent ? FREQUENT : ''}
  WITH moved AS (
    UPDATE bus_position SET next_offset = $7, updated_at = now()
    WHERE consumer_group = $1 AND topic = $2 AND topic_partition = $3 AND epoch = $4
      AND next_offset IS NOT DISTINCT FROM $5 AND (next_offset IS NULL OR next_offset <= $6)
    RETURNING topic_generation
  ), ${sql}
  SELECT (SELECT count(*) FROM moved)::int AS moved, (SELECT count(*) FROM stored)::int AS stored`;
