/**
 * Everything that a consumer does in addition when its database is one of several. Once a second it refreshes its view
 * of the others, and takes over or gives up parts. A consumer without `database.name` has none of this.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { coordinatorSource, tokenSource } from '@muster/config';
import { LOGS_TOPIC, type MessageBus, type TopicPartition } from '@muster/contracts';
import { type Offsets, releasable } from '@muster/log-query';
import type { MessageBusStrategy } from '@muster/messaging';
import { ClientTls } from '@muster/net';
import { AppError, type ServiceHost } from '@muster/service-host';
import type { BeforeApplicationShutdown, OnApplicationBootstrap } from '@nestjs/common';
import { Gauge } from 'prom-client';
import type { ConsumerConfig } from '../config.js';
import { reasonOf } from '../database/error-facts.js';
import type { LogReader } from '../query/log-reader.js';
import type { Holdings } from '../sink/holdings.js';
import type { Importer } from '../sink/importer.js';
import type { StoredOffsets } from '../sink/stored-offsets.js';
import { Filler } from './filler.js';
import { copiesMin, overviewOf } from './overview.js';
import { PartReader } from './part-reader.js';
import { PeerHttp } from './peer-http.js';
import { type Peer, Peers, type Report } from './peers.js';
import type { Overview } from './schemas.js';
import { SpreadQuery } from './spread-query.js';

export interface ShardsParts {
  readonly config: ConsumerConfig;
  readonly host: ServiceHost;
  readonly bus: MessageBus;
  readonly strategy: MessageBusStrategy;
  readonly offsets: StoredOffsets;
  readonly holdings: Holdings;
  readonly reader: LogReader;
  readonly importer: Importer;
}

const REFRESH_EVERY_MS = 1000;

export class Shards implements OnApplicationBootstrap, BeforeApplicationShutdown {
  readonly holdings: Holdings;
  readonly reader: PartReader;
  readonly query: SpreadQuery;
  private readonly peers: Peers;
  private readonly filler: Filler;
  private readonly stopping = new AbortController();
  private readonly refreshed = Promise.withResolvers<void>();
  /** Background tasks that are running, and the last failure of each. */
  private readonly running = new Set<string>();
  private readonly failures = new Map<string, string>();
  private wasFenced = false;
  private lostCount = 0;

  constructor(private readonly parts: ShardsParts) {
    const { config, host, holdings } = parts;
    const { nodeId, logger, metrics: registry } = host;
    const { databases } = holdings;
    const statementMsMax = config.database.statementTimeoutMs;
    const token = tokenSource(config.access);
    const http = new PeerHttp(new ClientTls(config.tls), token);
    const reader = new PartReader(parts.reader, holdings, http);
    const peers = new Peers({
      nodeId,
      group: config.consumer.group,
      databases,
      ownReport: () => this.report(),
      coordinators: coordinatorSource(config.cluster.coordinators),
      token,
      http,
      logger,
    });
    this.holdings = holdings;
    this.reader = reader;
    this.peers = peers;
    this.query = new SpreadQuery({ databases, peers: () => this.known(), reader, statementMsMax, registry });
    this.filler = new Filler({ ...parts, peers, reader, http, statementMsMax, stopped: this.stopping.signal, logger });
    new Gauge({
      name: 'consumer_part_copies_min',
      help: 'With several databases: the lowest number of complete, up-to-date copies of any part.',
      registers: [registry],
      collect() {
        this.set(copiesMin(peers.answering));
      },
    });
  }

  onApplicationBootstrap(): void {
    const { holdings, host } = this.parts;
    host.health.register('database-name', () => ({
      ok: holdings.conflict === null,
      detail: holdings.conflict ?? holdings.name,
    }));
    void this.run();
  }

  beforeApplicationShutdown(): void {
    this.stopping.abort();
  }

  async report(): Promise<Report> {
    const { config, bus, strategy, holdings, offsets } = this.parts;
    const isIdle = bus.status().state === 'up' && this.assigned().length > 0 && strategy.subscription()?.lag() === 0;
    await this.noteLosses();
    const holding = await holdings.read();
    return { ...holding, group: config.consumer.group, offsets: await offsets.read(LOGS_TOPIC.name), isIdle };
  }

  async overview(): Promise<Overview> {
    return overviewOf(this.holdings.databases, await this.known());
  }

  /** Offsets before which a query that names no missing parts returns every record. */
  async settledOffsets(): Promise<Offsets> {
    if ((await this.known()).length > 0) return this.peers.expected;
    throw new AppError('DATABASE_DOWN', 'no database has reported yet; try again shortly', { statusCode: 503 });
  }

  /** A backup takes the events from the own database, which may lack some while it is filling. */
  async backupOffsets(): Promise<Offsets> {
    const { database, filling } = await this.holdings.read();
    if (filling.length === 0) return this.settledOffsets();
    throw new AppError('DATABASE_DOWN', `the database "${database}" is still being filled`, { statusCode: 503 });
  }

  private async known(): Promise<readonly Peer[]> {
    await this.refreshed.promise;
    return this.peers.all;
  }

  private async run(): Promise<void> {
    const { signal } = this.stopping;
    while (!signal.aborted) {
      await this.peers.refresh();
      this.refreshed.resolve();
      const own = this.peers.answering.find(({ url }) => url === null);
      if (own !== undefined && !signal.aborted) {
        void this.inBackground('checking the positions', () => this.resubscribeIfFenced());
        // Of the consumers of one database, the holder of the first partition moves the parts.
        if (this.assigned().some(({ topic, partition }) => topic === LOGS_TOPIC.name && partition === 0))
          void this.inBackground('moving parts between databases', () => this.handOver(own));
      }
      await pause(REFRESH_EVERY_MS, undefined, { signal }).catch(() => undefined);
    }
  }

  private async handOver(own: Peer): Promise<void> {
    const parts = releasable(own, this.peers.answering);
    if (parts.length > 0) {
      await this.holdings.release(parts);
      this.parts.host.logger.info({ parts: parts.length }, 'other databases have taken over parts of this one');
    } else if (own.filling.length > 0) await this.filler.fill(own);
  }

  /**
   * Writers are fenced without a rebalance when the database gains parts, and by consumers that have no name yet. One
   * finding is not enough, because it is normal during a rebalance.
   */
  private async resubscribeIfFenced(): Promise<void> {
    const isFenced = await this.parts.offsets.isFenced(this.assigned());
    if (isFenced && this.wasFenced) this.parts.strategy.restart();
    this.wasFenced = isFenced && !this.wasFenced;
  }

  /** Records that the bus deleted before this database read them must be copied from the others. */
  private async noteLosses(): Promise<void> {
    const metric = await this.parts.host.metrics.getSingleMetric('messaging_records_lost_total')?.get();
    const lostCount = metric?.values.find(({ labels }) => labels['topic'] === LOGS_TOPIC.name)?.value ?? 0;
    if (lostCount <= this.lostCount) return;
    await this.holdings.read();
    await this.holdings.refill();
    this.lostCount = lostCount;
  }

  private assigned(): readonly TopicPartition[] {
    return this.parts.strategy.subscription()?.assigned() ?? [];
  }

  /** Does nothing if the task still runs. A failure is logged once; the next refresh tries again. */
  private async inBackground(task: string, work: () => Promise<void>): Promise<void> {
    if (this.running.has(task)) return;
    this.running.add(task);
    try {
      await work();
      this.failures.delete(task);
    } catch (error) {
      const reason = reasonOf(error);
      if (this.failures.get(task) !== reason && !this.stopping.signal.aborted)
        this.parts.host.logger.warn({ reason }, `${task} failed; trying again`);
      this.failures.set(task, reason);
    } finally {
      this.running.delete(task);
    }
  }
}
