/**
 * What `docker-compose.yml` promises, read from the file: A11 (start order, health, scaling) without starting anything.
 */
import { globSync, readFileSync } from 'node:fs';
import { matchesGlob } from 'node:path';
import { IMAGES, SERVER_KINDS } from '@muster/test-servers';
import { parse } from 'yaml';
import { repositoryFile } from './repository.js';

interface Service {
  readonly image: string;
  readonly command?: readonly string[];
  readonly environment?: Readonly<Record<string, string | number>>;
  readonly ports?: readonly string[];
  readonly volumes?: readonly string[];
  readonly healthcheck?: object;
  readonly depends_on?: Readonly<Record<string, { condition: string }>>;
  readonly networks?: { default: { aliases: readonly string[] } };
  readonly [key: string]: unknown;
}

const compose = parse(readFileSync(repositoryFile('docker-compose.yml'), 'utf8'), { merge: true }) as {
  services: Record<string, Service>;
};
const services = Object.entries(compose.services);
/** Makes secrets, and ends. */
const ONCE = 'secrets';
const lasting = services.filter(([name]) => name !== ONCE);
const isOwn = ({ image }: Service): boolean => image === compose.services[ONCE]?.image;
const own = lasting.filter(([, service]) => isOwn(service));
const COORDINATORS = ['coordinator-1', 'coordinator-2', 'coordinator-3'];
const dockerfile = readFileSync(repositoryFile('docker/Dockerfile'), 'utf8');

describe('A11: the compose stack', () => {
  test('holds every service of the architecture', () => {
    expect(lasting.map(([name]) => name).sort()).toEqual([
      'consumer',
      ...COORDINATORS,
      'gateway',
      'grafana',
      'haproxy',
      'kafka',
      'postgres',
      'producer',
      'prometheus',
      'redis',
    ]);
    expect(own.map(([name]) => name).sort()).toEqual(['consumer', ...COORDINATORS, 'gateway', 'producer']);
  });

  test.each(lasting)('%s comes back when it dies, has bounds, and can be scaled by name', (_name, service) => {
    expect(service).toMatchObject({
      restart: 'unless-stopped',
      stop_grace_period: expect.any(String),
      mem_limit: expect.any(String),
      logging: { options: { 'max-size': expect.any(String) } },
    });
    expect(service).not.toHaveProperty('container_name');
  });

  test.each(lasting)('%s says whether it is healthy', (_name, service) => {
    const fromImage =
      isOwn(service) && dockerfile.includes('HEALTHCHECK') && service.environment?.['MUSTER_HTTP_PORT'] !== undefined;
    expect(fromImage || service.healthcheck !== undefined).toBe(true);
  });

  test.each(
    services.flatMap(([name, service]) =>
      Object.entries(service.depends_on ?? {}).map(([on, { condition }]) => [name, on, condition]),
    ),
  )('%s waits for %s as long as it has to', (_name, on = '', condition) => {
    // Any coordinator will do: one that does not come up holds up nobody.
    const expected = on === ONCE ? 'completed_successfully' : COORDINATORS.includes(on) ? 'started' : 'healthy';
    expect(condition).toBe(`service_${expected}`);
    expect(compose.services).toHaveProperty([on]);
  });

  test('one service builds the image, so that a later `up` finds every container current', () => {
    expect(services.filter(([, { build }]) => build !== undefined).map(([name]) => name)).toEqual([ONCE]);
    for (const [, service] of own) expect(service).toHaveProperty('pull_policy', 'never');
  });

  test('consumers and gateways come in pairs, so that a rollout fails no query', () => {
    for (const name of ['consumer', 'gateway']) expect(compose.services[name]).toHaveProperty('deploy.replicas', 2);
  });

  test('producers come in a pair, so that load-test.sh has one to kill', () => {
    expect(compose.services['producer']).toHaveProperty('deploy.replicas', 2);
  });

  test('no port is open to other machines unless it is said', () => {
    const ports = services.flatMap(([, service]) => service.ports ?? []);
    expect(
      ports.filter((port) => !/^\$\{[A-Z]+_(HOST|BIND):-127\.0\.0\.1\}:\$\{[A-Z0-9_]+_PORT:-\d+\}:\d+$/.test(port)),
    ).toEqual([]);
    expect(ports.map((port) => Number(/_PORT:-(\d+)/.exec(port)?.[1])).sort((one, other) => one - other)).toEqual([
      3000, 5432, 6379, 8080, 8081, 8082, 8083, 8181, 8281, 8381, 9090, 9092,
    ]);
  });

  test('services and `secrets` know the address of every port, and none is published before `secrets` has agreed', () => {
    const full = parse(readFileSync(repositoryFile('docker-compose.full.yml'), 'utf8'), {
      merge: true,
    }) as typeof compose;
    const all = { ...compose.services, ...full.services };
    const publishing = Object.values(all).filter(({ ports }) => ports !== undefined);
    const variables = new Set(publishing.flatMap(({ ports = [] }) => ports.map((port) => /\w+/.exec(port)?.[0])));
    const binds = [...variables].map((name) => `${name}=\${${name}:-127.0.0.1}`);
    for (const service of Object.values(all).filter(isOwn))
      expect(String(service.environment?.['BINDS']).split(' ').toSorted()).toEqual(binds.toSorted());
    const waits = (service: Service | undefined): boolean =>
      Object.keys(service?.depends_on ?? {}).some((name) => name === ONCE || waits(all[name]));
    expect(publishing.filter((service) => !waits(service))).toEqual([]);
  });

  test('sessions in Redis are kept: on disk, and when it is full', () => {
    expect(compose.services['redis']?.command?.join(' ')).toMatch(/--appendonly yes .*--maxmemory-policy noeviction/);
  });

  test('services that are scaled publish no port and get their node id from the container', () => {
    for (const name of ['producer', 'consumer', 'gateway']) {
      const service = compose.services[name];
      expect(service).not.toHaveProperty('ports');
      expect(service).not.toHaveProperty('hostname');
      expect(service?.environment).not.toHaveProperty('MUSTER_NODE_ID');
    }
  });

  test('coordinators are alike but for their names, their data and the port outside, know of each other and expect each other', () => {
    const zones = new Set<unknown>();
    const alike = COORDINATORS.map((name) => {
      const { hostname, environment, ports: _outside, volumes, ...rest } = compose.services[name] ?? { image: '' };
      const { MUSTER_NODE_ID: nodeId, MUSTER_NODE_ZONE: zone, ...settings } = environment ?? {};
      zones.add(zone);
      expect([hostname, nodeId, volumes?.[0]]).toEqual([name, name, `${name}-data:/var/lib/muster`]);
      expect(settings['MUSTER_CLUSTER_COORDINATORS']).toBe(COORDINATORS.map((each) => `http://${each}:8081`).join(','));
      expect(settings).toMatchObject({ MUSTER_RAFT_EXPECT: COORDINATORS.length });
      return { ...rest, settings };
    });
    expect(zones.size).toBe(COORDINATORS.length);
    expect(alike).toEqual(COORDINATORS.map(() => alike[0]));
    expect(new Set(COORDINATORS.flatMap((name) => compose.services[name]?.ports ?? [])).size).toBe(COORDINATORS.length);
  });

  test.each([
    ['cluster', COORDINATORS],
    ['gossip', [...COORDINATORS, 'producer', 'consumer', 'gateway']],
    ['access', [...COORDINATORS, 'producer', 'consumer', 'gateway']],
    ['metrics', ['prometheus']],
    ['database', ['consumer', 'postgres']],
    ['redis', ['gateway', 'redis']],
  ])('secrets of the %s are seen by %j alone', (circle, names) => {
    const mount = `${circle}-secrets:/run/muster/${circle}:ro`;
    expect(lasting.filter(([, { volumes }]) => volumes?.includes(mount)).map(([name]) => name)).toEqual(
      expect.arrayContaining(names),
    );
    expect(
      lasting.filter(([, { volumes }]) => volumes?.some((one) => one.startsWith(`${circle}-secrets`))),
    ).toHaveLength(names.length);
  });

  test('images are pinned to a version, and tests in containers use the same ones', () => {
    const pulled = lasting.filter(([, service]) => !isOwn(service)).map(([, service]) => service.image);
    expect(pulled.filter((image) => !/:v?\d+(\.\d+)*(-alpine)?$/.test(image))).toEqual([]);
    expect(SERVER_KINDS.map((kind) => compose.services[kind]?.image)).toEqual(SERVER_KINDS.map((kind) => IMAGES[kind]));
  });

  test.each(['kubernetes/chart/values.yaml', 'examples/shop/kubernetes/servers.yaml'])(
    '%s names the same Kafka',
    (name) => {
      const images = readFileSync(repositoryFile(name), 'utf8').match(/apache\/kafka:\S+/g);
      expect(images).toEqual([compose.services['kafka']?.image]);
    },
  );

  test('every MUSTER_ variable is a setting that is documented', () => {
    const documented = readFileSync(repositoryFile('docs/reference/configuration.md'), 'utf8');
    const variables = own
      .flatMap(([, service]) => Object.keys(service.environment ?? {}))
      .filter((name) => name.startsWith('MUSTER_'));
    expect([...new Set(variables)].filter((name) => !documented.includes(`\`${name}\``))).toEqual([]);
  });
});

