/** A service that gateways reach at /svc/hello: `exposed-service.mjs TOKEN COORDINATOR`. It has no bus. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { Agent } from '@muster/agent';

const [token, coordinator] = process.argv.slice(2);
const server = createServer((_, response) => response.end('hello')).listen(0, '127.0.0.1');
await once(server, 'listening');
await new Agent({
  service: 'hello',
  nodeId: 'hello-1',
  httpUrl: `http://127.0.0.1:${server.address().port}`,
  tags: { expose: 'true' },
  coordinators: [coordinator],
  token,
}).start();
