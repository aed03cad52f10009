/** `node members-main.js NAME COUNT`: so many idle members of five services, at `MUSTER_URL`, in one process. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Agent } from '@muster/agent';

const SERVICES = 5;
const [name, count] = process.argv.slice(2);
const { MUSTER_URL: url, MUSTER_TOKEN: token } = process.env;
for (let index = 0; index < Number(count); index++) {
  const server = createServer((_, response) => response.end()).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const httpUrl = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const identity = { nodeId: `${name}-${index}`, service: `service-${index % SERVICES}` };
  await new Agent({ ...identity, httpUrl, url, token, worker: false, logger: false }).start();
}
