/**
 * Consul's Java and Python clients, checked members through failures, process 1, and `examples/other-programs`.
 *
 * @minutes 3
 */
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { connect } from 'node:net';
import { join } from 'node:path';
import { scratchFolder } from '@muster/test-cluster';
import { freePort } from '@muster/testing';
import {
  ask,
  childrenOf,
  eventually,
  exitCodeOf,
  musterRun,
  OtherPrograms,
  PLAIN_SERVER,
} from '../testing/other-programs.js';
import { StartedCluster } from '../testing/started-cluster.js';
import { repositoryFile } from './repository.js';

const INSTALL_MS = 600_000;
const TEST_MS = 900_000;
const cluster = new StartedCluster();
const programs = new OtherPrograms(cluster);
const folder = scratchFolder('other-programs');
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const example = (name: string): string => repositoryFile(`examples/other-programs/${name}`);

async function install(...command: string[]): Promise<void> {
  const one = programs.start(command);
  if (!(await one.succeeds(INSTALL_MS))) throw new Error(`${command[0]}: ${one.report()}`);
}

/** Calls Consul's agent API from this address, and gives the status. */
const put = (path: string, body = {}, localAddress = '127.0.0.1'): Promise<number | undefined> =>
  new Promise((resolve, reject) => {
    request(`${programs.gateway}/v1/agent/${path}`, { method: 'PUT', localAddress, agent: false }, (answer) =>
      resolve(answer.resume().statusCode),
    )
      .on('error', reject)
      .end(JSON.stringify(body));
  });
const service = (Name: string, Port: number) => ({
  Name,
  Port,
  Tags: ['expose=true'],
  Check: { HTTP: `http://localhost:${Port}/`, Interval: '1s', Timeout: '1s' },
});

describe('Spring Cloud Consul', () => {
  const project = join(folder, 'spring');
  beforeAll(async () => {
    cpSync(repositoryFile('integration-tests/testing/spring-greeter'), project, { recursive: true });
    await install('mvn', '-B', '-q', '-f', project, '-Dmaven.test.skip=true', 'package');
  }, TEST_MS);

  test.each([
    ['an HTTP check', false],
    ['a TTL check', true],
  ])(
    'registers with %s, finds itself, is called through the gateway, and leaves',
    async (_, hasTtl) => {
      const port = await freePort();
      const settings = [
        'spring.application.name=greeter',
        `server.port=${port}`,
        `spring.cloud.consul.port=${programs.gatewayPort}`,
        'spring.cloud.consul.discovery.hostname=127.0.0.1',
        'spring.cloud.consul.discovery.query-passing=true',
        'spring.cloud.consul.discovery.tags=expose=true',
        `spring.cloud.consul.discovery.heartbeat.enabled=${hasTtl}`,
      ];
      const jar = join(project, 'target', 'greeter-1.jar');
      const spring = programs.start([
        'java',
        '-XX:TieredStopAtLevel=1',
        '-jar',
        jar,
        ...settings.map((one) => `--${one}`),
      ]);
      const nodeId = `greeter-${port}-127.0.0.1`;
      const member = await programs.untilMember(nodeId, 'HEALTHY');
      expect(member.checked?.checks.map(({ url }) => url === null)).toEqual([hasTtl]);
      expect(JSON.parse(await programs.untilCalled('greeter/peers'))).toEqual([`http://127.0.0.1:${port}`]);
      expect(JSON.parse(await programs.untilCalled('greeter/actuator/health'))).toMatchObject({ status: 'UP' });
      await spring.stop();
      await programs.untilMember(nodeId, 'LEFT');
      expect(spring.output).not.toMatch(/ ERROR /);
    },
    TEST_MS,
  );
});

test(
  'py-consul registers, finds itself, is called through the gateway, and leaves',
  async () => {
    const python = join(folder, 'venv', 'bin', 'python');
    await install('python3', '-m', 'venv', join(folder, 'venv'));
    await install(python, '-m', 'pip', 'install', '-q', 'py-consul==1.8.0');
    const port = await freePort();
    const script = repositoryFile('integration-tests/testing/py-consul-service.py');
    const program = programs.start([python, script, String(port), String(programs.gatewayPort)]);
    await programs.untilMember('names-127.0.0.1', 'HEALTHY');
    expect(await programs.untilCalled('py-names/peers')).toBe(String(port));
    program.signal('SIGTERM');
    expect(await exitCodeOf(program)).toBe(0);
    await programs.untilMember('names-127.0.0.1', 'LEFT');
  },
  TEST_MS,
);

