/**
 * The guide's two NestJS instances behind a real gateway, called by programs that others wrote: grpcurl, Python's
 * grpcio and curl. It installs grpcio.
 *
 * @minutes 1
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { output, SERVER_WAIT_MS as WAIT_MS, Service, TestServer } from '@muster/test-cluster';
import { freePort, until } from '@muster/testing';
import { repositoryFile } from './repository.js';

const FOLDER = repositoryFile('integration-tests/testing/grpc');
const started: Service[] = [];
let server: TestServer;
let python: Service;
let instances: { readonly port: string; readonly process: Service }[];

async function startInstance(): Promise<(typeof instances)[number]> {
  const port = String(await freePort());
  const args = ['--require', repositoryFile('libs/sdk/agent/dist/register.js'), join(FOLDER, 'prices.mjs')];
  const env = { PORT: port, MUSTER_URL: server.url, MUSTER_SERVICE: 'prices', MUSTER_NODE_ID: `prices-${port}` };
  const process = Service.start('prices', args, env);
  started.push(process);
  await server.answers(`/cluster/members/prices-${port}`, '"status":"HEALTHY"');
  return { port, process };
}

const answers = (): string[] => python.output.split('\n').slice(0, -1);
const listFailures = (from: number): string[] =>
  answers()
    .slice(from)
    .filter((answer) => !/^\d+$/.test(answer));
const untilAnswers = (port: string, from: number) =>
  until(`${port} answers`, () => answers().includes(port, from), WAIT_MS);

async function letPass(count: number): Promise<void> {
  const wanted = answers().length + count;
  await until(`${count} calls`, () => answers().length >= wanted, WAIT_MS);
}

beforeAll(async () => {
  server = await TestServer.plan();
  const [routesFile, venv] = [join(server.home, 'routes.yaml'), join(server.home, 'venv')];
  writeFileSync(routesFile, 'routes:\n  - { prefix: /shop.Prices, service: prices, grpc: true, allow: anyone }\n');
  await server.startOpen({ MUSTER_GATEWAY_ROUTES_FILE: routesFile });
  await output('python3', ['-m', 'venv', venv]);
  await output(join(venv, 'bin/pip'), ['install', '--quiet', 'grpcio==1.86.1']);
  instances = await Promise.all([startInstance(), startInstance()]);
  python = Service.run('python', join(venv, 'bin/python'), [join(FOLDER, 'caller.py'), `127.0.0.1:${server.port}`], {});
  started.push(python);
  for (const { port } of instances) await untilAnswers(port, 0);
}, 4 * WAIT_MS);

afterAll(async () => {
  await Promise.all(started.map((process) => process.stop()));
  await server.close();
}, WAIT_MS);

test('grpcurl makes a call and a stream, and sees who has answered', async () => {
  const grpcurl = (...args: string[]): Promise<string> =>
    output('grpcurl', [
      '-plaintext',
      '-import-path',
      FOLDER,
      '-proto',
      'prices.proto',
      ...args.slice(1),
      `127.0.0.1:${server.port}`,
      `shop.Prices/${args[0]}`,
    ]);
  expect(await grpcurl('Get', '-v')).toMatch(/x-muster-node: prices-(\d+)[^]*"text": "\1"/);
  expect(await grpcurl('Talk', '-d', '{"text":"one"} {"text":"two"}')).toMatch(/ONE[^]*TWO/);
});

test("curl reads the gateway's own paths by HTTP/2", async () => {
  const args = ['--silent', '--noproxy', '*', '--http2-prior-knowledge', '--write-out', ' by %{http_version}'];
  expect(await output('curl', [...args, `${server.url}/cluster/routes`])).toMatch(/"prefix":"\/shop.Prices".* by 2$/s);
});

test(
  'a deploy costs no call',
  async () => {
    const from = answers().length;
    for (const [at, { process }] of instances.entries()) {
      instances[at] = await startInstance();
      await process.stop('SIGTERM');
      await untilAnswers(instances[at].port, from);
    }
    await letPass(50);
    expect(listFailures(from)).toEqual([]);
  },
  4 * WAIT_MS,
);

test(
  'an instance whose handler throws loses its calls, and the command line says why',
  async () => {
    const [from, [victim]] = [answers().length, instances];
    victim?.process.child.kill('SIGUSR2');
    await until('a call fails', () => listFailures(from).length > 0, WAIT_MS);
    await letPass(500);
    expect(listFailures(from).length).toBeLessThan(30);
    const routes = server.muster(['routes']);
    await routes.succeeds(WAIT_MS);
    expect(routes.output).toMatch(new RegExp(`prices-${victim?.port}.*(?:fail|error|500)`));
  },
  2 * WAIT_MS,
);
