/**
 * B8: gateways behind the real HAProxy and nginx, with the files of `docker/`. One gateway is killed and comes back
 * under requests; both balancers go through it at the same time.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { Agent, request } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import { Service } from '@muster/test-cluster';
import { freePort, until } from '@muster/testing';
import { type Balancer, haproxy, nginx, start } from '../testing/balancers.js';
import { repositoryFile } from './repository.js';

const OUT_MS_MAX = 5_000;
const BACK_MS_MAX = 15_000;
const CLIENTS = 4;
const PROGRAM = repositoryFile('integration-tests/testing/small-gateway.mjs');

interface Answer {
  readonly status: number;
  readonly text: string;
}
interface Echo {
  readonly name: string;
  readonly headers: Readonly<Record<string, string>>;
}
interface Side {
  readonly balancer: Balancer;
  readonly port: number;
  readonly service: Service;
}

const agent = new Agent({ keepAlive: true });
let gatewayPorts: readonly number[] = [];
let gateways: Service[] = [];
const sides = new Map<string, Side>();

const startGateway = (name: string, port: number | undefined) => Service.start(name, [PROGRAM, name, String(port)], {});

function ask(port: number | undefined, path: string, method = 'GET', headers = {}): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const call = request({ host: '127.0.0.1', port, path, method, headers, agent }, (response) => {
      let text = '';
      response.setEncoding('utf8').on('data', (chunk: string) => (text += chunk));
      response.on('end', () => resolve({ status: response.statusCode ?? 0, text }));
      response.on('error', reject);
    });
    call.on('error', reject).end();
  });
}
/** Whether it was told to the client that the gateway of that name broke off. */
const breakAt = async (name: string, method: string, port: number): Promise<boolean> =>
  (await ask(port, `/broken-at/${name}/through/${port}`, method).catch(() => null))?.status !== 200;
const seenAt = async (port: number | undefined): Promise<Readonly<Record<string, number>>> =>
  JSON.parse((await ask(port, '/seen')).text) as Record<string, number>;
const echo = async (port: number, headers = {}): Promise<Echo> =>
  JSON.parse((await ask(port, '/', 'GET', headers)).text) as Echo;
const sideOf = (name: string): Side => {
  const side = sides.get(name);
  if (side === undefined) throw new Error(`${name} was not started`);
  return side;
};

beforeAll(async () => {
  gatewayPorts = [await freePort(), await freePort()];
  gateways = ['a', 'b'].map((name, index) => startGateway(name, gatewayPorts[index]));
  for (const make of [haproxy, nginx]) {
    const port = await freePort();
    const balancer = make(port, gatewayPorts);
    const service = start(balancer);
    sides.set(balancer.program, { balancer, port, service });
    const names = new Set<string>();
    await until(`${balancer.program} to reach both gateways`, async () => {
      if (!service.isRunning) throw new Error(`${balancer.program} ended:\n${service.output}`);
      const answer = await ask(port, '/').catch(() => null);
      if (answer?.status === 200) names.add((JSON.parse(answer.text) as Echo).name);
      return names.size === 2;
    });
  }
}, 60_000);

afterAll(async () => {
  agent.destroy();
  await Promise.all([...[...sides.values()].map(({ service }) => service), ...gateways].map((one) => one.stop()));
});

