/** Three pages and a route handler in a production build of Next.js, with `pg`. */
import { type Application, inTurn, type Request } from '../deploy/application.js';

const BUGS = ['pool-leak', 'wrong-setting', 'api-slow', 'more-queries', 'pool-held', 'timer-added', 'version-slow'];

export const NEXT: Application = {
  name: 'next',
  source: 'benchmarks/applications/next',
  programs: [{ name: 'storefront', args: ['node_modules/next/dist/bin/next', 'start', '--hostname', '127.0.0.1'] }],
  instances: 1,
  env: { NODE_ENV: 'production', NEXT_TELEMETRY_DISABLED: '1' },
  setup: ['setup.js'],
  database: 'postgres',
  table: { name: 'products', column: 'title', reader: 'storefront' },
  streamedTable: 'reviews',
  hasFewQueries: true,
  provider: 'api',
  web: 'storefront',
  bugs: Object.fromEntries(BUGS.map((name) => [name, 'storefront'])),
  requestsPerSecond: 4,
  request: (at) =>
    inTurn<Request>(at, [
      { path: `/products/${1 + (at % 19)}` },
      { path: '/reviews', answer: '5 stars' },
      { path: '/rates' },
      { path: '/api/cart', body: { product: 1 } },
    ]),
  badRequests: [{ path: '/products/999' }, { path: '/api/cart' }, { path: '/api/cart', body: '{' }],
};
