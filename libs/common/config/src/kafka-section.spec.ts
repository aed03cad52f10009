import { z } from 'zod';
import { ConfigError } from './config-error.js';
import { loadConfig } from './load-config.js';
import { sections } from './sections.js';

const schema = z.strictObject({ kafka: sections.kafka });
const load = (env: Record<string, string>) => loadConfig(schema, { env }).kafka;
function problemsOf(env: Record<string, string>): readonly string[] {
  try {
    load(env);
    return [];
  } catch (error) {
    return (error as ConfigError).problems;
  }
}

describe('settings for Kafka', () => {
  it('are all optional', () => {
    expect(load({})).toEqual({ prefix: '', compression: 'none' });
  });

  it('take mechanisms as Kafka writes them, and names that other tools use', () => {
    expect(
      load({
        MUSTER_KAFKA_COMPRESSION: 'ZSTD',
        KAFKA_SASL_MECHANISM: 'SCRAM-SHA-512',
        KAFKA_SASL_USERNAME: 'muster',
        KAFKA_SASL_PASSWORD: 'x, y = "z"',
      }),
    ).toMatchObject({
      compression: 'zstd',
      saslMechanism: 'scram-sha-512',
      username: 'muster',
      password: 'x, y = "z"',
    });
  });

  const password = { MUSTER_KAFKA_PASSWORD: 'hidden' };
  const wrong: readonly (readonly [string, Record<string, string>, string])[] = [
    ['files without TLS', { MUSTER_KAFKA_TLS: 'false', MUSTER_KAFKA_TLS_CA_FILE: '/ca' }, 'kafka.tls '],
    ['a certificate without its key', { MUSTER_KAFKA_TLS_CERT_FILE: '/c' }, 'kafka.tlsKeyFile'],
    ['a key without its certificate', { MUSTER_KAFKA_TLS_KEY_FILE: '/k' }, 'kafka.tlsCertFile'],
    ['a password of nobody', password, 'kafka.username'],
    ['a name without a password', { MUSTER_KAFKA_USERNAME: 'muster' }, 'kafka.password '],
    [
      'two passwords',
      { ...password, MUSTER_KAFKA_USERNAME: 'm', MUSTER_KAFKA_PASSWORD_FILE: '/p' },
      'kafka.passwordFile',
    ],
    ['a mechanism without a name', { MUSTER_KAFKA_SASL_MECHANISM: 'plain' }, 'kafka.username'],
    ['tokens from nowhere', { MUSTER_KAFKA_SASL_MECHANISM: 'oauthbearer' }, 'kafka.saslMechanism'],
    ['tokens without their mechanism', { MUSTER_KAFKA_TOKEN_FILE: '/t' }, 'kafka.saslMechanism'],
    [
      'a provider of tokens that nobody logs in to',
      { MUSTER_KAFKA_SASL_MECHANISM: 'oauthbearer', MUSTER_KAFKA_TOKEN_URL: 'https://id.example/token' },
      'kafka.tokenUrl',
    ],
  ];
  it.each(wrong)('that make no sense together (%s) are named, and no secret with them', (_, env, key) => {
    const problems = problemsOf(env);
    expect(problems).toEqual([expect.stringContaining(key)]);
    expect(problems.join()).not.toContain('hidden');
  });
});

it('a secret that is too short is refused without being shown', () => {
  const cluster = z.strictObject({ cluster: sections.cluster });
  const attempt = () => loadConfig(cluster, { env: { MUSTER_CLUSTER_SECRET: 'hunter2' } });
  expect(attempt).toThrow('cluster.secret');
  expect(attempt).not.toThrow('hunter2');
});
