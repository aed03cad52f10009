import { LOGS_TOPIC } from '@muster/contracts';
import type { ITopicConfig } from 'kafkajs';
import type { KafkaLink } from '../kafka-link.js';
import { ensureKafkaTopics } from './kafka-topics.js';

const fault = (type: string, topic?: string): Error => Object.assign(new Error(type), { type, topic });

/** Three brokers that refuse a topic with one setting, as some Kafka services do. */
function service(refusedSetting: string, type: string) {
  const created: ITopicConfig[] = [];
  const admin = {
    createTopics({ topics }: { topics: ITopicConfig[] }) {
      const refused = topics.find(({ configEntries }) => configEntries?.some(({ name }) => name === refusedSetting));
      return refused ? Promise.reject(fault(type, refused.topic)) : Promise.resolve(created.push(...topics));
    },
    fetchTopicMetadata() {
      const topics = created.map(({ topic }) => ({ name: topic, partitions: [{ leader: 1, replicas: [1, 2, 3] }] }));
      return topics.length === 0 ? Promise.reject(fault('UNKNOWN_TOPIC_OR_PARTITION')) : Promise.resolve({ topics });
    },
    describeConfigs: () => Promise.resolve({ resources: [] }),
  };
  const link = {
    settings: { requestTimeoutMs: 1000, logger: { warn() {} } },
    brokerFacts: () => ({ addresses: 'kafka:9092', count: 3 }),
    library: () => Promise.resolve({ ConfigResourceTypes: { TOPIC: 2 } }),
    withAdmin: (_doing: string, work: (given: object) => unknown) => work(admin),
  };
  return { created, ensure: () => ensureKafkaTopics(link as unknown as KafkaLink, [LOGS_TOPIC]) };
}

const namesIn = ({ configEntries = [] }: ITopicConfig): string[] => configEntries.map(({ name }) => name);

test.each(['INVALID_CONFIG', 'POLICY_VIOLATION'])(
  'a service that answers %s to min.insync.replicas gets the topic without it, with all replicas',
  async (type) => {
    const [refusing, plain] = [service('min.insync.replicas', type), service('none', type)];
    await Promise.all([refusing.ensure(), plain.ensure()]);
    expect(refusing.created).toMatchObject([{ replicationFactor: 3 }]);
    expect(plain.created.flatMap(namesIn)).toEqual([...refusing.created.flatMap(namesIn), 'min.insync.replicas']);
  },
);

test('a topic is not created without a setting that its records need', async () => {
  await expect(service('cleanup.policy', 'POLICY_VIOLATION').ensure()).rejects.toThrow('POLICY_VIOLATION');
});
