/** `docker/secrets.mjs` and `docker/access.sh` as the compose stack runs them, on folders in place of volumes. */
import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { scratchFolder } from '@muster/test-cluster';
import { repositoryFile } from './repository.js';

const VARIABLES = ['MUSTER_CLUSTER_SECRET', 'POSTGRES_PASSWORD', 'REDIS_PASSWORD'] as const;
type Variables = Readonly<Record<string, string>>;
const FILES = ['cluster/secret', 'database/password', 'redis/password'];
let folder = '';

beforeEach(() => {
  folder = scratchFolder('secrets');
  for (const name of ['cluster', 'gossip', 'database', 'redis', 'access', 'metrics', 'postgres', 'c1'])
    mkdirSync(join(folder, name));
});
afterEach(() => rmSync(folder, { recursive: true }));

function run(given: Variables = {}, ...args: string[]): string {
  const places = { SECRETS_FOLDER: folder, DATABASE_FOLDER: join(folder, 'postgres') };
  const outside = { POSTGRES_OUTSIDE: '127.0.0.1:5433', REDIS_OUTSIDE: '127.0.0.1:6380' };
  // Compose passes those that are not set as empty ones.
  const empty = Object.fromEntries(VARIABLES.map((name) => [name, '']));
  const env = { ...empty, ...given, ...places, ...outside };
  return execFileSync(process.execPath, [repositoryFile('docker/secrets.mjs'), ...args], {
    env,
    encoding: 'utf8',
    stdio: 'pipe',
  });
}
const read = (file: string): string => readFileSync(join(folder, file), 'utf8').trimEnd();
const secrets = (): string[] => FILES.map(read);

test('a new stack gets secrets of its own, and keeps them', () => {
  run();
  const made = secrets();
  expect(made).toEqual(made.map(() => expect.stringMatching(/^[0-9a-f]{48}$/)));
  expect(new Set(made).size).toBe(made.length);
  expect(read('redis/redis.conf')).toBe(`requirepass "${made[2]}"`);
  run();
  expect(secrets()).toEqual(made);
});

test('a stack that is older than its secrets keeps what it was made with', () => {
  chmodSync(join(folder, 'postgres'), 0o700);
  run();
  expect(secrets()).toEqual(['for-trying-muster-only', 'muster', '']);
  expect(read('database/url')).toBe('postgres://muster:muster@postgres:5432/muster');
  expect(read('redis/url')).toBe('redis://redis:6379');
  expect(read('redis/redis.conf')).toBe('');
});

test('what is given wins, whatever it is made of, and stays when it is no longer given', () => {
  run();
  const given = {
    MUSTER_CLUSTER_SECRET: 'sixteen letters or more',
    POSTGRES_PASSWORD: 'a@b/c:d#"é',
    REDIS_PASSWORD: '$x "y"',
  };
  run(given);
  run();
  expect(secrets()).toEqual(Object.values(given));
  const { password, host } = new URL(read('database/url'));
  expect([decodeURIComponent(password), host]).toEqual([given.POSTGRES_PASSWORD, 'postgres:5432']);
  expect(read('redis/redis.conf')).toBe('requirepass "$x \\"y\\""');
});

test('an old stack too gets a key for gossip that nobody knows, and keeps it', () => {
  chmodSync(join(folder, 'postgres'), 0o700);
  run();
  const key = read('gossip/key');
  expect(Buffer.from(key, 'base64')).toHaveLength(32);
  run();
  expect(read('gossip/key')).toBe(key);
});

test('only its owner reads the secret of the cluster', () => {
  run();
  expect(statSync(join(folder, 'cluster/secret')).mode & 0o777).toBe(0o400);
});

test('`show` gives programs outside of the containers what they need', () => {
  run({ POSTGRES_PASSWORD: 'one', REDIS_PASSWORD: 'two' });
  expect(run({}, 'show').split('\n')).toEqual(
    expect.arrayContaining([
      `MUSTER_CLUSTER_SECRET=${read('cluster/secret')}`,
      'DATABASE_URL=postgres://muster:one@127.0.0.1:5433/muster',
      'REDIS_URL=redis://:two@127.0.0.1:6380',
    ]),
  );
});

test('each token has its line among the roles, and stays', () => {
  run();
  const roles = read('access/roles');
  expect(roles.split('\n')).toContain(`metrics,name:prometheus ${read('metrics/token')}`);
  expect(roles).toContain(`agent,name:agent ${/^MUSTER_TOKEN=(\w+)$/m.exec(run({}, 'show'))?.[1]}\n`);
  run();
  expect(read('access/roles')).toBe(roles);
});

