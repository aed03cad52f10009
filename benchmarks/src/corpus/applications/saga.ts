/** NestJS services that pass an order along three Kafka topics, and catch their own errors. */
import { type Application, inTurn, type Program, type Request } from '../deploy/application.js';

export const CUSTOMER = { email: 'customer@example.com', password: 'right-password' };
const LOGIN: Request = { path: '/login', body: CUSTOMER };

export const STOREFRONT: Program = { name: 'storefront', args: ['dist/storefront.js'] };
export const consumerNamed = (name: string): Program => ({ name, args: [`dist/${name}.js`], ready: 'is ready\n' });

function createAttachment(): FormData {
  const form = new FormData();
  form.set('file', new Blob([Buffer.alloc(8000)]), 'receipt.pdf');
  return form;
}

export const SAGA: Application = {
  name: 'saga',
  source: 'benchmarks/applications/saga',
  programs: [...['fraud', 'shipping', 'payments'].map(consumerNamed), STOREFRONT],
  instances: 1,
  env: { NODE_ENV: 'production' },
  setup: ['dist/setup.js'],
  database: 'postgres',
  broker: 'kafka',
  web: 'storefront',
  only: [],
  jobsDone: "SELECT 1 FROM orders WHERE status = 'shipped'",
  jobsOverdue: "SELECT 1 FROM orders WHERE status = 'placed' AND placed_at < now() - interval '1 minute'",
  seed: async (send) => ({ authorization: `Bearer ${(await send(LOGIN)).headers.get('x-access-token')}` }),
  requestsPerSecond: 6,
  request: (at) =>
    at % 2 === 0
      ? { path: '/orders', body: { total: 100 + (at % 900) } }
      : inTurn<Request>(at, [
          LOGIN,
          { path: '/tracking/1', answer: 'Your order is' },
          { path: '/attachments', body: createAttachment() },
        ]),
  badRequests: [{ path: '/orders', body: { total: 'much' } }],
};
