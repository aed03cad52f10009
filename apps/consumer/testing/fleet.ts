/** Any number of whole consumers in this process, on one bus, with a stand-in for the coordinators that lists them. */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  EVENTS_TOPIC,
  encodeLog,
  type LogRecord,
  LOGS_TOPIC,
  type MessageBus,
  type MissingParts,
  type StoredLog,
} from '@muster/contracts';
import { createMessageBus, type EmbeddedBroker, startEmbeddedBroker } from '@muster/messaging';
import { type RunningService, startService } from '@muster/service-host';
import { eventually, until } from '@muster/testing';
import { consumerService } from '../src/consumer-service.js';
import type { Overview } from '../src/sharding/schemas.js';
import { clusterEvent, logRecord } from './batches.js';
import { newDatabase } from './databases.js';

interface LogPage {
  readonly items: StoredLog[];
  readonly nextCursor: string | null;
  readonly missing?: MissingParts[];
}

export class Fleet {
  readonly folder = mkdtempSync(join(tmpdir(), 'muster-fleet-'));
  readonly published: LogRecord[] = [];
  bus!: MessageBus;
  private readonly consumers = new Map<string, RunningService>();
  private readonly cleanUps: (() => unknown)[] = [() => rmSync(this.folder, { recursive: true, force: true })];
  private readonly files = { socketPath: join(this.folder, 'bus.sock'), dataFile: join(this.folder, 'bus.db') };
  private broker: EmbeddedBroker | undefined;
  private env: Record<string, string> = {};

  /** Without `kafka` the bus is embedded. */
  async open(kafka = ''): Promise<this> {
    if (kafka === '') this.broker = await startEmbeddedBroker(this.files);
    const busUrl = kafka === '' ? `embedded:${this.files.socketPath}` : `kafka://${kafka}`;
    const prefix = kafka === '' ? '' : `${randomUUID()}.`;
    this.bus = createMessageBus(busUrl, { clientId: 'test', kafka: { prefix } });
    const coordinator = createServer((request, response) => {
      const members = [...this.consumers.keys()].map((nodeId) => ({
        nodeId,
        service: 'consumer',
        status: 'HEALTHY',
        httpUrl: this.url(nodeId),
        healthScore: 100,
      }));
      response
        .writeHead(request.url?.startsWith('/cluster/members') === true ? 200 : 404)
        .end(JSON.stringify({ members }));
    });
    await once(coordinator.listen(0, '127.0.0.1'), 'listening');
    this.cleanUps.push(
      () => this.broker?.close(),
      () => this.bus.close(),
      () => coordinator.close().closeAllConnections(),
    );
    this.env = {
      MUSTER_BUS_URL: busUrl,
      MUSTER_KAFKA_PREFIX: prefix,
      MUSTER_HTTP_HOST: '127.0.0.1',
      MUSTER_HTTP_PORT: '0',
      MUSTER_CLUSTER_COORDINATORS: `http://127.0.0.1:${(coordinator.address() as AddressInfo).port}`,
      MUSTER_DATABASE_POOL_MAX: '4',
      MUSTER_LOG_LEVEL: 'silent',
    };
    await until('the bus is up', () => this.bus.status().state === 'up');
    await this.bus.ensureTopics([LOGS_TOPIC, EVENTS_TOPIC]);
    return this;
  }

  /** Deletes all records of the embedded bus, as its retention would in time. */
  async emptyBus(): Promise<void> {
    await this.broker?.close();
    const file = new (process.getBuiltinModule('node:sqlite').DatabaseSync)(this.files.dataFile);
    file.exec('DELETE FROM record; UPDATE partition SET low = high');
    file.close();
    await until('the bus is away', () => this.bus.status().state !== 'up');
    this.broker = await startEmbeddedBroker(this.files);
    await until('the bus is up', () => this.bus.status().state === 'up');
  }

