/** Four NestJS services on MongoDB, on each of five transports. */
import { type Application, type BrokerKind, inTurn, type Request } from '../deploy/application.js';

const HANDLERS = ['handler-throws', 'handler-hangs'];

/** A handler is known by its pattern, or by its method. */
export const RESERVE = /stock\.reserve|StockController\.reserve/;
export const LIST = /orders\.list|OrdersController\.list/;
export const CHARGE = /order\.placed|PaymentsController\.charge/;

const over = (transport: BrokerKind | 'tcp'): Application => ({
  name: `nest-${transport}`,
  source: 'benchmarks/applications/nest',
  programs: [
    ...['payments', 'stock', 'orders'].map((name) => ({
      name,
      args: ['--expose-gc', `dist/${name}.js`],
      ready: 'is ready\n',
    })),
    { name: 'api', args: ['dist/api.js'] },
  ],
  instances: 1,
  env: { NODE_ENV: 'production', TRANSPORT: transport },
  database: 'mongodb',
  ...(transport !== 'tcp' && { broker: transport }),
  provider: 'api',
  web: 'api',
  backend: 'stock',
  worker: 'payments',
  bugs: {
    'handler-throws': 'stock',
    'handler-hangs': 'stock',
    'handler-slow': 'stock',
    'worker-hangs': 'payments',
    'middleware-hangs': 'api',
    'route-hangs': 'api',
    'type-error': 'api',
    ...(transport === 'kafka' && {
      'rebalance-loop': 'payments',
      'consumer-slow': 'payments',
      'consumer-flooded': 'payments',
    }),
    ...(transport === 'tcp' && { 'cpu-bound': 'stock', 'gc-bound': 'orders' }),
  },
  requestsPerSecond: 5,
  request: (at) =>
    inTurn<Request>(at, [{ path: '/orders', body: { product: at % 7 } }, { path: '/orders' }, { path: '/terms' }]),
  badRequests: [
    { path: '/orders', body: { product: 'lamp' } },
    { path: '/orders', body: '{' },
  ],
});

export const NEST: readonly Application[] = [
  over('rabbitmq'),
  {
    ...over('kafka'),
    setup: ['dist/topics.js'],
    only: [
      ...HANDLERS,
      'database-stopped',
      'database-frozen',
      'service-killed',
      'rebalance-loop',
      'consumer-slow',
      'consumer-flooded',
    ],
  },
  { ...over('redis'), only: [...HANDLERS, 'broker-stopped'] },
  { ...over('nats'), only: [...HANDLERS, 'broker-stopped'] },
  { ...over('tcp'), only: [...HANDLERS, 'service-killed', 'cpu-bound', 'gc-bound'] },
];
