/** A coordinator keeps `cluster.membership` complete on the real Kafka that KAFKA_BROKERS names. */
import { randomUUID } from 'node:crypto';
import { decodeMember } from '@muster/contracts';
import { createMessageBus } from '@muster/messaging';
import { programOf, scratchFolder, Service, until } from '@muster/test-cluster';
import { freePort } from '@muster/testing';
import kafkajs from 'kafkajs';

const brokers = process.env['KAFKA_BROKERS'] ?? '';
const { Kafka, logLevel } = kafkajs;
const MINUTE_MS = 60_000;
const MEMBERS = ['coordinator-1', 'gateway-1'];

if (brokers === '') {
  test.todo('the topic of members is complete (set KAFKA_BROKERS=host:port to run it)');
} else {
  describe('the topic of members', () => {
    const prefix = `${randomUUID()}.`;
    const topic = `${prefix}cluster.membership`;
    const admin = new Kafka({ brokers: brokers.split(','), logLevel: logLevel.NOTHING }).admin();
    const running: Service[] = [];
    let url = '';

    /** Reads the topic from its beginning, as a new program of a user does. */
    async function expectAllMembers(): Promise<void> {
      const bus = createMessageBus(`kafka://${brokers}`, { clientId: 'reader' });
      const healthy = new Set<string>();
      try {
        await bus.subscribe({
          topics: [topic],
          group: randomUUID(),
          from: 'earliest',
          onBatch: ({ records }) => {
            for (const { value } of records) {
              const member = decodeMember(value ?? new Uint8Array());
              if (member.kind === 'ok' && member.value.status === 'HEALTHY') healthy.add(member.value.nodeId);
            }
            return Promise.resolve();
          },
        });
        await until('all members', MINUTE_MS, () => Promise.resolve(healthy.size >= MEMBERS.length || undefined));
        expect([...healthy].toSorted()).toEqual(MEMBERS);
      } finally {
        await bus.close();
      }
    }

    const readMetrics = async (): Promise<string> =>
      (await fetch(`${url}/metrics`, { signal: AbortSignal.timeout(5000) })).text();

    const untilMetric = (pattern: RegExp): Promise<boolean> =>
      until(`a metric like ${pattern}`, MINUTE_MS, async () => pattern.test(await readMetrics()) || undefined);

    const untilCanaryAge = (what: string, isReached: (seconds: number) => boolean): Promise<boolean> =>
      until(what, MINUTE_MS, async () => {
        const seconds = /canary_age_seconds\{partition="0"\} (\S+)/.exec(await readMetrics())?.[1];
        return isReached(Number(seconds)) || undefined;
      });

    beforeAll(async () => {
      await admin.connect();
      url = `http://127.0.0.1:${await freePort()}`;
      for (const app of ['coordinator', 'gateway'] as const)
        running.push(
          Service.start(app, [programOf(app)], {
            KAFKA_BROKERS: brokers,
            MUSTER_KAFKA_PREFIX: prefix,
            MUSTER_CLUSTER_COORDINATORS: url,
            MUSTER_HTTP_HOST: '127.0.0.1',
            MUSTER_HTTP_PORT: app === 'coordinator' ? new URL(url).port : String(await freePort()),
            MUSTER_RAFT_PORT: String(await freePort()),
            MUSTER_NODE_ID: `${app}-1`,
            MUSTER_NODE_DATA_DIR: scratchFolder(app),
            MUSTER_STABILISATION_PERIOD_MS: '0',
          }),
        );
      await untilMetric(/topic_missing\{topic="cluster.membership"\} 0/);
      await expectAllMembers();
    }, 3 * MINUTE_MS);
    afterAll(async () => {
      await Promise.all(running.map((service) => service.stop()));
      await admin.disconnect();
    }, MINUTE_MS);

    test(
      'is reported while it is deleted, and then created and filled by the coordinator',
      async () => {
        await admin.deleteTopics({ topics: [topic] });
        await untilMetric(/topic_missing\{topic="cluster.membership"\} 1/);
        await untilMetric(/topic_missing\{topic="cluster.membership"\} 0/);
        await expectAllMembers();
      },
      4 * MINUTE_MS,
    );

    test(
      'is filled again when an operator recreates it at once, with more partitions',
      async () => {
        await admin.deleteTopics({ topics: [topic] });
        const create = () => admin.createTopics({ waitForLeaders: false, topics: [{ topic, numPartitions: 3 }] });
        await until('the new topic', MINUTE_MS, async () => (await create()) || undefined);
        await expectAllMembers();
      },
      3 * MINUTE_MS,
    );

    test(
      'returns, as heartbeats do, when Kafka has lost all topics',
      async () => {
        const topics = (await admin.listTopics()).filter((name) => name.startsWith(prefix));
        await admin.deleteTopics({ topics });
        await untilMetric(/topic_missing\{topic="cluster.heartbeats"\} 1/);
        await untilCanaryAge('heartbeats to stop', (seconds) => seconds >= 5);
        await untilMetric(/topic_missing\{topic="cluster.membership"\} 0/);
        await untilCanaryAge('heartbeats to return', (seconds) => seconds < 1);
        await expectAllMembers();
      },
      6 * MINUTE_MS,
    );
  });
}
