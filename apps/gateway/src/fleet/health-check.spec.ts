import type { FleetNode } from '../view/fleet.js';
import { clusterStatus } from './cluster-status.js';
import { type CheckedFleet, healthCheck, uptimeOf } from './health-check.js';

const NOW = Date.UTC(2026, 10, 26, 10, 20, 35);
const DAY_MS = 86_400_000;
const node = (nodeId: string, facts: Partial<FleetNode> = {}): FleetNode => ({
  nodeId,
  url: 'http://10.0.1.100:8080',
  isActive: true,
  silentMs: 0,
  staleMs: 0,
  startedUnixMs: NOW - 2 * DAY_MS,
  ...facts,
});
const found = (facts: Partial<CheckedFleet> = {}): CheckedFleet => ({
  nodeId: 'server-01-abc123',
  type: 'redis',
  nodes: [node('server-01-abc123'), node('server-02')],
  backend: { isConnected: true, host: '10.0.0.9:6379', latencyMs: 5, error: null },
  sync: { isSynced: true, details: 'All nodes share data through the backend', error: null },
  sessionCount: 15,
  nowUnixMs: NOW,
  checkedUnixMs: NOW - 12,
  tookMs: 11.7,
  ...facts,
});

test('C1: a health check has the keys, words and forms that its clients read', () => {
  expect(healthCheck(found({ nodes: [node('server-01-abc123'), node('server-02', { silentMs: 1000 })] }))).toEqual({
    overall: 'healthy',
    backend: { connected: true, type: 'redis', latency_ms: 5, host: '10.0.0.9:6379', error: null },
    nodes: [
      {
        node_id: 'server-01-abc123',
        status: 'healthy',
        last_heartbeat: '2026-11-26 10:20:35',
        host: '10.0.1.100',
        uptime: '2d',
        is_current: true,
      },
      {
        node_id: 'server-02',
        status: 'healthy',
        last_heartbeat: '2026-11-26 10:20:34',
        host: '10.0.1.100',
        uptime: '2d',
        is_current: false,
      },
    ],
    sync: {
      synced: true,
      session_count: 15,
      last_sync: '2026-11-26 10:20:35',
      details: 'All nodes share data through the backend',
      error: null,
    },
    failover: { ready: true, healthy_nodes: 2, details: 'Cluster can survive 1 node failure(s)' },
    checked_at: '2026-11-26T10:20:34.988Z',
    took_ms: 12,
  });
});

const connected = found().backend;
test.each<[name: string, facts: Partial<CheckedFleet>, overall: string, ready: boolean]>([
  ['one node', { nodes: [node('a')] }, 'degraded', false],
  ['a node offline', { nodes: [node('a'), node('b'), node('c', { isActive: false })] }, 'degraded', true],
  ['a node late', { nodes: [node('a'), node('b', { silentMs: 15_000 })] }, 'degraded', false],
  ['a node silent for 30 s', { nodes: [node('a'), node('b'), node('c', { silentMs: 30_000 })] }, 'degraded', true],
  ['trouble at the backend', { backend: { ...connected, error: 'no majority' } }, 'degraded', true],
  ['the backend down', { backend: { ...connected, isConnected: false, error: 'refused' } }, 'critical', true],
  ['what was known a minute ago', { nodes: [node('a', { staleMs: 60_000 }), node('b')] }, 'healthy', true],
  ['no healthy node', { nodes: [node('a', { isActive: false })] }, 'critical', false],
  ['no node', { nodes: [] }, 'critical', false],
])('C2: with %s', (_, facts, overall, ready) => {
  expect(healthCheck(found(facts))).toMatchObject({ overall, failover: { ready } });
});

test.each([
  [59_999, '59s'],
  [60_000, '1m'],
  [7_200_000, '2h'],
  [2 * DAY_MS, '2d'],
  [-5, '0s'],
])('an uptime of %d ms is %s', (ms, text) => expect(uptimeOf(ms)).toBe(text));

test('B4, C5: the status has the keys and forms that its clients read; addresses do as well as names', () => {
  const nodes = [
    node('server-01-abc123', { url: 'https://server-01.example.com:8768/' }),
    node('server-02', { url: 'http://[fd00::2]', isActive: false, silentMs: 60_000 }),
  ];
  expect(clusterStatus({ isEnabled: true, type: 'redis', nodes: () => nodes }, 'server-01-abc123', NOW)).toEqual({
    enabled: true,
    node_id: 'server-01-abc123',
    backend: 'redis',
    total_nodes: 2,
    active_nodes: 1,
    inactive_nodes: 1,
    nodes: [
      {
        node_id: 'server-01-abc123',
        hostname: 'server-01.example.com',
        port: 8768,
        status: 'active',
        last_heartbeat: '2026-11-26T10:20:35',
        url: 'https://server-01.example.com:8768',
      },
      {
        node_id: 'server-02',
        hostname: 'fd00::2',
        port: 80,
        status: 'inactive',
        last_heartbeat: '2026-11-26T10:19:35',
        url: 'http://[fd00::2]',
      },
    ],
  });
});
