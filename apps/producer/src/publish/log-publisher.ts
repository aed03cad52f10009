/**
 * Publishes log records to the bus and counts the outcomes.
 *
 * Enforces the single limit on records in flight. Above it a call fails at once, which bounds memory and gives the
 * caller backpressure. It does not retry, because each origin handles failures differently.
 */
import { activeSpan, endAfter, type Span, type Tracer } from '@muster/base';
import {
  BusError,
  encodeLog,
  LOGS_TOPIC,
  type LogRecord,
  type MessageBus,
  type OutgoingRecord,
} from '@muster/contracts';
import { Counter, Gauge, Histogram, type Registry } from 'prom-client';

/** Where records come from, as a metric label. */
const ORIGINS = ['generated', 'http', 'file', 'otlp', 'syslog'] as const;
export type Origin = (typeof ORIGINS)[number];

export interface LogPublisherOptions {
  readonly bus: Pick<MessageBus, 'publish'>;
  /** Maximum number of records in flight, over all origins. >= 1. */
  readonly inFlightMax: number;
  /** Called for each publish, so that failures lower the health score and are linked to the bus. */
  readonly operation: (ok: boolean, attempt: { readonly ms: number; readonly error?: unknown }) => void;
  readonly metrics: Registry;
  readonly tracer?: Tracer | undefined;
}

export interface PublishCounts {
  readonly produced: number;
  readonly acknowledged: number;
  readonly failed: number;
}

/** A slice has at most this many records. */
export const SLICE_RECORDS = 10_000;

type Slices = Iterable<readonly OutgoingRecord[]> | AsyncIterable<readonly OutgoingRecord[]>;

export class LogPublisher {
  private inFlight = 0;
  private readonly counts = { produced: 0, acknowledged: 0, failed: 0 };
  private readonly metrics: ReturnType<typeof publisherMetrics>;

  constructor(private readonly options: LogPublisherOptions) {
    this.metrics = publisherMetrics(options.metrics, () => this.inFlight);
    for (const origin of ORIGINS)
      for (const reason of ['bus_down', 'bus_backpressure', 'bus_timeout', 'bus_failed'])
        this.metrics.failed.inc({ origin, reason }, 0);
  }

  /** Resolves when the bus has acknowledged every record; rejects with a `BusError` when it has not. */
  publish(records: readonly LogRecord[], origin: Origin): Promise<void> {
    return this.publishSlices(records.length, oneSlice(records), origin);
  }

  /**
   * Like `publish`, for `count` records in slices. Each slice is made after the bus has acknowledged the previous one.
   */
  async publishSlices(count: number, slices: Slices, origin: Origin): Promise<void> {
    this.counts.produced += count;
    this.metrics.produced.inc({ origin }, count);
    const stopTimer = this.metrics.seconds.startTimer();
    const startedMs = performance.now();
    // One slice is in flight at a time. No call is too large for an idle publisher, because its retries would never end.
    const held = Math.min(count, SLICE_RECORDS, this.options.inFlightMax);
    this.inFlight += held;
    let [stored, sent] = [0, 0];
    try {
      this.refuseAboveLimit(held);
      for await (const slice of slices) {
        sent += slice.length;
        await this.send(slice, origin);
        stored = sent;
        this.counts.acknowledged += slice.length;
        this.metrics.acknowledged.inc({ origin }, slice.length);
      }
    } catch (error) {
      const reason = error instanceof BusError ? error.code.toLowerCase() : 'other';
      this.counts.failed += count - stored;
      this.metrics.failed.inc({ origin, reason }, count - stored);
      this.options.operation(false, { ms: performance.now() - startedMs, error });
      throw ofWholeCall(error, { count, stored, sent });
    } finally {
      this.inFlight -= held;
    }
    stopTimer();
    this.options.operation(true, { ms: performance.now() - startedMs });
  }

  /** True while `count` more records fit below the limit. */
  hasRoomFor(count: number): boolean {
    return this.inFlight + count <= this.options.inFlightMax;
  }

  /** Number of records in flight. */
  pending(): number {
    return this.inFlight;
  }

  totals(): PublishCounts {
    return { ...this.counts };
  }

  /** Posted records continue the trace of their request. Others begin one per batch. */
  private send(records: readonly OutgoingRecord[], origin: Origin): Promise<void> {
    const { bus, tracer } = this.options;
    const publish = (span?: Span): Promise<void> => bus.publish(LOGS_TOPIC.name, traced(records, span));
    if (origin === 'http' || origin === 'otlp') return publish(activeSpan());
    const span = tracer?.start(`${origin} records`, 'internal') ?? null;
    return span === null ? publish() : endAfter([span], () => publish(span));
  }

  private refuseAboveLimit(count: number): void {
    if (this.inFlight <= this.options.inFlightMax) return;
    throw new BusError(
      'BUS_BACKPRESSURE',
      true,
      `${this.inFlight - count} records wait for the bus, ${count} more would exceed producer.inFlightMax (${this.options.inFlightMax}): send slower, or try again in a second`,
    );
  }
}

export const outgoingOf = (record: LogRecord): OutgoingRecord => ({ key: record.source, value: encodeLog(record) });

/** The error of the bus is about one slice. This adds what became of the records before and after it. */
function ofWholeCall(error: unknown, { count, stored, sent }: Record<'count' | 'stored' | 'sent', number>): unknown {
  if (!(error instanceof BusError) || sent === 0 || sent - stored === count) return error;
  const others = `of ${count} records the first ${stored} were stored, and the last ${count - sent} were not sent`;
  const cause = error.message.replace(`${error.code}: `, '');
  const message = `${others}; records ${stored + 1} to ${sent} failed (${cause})`;
  return new BusError(error.code, error.retriable, message, { cause: error });
}

/** Lazy, so that nothing is encoded for a call that is refused. */
function* oneSlice(records: readonly LogRecord[]): Generator<readonly OutgoingRecord[]> {
  yield records.map(outgoingOf);
}

/** The first record of each source carries the trace, so that it reaches every partition that gets records. */
function traced(records: readonly OutgoingRecord[], span: Span | undefined): readonly OutgoingRecord[] {
  if (span === undefined) return records;
  const keys = new Set<OutgoingRecord['key']>();
  return records.map((record) => {
    if (keys.has(record.key)) return record;
    keys.add(record.key);
    return { ...record, headers: span.headers() };
  });
}

function publisherMetrics(registry: Registry, inFlight: () => number) {
  const registers = [registry];
  new Gauge({
    name: 'producer_records_in_flight',
    help: 'Records handed to the bus and not yet acknowledged.',
    registers,
    collect() {
      this.set(inFlight());
    },
  });
  return {
    produced: new Counter({
      name: 'producer_records_produced_total',
      help: 'Records made, taken in over HTTP, OTLP or syslog, or read from a file.',
      labelNames: ['origin'],
      registers,
    }),
    acknowledged: new Counter({
      name: 'producer_records_acknowledged_total',
      help: 'Records that the bus acknowledged.',
      labelNames: ['origin'],
      registers,
    }),
    failed: new Counter({
      name: 'producer_records_failed_total',
      help: 'Records that the bus did not acknowledge.',
      labelNames: ['origin', 'reason'],
      registers,
    }),
    seconds: new Histogram({
      name: 'producer_publish_seconds',
      help: 'Time from handing records over to the acknowledgement.',
      buckets: [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5],
      registers,
    }),
  };
}
