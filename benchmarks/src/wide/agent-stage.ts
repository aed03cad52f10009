/** Starts the servers that the observed programs need, and tells what has reached those of Muster and of the peers. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { NotifyingCluster } from '@muster/test-cluster';
import { OwnPostgres, OwnServer, startOwnKafka } from '@muster/test-servers';
import { Kafka, logLevel, Partitioners } from 'kafkajs';
import { consumerFedBy, GRAPHQL, NEST, ORDERS, ORDERS_TABLE, type Program } from './agent-loads.js';

export interface Stage {
  readonly programs: readonly Program[];
  readonly variables: Readonly<Record<string, string>>;
  /** Holds `traces` after an export of dd-trace, and `envelope` after one of Sentry. */
  readonly exports: Set<string>;
  /** Sums up the lines of a coordinator's metrics that have this name, and contain that text. */
  readonly readMetric: (name: string, text: string) => Promise<number>;
}

export async function startStage(cleanup: AsyncDisposableStack): Promise<Stage> {
  const stop = (server: { stop(): Promise<void> }): Promise<void> => server.stop();
  const postgres = cleanup.adopt(await OwnPostgres.start(), stop);
  await postgres.ask(ORDERS_TABLE);
  const broker = cleanup.adopt(await startOwnKafka(process.env, { 'group.initial.rebalance.delay.ms': '0' }), stop);
  const redis = cleanup.adopt(await OwnServer.start('redis'), stop);
  const { group } = cleanup.adopt(await NotifyingCluster.start(), stop);
  const exports = new Set<string>();
  const collector = await startCollector(exports, cleanup);
  return {
    programs: [ORDERS, NEST, await connectConsumer(broker.url, cleanup), GRAPHQL],
    variables: {
      NODE_ENV: 'production',
      DATABASE_URL: postgres.url,
      REDIS_URL: redis.url,
      RATES_URL: `http://${collector}/rates`,
      KAFKA_BROKER: broker.url,
      MUSTER_CLUSTER_COORDINATORS: group.urls.join(),
      // The peers talk to the collector only.
      SENTRY_DSN: `http://key@${collector}/1`,
      DD_TRACE_AGENT_URL: `http://${collector}`,
      DD_INSTRUMENTATION_TELEMETRY_ENABLED: 'false',
      DD_REMOTE_CONFIGURATION_ENABLED: 'false',
      DD_CRASHTRACKING_ENABLED: 'false',
    },
    exports,
    async readMetric(name, text) {
      const lines = (await (await fetch(`${group.urls[0]}/metrics`)).text()).split('\n');
      return lines
        .filter((line) => line.startsWith(`${name}{`) && line.includes(text))
        .reduce((sum, line) => sum + Number(line.slice(line.lastIndexOf(' '))), 0);
    },
  };
}

/** Resolves with the address of a server that accepts every export, and answers any other request too. */
async function startCollector(exports: Set<string>, cleanup: AsyncDisposableStack): Promise<string> {
  const collector = createServer((from, to) => {
    const kind = /\/(traces|envelope)\b/.exec(from.url ?? '')?.[1];
    if (kind !== undefined) exports.add(kind);
    from.resume().on('end', () => to.end('{}'));
  });
  await once(collector.listen(0, '127.0.0.1'), 'listening');
  cleanup.defer(() => collector.close().closeAllConnections());
  return `127.0.0.1:${(collector.address() as AddressInfo).port}`;
}

async function connectConsumer(broker: string, cleanup: AsyncDisposableStack): Promise<Program> {
  const kafka = new Kafka({ brokers: [broker], logLevel: logLevel.NOTHING });
  const [admin, producer] = [kafka.admin(), kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })];
  for (const client of [admin, producer]) {
    await client.connect();
    cleanup.defer(() => client.disconnect());
  }
  return consumerFedBy(producer, (topic) => admin.createTopics({ topics: [{ topic, numPartitions: 1 }] }));
}
