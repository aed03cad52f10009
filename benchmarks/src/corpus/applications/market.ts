/** A front and three services on Express, for faults that test what follows the first message, and its severity. */
import { type Application, inTurn, type Program, type Request } from '../deploy/application.js';

const BUGS = {
  'checkouts-fail': 'checkout',
  'bug-beside-old-bug': 'web',
  'pinned-member-fails': 'web',
  'cpu-overload': 'catalog',
  'shutdown-hangs': 'web',
  'worker-never-starts': 'exporter',
  'worker-out-of-heap': 'exporter',
};
const ON_BOTH = ['analytics-stopped', 'all-requests-fail', 'database-slow', 'broker-stopped'];

export const checkout = (hasVoucher: boolean): Request => ({
  path: '/checkout',
  body: { cents: 900, ...(hasVoucher && { voucher: 'spring' }) },
});

export const MARKET: Application = {
  name: 'market',
  source: 'benchmarks/applications/market',
  programs: [
    ...['catalog', 'reviews', 'checkout'].map((name) => ({ name, args: ['service.cjs', name] })),
    { name: 'web', args: ['web.cjs'] },
  ],
  instances: 1,
  env: { NODE_ENV: 'production' },
  database: 'postgres',
  broker: 'redis',
  // Analytics, for which nobody waits.
  provider: 'api',
  web: 'web',
  backend: 'catalog',
  bugs: BUGS,
  hasNoJobs: true,
  only: [...ON_BOTH, ...Object.keys(BUGS), 'analytics-uncalled', 'batch-fills-pooler'],
  requestsPerSecond: 9,
  request: (at) => inTurn(at, [{ path: `/products/${at % 20}` }, { path: `/reviews/${at % 20}` }, checkout(false)]),
  badRequests: [],
};

export const withExporter = (more: Partial<Program>): Program[] => [
  ...MARKET.programs,
  { name: 'exporter', args: ['--max-old-space-size=80', 'worker.cjs'], ready: 'is ready\n', ...more },
];

/** There the agent cannot tell which request makes a call. */
export const MARKET_ON_NODE_22: Application = {
  ...MARKET,
  name: 'market-node-22',
  node: `node_modules/node-linux-${process.arch}/bin/node`,
  only: [...ON_BOTH, 'checkouts-fail', 'database-frozen', 'service-killed', 'rolling-restart'],
};
