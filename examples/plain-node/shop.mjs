/** Answers `GET /orders/ID` with an invoice that it fetches from a healthy instance of billing. */
import { createServer } from 'node:http';
import { Agent, connect } from 'muster-agent';
import { coordinators } from './coordinators.mjs';

const port = Number(process.env.PORT ?? 9100);
const billing = connect({ url: coordinators }).service('billing');

async function answer(request, response) {
  try {
    const invoice = await billing.fetch(`/invoices/${request.url.split('/')[2]}`, { retryOn: [500] });
    response.writeHead(invoice.status).end(`${await invoice.text()}\n`);
  } catch (error) {
    response.writeHead(503).end(`${error.message}\n`);
  }
}

const server = createServer((request, response) => void answer(request, response));
const agent = new Agent({
  service: 'shop',
  nodeId: `shop-${port}`,
  httpUrl: `http://127.0.0.1:${port}`,
  coordinators,
  tags: { expose: 'true' }, // opens it at the gateway, below /svc/shop
});
server.listen(port, '127.0.0.1', () => void agent.start());
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => void agent.leave().then(() => server.close()));