describe.each(['haproxy', 'nginx'])('%s', (name) => {
  test('says that the files are right', () => {
    const { program, checkArgs, env } = sideOf(name).balancer;
    const { status, stderr } = spawnSync(program, checkArgs, { env, encoding: 'utf8' });
    // That no name server can be reached is true of some machines, and no matter where addresses are given.
    const warnings = stderr
      .split('\n')
      .filter((line) => /\[(warn|alert|emerg)/i.test(line) && !/nameserver/.test(line));
    expect({ status, warnings }).toEqual({ status: 0, warnings: [] });
  });

  test('names the client to gateways, whatever the client says of itself', async () => {
    const { headers } = await echo(sideOf(name).port, {
      'X-Forwarded-For': '203.0.113.9',
      'X-Forwarded-Proto': 'https',
      'X-Forwarded-Host': 'bank.example',
      Forwarded: 'for=203.0.113.9',
      Host: 'muster.example',
    });
    expect(headers).toMatchObject({ 'x-forwarded-for': '127.0.0.1', host: 'muster.example' });
    expect(headers['x-forwarded-proto'] ?? 'http').toBe('http');
    expect(Object.keys(headers).filter((key) => ['forwarded', 'x-forwarded-host'].includes(key))).toEqual([]);
  });

  test('passes server-sent events as they come', async () => {
    const first = await new Promise<string>((resolve, reject) => {
      const call = request({ host: '127.0.0.1', port: sideOf(name).port, path: '/events' }, (response) =>
        response.setEncoding('utf8').once('data', (chunk: string) => {
          resolve(chunk);
          call.destroy();
        }),
      );
      call.on('error', reject).end();
    });
    expect(first).toMatch(/^data: [ab]\n\n$/);
  });

  test.each(['websocket', 'muster-lane'])('passes connections that change to %s, both ways', async (protocol) => {
    const socket = connect(sideOf(name).port, '127.0.0.1');
    let heard = '';
    socket.setEncoding('latin1').on('data', (chunk: string) => (heard += chunk));
    socket.write(
      `GET /live HTTP/1.1\r\nHost: muster\r\nConnection: Upgrade\r\nUpgrade: ${protocol}\r\n` +
        'Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n',
    );
    await until('the other protocol', () => heard.includes('\r\n\r\n'));
    expect(heard).toMatch(/^HTTP\/1\.1 101 /);
    socket.write('ping');
    await until('the echo', () => heard.endsWith('ping'));
    socket.destroy();
  });
});

describe('a gateway that is killed under requests', () => {
  const failures = new Set<string>();
  const answered = new Map<string, { count: number; hasReachedA: boolean }>();
  const broken: boolean[] = [];
  let isOver = false;

  async function keepAsking(name: string, port: number): Promise<void> {
    const told = answered.get(name) ?? { count: 0, hasReachedA: false };
    answered.set(name, told);
    while (!isOver) {
      const answer = await ask(port, '/').catch((error: Error) => ({ status: 0, text: error.message }));
      if (answer.status !== 200) failures.add(`${name}: ${answer.status} ${answer.text}`);
      told.count += 1;
      if (answer.text.includes('"name":"a"')) told.hasReachedA = true;
      await pause(2);
    }
  }

  beforeAll(async () => {
    const clients = [...sides].flatMap(([name, { port }]) =>
      Array.from({ length: CLIENTS }, () => keepAsking(name, port)),
    );
    const doBothUseA = (): boolean => [...answered.values()].every(({ hasReachedA }) => hasReachedA);
    await until('requests to flow', doBothUseA);
    const { service } = sideOf('haproxy');
    await gateways[0]?.stop('SIGKILL');
    await until('HAProxy to take it out', () => /gateways\/gateway-1 is DOWN/.test(service.output));
    await ask(gatewayPorts[1], '/health-is/503');
    await until('HAProxy to have no gateway that is well', () => /gateways\/gateway-2 is DOWN/.test(service.output));
    // Nobody else is left, and it fails as well, once.
    broken.push(...(await Promise.all([...sides.values()].map(({ port }) => breakAt('b', 'POST', port)))));
    await ask(gatewayPorts[1], '/health-is/200');
    gateways[0] = startGateway('a', gatewayPorts[0]);
    for (const told of answered.values()) told.hasReachedA = false;
    await until('both to use it again', doBothUseA);
    await until('each has answered enough', () => [...answered.values()].every(({ count }) => count > 100));
    isOver = true;
    await Promise.all(clients);
  });

  test('costs no request that can be repeated, also when the other one fails its checks and breaks off a request', () => {
    expect([...failures]).toEqual([]);
    expect(broken).toEqual([true, true]);
  });

  // The scene above shows that both balancers act on their checks. The times follow from their settings.
  test("is out of HAProxy within 5 s, and back within 15 s of its start, by HAProxy's intervals", () => {
    const settings = readFileSync(repositoryFile('docker/haproxy/haproxy.cfg'), 'utf8');
    const checks = /default-server check inter (\d+)s fastinter (\d+)s fall (\d+) rise (\d+)$/m.exec(settings) ?? [];
    const [, inter = NaN, fastinter = NaN, fall = NaN, rise = NaN] = checks.map(Number);
    expect(1000 * (inter + (fall - 1) * fastinter)).toBeLessThan(OUT_MS_MAX);
    expect(1000 * (inter + (rise - 1) * fastinter)).toBeLessThan(BACK_MS_MAX);
  });

  test('is tried again by nginx after its default of 10 s', () => {
    expect(readFileSync(repositoryFile('docker/nginx/gateways.conf'), 'utf8')).not.toContain('fail_timeout');
  });
});

describe.each(['haproxy', 'nginx'])('%s, when a gateway breaks off a request that it has', (name) => {
  test('asks another one if the request may be repeated', async () => {
    const { port } = sideOf(name);
    await until('a request to reach the one that breaks off', async () => {
      expect(await breakAt('a', 'GET', port)).toBe(false);
      return (await seenAt(gatewayPorts[0]))[`GET /broken-at/a/through/${port}`];
    });
  });

  test('asks nobody else if that might do it twice', async () => {
    const { port } = sideOf(name);
    let asked = 0;
    await until('a request to reach the one that breaks off', () => {
      asked += 1;
      return breakAt('b', 'POST', port);
    });
    const paths = await Promise.all(gatewayPorts.map(seenAt));
    const path = `POST /broken-at/b/through/${port}`;
    // One of them was sent while the other gateway was killed.
    expect(paths.map((seen) => seen[path] ?? 0)).toEqual([asked - 1, 2]);
  });
});

test('haproxy asks another one if a gateway is only just starting', async () => {
  const { port } = sideOf('haproxy');
  await until('a request to reach the one that starts', async () => {
    expect((await ask(port, '/starting-at/a')).status).toBe(200);
    return (await seenAt(gatewayPorts[0]))['GET /starting-at/a'];
  });
});
