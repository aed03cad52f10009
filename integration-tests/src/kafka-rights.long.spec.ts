/**
 * The services on a Kafka where each logs in for itself and has the rights that docs/operating/kafka.md gives it, and no others.
 *
 * Topics are not there at first, and nobody may create them: everybody concerned says so, with the commands that do.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { programOf, ROOT, scratchFolder, Service, until } from '@muster/test-cluster';
import { SECURED_USERS, startSecuredKafka } from '@muster/test-servers';
import { freePort } from '@muster/testing';
import kafkajs, { type Admin } from 'kafkajs';

const { AclOperationTypes, AclPermissionTypes, AclResourceTypes, Kafka, logLevel, ResourcePatternTypes } = kafkajs;
const START_MS = 120_000;
const PREFIX = 'acme.';
const GROUPS: Readonly<Record<string, number>> = {
  '--topic': AclResourceTypes.TOPIC,
  '--group': AclResourceTypes.GROUP,
};

/** The words behind an option, however often it is given. */
const valuesOf = (words: readonly string[], option: string): string[] =>
  words.flatMap((word, index) => (words[index - 1] === option ? [word] : []));

/** Carries out the commands of the manual that give the least rights. */
async function giveRights(admin: Admin): Promise<void> {
  const manual = readFileSync(join(ROOT, 'docs', 'operating', 'kafka.md'), 'utf8');
  const commands = manual.split('\n').filter((line) => line.startsWith('allow User:'));
  expect(commands.length).toBeGreaterThan(5);
  for (const words of commands.map((line) => line.split(' '))) {
    const isPrefix = valuesOf(words, '--resource-pattern-type')[0] === 'prefixed';
    const acl = Object.entries(GROUPS).flatMap(([option, resourceType]) =>
      valuesOf(words, option).flatMap((name) =>
        valuesOf(words, '--operation').map((operation) => ({
          principal: words[1] ?? '',
          host: '*',
          permissionType: AclPermissionTypes.ALLOW,
          operation: AclOperationTypes[operation.toUpperCase() as keyof typeof AclOperationTypes],
          resourceType,
          resourceName: `${PREFIX}${name}`,
          resourcePatternType: isPrefix ? ResourcePatternTypes.PREFIXED : ResourcePatternTypes.LITERAL,
        })),
      ),
    );
    await admin.createAcls({ acl });
  }
}

/** Carries out a command that a service gave. */
async function createTopic(admin: Admin, command: string): Promise<void> {
  const words = command.trim().split(' ');
  const [topic = ''] = valuesOf(words, '--topic');
  const configEntries = valuesOf(words, '--config').map((setting) => {
    const [name = '', value = ''] = setting.split('=');
    return { name, value };
  });
  const numPartitions = Number(valuesOf(words, '--partitions')[0]);
  await admin.createTopics({ waitForLeaders: false, topics: [{ topic, numPartitions, configEntries }] });
}

interface Readiness {
  readonly status: string;
  readonly checks: readonly { readonly name: string; readonly ok: boolean; readonly detail?: string }[];
}

const get = async <T>(url: string): Promise<T> =>
  (await (await fetch(url, { signal: AbortSignal.timeout(5000) })).json()) as T;

