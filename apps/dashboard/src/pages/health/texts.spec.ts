import type { FleetHealth } from '@muster/contracts';
import { answerOf, findingsOf, formatUptime, unixMsOf } from './texts.js';

const node = (name: string, status: 'healthy' | 'offline' = 'healthy'): FleetHealth['nodes'][number] => ({
  node_id: name,
  status,
  last_heartbeat: '2026-11-26 10:20:35',
  host: '10.0.1.100',
  uptime: '2d',
  is_current: false,
});
const found = (more: Partial<FleetHealth>): FleetHealth => ({
  overall: 'healthy',
  checked_at: '2026-11-26T10:20:35.000Z',
  took_ms: 5,
  backend: { connected: true, type: 'redis', latency_ms: 5, host: '10.0.0.9:6379', error: null },
  nodes: [node('a'), node('b'), node('c')],
  sync: {
    synced: true,
    session_count: 15,
    last_sync: '2026-11-26 10:20:35',
    details: 'All nodes share data',
    error: null,
  },
  failover: { ready: true, healthy_nodes: 3, details: '' },
  ...more,
});
const failover = (healthy_nodes: number): FleetHealth['failover'] => ({
  ready: healthy_nodes > 1,
  healthy_nodes,
  details: '',
});
const lost: FleetHealth['backend'] = {
  connected: false,
  type: 'redis',
  latency_ms: null,
  host: 'r:6379',
  error: 'refused',
};

test.each<[Partial<FleetHealth>, string]>([
  [{}, 'healthy: The cluster can lose 2 of 3 gateways.'],
  [{ overall: 'degraded', failover: failover(1) }, 'degraded: Only one gateway is healthy, so there is no failover.'],
  [
    { overall: 'degraded', nodes: [node('a')], failover: failover(1) },
    'healthy: It is the only one, so there is no failover.',
  ],
  [
    {
      overall: 'degraded',
      backend: { ...lost, connected: true, type: 'coordinators', error: 'no majority of the coordinators is heard' },
    },
    'degraded: No majority of the coordinators is heard.',
  ],
  [{ overall: 'critical', failover: failover(0) }, 'critical: No gateway is healthy.'],
  [{ overall: 'critical', backend: lost }, 'critical: The Redis server is not responding.'],
  [
    { overall: 'critical', backend: { ...lost, type: 'coordinators' } },
    'critical: The coordinators are not responding.',
  ],
])('%j is answered with: %s', (more, text) => {
  const { status, rest } = answerOf(found(more));
  expect(`${status[1]}: ${rest}`).toBe(text);
});

test('each part of the check has its finding, with the cause where it is bad', () => {
  expect(findingsOf(found({})).map(({ state, text, more }) => `${state}: ${text} ${more}`.trim())).toEqual([
    'healthy: The Redis server at 10.0.0.9:6379 responds in 5 ms.',
    'healthy: What this gateway writes, the others read. All nodes share data. 15 people are signed in.',
    'healthy: Ready: requests are still served after the loss of 2 gateways.',
  ]);
  expect(
    findingsOf(found({ backend: lost, failover: failover(1) })).map(({ state, text, more }) =>
      `${state}: ${text} ${more}`.trim(),
    ),
  ).toEqual([
    'down: The Redis server at r:6379 is not responding. Refused.',
    expect.anything(),
    'degraded: Not ready: start a second gateway.',
  ]);
});

test('times without a zone are UTC, and an age is told in words', () => {
  expect(unixMsOf('2026-11-26 10:20:35')).toBe(Date.UTC(2026, 10, 26, 10, 20, 35));
  expect(unixMsOf('2026-11-26T10:20:35.123Z')).toBe(Date.UTC(2026, 10, 26, 10, 20, 35, 123));
  expect([formatUptime('1h'), formatUptime('4d'), formatUptime('soon')]).toEqual(['1 hour', '4 days', 'soon']);
});
