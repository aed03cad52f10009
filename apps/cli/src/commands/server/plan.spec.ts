import { planServer } from './plan.js';
import { type ServerFlags, serverSettings } from './settings.js';

const place = {
  secret: 'a-secret-of-the-cluster',
  busSocket: '/bus',
  hostname: 'box',
  address: '10.0.0.5',
  ownRolesFile: null,
  pin: 'ab'.repeat(16),
  isNewFolder: true,
  isTerminal: false,
  programOf: String,
};
const plan = (env: Record<string, string>, flags: Partial<ServerFlags> = {}) =>
  planServer(serverSettings({ env, cwd: '/' }, { number: 1, ...flags }), place);
const THREE = { MUSTER_CLUSTER_COORDINATORS: 'http://a:8081,http://b:8081,http://c:8081' };

test.each([
  [{}, '127.0.0.1'],
  [{ MUSTER_CLI_SERVER_HOST: '::' }, '::'],
  [{ MUSTER_CLI_SERVER_HOST: '::', MUSTER_HTTP_HOST: '10.0.0.1' }, '10.0.0.1'],
])('with %j it listens on %s, and keeps Raft to itself', (env, host) => {
  expect(plan(env).coordinator.env).toMatchObject({ MUSTER_HTTP_HOST: host, MUSTER_RAFT_HOST: '127.0.0.1' });
});

test('KAFKA_BROKERS is watched, and is not the bus', () => {
  expect(plan({ KAFKA_BROKERS: 'a:1, b:2' }).coordinator.env).toMatchObject({
    MUSTER_GROUPS_KAFKA: 'a:1,b:2',
    MUSTER_BUS_URL: 'embedded:/bus',
  });
});

test.each([
  [{}, { kafka: 'broker' }, '--kafka is "broker"'],
  [{}, { host: 'http://a' }, 'without scheme and port'],
  [{ MUSTER_HTTP_PORT: '0' }, {}, 'a fixed port'],
  [{}, { number: 2 }, 'MUSTER_CLUSTER_COORDINATORS'],
  [THREE, {}, 'MUSTER_BUS_URL'],
  [{ ...THREE, MUSTER_BUS_URL: 'kafka://a:1' }, { number: 2 }, 'MUSTER_CLUSTER_SECRET'],
])('%j with %j is refused: %s', (env, flags, reason) => {
  expect(() => plan(env, flags)).toThrow(reason);
});

describe('encryption', () => {
  const GROWN = { ...THREE, MUSTER_BUS_URL: 'kafka://a:1' };
  const inFolder = (isNewFolder: boolean, env: Record<string, string>) =>
    planServer(serverSettings({ env, cwd: '/' }, { number: 1 }), { ...place, isNewFolder });
  const ofPeers = ({ coordinator: { env } }: ReturnType<typeof plan>) => [
    env['MUSTER_CLUSTER_PIN'],
    env['MUSTER_RAFT_TLS_ALLOW_PLAIN'],
  ];

  test('only a new folder sends browsers to HTTPS, and both take plain HTTP', () => {
    for (const isNew of [true, false])
      expect(inFolder(isNew, {}).gateway.env).toMatchObject({
        MUSTER_TLS_ALLOW_PLAIN: 'true',
        MUSTER_TLS_REDIRECT_BROWSERS: String(isNew),
      });
  });

  test('servers require TLS of each other, unless an older folder names its peers by plain HTTP', () => {
    expect(ofPeers(inFolder(true, GROWN))).toEqual([place.pin, 'false']);
    expect(ofPeers(inFolder(false, GROWN))).toEqual([undefined, 'true']);
    const secure = GROWN.MUSTER_CLUSTER_COORDINATORS.replaceAll('http:', 'https:');
    expect(ofPeers(inFolder(false, { ...GROWN, MUSTER_CLUSTER_COORDINATORS: secure }))).toEqual([place.pin, 'false']);
  });

  test("a team's own certificate is left as it is set", () => {
    const { gateway, coordinator } = plan({ ...GROWN, MUSTER_TLS_CERT_FILE: 'crt', MUSTER_TLS_KEY_FILE: 'key' });
    expect(Object.keys({ ...gateway.env, ...coordinator.env }).filter((name) => /TLS|PIN/.test(name))).toEqual([]);
  });
});