test.each<[string, Variables, string]>([
  ['KAFKA_BIND=10.0.0.5', { PUBLISH_WITHOUT_LOGIN: 'loki,kafka' }, 'kafka has no log-in'],
  ['PROMETHEUS_BIND=0.0.0.0', { PUBLISH_WITHOUT_LOGIN: 'prometheus' }, 'prometheus has no log-in'],
  ['LOKI_BIND=[::]', { PUBLISH_WITHOUT_LOGIN: 'loki' }, 'loki has no log-in'],
  ['GRAFANA_BIND=0.0.0.0', { GRAFANA_PASSWORD: 'chosen' }, 'choose GRAFANA_PASSWORD'],
  ['REDIS_BIND=0.0.0.0', { REDIS_PASSWORD: 'chosen' }, 'choose REDIS_PASSWORD'],
])('an old stack refuses %s without %j', (BINDS, remedy, words) => {
  chmodSync(join(folder, 'postgres'), 0o700);
  const given = { BINDS, GRAFANA_PASSWORD: 'admin', PUBLISH_WITHOUT_LOGIN: 'jaeger' };
  expect(() => run({ ...given, BINDS: BINDS.replace(/=.*/, '=127.0.0.1') })).not.toThrow();
  expect(() => run(given)).toThrow(words);
  expect(() => run({ ...given, ...remedy })).not.toThrow();
});

describe('a service', () => {
  const LOCAL = { BINDS: 'GATEWAY_BIND=127.0.0.1 KAFKA_BIND=[::1]' };
  const EXPOSED = { BINDS: 'GATEWAY_BIND=0.0.0.0 KAFKA_BIND=127.0.0.1' };
  beforeEach(() => void run());

  /** The names of the access settings with which it would start. */
  function settingsOf(given: Variables): string[] {
    const own = { SECRETS_FOLDER: folder, MUSTER_NODE_DATA_DIR: folder, MUSTER_NODE_ID: 'c1' };
    const env = { PATH: process.env['PATH'], ...own, ...given };
    const args = ['-euc', '. "$0"; env', repositoryFile('docker/access.sh')];
    const printed = execFileSync('bash', args, { env, encoding: 'utf8', stdio: 'pipe' });
    return (printed.match(/(?<=^MUSTER_ACCESS_)\w+/gm) ?? []).toSorted();
  }

  test.each<[Variables, boolean]>([
    [LOCAL, true],
    [EXPOSED, false],
    [{ BINDS: 'GATEWAY_BIND=127.0.0.1 POSTGRES_BIND=10.127.0.1' }, false],
    [{ ...LOCAL, REQUIRE_TOKENS: 'true' }, false],
  ])('with %j runs open: %s', (given, isOpen) => {
    expect(settingsOf(given)).toEqual(isOpen ? ['OPEN'] : ['ROLES_FILE', 'TOKEN_FILE']);
    const [loopback = ''] = Object.entries(networkInterfaces()).find(([, all]) => all?.[0]?.internal) ?? [];
    const opened = run({ ...given, STACK_INTERFACE: loopback }, 'show').match(/^MUSTER_ACCESS_[^,\n]*/gm) ?? [];
    expect(opened).toEqual(isOpen ? ['MUSTER_ACCESS_OPEN_NETWORKS=127.0.0.1/8'] : []);
  });

  test('whose data ran open goes on so on loopback, and is closed only when that is asked for', () => {
    writeFileSync(join(folder, 'c1/raft.sqlite'), '');
    expect(settingsOf(LOCAL)).toEqual(['OPEN']);
    expect(() => settingsOf(EXPOSED)).toThrow(/GATEWAY_BIND=0.0.0.0 requires tokens.*REQUIRE_TOKENS=true/);
    expect(settingsOf({ ...EXPOSED, REQUIRE_TOKENS: 'true' })).toContain('ROLES_FILE');
    writeFileSync(join(folder, 'c1/access'), 'tokens\n');
    expect(settingsOf(EXPOSED)).toContain('ROLES_FILE');
  });

  test('keeps roles of its own, and needs them where it has a token of its own', () => {
    writeFileSync(join(folder, 'c1/raft.sqlite'), '');
    writeFileSync(join(folder, 'muster.yaml'), 'access:\n  rolesFile: /mine\n');
    expect(settingsOf({ ...EXPOSED, MUSTER_ACCESS_ROLES_FILE: '/mine' })).toEqual(['ROLES_FILE']);
    expect(settingsOf({ ...EXPOSED, MUSTER_CONFIG: join(folder, 'muster.yaml') })).toEqual([]);
    expect(() => settingsOf({ ...EXPOSED, MUSTER_TOKEN: 'mine' })).toThrow('give it your roles too');
  });
});
