/** `examples/shop`. One request in ten is a mistake of the customer, and one purchase in fifty meets a bug. */
import { type Application, inTurn, type Request } from '../deploy/application.js';

export const SERVICES = ['catalog', 'orders', 'mailer', 'web'];

export const SHOP_OF_ONE: Application = {
  name: 'shop-1',
  source: 'examples/shop',
  programs: SERVICES.map((name) => ({ name, args: [`dist/${name}.js`] })),
  instances: 1,
  setup: ['dist/setup.js'],
  database: 'postgres',
  table: { name: 'shop.orders', column: 'cents', reader: 'orders' },
  broker: 'kafka',
  web: 'web',
  backend: 'orders',
  worker: 'mailer',
  bugs: {
    'crash-at-start': 'orders',
    'route-fails': 'orders',
    'route-fails-after-gap': 'orders',
    'heap-leak': 'catalog',
    'poison-record': 'mailer',
    'way-slow': 'orders',
    'host-starved': 'web',
  },
  hasMetrics: true,
  jobsDone: 'SELECT DISTINCT id FROM shop.mails',
  requestsPerSecond: 8,
  request(at) {
    const [isMistake, meetsBug] = [at % 10 === 1, at % 150 === 0];
    const id = isMistake ? 999_999 : 1;
    const request = inTurn<Request>(at, [
      { path: '/orders', body: { productId: id, email: 'a@example.com', country: meetsBug ? 'xx' : 'de' } },
      { path: `/products/${id}` },
      { path: `/orders/${id}` },
    ]);
    return { ...request, mayFail: isMistake || meetsBug, timeoutMs: 20_000 };
  },
  badRequests: [{ path: '/products/lamp' }, { path: '/orders/999999' }, { path: '/orders', body: '{' }],
};

export const SHOP: Application = {
  ...SHOP_OF_ONE,
  name: 'shop-2',
  instances: 2,
  only: [
    'database-stopped',
    'database-frozen',
    'table-locked',
    'broker-stopped',
    'service-killed',
    'crash-at-start',
    'route-fails',
    'heap-leak',
    'poison-record',
  ],
};