  async database(kind: 'pglite' | 'postgres' = 'postgres'): Promise<string> {
    const database = await newDatabase(kind);
    this.cleanUps.push(() => database.drop());
    return database.url;
  }

  /** Restarts the consumer if it runs. */
  async start(nodeId: string, url: string, env: Record<string, string> = {}): Promise<void> {
    await this.stop(nodeId);
    this.consumers.set(
      nodeId,
      await startService(consumerService({ ...this.env, MUSTER_NODE_ID: nodeId, MUSTER_DATABASE_URL: url, ...env })),
    );
  }

  /** The first letter of the node id names the database. */
  startNamed(nodeId: string, url: string, names: string): Promise<void> {
    return this.start(nodeId, url, { MUSTER_DATABASE_NAME: nodeId.charAt(0), MUSTER_DATABASE_NAMES: names });
  }

  async stop(nodeId: string): Promise<void> {
    const consumer = this.consumers.get(nodeId);
    this.consumers.delete(nodeId);
    await consumer?.close();
  }

  async close(): Promise<void> {
    await Promise.all([...this.consumers.keys()].map((nodeId) => this.stop(nodeId)));
    for (const cleanUp of this.cleanUps.splice(0).toReversed()) await cleanUp();
  }

  /** Many records share a time, so that pages break within equal times. Returns their ids, sorted. */
  async publish(count: number, facts: Partial<LogRecord> = {}): Promise<string[]> {
    const records = Array.from({ length: count }, (_, at) =>
      logRecord({ source: `source-${at % 48}`, timeUnixMs: 1_760_000_000_000 + (at % 7), ...facts }),
    );
    await this.bus.publish(
      LOGS_TOPIC.name,
      records.map((record) => ({ key: record.source, value: encodeLog(record) })),
    );
    this.published.push(...records);
    return records.map(({ id }) => id).toSorted();
  }

  publishEvent(index: number): Promise<void> {
    const event = clusterEvent({ index, time: new Date().toISOString() });
    return this.bus.publish(EVENTS_TOPIC.name, [{ key: event.subject, value: Buffer.from(JSON.stringify(event)) }]);
  }

  /** The ids of all published records, in the order of a query. */
  get ids(): string[] {
    return this.published.toSorted((a, b) => b.timeUnixMs - a.timeUnixMs || (a.id < b.id ? 1 : -1)).map(({ id }) => id);
  }

  url(nodeId: string): string {
    return this.consumers.get(nodeId)?.host.httpUrl ?? '';
  }

  async get<T = Record<string, unknown>>(nodeId: string, path: string): Promise<T> {
    return (await fetch(this.url(nodeId) + path)).json() as Promise<T>;
  }

  /** Pages through all records. */
  async list(nodeId: string, query = ''): Promise<{ ids: string[]; missing: MissingParts[] }> {
    const all = { ids: [] as string[], missing: [] as MissingParts[] };
    for (let cursor: string | null = ''; cursor !== null;) {
      const page: LogPage = await this.get(nodeId, `/logs?limit=97${query}${cursor && `&cursor=${cursor}`}`);
      if (!('items' in page)) throw new Error(JSON.stringify(page));
      all.ids.push(...page.items.map(({ id }) => id));
      all.missing.push(...(page.missing ?? []));
      cursor = page.nextCursor;
    }
    return all;
  }

  async untilCount(nodeId: string, count = this.published.length, path = '/logs/count'): Promise<void> {
    await eventually(
      `${nodeId} counts ${count}`,
      () => this.get(nodeId, path),
      (seen) => seen['count'] === count,
    );
  }

  async untilStates(nodeId: string, ...states: string[]): Promise<void> {
    const read = () => this.get<Overview>(nodeId, '/logs/databases');
    await eventually(
      `${nodeId} sees ${states.join()}`,
      read,
      ({ databases }) => databases.map(({ state }) => state).join() === states.join(),
    );
  }
}
