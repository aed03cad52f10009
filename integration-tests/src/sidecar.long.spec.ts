/** The table of docs/operating/service-mesh.md: what a proxy in front of a member's ports does to the verdict on its crash. */
import { once } from 'node:events';
import { createServer as createHttpServer } from 'node:http';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { whySchema } from '@muster/contracts';
import { Service, TestCluster } from '@muster/test-cluster';
import { freePort } from '@muster/testing';

const LIMIT_MS = 120_000;
/** Others reach the member at `OUTSIDE`. A port behind a proxy is at `INSIDE`. */
const [OUTSIDE, INSIDE] = ['127.0.0.1', '127.0.0.2'];
const PROGRAM = `
  const [options, port, host] = JSON.parse(process.argv[1]);
  require('node:http').createServer((_, response) => response.end()).listen(port, host);
  import('@muster/agent').then(({ Agent }) => new Agent(options).start());`;

let cluster: TestCluster;
let member: Service | undefined;
const proxies: Server[] = [];

beforeAll(async () => {
  cluster = await TestCluster.start({ isApart: false, env: { MUSTER_STABILISATION_PERIOD_MS: '0' } });
  for (const nodeId of ['witness-1', 'witness-2']) await cluster.join({ nodeId, intervalMs: 1000, linkSlot: null });
}, LIMIT_MS);
afterEach(() => member?.kill());
afterAll(() => {
  for (const proxy of proxies) proxy.close();
  return cluster.stop();
}, LIMIT_MS);

function forward(near: Socket, port: number): void {
  const far = connect(port, INSIDE).on('error', () => near.destroy());
  near.on('close', () => far.destroy());
  near.pipe(far).pipe(near);
}

const PROBE_PROXIES = {
  direct: null,
  forwarding: forward,
  waiting: (near: Socket, port: number) => near.once('readable', () => forward(near, port)),
};

async function listen(proxy: Server, port: number): Promise<void> {
  proxies.push(proxy);
  await once(proxy.listen(port, OUTSIDE), 'listening');
}

async function start(nodeId: string, probeWay: keyof typeof PROBE_PROXIES, hasHttpProxy: boolean): Promise<Service> {
  const [httpPort, probePort, onProbe] = [await freePort(), await freePort(), PROBE_PROXIES[probeWay]];
  if (hasHttpProxy) {
    const statusInside = () =>
      fetch(`http://${INSIDE}:${httpPort}`).then(
        ({ status }) => status,
        () => 503,
      );
    const proxy = createHttpServer((_, answer) => void statusInside().then((status) => answer.writeHead(status).end()));
    await listen(proxy, httpPort);
  }
  if (onProbe !== null) {
    const proxy = createServer((near) => void onProbe(near, probePort));
    await listen(
      proxy.on('connection', (near) => near.on('error', () => undefined)),
      probePort,
    );
  }
  const options = {
    service: nodeId,
    nodeId,
    coordinators: [cluster.coordinatorUrl],
    httpUrl: `http://${OUTSIDE}:${httpPort}`,
    probe: { host: onProbe === null ? OUTSIDE : INSIDE, advertiseHost: OUTSIDE, port: probePort },
  };
  return Service.start(
    nodeId,
    ['-e', PROGRAM, JSON.stringify([options, httpPort, hasHttpProxy ? INSIDE : OUTSIDE])],
    {},
  );
}

test.each([
  ['direct', 'direct', 'crashed'],
  ['direct', 'proxied', 'unreachable'],
  ['forwarding', 'proxied', 'unreachable'],
  ['waiting', 'proxied', 'hung'],
] as const)(
  'with a %s probe port and a %s HTTP port, a killed member is DOWN as %s',
  async (probeWay, httpWay, evidence) => {
    const nodeId = `${probeWay}-${httpWay}`;
    member = await start(nodeId, probeWay, httpWay === 'proxied');
    await cluster.verdicts.untilHealthy([nodeId], LIMIT_MS);
    const sinceMs = performance.now();
    await member.kill();
    await cluster.verdicts.down(nodeId, sinceMs, LIMIT_MS);
    const turns = cluster.verdicts.turnsOf(nodeId, sinceMs);
    console.log(nodeId, turns.map(({ status, atMs }) => `${status} after ${Math.round(atMs - sinceMs)} ms`).join(', '));
    const why = await (await fetch(`${cluster.coordinatorUrl}/cluster/members/${nodeId}/why`)).json();
    expect(whySchema.parse(why).lastVerdict).toMatchObject({ evidence: { class: evidence } });
  },
  2 * LIMIT_MS,
);
