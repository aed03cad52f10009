/** Tells a command that uses Kafka for a moment whose topics it is about to read. */
import type { ClientTls } from '@muster/net';
import { parseBusUrl } from '../create-message-bus.js';
import { KafkaBus } from '../kafka/kafka-bus.js';
import { busOptionsOf, type ServiceBusParts } from '../service-bus.js';
import { askCoordinators } from './ask-coordinators.js';
import { OwnerMarks } from './owner-marks.js';
import { judgeCommand } from './owner-rules.js';

export interface FoundOwner {
  readonly cluster: string;
  readonly owner: string;
  /** Whether that is the cluster which the command was pointed at; null if that cannot be told. */
  readonly isOwn: boolean | null;
}

export interface OwnCluster {
  /** Coordinators, or gateways without coordinators. May be empty. */
  readonly urls: readonly string[];
  readonly token: string | undefined;
  readonly tls: ClientTls;
}

/** Null on the embedded bus, and if no mark can be seen. Rejects if Kafka does not answer. */
export async function findOwner(parts: ServiceBusParts, { urls, token, tls }: OwnCluster): Promise<FoundOwner | null> {
  const address = parseBusUrl(parts.config.bus.url);
  if (address.kind !== 'kafka') return null;
  const kafka = new KafkaBus(address.brokers, busOptionsOf(parts));
  const marks = new OwnerMarks(kafka.link);
  try {
    const found = await marks.read();
    if (typeof found === 'string') return null;
    const isOwn = judgeCommand(found, parts.config.kafka.owner, await askCoordinators(urls, token, tls));
    return { cluster: found.cluster, owner: found.owner, isOwn };
  } finally {
    marks.close();
    await kafka.close();
  }
}
