/**
 * `muster node`: a bare member that only sends heartbeats, answers health checks and leaves gracefully. It is for
 * trying out a cluster with many members.
 */
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { hostname } from 'node:os';
import { Agent } from '@muster/agent';
import { listenHost, messageOf, urlHost } from '@muster/base';
import {
  ConfigError,
  coordinatorSource,
  gossipKeys,
  httpSection,
  isGossipOn,
  loadConfig,
  sections,
  tokenSource,
} from '@muster/config';
import { gossipOf } from '@muster/gossip-node';
import { memberBus } from '@muster/messaging';
import { z } from 'zod';
import type { CliContext } from '../../context.js';
import { CliError, EXIT, type ExitCode } from '../../exit-codes.js';

const DEFAULT_PORT = 8501;
const schema = z.strictObject({
  access: sections.access,
  cluster: sections.cluster,
  node: sections.node,
  bus: sections.bus,
  kafka: sections.kafka,
  heartbeat: sections.heartbeat,
  gossip: sections.gossip,
  tls: sections.tls,
  http: httpSection(DEFAULT_PORT),
});

export async function runNode(context: CliContext): Promise<ExitCode> {
  const config = readConfig(context);
  const { stopRequested, terminal } = context;
  const say = (facts: object, message: string): void =>
    terminal.print(JSON.stringify({ time: context.nowUnixMs(), ...facts, msg: message }));
  const logger = { debug: () => {}, info: say, warn: say, error: say };
  const token = tokenSource(config.access);
  const bus = memberBus({ config, host: { nodeId: config.node.id ?? 'node', logger } }, token);
  const server = await listen(config.http.host, config.http.port, () => ({
    status: 'ok',
    service: 'node',
    nodeId: agent.nodeId,
    incarnation: agent.incarnation,
  }));
  const { port } = server.address() as AddressInfo;
  const ownHost = ['::', '0.0.0.0'].includes(config.http.host) ? hostname() : config.http.host;
  const httpUrl = `http://${urlHost(config.node.advertiseHost ?? ownHost)}:${port}`;
  const agent = new Agent({
    nodeId: config.node.id,
    service: 'node',
    zone: config.node.zone,
    tags: config.node.tags,
    httpUrl,
    probe: { port: config.node.probePort },
    bus,
    coordinators: coordinatorSource(config.cluster.coordinators),
    token,
    tls: config.tls,
    heartbeat: config.heartbeat,
    logger,
  });
  const health = {
    currentIncarnation: () => agent.incarnation,
    readiness: () => ({ status: agent.isDraining ? 'draining' : 'ready' }),
  };
  const gossip = await gossipOf(config, { service: 'node', nodeId: agent.nodeId, httpUrl, logger, health });
  await agent.start();
  gossip?.start();
  if (!stopRequested.aborted)
    await new Promise<void>((resolve) => stopRequested.addEventListener('abort', () => resolve(), { once: true }));
  await Promise.all([agent.leave(), gossip?.leave()]);
  server.closeAllConnections();
  server.close();
  await bus.close();
  return EXIT.ok;
}

function readConfig(context: CliContext): z.output<typeof schema> {
  try {
    const config = loadConfig(schema, { env: context.env });
    // A missing key is refused before a port is open.
    if (isGossipOn(config.gossip)) gossipKeys(config.gossip, () => {});
    return config;
  } catch (error) {
    if (error instanceof ConfigError) throw new CliError(EXIT.usage, error.problems.join('\n'));
    throw error;
  }
}

/** `/health/live` reports the node id and incarnation, which a coordinator's probe checks. */
async function listen(host: string, port: number, health: () => object): Promise<Server> {
  const server = createServer((request, response) => {
    const path = request.url?.split('?')[0];
    const isKnown = path === '/health/live' || path === '/health/ready';
    response.writeHead(isKnown ? 200 : 404, { 'content-type': 'application/json' });
    response.end(
      JSON.stringify(
        isKnown
          ? health()
          : {
              statusCode: 404,
              code: 'NOT_FOUND',
              message: `a bare node answers /health/live and /health/ready, not ${path}`,
            },
      ),
    );
  });
  try {
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject);
      server.listen({ port, host: listenHost(host) }, resolve);
    });
  } catch (error) {
    throw new CliError(
      EXIT.failed,
      `cannot listen on ${urlHost(host)}:${port}: ${messageOf(error)}; set MUSTER_HTTP_PORT to a free one`,
    );
  }
  return server;
}
