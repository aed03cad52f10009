/**
 * One live tail. It reads the bus, not the database, so it shows records in order of arrival whatever their timestamps,
 * and any consumer can resume it. It reads only as fast as its client does.
 */
import type { ServerResponse } from 'node:http';
import { withinMs } from '@muster/base';
import { EventStream, frame } from '@muster/cluster-api';
import {
  type BusRecord,
  decodeLog,
  type LogRecord,
  LOGS_TOPIC,
  type MessageBus,
  partitionKey,
  type RecordBatch,
} from '@muster/contracts';
import type { Offsets } from '@muster/log-query';
import type { LogFilter } from '../query/filters.js';
import type { LogItem } from '../query/log-reader.js';
import { matcherOf, tailId } from './tail-rules.js';

const PULSE_EVERY_MS = 5000;
/** A client that takes nothing for this long is disconnected, and can resume. Milliseconds. */
const STALL_MS_MAX = 20_000;
/** A record that is sent again within this many shown records is not shown again. */
const REMEMBERED_IDS_MAX = 10_000;

export class Tail {
  private readonly stream: EventStream;
  private readonly closed = Promise.withResolvers<void>();
  private readonly offsets: Record<string, number>;
  private readonly matches: (record: LogRecord) => boolean;
  private shown = new Set<string>();
  private shownBefore = new Set<string>();
  private isEnded = false;

  constructor(
    private readonly response: ServerResponse,
    filter: LogFilter,
    start: Offsets,
  ) {
    this.matches = matcherOf(filter);
    this.offsets = { ...start };
    this.stream = new EventStream(response, () => this.end());
  }

  /** Resolves when the stream has ended. Closes the bus. */
  async run(bus: MessageBus, group: string): Promise<void> {
    const pulse = (): void => this.send('pulse', { fault: faultOf(bus) });
    const timer = setInterval(pulse, PULSE_EVERY_MS);
    pulse();
    try {
      const subscription = await bus.subscribe({
        topics: [LOGS_TOPIC.name],
        group,
        // Every partition gets an offset below. With `earliest`, expired records would be logged as lost.
        from: 'latest',
        commits: false,
        positions: async (assigned) =>
          new Map(assigned.map((at) => [partitionKey(at), BigInt(this.offsets[at.partition] ?? 0)])),
        onBatch: (batch) => this.show(batch),
      });
      await this.closed.promise;
      await subscription.close();
    } finally {
      clearInterval(timer);
      this.end();
      await bus.close();
    }
  }

  end(): void {
    this.isEnded = true;
    if (this.stream.isBehind) this.response.destroy();
    else this.stream.end();
    this.closed.resolve();
  }

  private async show(batch: RecordBatch): Promise<void> {
    for (const record of batch.records) {
      if (this.isEnded || batch.isStale()) return;
      this.offsets[batch.partition] = Number(record.offset) + 1;
      const item = this.itemOf(record);
      if (item === null || this.isRepeated(item.id)) continue;
      this.send('log', item);
      if (!this.stream.isBehind) continue;
      const isDrained = await withinMs(
        this.stream.drained().then(() => true),
        STALL_MS_MAX,
      );
      if (isDrained === true) await batch.heartbeat();
      else this.end();
    }
  }

  /** Null if the record does not match, or is invalid; the sink makes a dead letter of such a record. */
  private itemOf({ value }: BusRecord): LogItem | null {
    const decoded = value === null ? null : decodeLog(value);
    if (decoded?.kind !== 'ok' || !this.matches(decoded.value)) return null;
    const { id, timeUnixMs, level, service, source, producerId, message, attributes } = decoded.value;
    const time = new Date(timeUnixMs);
    return time.getUTCFullYear() <= 9999
      ? { id: id.toLowerCase(), time: time.toISOString(), level, service, source, producerId, message, attributes }
      : null;
  }

  private isRepeated(id: string): boolean {
    if (this.shown.has(id) || this.shownBefore.has(id)) return true;
    if (this.shown.size === REMEMBERED_IDS_MAX) [this.shownBefore, this.shown] = [this.shown, new Set()];
    this.shown.add(id);
    return false;
  }

  private send(event: string, data: object): void {
    if (!this.isEnded) this.stream.send(frame({ event, id: tailId(this.offsets), data }));
  }
}

function faultOf(bus: MessageBus): string | null {
  const { state, detail, refusals = [] } = bus.status();
  return state === 'down' ? `the bus cannot be reached: ${detail}` : (refusals[0]?.reason ?? null);
}
