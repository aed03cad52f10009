/** What the proxy counts: by service and outcome, never by path or member, so that the number of series is bounded. */
import { TIERS } from '@muster/routing';
import { Counter, Gauge, Histogram, type Registry } from 'prom-client';
import { FAULTS } from './member-outcomes.js';

export interface ProxyReadings {
  readonly inflight: () => number;
  readonly streams: () => number;
  readonly callPairs: () => number;
  readonly ejected: () => ReadonlyMap<string, number>;
}

export class ProxyMetrics {
  /** Counts since the last scrape. Buffering them saves a label lookup per request. */
  private readonly counts = new Map<string, Map<string, number>>();
  readonly seconds: Histogram<'service'>;
  readonly retries: Counter<'service' | 'reason'>;
  readonly retriesDenied: Counter<'service'>;
  readonly faults: Counter<'service' | 'kind'>;
  readonly lastResort: Counter<'service' | 'tier'>;

  constructor(registry: Registry, readings: ProxyReadings) {
    const registers = [registry];
    const { counts } = this;
    new Counter({
      name: 'gateway_requests_total',
      help: 'Proxied requests by outcome: 2xx..5xx as answered, broken, client-gone, refused',
      labelNames: ['service', 'outcome'],
      registers,
      collect() {
        for (const [service, ofService] of counts)
          for (const [outcome, count] of ofService) this.inc({ service, outcome }, count);
        counts.clear();
      },
    });
    this.seconds = new Histogram({
      name: 'gateway_request_duration_seconds',
      help: 'Time from the head of a request to the end of its answer',
      labelNames: ['service'],
      buckets: [0.002, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 10],
      registers,
    });
    this.retries = new Counter({
      name: 'gateway_retries_total',
      help: 'Attempts on another member: not-sent costs nothing, sent is paid from the budget, called-off did not wait for a member in doubt',
      labelNames: ['service', 'reason'],
      registers,
    });
    this.faults = new Counter({
      name: 'gateway_member_faults_total',
      help: 'Failed attempts at members: unreachable, connection broken, timed out, or errors (5xx); GET /cluster/routes names the members',
      labelNames: ['service', 'kind'],
      registers,
    });
    this.retriesDenied = new Counter({
      name: 'gateway_retries_denied_total',
      help: 'Retries that the budget did not allow',
      labelNames: ['service'],
      registers,
    });
    this.lastResort = new Counter({
      name: 'gateway_last_resort_total',
      help: 'Requests for which no routable member was left, by what was tried',
      labelNames: ['service', 'tier'],
      registers,
    });
    gauge(registry, 'gateway_requests_inflight', 'Proxied requests under way, streams included', readings.inflight);
    gauge(
      registry,
      'gateway_call_pairs',
      'Counters of who called which service, kept for the topology',
      readings.callPairs,
    );
    gauge(
      registry,
      'gateway_streams_open',
      'Proxied event streams, long polls and other requests that last',
      readings.streams,
    );
    new Gauge({
      name: 'gateway_ejected_members',
      help: 'Members ejected for now because of failed connections or requests',
      aggregator: 'max',
      labelNames: ['service'],
      registers,
      collect() {
        this.reset();
        for (const [service, count] of readings.ejected()) this.set({ service }, count);
      },
    });
  }

  /** Counts a finished request. */
  count(service: string, outcome: string): void {
    let ofService = this.counts.get(service);
    if (ofService === undefined) {
      this.counts.set(service, (ofService = new Map()));
      this.startAtZero(service);
    }
    ofService.set(outcome, (ofService.get(outcome) ?? 0) + 1);
  }

  /** `rate()` misses what a series has counted before its first scrape, which may be a whole incident. */
  private startAtZero(service: string): void {
    for (const reason of ['not-sent', 'sent', 'called-off']) this.retries.inc({ service, reason }, 0);
    for (const kind of FAULTS) this.faults.inc({ service, kind }, 0);
    for (const tier of TIERS) if (tier !== 'routable') this.lastResort.inc({ service, tier }, 0);
    this.retriesDenied.inc({ service }, 0);
  }
}

const gauge = (registry: Registry, name: string, help: string, read: () => number): Gauge =>
  new Gauge({
    name,
    help,
    registers: [registry],
    collect() {
      this.set(read());
    },
  });
