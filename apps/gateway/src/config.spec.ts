import { loadConfig } from '@muster/config';
import { gatewaySchema } from './config.js';

const load = (env: Readonly<Record<string, string>>) => loadConfig(gatewaySchema, { env });

test.each([
  ['REDIS_URL', 'redis://:T0P/SECRET@cache:6379', '%2F'],
  ['REDIS_URL', 'redis://user:T0P#SECRET@cache', '%23'],
  ['REDIS_URL', 'redis://:T0PSECRET@a:1,b:2', 'one valid host'],
  ['REDIS_URL', 'redis://:T0PSECRET@a?nodes=b:port', 'host:port in nodes'],
  ['MUSTER_BUS_URL', 'kafka://user:T0P/SECRET@kafka:9092', 'kafka.username'],
  ['KAFKA_BROKERS', 'user:T0PSECRET@kafka:9092', 'kafka.username'],
  ['MUSTER_OIDC_ISSUER', 'https://user:T0P?SECRET@id.example', '%3F'],
])('%s=%s stops the start, names the cause and shows no secret', (name, url, cause) => {
  expect(() => load({ [name]: url })).toThrow(cause);
  expect(() => load({ [name]: url })).not.toThrow(/T0P|SECRET/);
});

test('a password that was not encoded, and blanks between brokers, are read as they were meant', () => {
  const { redis, bus } = load({ REDIS_URL: 'redis://:100%@cache', MUSTER_BUS_URL: 'kafka://a:1, b:2' });
  expect([redis.url, bus.url]).toEqual(['redis://:100%25@cache', 'kafka://a:1,b:2']);
});