describe('services that have the rights of the manual', () => {
  const services = ['coordinator', 'producer', 'consumer', 'gateway'] as const;
  const urls: Record<string, string> = {};
  const running: Service[] = [];
  let kafka: Exclude<Awaited<ReturnType<typeof startSecuredKafka>>, { reason: string }>;
  let admin: Admin;

  beforeAll(async () => {
    const started = await startSecuredKafka({ env: process.env });
    if ('reason' in started) throw new Error(started.reason);
    kafka = started;
    admin = new Kafka({ brokers: [kafka.url], logLevel: logLevel.NOTHING }).admin();
    await admin.connect();
    await giveRights(admin);
    const folder = scratchFolder('rights');
    for (const service of services) urls[service] = `http://127.0.0.1:${await freePort()}`;
    for (const service of services)
      running.push(
        Service.start(service, [join('apps', service, 'dist', 'main.js')], {
          KAFKA_BROKERS: kafka.saslUrl,
          MUSTER_KAFKA_PREFIX: PREFIX,
          MUSTER_KAFKA_COMPRESSION: 'lz4',
          MUSTER_KAFKA_TLS_CA_FILE: kafka.authority.caFile,
          MUSTER_KAFKA_SASL_MECHANISM: 'SCRAM-SHA-512',
          MUSTER_KAFKA_USERNAME: service,
          MUSTER_KAFKA_PASSWORD: SECURED_USERS[service] ?? '',
          MUSTER_CLUSTER_COORDINATORS: urls['coordinator'] ?? '',
          MUSTER_HTTP_HOST: '127.0.0.1',
          MUSTER_HTTP_PORT: new URL(urls[service] ?? '').port,
          MUSTER_RAFT_PORT: String(await freePort()),
          MUSTER_NODE_ID: `${service}-1`,
          MUSTER_NODE_DATA_DIR: join(folder, service),
          MUSTER_STABILISATION_PERIOD_MS: '0',
        }),
      );
  }, 3 * START_MS);
  afterAll(async () => {
    await Promise.all(running.map((service) => service.stop()));
    await admin?.disconnect();
    await kafka?.stop();
  }, START_MS);

  const readiness = (service: string): Promise<Readiness> => get<Readiness>(`${urls[service]}/health/ready`);
  const untilReady = (service: string): Promise<Readiness> =>
    until(`${service} to be ready`, START_MS, async () => {
      const now = await readiness(service);
      return now.status === 'ready' ? now : undefined;
    });

  test(
    'say which topics are missing, with commands that make them ready',
    async () => {
      const commands = new Set<string>();
      for (const service of ['coordinator', 'producer', 'consumer']) {
        const detail = await until(`${service} to miss its topics`, START_MS, async () => {
          const bus = (await readiness(service)).checks.find(({ name }) => name === 'bus');
          return bus?.ok === false && bus.detail?.includes('kafka-topics.sh') ? bus.detail : undefined;
        });
        for (const line of detail.split('\n')) if (line.startsWith('kafka-topics.sh')) commands.add(line);
      }
      expect(commands.size).toBe(7);
      for (const command of commands) await createTopic(admin, command);
      for (const service of services) await untilReady(service);
    },
    5 * START_MS,
  );

  test(
    'store logs and events, and hear of each other through Kafka',
    async () => {
      const sent = await fetch(`${urls['producer']}/logs`, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify({ level: 'info', service: 'spec', message: 'through a secured Kafka' }),
      });
      expect(sent.status).toBe(202);
      await until('the record to be stored', START_MS, async () =>
        (await get<{ count: number }>(`${urls['consumer']}/logs/count?service=spec`)).count === 1 ? true : undefined,
      );
      await until('events to be stored', START_MS, async () =>
        (await get<{ items: unknown[] }>(`${urls['consumer']}/events`)).items.length >= services.length
          ? true
          : undefined,
      );
      await until('beats through Kafka', START_MS, async () => {
        const metrics = await (await fetch(`${urls['coordinator']}/metrics`)).text();
        return Number(/received_total\{lane="bus"\} (\d+)/.exec(metrics)?.[1]) > 10 ? true : undefined;
      });
      for (const service of services) expect(await readiness(service)).toMatchObject({ status: 'ready' });
    },
    4 * START_MS,
  );

  test(
    'have muster doctor report a deleted topic of members, and fill it once it is created again',
    async () => {
      const topic = `${PREFIX}cluster.membership`;
      const runDoctor = async (): Promise<string> => {
        const doctor = Service.start('doctor', [programOf('cli'), 'doctor', '--url', urls['coordinator'] ?? ''], {});
        await doctor.succeeds(START_MS);
        return doctor.output;
      };
      await admin.deleteTopics({ topics: [topic] });
      await until('the report', START_MS, async () =>
        (await runDoctor()).includes('cluster.membership is missing') ? true : undefined,
      );
      const command = await until('the command in the log', START_MS, () => {
        const warning = running[0]?.output.split('\n').find((line) => line.includes('cannot be prepared'));
        return Promise.resolve(/kafka-topics\.sh[^"]*/.exec(warning ?? '')?.[0]);
      });
      await createTopic(admin, command);
      await until('all members in the topic', 60_000, async () => {
        const [partition] = await admin.fetchTopicOffsets(topic);
        return Number(partition?.high) >= services.length ? true : undefined;
      });
      await until('the report to end', START_MS, async () =>
        (await runDoctor()).includes('is missing') ? undefined : true,
      );
      for (const service of services) expect(await readiness(service)).toMatchObject({ status: 'ready' });
    },
    4 * START_MS,
  );
});
