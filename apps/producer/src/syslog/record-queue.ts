/**
 * Holds syslog records until the bus has them. Syslog has no acknowledgement, so its senders cannot retry.
 *
 * One batch is in flight at a time, which keeps the order. A retry has the same ids, so records are stored once.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { type BackOff, backOffMs } from '@muster/base';
import { BusError, type LogRecord } from '@muster/contracts';
import { charsOf } from '../publish/new-record.js';

export interface RecordQueueOptions {
  readonly publish: (records: readonly LogRecord[]) => Promise<void>;
  readonly recordsMax: number;
  readonly batchMax: number;
  /** Called for a record that is larger than the bus allows. */
  readonly onTooLarge: () => void;
}

const CHARS_MAX = 4_000_000;
const RETRY: BackOff = { pauseMsMin: 100, pauseMsMax: 2000 };

export class RecordQueue {
  private records: LogRecord[] = [];
  private chars = 0;
  private sending: Promise<void> | null = null;
  private progress = Promise.withResolvers<void>();
  private isAbandoned = false;

  constructor(private readonly options: RecordQueueOptions) {}

  get length(): number {
    return this.records.length;
  }

  /** False if the queue is full. */
  offer(record: LogRecord): boolean {
    if (this.records.length >= this.options.recordsMax || this.chars >= CHARS_MAX) return false;
    this.records.push(record);
    this.chars += charsOf(record);
    this.sending ??= this.sendAll();
    return true;
  }

  /** Waits while the queue is full. */
  async put(record: LogRecord): Promise<void> {
    while (!this.offer(record)) await this.progress.promise;
  }

  async drained(): Promise<void> {
    await this.sending;
  }

  /** Stops sending and retrying. */
  abandon(): void {
    this.isAbandoned = true;
  }

  private async sendAll(): Promise<void> {
    while (this.records.length > 0 && !this.isAbandoned) {
      const batch = this.records.slice(0, this.options.batchMax);
      await this.send(batch);
      this.records = this.records.slice(batch.length);
      for (const record of batch) this.chars -= charsOf(record);
      this.progress.resolve();
      this.progress = Promise.withResolvers();
    }
    this.sending = null;
  }

  private async send(batch: readonly LogRecord[]): Promise<void> {
    for (let retry = 0; !this.isAbandoned; retry++) {
      try {
        return await this.options.publish(batch);
      } catch (error) {
        if (error instanceof BusError && error.code === 'BUS_RECORD_TOO_LARGE') return this.sendHalves(batch);
        await pause(backOffMs(RETRY, retry), undefined, { ref: false });
      }
    }
  }

  private async sendHalves(batch: readonly LogRecord[]): Promise<void> {
    if (batch.length === 1) return this.options.onTooLarge();
    await this.send(batch.slice(0, batch.length >> 1));
    await this.send(batch.slice(batch.length >> 1));
  }
}
