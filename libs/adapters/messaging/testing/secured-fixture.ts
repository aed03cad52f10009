/** Clients of a Kafka that requires authentication, and their ACLs. */
import { randomUUID } from 'node:crypto';
import type { MessageBus } from '@muster/contracts';
import type { SecuredKafka } from '@muster/test-servers';
import kafkajs, { type Admin } from 'kafkajs';
import { createMessageBus, type KafkaOptions, type KafkaSasl } from '../src/index.js';

const { AclOperationTypes, AclPermissionTypes, AclResourceTypes, Kafka, logLevel, ResourcePatternTypes } = kafkajs;

export type Right = readonly [
  resource: 'TOPIC' | 'GROUP' | 'CLUSTER',
  name: string,
  operation: keyof typeof AclOperationTypes,
];

export class SecuredClients {
  readonly #opened: MessageBus[] = [];
  readonly #admin: Admin;

  constructor(readonly kafka: SecuredKafka) {
    this.#admin = new Kafka({ brokers: [kafka.url], logLevel: logLevel.NOTHING }).admin();
  }

  async begin(): Promise<void> {
    await this.#admin.connect();
  }

  async end(): Promise<void> {
    await Promise.all(this.#opened.map((bus) => bus.close()));
    await this.#admin.disconnect();
  }

  /** Rights on every topic and group whose name begins as given. */
  async allow(principal: string, rights: readonly Right[]): Promise<void> {
    await this.#admin.createAcls({
      acl: rights.map(([resource, resourceName, operation]) => ({
        principal: `User:${principal}`,
        host: '*',
        permissionType: AclPermissionTypes.ALLOW,
        operation: AclOperationTypes[operation],
        resourceType: AclResourceTypes[resource],
        resourceName,
        resourcePatternType: resource === 'CLUSTER' ? ResourcePatternTypes.LITERAL : ResourcePatternTypes.PREFIXED,
      })),
    });
  }

  connect(kafka: KafkaOptions, broker = this.kafka.saslUrl): MessageBus {
    const bus = createMessageBus(`kafka://${broker}`, {
      clientId: `secured-${randomUUID()}`,
      requestTimeoutMs: 20_000,
      retryPauseMsMin: 5,
      kafka,
    });
    this.#opened.push(bus);
    return bus;
  }

  /** With TLS, and the certificate of the authority that the brokers have. */
  logIn(sasl: KafkaSasl): MessageBus {
    return this.connect({ tls: { caFile: this.kafka.authority.caFile }, sasl });
  }
}

/** What an identity provider would sign; the broker of the tests takes it without. */
export function unsignedToken(subject: string, lifeS = 3600): string {
  const part = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url');
  const nowS = Math.floor(Date.now() / 1000);
  return `${part({ alg: 'none' })}.${part({ sub: subject, iat: nowS, exp: nowS + lifeS })}.`;
}