describe('Prometheus', () => {
  interface Discovery {
    readonly names: readonly string[];
    readonly type: string;
    readonly port: number;
  }
  const prometheus = parse(readFileSync(repositoryFile('docker/prometheus/prometheus.yml'), 'utf8')) as {
    scrape_configs: { job_name: string; dns_sd_configs?: Discovery[] }[];
  };
  const discovered = prometheus.scrape_configs.flatMap((job) => job.dns_sd_configs ?? []);

  test('finds every replica of every service, at the port it listens on', () => {
    const wanted = own.map(([name, service]) => ({
      names: [COORDINATORS.includes(name) ? (service.networks?.default.aliases[0] ?? name) : name],
      type: 'A',
      port: service.environment?.['MUSTER_HTTP_PORT'],
    }));
    const byName = (one: { names: readonly string[] }, other: { names: readonly string[] }) =>
      String(one.names[0]).localeCompare(String(other.names[0]));
    const once = wanted.filter(
      (each, at) => wanted.findIndex((other) => String(other.names[0]) === String(each.names[0])) === at,
    );
    expect(discovered.map(({ names, type, port }) => ({ names, type, port })).sort(byName)).toEqual(once.sort(byName));
  });
});

test('.dockerignore leaves out no source that the image compiles', () => {
  const lines = readFileSync(repositoryFile('.dockerignore'), 'utf8').split('\n');
  const ignored = lines.slice(lines.findLastIndex((line) => line.startsWith('!')) + 1).filter((line) => line !== '');
  const sources = globSync('{apps,libs/*}/*/src/**', { cwd: repositoryFile('.') });
  const leftOut = sources.filter((path) => ignored.some((pattern) => matchesGlob(path, pattern)));
  expect(leftOut.length).toBeGreaterThan(0);
  expect(leftOut.filter((path) => !path.endsWith('.spec.ts'))).toEqual([]);
});