test(
  'two replicas that send the same id stay apart, and the one that fails gets no requests',
  async () => {
    const [port, one, other] = [await freePort(), '127.0.0.2', '127.0.0.3'];
    const Check = { HTTP: `http://localhost:${port}/health`, Interval: '1s' };
    for (const HOST of [one, other]) {
      await programs.server({ HOST }, port);
      expect(await put('service/register', { ...service('twin', port), Check }, HOST)).toBe(200);
      expect((await programs.untilMember(`twin-${HOST}`, 'HEALTHY')).httpUrl).toBe(`http://${HOST}:${port}`);
    }
    await ask(port, '/set-health/503', one);
    await programs.untilMember(`twin-${one}`, ({ failing }) => failing?.isOut === true);
    for (let call = 0; call < 30; call++)
      expect(await (await programs.call('twin/')).json()).toMatchObject({ host: other });
    await ask(port, '/set-health/429', other);
    expect((await programs.untilMember(`twin-${other}`, 'DEGRADED')).failing).toBeUndefined();

    expect(await put('service/deregister/twin', {}, '127.0.0.4')).toBe(404);
    expect(await put('service/deregister/twin', {}, one)).toBe(200);
    await programs.untilMember(`twin-${one}`, 'LEFT');
    // A repeated request must not take the other replica.
    await put('service/deregister/twin', {}, one);
    expect((await programs.members())[`twin-${other}`]?.status).toBe('DEGRADED');
    expect(await put('service/deregister/twin', {}, other)).toBe(200);
  },
  TEST_MS,
);

test(
  'a paused Python server with a full listen queue is SUSPECT, and DOWN only after the failure timeout',
  async () => {
    const [port, nodeId] = [await freePort(), 'paused-127.0.0.1'];
    const python = programs.start(['python3', example('prices.py')], { PORT: String(port) });
    await ask(port);
    await put('service/register', service('paused', port));
    await programs.untilMember(nodeId, 'HEALTHY');
    python.pause();
    const pausedUnixMs = Date.now();
    const queue = Array.from({ length: 30 }, () => connect(port, '127.0.0.1').on('error', () => undefined));
    try {
      await programs.untilMember(nodeId, 'SUSPECT');
      expect(queue.some(({ connecting }) => connecting)).toBe(true);
      expect((await programs.untilMember(nodeId, 'DOWN')).changedAtUnixMs - pausedUnixMs).toBeGreaterThan(9000);
    } finally {
      for (const socket of queue) socket.destroy();
    }
    python.resume();
    await programs.untilMember(nodeId, 'HEALTHY');
    await put('service/deregister/paused');
  },
  TEST_MS,
);

test.each(['--service first', '--service first --job nightly', ''])(
  'as process 1, muster run %s passes every variable on, and adds none of a shell',
  async (flags) => {
    const print = [process.execPath, '-p', 'Object.entries(process.env).map((pair) => pair.join("=")).join("\\n")'];
    const command = [
      'env',
      '-u',
      'PWD',
      'unshare',
      '-rpf',
      '--mount-proc',
      '--kill-child',
      ...musterRun(flags),
      ...print,
    ];
    const apart = programs.start(command, { 'spring.profiles.active': 'prod', 'größe-max': 'a b=c', IFS: ':' });
    expect(await exitCodeOf(apart)).toBe(0);
    expect(apart.output.split('\n')).toEqual(
      expect.arrayContaining(['spring.profiles.active=prod', 'größe-max=a b=c', 'IFS=:']),
    );
    expect(apart.output).not.toMatch(/^(PWD=|_MUSTER_CARRIED)/m);
  },
  TEST_MS,
);

