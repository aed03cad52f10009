/** A local Kafka with TLS, SASL log-ins, and ACLs that deny by default. */
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { messageOf } from '@muster/base';
import { TestAuthority } from '@muster/testing';
import type { SearchOptions } from './found-server.js';
import { startLocalBroker } from './local-kafka.js';

export interface SecuredKafka {
  /** `host:port` of the listener for test set-up: no log-in, all rights. */
  readonly url: string;
  /** TLS and a log-in: PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER with an unsigned token. */
  readonly saslUrl: string;
  /** TLS with a certificate of the client. */
  readonly certificateUrl: string;
  readonly authority: TestAuthority;
  stop(): Promise<void>;
}

/** Names with their passwords, the same for PLAIN and SCRAM. */
export const SECURED_USERS: Readonly<Record<string, string>> = {
  coordinator: 'secret of the coordinator',
  producer: 'secret of the producer',
  consumer: 'secret of the consumer',
  gateway: 'secret of the gateway',
  member: 'secret of a member',
  nobody: 'secret of nobody',
};

const MODULES = 'org.apache.kafka.common.security';
/** Quotes a string for a JAAS configuration. */
const quoted = (text: string): string => `"${text.replaceAll(/["\\]/g, String.raw`\$&`)}"`;
/** Escapes backslashes for a properties file. */
const inProperties = (text: string): string => text.replaceAll('\\', '\\\\');

export async function startSecuredKafka(
  options: SearchOptions,
  settings: Readonly<Record<string, string | number>> = {},
): Promise<SecuredKafka | { readonly reason: string }> {
  const folder = await mkdtemp(join(tmpdir(), 'muster-certificates-'));
  const clean = (): Promise<void> => rm(folder, { recursive: true, force: true });
  try {
    const authority = await TestAuthority.create(folder);
    const broker = await startLocalBroker(options, {
      listeners: { LOGIN: 'SASL_SSL', CERTIFICATE: 'SSL' },
      settings: { ...(await securitySettings(folder, authority)), ...settings },
      formatArgs: Object.entries(SECURED_USERS).flatMap(([name, password]) =>
        ['SCRAM-SHA-256', 'SCRAM-SHA-512'].flatMap((kind) => [
          '--add-scram',
          `${kind}=[name=${quoted(name)},password=${quoted(password)}]`,
        ]),
      ),
    });
    if ('reason' in broker) {
      await clean();
      return broker;
    }
    const { LOGIN: saslUrl = '', CERTIFICATE: certificateUrl = '' } = broker.listeners;
    const stop = async (): Promise<void> => {
      await broker.stop();
      await clean();
    };
    return { url: broker.url, saslUrl, certificateUrl, authority, stop };
  } catch (error) {
    await clean();
    return { reason: messageOf(error) };
  }
}

async function securitySettings(folder: string, authority: TestAuthority): Promise<Record<string, string>> {
  const { certFile, keyFile } = await authority.issue('broker');
  const keyStore = join(folder, 'broker.pem');
  await writeFile(keyStore, `${await readFile(keyFile, 'utf8')}${await readFile(certFile, 'utf8')}`);
  const users = Object.entries(SECURED_USERS).map(([name, password]) => `user_${name}=${quoted(password)}`);
  const logIn = 'listener.name.login';
  return {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.location': keyStore,
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.location': authority.caFile,
    'listener.name.certificate.ssl.client.auth': 'required',
    [`${logIn}.sasl.enabled.mechanisms`]: 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER',
    [`${logIn}.plain.sasl.jaas.config`]: inProperties(`${MODULES}.plain.PlainLoginModule required ${users.join(' ')};`),
    [`${logIn}.scram-sha-256.sasl.jaas.config`]: `${MODULES}.scram.ScramLoginModule required;`,
    [`${logIn}.scram-sha-512.sasl.jaas.config`]: `${MODULES}.scram.ScramLoginModule required;`,
    [`${logIn}.oauthbearer.sasl.jaas.config`]: `${MODULES}.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="broker";`,
  };
}
