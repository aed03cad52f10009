/** Answers `GET /invoices/ID`. `POST /toggle` makes it answer 500, as if it had lost its database, or ends that. */
import { createServer } from 'node:http';
import { Agent } from 'muster-agent';
import { coordinators } from './coordinators.mjs';

const port = Number(process.env.PORT ?? 9001);
const nodeId = `billing-${port}`;
let isBroken = false;

const server = createServer((request, response) => {
  if (request.method === 'POST' && request.url === '/toggle') {
    isBroken = !isBroken;
    response.end(`${nodeId} is ${isBroken ? 'broken' : 'well'}\n`);
  } else if (isBroken) response.writeHead(500).end('the database refuses my password\n');
  else response.end(JSON.stringify({ id: request.url.split('/')[2], from: nodeId }));
});

const agent = new Agent({ service: 'billing', nodeId, httpUrl: `http://127.0.0.1:${port}`, coordinators });
server.listen(port, '127.0.0.1', () => void agent.start());
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => void agent.leave().then(() => server.close()));
