import type { Readiness } from '@muster/telemetry';
import { balancerHealth } from './balancer-health.js';

const view = { name: 'view', ok: true };
const away = { type: 'redis', error: 'connect ECONNREFUSED' };

test.each<[name: string, readiness: Readiness, fault: typeof away | null, statusCode: number, body: object]>([
  ['that routes is healthy', { ready: true, status: 'ready', checks: [view] }, null, 200, { status: 'healthy' }],
  [
    'without its backend stays in the balancer, and says so',
    { ready: true, status: 'ready', checks: [view] },
    away,
    200,
    { status: 'healthy', backend: away },
  ],
  [
    'that drains gets no more requests',
    { ready: false, status: 'draining', checks: [view] },
    null,
    503,
    { status: 'unhealthy', reason: 'draining: this gateway takes no new requests' },
  ],
  [
    'without a view cannot route',
    { ready: false, status: 'not-ready', checks: [{ name: 'view', ok: false, detail: 'no view of the cluster yet' }] },
    null,
    503,
    { status: 'unhealthy', reason: 'cannot route: no view of the cluster yet' },
  ],
])('B5: a gateway %s', (_, readiness, fault, statusCode, body) => {
  expect(balancerHealth('gateway-1', readiness, fault)).toEqual({
    statusCode,
    body: { node_id: 'gateway-1', ...body },
  });
});
