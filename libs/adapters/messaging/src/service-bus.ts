/**
 * Creates the bus of a Muster service from its configuration.
 *
 * Secrets in files are read at every log-in, so that a new one needs no restart.
 */
import { readFileSync } from 'node:fs';
import { savedText, type Tracer } from '@muster/base';
import type { Logger, MessageBus } from '@muster/contracts';
import type { Registry } from 'prom-client';
import { createMessageBus, parseBusUrl } from './create-message-bus.js';
import { mskTokens } from './kafka/security/msk-tokens.js';
import { tokenClient } from './kafka/security/token-client.js';
import type { Compression, KafkaOptions, KafkaSasl, KafkaTlsFiles } from './shared/kafka-options.js';
import type { MessageBusOptions } from './shared/options.js';
import { TracedBus } from './shared/traced-bus.js';

/** The section `kafka` of a configuration; each setting is described there. */
export interface KafkaSettings {
  readonly prefix: string;
  readonly owner?: string | undefined;
  readonly compression: Compression;
  readonly replicationFactor?: number | undefined;
  readonly tls?: boolean | undefined;
  readonly tlsCaFile?: string | undefined;
  readonly tlsCertFile?: string | undefined;
  readonly tlsKeyFile?: string | undefined;
  readonly saslMechanism?: KafkaSasl['mechanism'] | undefined;
  readonly username?: string | undefined;
  readonly password?: string | undefined;
  readonly passwordFile?: string | undefined;
  readonly tokenFile?: string | undefined;
  readonly tokenUrl?: string | undefined;
  readonly tokenScope?: string | undefined;
  readonly awsRegion?: string | undefined;
}

export interface ServiceBusParts {
  readonly config: {
    readonly bus: { readonly url: string; readonly requestTimeoutMs: number };
    readonly kafka: KafkaSettings;
  };
  readonly host: {
    readonly nodeId: string;
    readonly logger: Logger;
    readonly metrics?: Registry;
    readonly tracer?: Tracer | undefined;
  };
  readonly batchRecordsMax?: number;
}

/** Throws when a file that the settings name cannot be used. */
export function serviceBus(parts: ServiceBusParts): MessageBus {
  return traced(createMessageBus(parts.config.bus.url, busOptionsOf(parts)), parts.host.tracer);
}

export const traced = (bus: MessageBus, tracer: Tracer | undefined): MessageBus =>
  tracer === undefined ? bus : new TracedBus(bus, tracer);

export function busOptionsOf({ config: { bus, kafka }, host, batchRecordsMax }: ServiceBusParts): MessageBusOptions {
  return {
    clientId: host.nodeId,
    logger: host.logger,
    ...(host.metrics === undefined ? {} : { metrics: host.metrics }),
    ...(batchRecordsMax === undefined ? {} : { batchRecordsMax }),
    requestTimeoutMs: bus.requestTimeoutMs,
    kafka: parseBusUrl(bus.url).kind === 'kafka' ? kafkaOptions(kafka) : {},
  };
}

export function kafkaOptions(settings: KafkaSettings): KafkaOptions {
  const { prefix, compression, replicationFactor } = settings;
  const sasl = saslOf(settings);
  return { prefix, compression, replicationFactor, tls: tlsOf(settings, sasl !== undefined), sasl };
}

function tlsOf(settings: KafkaSettings, hasLogIn: boolean): boolean | KafkaTlsFiles {
  const { tls, tlsCaFile: caFile, tlsCertFile: certFile, tlsKeyFile: keyFile } = settings;
  const isWanted = tls ?? (hasLogIn || (caFile ?? certFile) !== undefined);
  return isWanted && { caFile, certFile, keyFile };
}

function saslOf(settings: KafkaSettings): KafkaSasl | undefined {
  if (settings.awsRegion !== undefined) return { mechanism: 'oauthbearer', token: mskTokens(settings.awsRegion) };
  const { saslMechanism: mechanism = 'plain', username = '', password = '', passwordFile } = settings;
  const secret = passwordFile === undefined ? (): string => password : secretIn('kafka.passwordFile', passwordFile);
  if (mechanism !== 'oauthbearer') return username === '' ? undefined : { mechanism, username, password: secret };
  const { tokenFile, tokenUrl: url = '', tokenScope: scope } = settings;
  const token =
    tokenFile === undefined
      ? tokenClient({ url, clientId: username, clientSecret: secret, scope })
      : secretIn('kafka.tokenFile', tokenFile);
  return { mechanism, token };
}

/** Strips the trailing line break that editors add. */
function secretIn(setting: string, file: string): () => string {
  const read = (): string => {
    try {
      return savedText(readFileSync(file)).replace(/\n$/, '');
    } catch (error) {
      throw new Error(`${setting} cannot be read: ${(error as Error).message}`, { cause: error });
    }
  };
  read();
  return read;
}
