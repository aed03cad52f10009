/**
 * Runs the generator at the set rate: one timer, and one batch of the records that are due at each tick.
 *
 * Skips and counts records while too many wait for the bus, since sample records are not worth buffering.
 */
import { systemTimers } from '@muster/base';
import type { Logger, LogRecord } from '@muster/contracts';
import { Counter, type Registry } from 'prom-client';
import type { LogPublisher } from '../publish/log-publisher.js';
import { timeOrderedId } from '../publish/record-id.js';
import { LogGenerator } from './log-generator.js';
import { Pacer } from './pacer.js';

/** Lateness that is caught up; longer pauses are skipped. */
const LATE_MS_MAX = 500;
/** At high rates records go out in one batch per this time. */
const TICK_MS_MIN = 10;
/** At low rates so many records go out together: each batch wakes the bus, a consumer and the database. */
const BATCH_RECORDS = 5;
/** Longest time that a record waits for the rest of its batch. */
const TICK_MS_MAX = 1000;

export interface GeneratorOptions {
  readonly publisher: LogPublisher;
  /** Records per second; 0 makes none. */
  readonly ratePerSecond: number;
  readonly producerId: string;
  readonly metrics: Registry;
  readonly logger: Logger;
}

export class GeneratorService {
  private readonly generator = new LogGenerator(Math.random);
  private readonly skipped: Counter<'reason'>;
  private timer: { cancel(): void } | null = null;
  private skippedReported = 0;
  private failing = false;
  private batches = 0;
  /** The latest batch that the bus took. */
  private takenBatch = 0;

  constructor(private readonly options: GeneratorOptions) {
    this.skipped = new Counter({
      name: 'producer_records_skipped_total',
      help: 'Records not made: after a pause, or because too many waited for the bus.',
      labelNames: ['reason'],
      registers: [options.metrics],
    });
    for (const reason of ['pause', 'backpressure']) this.skipped.inc({ reason }, 0);
  }

  start(): void {
    const { ratePerSecond } = this.options;
    if (ratePerSecond === 0 || this.timer !== null) return;
    const tickMs = Math.min(TICK_MS_MAX, Math.max(TICK_MS_MIN, Math.round((BATCH_RECORDS * 1000) / ratePerSecond)));
    const pacer = new Pacer({ ratePerSecond, lateMsMax: LATE_MS_MAX + tickMs }, performance.now());
    this.timer = systemTimers.every(tickMs, () => this.tick(pacer));
  }

  stop(): void {
    this.timer?.cancel();
    this.timer = null;
  }

  private tick(pacer: Pacer): void {
    const due = pacer.take(performance.now());
    this.skipped.inc({ reason: 'pause' }, pacer.skipped() - this.skippedReported);
    this.skippedReported = pacer.skipped();
    if (due > 0 && this.options.publisher.hasRoomFor(due)) void this.send(due);
    else if (due > 0) this.skipped.inc({ reason: 'backpressure' }, due);
  }

  private async send(count: number): Promise<void> {
    const batch = ++this.batches;
    const nowUnixMs = Date.now();
    const records = Array.from({ length: count }, (): LogRecord => ({
      v: 1,
      id: timeOrderedId(),
      producerId: this.options.producerId,
      ...this.generator.next(nowUnixMs),
    }));
    try {
      await this.options.publisher.publish(records, 'generated');
      if (this.failing) this.options.logger.info({}, 'the bus takes records again');
      this.failing = false;
      this.takenBatch = Math.max(this.takenBatch, batch);
    } catch (error) {
      // The publisher counts failures. Log once per outage, and ignore old batches that fail after it has ended.
      if (batch < this.takenBatch) return;
      if (!this.failing)
        this.options.logger.warn(
          { err: error },
          'the bus does not take records; those made meanwhile are lost and counted',
        );
      this.failing = true;
    }
  }
}
