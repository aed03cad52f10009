/** The bus of a cluster's service. On Kafka, it carries records only while the topics belong to that cluster. */
import type { MessageBus } from '@muster/contracts';
import { ClientTls, type ClientTlsOptions } from '@muster/net';
import { parseBusUrl } from '../create-message-bus.js';
import { KafkaBus } from '../kafka/kafka-bus.js';
import { busOptionsOf, serviceBus, type ServiceBusParts, traced } from '../service-bus.js';
import { Gate, type Verdict } from '../shared/gate.js';
import { GatedBus } from '../shared/gated-bus.js';
import { withPrefix } from '../shared/prefixed-bus.js';
import { askCoordinators } from './ask-coordinators.js';
import type { KafkaUse } from './kafka-use.js';
import { OwnerMarks } from './owner-marks.js';
import { OwnerMemory } from './owner-memory.js';
import { judgeMember, ownerToMark, UNDECIDED } from './owner-rules.js';
import { ProducerClaim } from './producer-claim.js';
import { TopicClaim } from './topic-claim.js';

export interface ClusterBusParts extends ServiceBusParts {
  readonly config: ServiceBusParts['config'] & {
    readonly cluster: {
      readonly name: string;
      readonly coordinators: readonly string[];
      readonly pin?: string | undefined;
    };
    readonly node: { readonly dataDir: string };
    readonly tls: ClientTlsOptions;
  };
  /** Whether this service marks the topics if its cluster has no coordinators. */
  readonly isProducer?: boolean;
}

/** How a coordinator's claim on the topics stands. */
export interface KafkaOwnership {
  /** Begins to claim the topics for this group. `onChange` is called whenever `use` would answer otherwise. */
  start(clusterId: () => string | null, onChange: () => void): void;
  use(): KafkaUse;
}

export const WITHOUT_KAFKA: KafkaOwnership = {
  start: () => undefined,
  use: () => ({ state: 'unused', owner: null, prefix: '' }),
};

/** For every service but the coordinator. `token` is the one that it shows to coordinators. */
export function memberBus(parts: ClusterBusParts, token: () => string | undefined): MessageBus {
  const gated = gatedKafka(parts);
  if (gated === null) return serviceBus(parts);
  const { bus, gate, marks } = gated;
  const { cluster, kafka, node } = parts.config;
  const tls = new ClientTls({ ...parts.config.tls, pin: cluster.pin });
  const memory = new OwnerMemory(node.dataDir, [cluster.name, ...cluster.coordinators.toSorted()], parts.host.logger);
  const write = marks.ofProducers.write.bind(marks.ofProducers);
  const claim = new ProducerClaim({ write, cluster: cluster.name, logger: parts.host.logger });
  gate.start(async (current): Promise<Verdict | null> => {
    const found = await marks.read();
    const knownOwners = [kafka.owner, memory.owner].filter((owner) => owner !== undefined);
    const isKnown = typeof found === 'object' ? knownOwners.includes(found.owner) : false;
    const isSettled = isKnown || (found === 'hidden' && current.state === 'open');
    const answer = isSettled ? 'unanswered' : await askCoordinators(cluster.coordinators, token(), tls);
    const verdict = judgeMember({ found, cluster: cluster.name, prefix: kafka.prefix, knownOwners, answer }, current);
    if (verdict?.state !== 'open') return verdict;
    const owner = parts.isProducer === true ? ownerToMark(found, answer) : null;
    const held = owner === null ? null : await claim.judge(found, owner, current);
    if (held !== null) return held;
    if (typeof answer === 'object' && answer.owner !== null) memory.remember(answer.owner);
    return verdict;
  });
  return bus;
}

export function coordinatorBus(parts: ClusterBusParts): { bus: MessageBus; ownership: KafkaOwnership } {
  const gated = gatedKafka(parts);
  if (gated === null) return { bus: serviceBus(parts), ownership: WITHOUT_KAFKA };
  const { bus, gate, marks } = gated;
  const { cluster, kafka, node } = parts.config;
  const { logger } = parts.host;
  const memory = new OwnerMemory(node.dataDir, [cluster.name], logger);
  let claim: TopicClaim | undefined;
  const ownership: KafkaOwnership = {
    start(clusterId, onChange) {
      const started = new TopicClaim({
        marks: {
          read: () => marks.read(),
          write: (mark) => marks.ofCoordinators.write(mark),
        },
        memory,
        clusterId,
        cluster: cluster.name,
        configuredOwner: kafka.owner,
        logger,
      });
      claim = started;
      gate.onChange(onChange);
      gate.start((current) => started.judge(current));
    },
    use: () => ({ state: gate.verdict.state, owner: claim?.owner ?? null, prefix: kafka.prefix }),
  };
  return { bus, ownership };
}

/** Null for the embedded bus, whose socket belongs to one cluster. */
function gatedKafka(parts: ClusterBusParts): { bus: MessageBus; gate: Gate; marks: OwnerMarks } | null {
  const { config, host } = parts;
  const address = parseBusUrl(config.bus.url);
  if (address.kind !== 'kafka') return null;
  const kafka = new KafkaBus(address.brokers, busOptionsOf(parts));
  const marks = new OwnerMarks(kafka.link);
  const gate = new Gate(UNDECIDED.reason, host.logger);
  const onClose = (): void => {
    gate.stop();
    marks.close();
  };
  const patienceMs = config.bus.requestTimeoutMs;
  const bus = new GatedBus(withPrefix(kafka, config.kafka.prefix), gate, { patienceMs, onClose });
  return { bus: traced(bus, host.tracer), gate, marks };
}
