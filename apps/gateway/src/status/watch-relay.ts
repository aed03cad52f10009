/**
 * `/cluster/watch` at the gateway: relays one coordinator stream to many readers.
 *
 * Each reader begins with a snapshot. While nothing arrives from a coordinator, the gateway sends its own pulse each
 * second, with its view of the quorum. A slow reader is dropped, and gets a snapshot when it reconnects.
 */
import { type ClusterRequest, frame, type WatchQuery, WatchServer } from '@muster/cluster-api';
import type { ClusterStatus, WatchMessage } from '@muster/contracts';
import { SERVICE_CONFIG } from '@muster/service-host';
import { METRICS } from '@muster/telemetry';
import { Inject, Injectable, type OnModuleDestroy } from '@nestjs/common';
import { Counter, Gauge, type Registry } from 'prom-client';
import type { GatewayConfig } from '../config.js';
import { MEMBERSHIP_VIEW, type MembershipView } from '../view/membership-view.js';

const PULSE_MS = 1000;
/** Unread bytes at which a reader has fallen behind. A snapshot of ten thousand members fits. */
const UNREAD_BYTES_MAX = 32 * 1024 * 1024;

@Injectable()
export class WatchRelay implements OnModuleDestroy {
  private readonly watchers: WatchServer;
  /** Runs only while there are readers. */
  private timer: NodeJS.Timeout | undefined;
  private lastSentMs = Number.NEGATIVE_INFINITY;

  constructor(
    @Inject(MEMBERSHIP_VIEW) private readonly view: MembershipView,
    @Inject(SERVICE_CONFIG) config: GatewayConfig,
    @Inject(METRICS) metrics: Registry,
  ) {
    const registers = [metrics];
    const count = (): number => this.watchers.count;
    new Gauge({
      name: 'gateway_watchers',
      help: 'Readers of the live view',
      registers,
      collect() {
        this.set(count());
      },
    });
    const dropped = new Counter({
      name: 'gateway_watchers_dropped_total',
      help: 'Readers that did not keep up',
      registers,
    });
    this.watchers = new WatchServer({
      service: 'gateway',
      streamsMax: config.gateway.watchersMax,
      waitingBytesMax: UNREAD_BYTES_MAX,
      onDrop: () => dropped.inc(),
      // When a gateway fails, all its readers reconnect to the others at once.
      isEager: true,
      snapshot: () => {
        const status = view.status();
        return status === null ? null : { kind: 'snapshot', status };
      },
    });
    view.listen((message) => this.send(message));
  }

  /** Throws if no further reader is accepted. */
  add(request: ClusterRequest, { detail, cursor }: WatchQuery, status: ClusterStatus): void {
    this.watchers.admit();
    if (detail !== null) this.watchers.live.add(request.hijack(), detail, cursor);
    else this.watchers.addWith(request.hijack(), frameOf({ kind: 'snapshot', status }));
    this.timer ??= setInterval(() => this.fillSilence(), PULSE_MS).unref();
  }

  onModuleDestroy(): void {
    clearInterval(this.timer);
    this.watchers.end();
  }

  private send(message: WatchMessage): void {
    this.lastSentMs = performance.now();
    this.watchers.live.take(message);
    if (this.watchers.isWatched) this.watchers.send('news', [() => frameOf(message)]);
  }

  private fillSilence(): void {
    if (this.watchers.count === 0) {
      clearInterval(this.timer);
      this.timer = undefined;
      return;
    }
    const status = performance.now() - this.lastSentMs < PULSE_MS ? null : this.view.status();
    if (status === null) return;
    const { hasQuorum, leaderId, index, term, ageMs } = status;
    this.send({ kind: 'pulse', hasQuorum, leaderId, index, term, ageMs, pulses: [] });
  }
}

const frameOf = (message: WatchMessage): string =>
  frame({ event: message.kind, id: message.kind === 'snapshot' ? message.status.index : message.index, data: message });
