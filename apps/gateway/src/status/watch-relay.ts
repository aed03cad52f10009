/**
 * `/cluster/watch` at the gateway: relays one coordinator stream to many readers.
 *
 * Each reader begins with a snapshot. While no coordinator is heard, the gateway sends its own pulse each second, with
 * its view of the quorum. A slow reader is dropped, and gets a snapshot when it reconnects.
 */
import type { ServerResponse } from 'node:http';
import { frame, LiveWatch, type Cursor } from '@muster/cluster-api';
import type { ClusterStatus, WatchDetail, WatchMessage } from '@muster/contracts';
import { AppError } from '@muster/service-host';
import type { OnModuleDestroy } from '@nestjs/common';
import { Counter, Gauge, type Registry } from 'prom-client';
import type { MembershipView } from '../view/membership-view.js';

const PULSE_MS = 1000;
/** Unread bytes at which a reader has fallen behind. A snapshot of ten thousand members fits. */
const UNREAD_BYTES_MAX = 32 * 1024 * 1024;

export interface WatchRelayOptions {
  readonly view: MembershipView;
  /** Readers at once. Count, >= 0. */
  readonly watchersMax: number;
  readonly metrics: Registry;
}

export class WatchRelay implements OnModuleDestroy {
  private readonly readers = new Set<ServerResponse>();
  /** Serves readers that ask for a level of detail. */
  private readonly live: LiveWatch;
  private readonly dropped: Counter;
  /** Runs only while there are readers. */
  private timer: NodeJS.Timeout | undefined;
  private lastSentMs = Number.NEGATIVE_INFINITY;
  private isEnding = false;

  constructor(private readonly options: WatchRelayOptions) {
    const { view, metrics } = options;
    const registers = [metrics];
    const count = (): number => this.count;
    this.live = new LiveWatch({
      // When a gateway fails, all its readers reconnect to the others at once.
      isEager: true,
      snapshot: () => {
        const status = view.status();
        return status === null ? null : { kind: 'snapshot', status };
      },
    });
    new Gauge({
      name: 'gateway_watchers',
      help: 'Readers of the live view',
      registers,
      collect() {
        this.set(count());
      },
    });
    this.dropped = new Counter({
      name: 'gateway_watchers_dropped_total',
      help: 'Readers that did not keep up',
      registers,
    });
    view.listen((message) => this.send(message));
  }

  get count(): number {
    return this.readers.size + this.live.count;
  }

  /** Throws if no further reader is accepted. Call it before hijacking the response. */
  admit(): void {
    if (this.isEnding)
      throw new AppError('GATEWAY_ENDING', 'this gateway is shutting down: use another one', { statusCode: 503 });
    if (this.count >= this.options.watchersMax)
      throw new AppError(
        'STREAMS_EXHAUSTED',
        `${this.count} streams are open, at most ${this.options.watchersMax} are served: close some, or raise gateway.watchersMax`,
        { statusCode: 503 },
      );
  }

  add(response: ServerResponse, status: ClusterStatus): void {
    response.writeHead(200, {
      'Content-Type': 'text/event-stream',
      'Cache-Control': 'no-store',
      'X-Accel-Buffering': 'no',
    });
    // Node sends the headers of an answer to HEAD only when it ends.
    if (response.req.method === 'HEAD') return void response.end();
    response.on('error', () => {}).on('close', () => this.readers.delete(response));
    response.write(frame({ event: 'snapshot', id: status.index, data: { kind: 'snapshot', status } }));
    this.readers.add(response);
    this.watchForSilence();
  }

  /** Adds a reader with a level of detail, resuming from `cursor` if that is still retained. */
  addFrom(response: ServerResponse, detail: WatchDetail, cursor: Cursor | null): void {
    this.live.add(response, detail, cursor);
    this.watchForSilence();
  }

  onModuleDestroy(): void {
    this.isEnding = true;
    clearInterval(this.timer);
    this.live.end();
    for (const reader of this.readers) reader.end();
  }

  private send(message: WatchMessage): void {
    this.lastSentMs = performance.now();
    this.live.take(message);
    if (this.readers.size === 0) return;
    const id = message.kind === 'snapshot' ? message.status.index : message.index;
    const text = frame({ event: message.kind, id, data: message });
    for (const reader of this.readers) {
      if (reader.writableLength <= UNREAD_BYTES_MAX) reader.write(text);
      else {
        this.dropped.inc();
        reader.destroy();
      }
    }
  }

  private watchForSilence(): void {
    this.timer ??= setInterval(() => this.fillSilence(), PULSE_MS).unref();
  }

  private fillSilence(): void {
    if (this.count === 0) {
      clearInterval(this.timer);
      this.timer = undefined;
      return;
    }
    const status = performance.now() - this.lastSentMs < PULSE_MS ? null : this.options.view.status();
    if (status === null) return;
    const { hasQuorum, leaderId, index, term, ageMs } = status;
    this.send({ kind: 'pulse', hasQuorum, leaderId, index, term, ageMs, pulses: [] });
  }
}
