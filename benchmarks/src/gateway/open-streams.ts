/** What open event streams to one instance cost a gateway, and whether they delay other requests to that instance. */
import { once } from 'node:events';
import { createServer, get, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Agent } from '@muster/agent';
import { until } from '@muster/test-cluster';
import { machineConditions } from '../conditions.js';
import { LocalCluster } from '../local-cluster.js';
import { memoryOf } from '../processes.js';
import { type BenchReport, type BenchResult, spread } from '../report.js';
import { load } from './load.js';

const PORT_OFFSET = 7000;
const COORDINATORS = [8081, 8181, 8281].map((port) => `http://127.0.0.1:${port + PORT_OFFSET}`);
const OPENED_AT_ONCE = 100;
const EVENT_EVERY_MS = 10_000;

export async function openStreams(streamCount: number): Promise<BenchReport> {
  const conditions = machineConditions();
  const env = { MUSTER_GATEWAY_STREAMS_MAX: String(2 * streamCount) };
  const cluster = LocalCluster.start({ portOffset: PORT_OFFSET, env });
  const open = new Set<ServerResponse>();
  const server = createServer(({ url }, response) => {
    if (url !== '/events') return void response.end('ok');
    response.writeHead(200, { 'Content-Type': 'text/event-stream' }).write('data: hello\n\n');
    open.add(response.on('close', () => open.delete(response)));
    // Spreads the events over time.
    const timer = setInterval(() => response.write('data: news\n\n'), EVENT_EVERY_MS * (0.5 + Math.random()));
    response.on('close', () => clearInterval(timer));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const httpUrl = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const agent = new Agent({
    service: 'tabs',
    nodeId: 'tabs-1',
    httpUrl,
    coordinators: COORDINATORS,
    tags: { expose: 'true' },
  });
  const url = `${cluster.gatewayUrl}/svc/tabs`;
  const results: BenchResult[] = [];
  try {
    await cluster.allHealthy(4);
    await agent.start();
    await until('the service is open', 30_000, async () => ((await fetch(url)).ok ? true : undefined));
    const gateway = (await cluster.processes()).find(({ httpUrl: at }) => at === cluster.gatewayUrl);
    if (gateway === undefined) throw new Error('the process of the gateway was not found');
    for (const count of new Set([0, Math.min(1000, streamCount), streamCount])) {
      while (open.size < count)
        await Promise.all(Array.from({ length: Math.min(OPENED_AT_ONCE, count - open.size) }, () => stream(url)));
      const answers = await load(url, 100, 10);
      const of = { case: `${open.size} streams`, n: answers.length };
      results.push(
        { ...of, metric: 'wait of other requests', unit: 'ms', ...spread(answers.map(({ waitedMs }) => waitedMs)) },
        { ...of, metric: 'failed', unit: 'count', value: answers.filter(({ fault }) => fault !== '').length },
        { ...of, n: 1, metric: 'memory of the gateway', unit: 'MiB', value: memoryOf(gateway.pid).rssBytes / 2 ** 20 },
      );
    }
  } finally {
    server.close().closeAllConnections();
    await agent.leave();
    await cluster.stop();
  }
  const traffic = `each stream gets an event about every ${EVENT_EVERY_MS / 1000} s; 100 other GETs a second for 10 s`;
  return { bench: 'streams', conditions: { ...conditions, load: traffic }, results };
}

async function stream(url: string): Promise<void> {
  const [answer] = (await once(get(`${url}/events`, { agent: false }), 'response')) as [IncomingMessage];
  if (answer.statusCode !== 200) throw new Error(`a stream got ${answer.statusCode}: is ulimit -n high enough?`);
  answer.on('error', () => {}).resume();
}
