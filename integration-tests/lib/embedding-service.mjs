/**
 * A service that embeds the agent as its README shows, taken from the build that it is told. It serves nothing but
 * itself, and leaves the cluster when it is stopped.
 *
 *   embedding-service.mjs BUILD NODE_ID PORT COORDINATOR…
 *
 * SERVICE and ZONE in its environment name what it is, and where.
 */
import { createServer } from 'node:http';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

const [build, nodeId, port, ...coordinators] = process.argv.slice(2);
const { SERVICE: service = 'embedding', ZONE: zone } = process.env;
const { Agent } = await import(pathToFileURL(join(build, 'node_modules', '@muster', 'agent', 'dist', 'index.js')));
const httpUrl = `http://127.0.0.1:${port}`;
const logger = {
  debug: () => {},
  info: () => {},
  warn: (facts, message) => console.log(message, facts),
  error: (facts, message) => console.log(message, facts),
};
let incarnation = null;
const server = createServer((_, response) =>
  response
    .setHeader('content-type', 'application/json')
    .end(JSON.stringify({ status: 'ok', service, nodeId, incarnation })),
);
await new Promise((resolve) => server.listen(Number(port), '127.0.0.1', resolve));
const agent = new Agent({
  service,
  nodeId,
  zone,
  httpUrl,
  coordinators,
  logger,
  onIncarnation: (one) => (incarnation = one),
});
await agent.start();
process.once('SIGTERM', () => void agent.leave().then(() => process.exit(0)));
