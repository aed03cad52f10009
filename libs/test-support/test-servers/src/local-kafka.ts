/**
 * Kafka as a local process: one node that is broker and controller (KRaft), on free ports, with its data in a temporary
 * folder.
 *
 * Made for tests: starts fast and forgets everything. It is not a model of how to run Kafka in production.
 */
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { freePort } from '@muster/testing';
import { becomesTrue } from './deadline.js';
import type { PlaceAnswer, SearchOptions } from './found-server.js';
import {
  formatStorage,
  type KafkaProgram,
  kafkaProgram,
  launchBroker,
  newClusterId,
  propertiesText,
} from './kafka-program.js';
import { whyNotServing } from './serving.js';

const START_WITHIN_MS = 90_000;
/** A port may be taken between the moment it was found free and the broker's start. */
const START_TRIES = 3;

interface Broker extends KafkaProgram {
  readonly extras: BrokerExtras;
}

/** Additions to a broker's default test configuration. */
export interface BrokerExtras {
  /** More listeners, by name, each on a free port. */
  readonly listeners: Readonly<Record<string, 'SSL' | 'SASL_SSL' | 'SASL_PLAINTEXT'>>;
  /** More settings of the broker. */
  readonly settings: Readonly<Record<string, string | number>>;
  /** More arguments for formatting its storage. */
  readonly formatArgs: readonly string[];
}

const NO_EXTRAS: BrokerExtras = { listeners: {}, settings: {}, formatArgs: [] };

export type BrokerAnswer =
  | (Exclude<PlaceAnswer, { reason: string }> & {
      /** `host:port` of each listener that was added. */
      readonly listeners: Readonly<Record<string, string>>;
      readonly restart: OwnKafka['restart'];
    })
  | { readonly reason: string };

export async function startLocalKafka(options: SearchOptions): Promise<PlaceAnswer> {
  return startLocalBroker(options, NO_EXTRAS);
}

export interface OwnKafka {
  readonly url: string;
  /** Ends the broker and starts it again with its data; resolves when it serves. */
  readonly restart: (signal: 'SIGTERM' | 'SIGKILL') => Promise<void>;
  stop(): Promise<void>;
}

/** A broker that nobody else uses, so it may be restarted. */
export async function startOwnKafka(
  env: SearchOptions['env'],
  settings: BrokerExtras['settings'] = {},
): Promise<OwnKafka> {
  const answer = await startLocalBroker({ env }, { ...NO_EXTRAS, settings });
  if ('reason' in answer) throw new Error(`Kafka cannot be started: ${answer.reason}`);
  return answer;
}

export async function startLocalBroker(options: SearchOptions, extras: BrokerExtras): Promise<BrokerAnswer> {
  const program = await kafkaProgram(options);
  if ('reason' in program) return program;
  const { folder } = program;
  const broker: Broker = { ...program, extras };
  let answer: BrokerAnswer = { reason: 'not tried' };
  for (let tries = 0; tries < START_TRIES && 'reason' in answer; tries++)
    answer = await start(broker, join(folder, `data-${tries}`));
  if ('reason' in answer) await rm(folder, { recursive: true, force: true });
  return answer;
}

async function start(broker: Broker, data: string): Promise<BrokerAnswer> {
  const { listeners, formatArgs } = broker.extras;
  const port = await freePort();
  const more: Record<string, number> = {};
  for (const name of Object.keys(listeners)) more[name] = await freePort();
  const settings = join(broker.folder, 'server.properties');
  await writeFile(settings, properties(data, { port, controllerPort: await freePort(), more }, broker.extras));
  const fault = await formatStorage(broker, { settings, clusterId: newClusterId(), more: formatArgs });
  if (fault !== null) return { reason: fault };
  const launch = () => launchBroker(broker, settings);
  let server = launch();
  const url = `127.0.0.1:${port}`;
  const serves = () =>
    becomesTrue(
      async () => (await whyNotServing('kafka', url, 1_000)) === null,
      START_WITHIN_MS,
      () => server.hasEnded,
    );
  if (!(await serves())) {
    await server.stop('SIGKILL', 0);
    return { reason: `Kafka did not serve within ${START_WITHIN_MS} ms: ${server.report()}` };
  }
  const stop = async () => {
    // The data is deleted, so a graceful shutdown is not needed.
    await server.stop('SIGKILL', 1_000);
    await rm(broker.folder, { recursive: true, force: true });
  };
  return {
    url,
    detail: `Kafka of ${broker.jars}, pid ${server.pid}`,
    listeners: Object.fromEntries(Object.entries(more).map(([name, at]) => [name, `127.0.0.1:${at}`])),
    stop,
    restart: async (signal) => {
      await server.stop(signal, START_WITHIN_MS);
      server = launch();
      if (!(await serves())) throw new Error(`Kafka did not serve again: ${server.report()}`);
    },
  };
}

interface Ports {
  readonly port: number;
  readonly controllerPort: number;
  readonly more: Readonly<Record<string, number>>;
}

function properties(
  data: string,
  { port, controllerPort, more }: Ports,
  { listeners, settings }: BrokerExtras,
): string {
  const added = Object.entries(more).map(([name, at]) => `,${name}://127.0.0.1:${at}`);
  const protocols = Object.entries(listeners).map(([name, protocol]) => `,${name}:${protocol}`);
  return propertiesText({
    'node.id': 1,
    'process.roles': 'broker,controller',
    'controller.quorum.voters': `1@127.0.0.1:${controllerPort}`,
    listeners: `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}${added.join('')}`,
    'advertised.listeners': `PLAINTEXT://127.0.0.1:${port}${added.join('')}`,
    'listener.security.protocol.map': `PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT${protocols.join('')}`,
    'controller.listener.names': 'CONTROLLER',
    'log.dirs': data,
    'auto.create.topics.enable': false,
    'group.initial.rebalance.delay.ms': 0,
    'offsets.topic.replication.factor': 1,
    'offsets.topic.num.partitions': 4,
    'transaction.state.log.replication.factor': 1,
    'transaction.state.log.min.isr': 1,
    'transaction.state.log.num.partitions': 4,
    'share.coordinator.state.topic.replication.factor': 1,
    'share.coordinator.state.topic.min.isr': 1,
    'log.cleaner.dedupe.buffer.size': 16_777_216,
    'log.cleaner.threads': 1,
    ...settings,
  });
}