test(
  'as process 1, muster run reaps orphans, and leaves at SIGTERM',
  async () => {
    const port = await freePort();
    const run = musterRun(`--service first --node-id first --port ${port}`);
    // The subshell ends at once, which makes an orphan of `sleep`.
    const program = ['sh', '-c', '(sleep 600 &); exec "$@"', 'sh', process.execPath, PLAIN_SERVER];
    const apart = programs.start(['unshare', '-rpf', '--mount-proc', '--kill-child', ...run, ...program], {
      PORT: String(port),
    });
    await programs.untilMember('first', 'HEALTHY');
    const [first = NaN] = childrenOf(apart.pid);
    const orphans = childrenOf(first).filter((pid) => readFileSync(`/proc/${pid}/comm`, 'utf8') === 'sleep\n');
    expect(orphans).toHaveLength(1);
    process.kill(orphans[0]!, 'SIGKILL');
    await eventually('the orphan to be reaped', () => !childrenOf(first).includes(orphans[0]!));

    process.kill(first, 'SIGTERM');
    await eventually('SIGTERM', () => apart.output.includes('got SIGTERM'));
    await programs.untilMember('first', 'LEAVING');
    await ask(port, '/exit/7');
    expect(await exitCodeOf(apart)).toBe(7);
    await programs.untilMember('first', 'LEFT');
  },
  TEST_MS,
);

test(
  'the examples: Python and nginx are called through the gateway, and leave',
  async () => {
    const [pythonPort, nginxPort] = [await freePort(), await freePort()];
    const conf = join(folder, 'nginx.conf');
    writeFileSync(conf, readFileSync(example('nginx.conf'), 'utf8').replace('9301', String(nginxPort)));
    const runs = [
      programs.run(
        `--service prices --node-id prices-1 --port ${pythonPort} --check /health --tag expose=true`,
        ['python3', example('prices.py')],
        { PORT: String(pythonPort) },
      ),
      programs.run(
        `--service web --node-id web-1 --port ${nginxPort} --tag expose=true`,
        ['nginx', '-e', 'stderr', '-p', folder, '-c', conf],
        { PATH: `${process.env['PATH']}:/usr/sbin` },
      ),
    ];
    expect(JSON.parse(await programs.untilCalled('prices/items/7'))).toEqual({ item: '7', cents: 250 });
    expect(await programs.untilCalled('web/')).toBe('hello from nginx\n');
    await Promise.all(runs.map((run) => run.stop()));
    expect(runs.map(({ child }) => child.exitCode)).toEqual([143, 0]);
    for (const nodeId of ['prices-1', 'web-1']) await programs.untilMember(nodeId, 'LEFT');
  },
  TEST_MS,
);

test(
  'heartbeat.py is a member while it runs, although the first coordinator that it knows is away',
  async () => {
    const coordinators = [`http://127.0.0.1:${await freePort()}`, ...programs.coordinators].join();
    const python = programs.start(['python3', example('heartbeat.py')], { MUSTER_CLUSTER_COORDINATORS: coordinators });
    expect(await programs.untilMember('reports-1', 'HEALTHY')).toMatchObject({ service: 'reports' });
    await python.kill();
    await programs.untilMember('reports-1', 'DOWN');
  },
  TEST_MS,
);

test(
  'no registration is lost when the leader and the gateway are killed, and checks go on',
  async () => {
    const { port, server } = await programs.server();
    await put('service/register', service('before', port));
    await put('service/register', { Name: 'timed', Check: { TTL: '5m' } });
    await put('check/pass/service:timed');
    for (const name of ['before', 'timed']) await programs.untilMember(`${name}-127.0.0.1`, 'HEALTHY');
    const { leaderId } = (await (await fetch(`${programs.gateway}/cluster/status`)).json()) as { leaderId: string };
    const rows = cluster.processes();
    const kill = (wanted: string) => process.kill(rows.find(({ nodeId }) => nodeId === wanted)!.pid!, 'SIGKILL');

    kill(leaderId);
    expect(await put('service/register', service('during', port))).toBe(200);
    kill('gateway-1');
    await eventually('the gateway to be started', () => cluster.muster('start', 'gateway-1').code === 0);
    for (const name of ['before', 'during', 'timed']) await programs.untilMember(`${name}-127.0.0.1`, 'HEALTHY');
    for (const name of ['before', 'during']) await programs.untilCalled(`${name}/`);
    expect(cluster.printed).not.toMatch(/(before|timed)-127\S+ +HEALTHY →/);

    await server.kill();
    for (const name of ['before', 'during']) await programs.untilMember(`${name}-127.0.0.1`, 'DOWN');
    expect(await put('service/deregister/timed')).toBe(200);
  },
  TEST_MS,
);
