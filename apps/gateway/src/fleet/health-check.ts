/** Formats the result of a fleet health check for existing clients. Pure. */
import type { FleetHealth } from '@muster/contracts';
import type { BackendCheck, BackendType, FleetNode } from '../view/fleet.js';
import { hostOf, secondsOf } from './cluster-status.js';

/** A node whose last beat is younger is healthy. Milliseconds. */
const HEALTHY_MS = 15_000;
/** A node whose last heartbeat is older is offline. Between the two limits it is degraded. Milliseconds. */
const OFFLINE_MS = 30_000;

export interface SyncFinding {
  readonly isSynced: boolean;
  readonly details: string;
  readonly error: string | null;
}

export interface CheckedFleet {
  readonly nodeId: string;
  readonly type: BackendType;
  readonly nodes: readonly FleetNode[];
  readonly backend: BackendCheck;
  readonly sync: SyncFinding;
  readonly sessionCount: number;
  readonly nowUnixMs: number;
  /** When the check began. Milliseconds since 1970. */
  readonly checkedUnixMs: number;
  readonly tookMs: number;
}

type NodeStatus = FleetHealth['nodes'][number]['status'];

export type HealthCheckAnswer = FleetHealth;

export function healthCheck(found: CheckedFleet): HealthCheckAnswer {
  const { nodeId, nodes, backend, sync, nowUnixMs } = found;
  const spaced = (unixMs: number): string => secondsOf(unixMs).replace('T', ' ');
  const entries = nodes.map((node) => ({
    node_id: node.nodeId,
    status: statusOf(node),
    last_heartbeat: spaced(nowUnixMs - node.silentMs - node.staleMs),
    host: hostOf(node.url),
    uptime: uptimeOf(nowUnixMs - node.startedUnixMs),
    is_current: node.nodeId === nodeId,
  }));
  const healthyCount = entries.filter(({ status }) => status === 'healthy').length;
  return {
    overall: overallOf(
      entries.map(({ status }) => status),
      healthyCount,
      backend,
    ),
    backend: {
      connected: backend.isConnected,
      type: found.type,
      latency_ms: backend.latencyMs,
      host: backend.host,
      error: backend.error,
    },
    nodes: entries,
    sync: {
      synced: sync.isSynced,
      session_count: found.sessionCount,
      last_sync: spaced(nowUnixMs),
      details: sync.details,
      error: sync.error,
    },
    failover: {
      ready: healthyCount >= 2,
      healthy_nodes: healthyCount,
      details: failoverOf(healthyCount),
    },
    checked_at: new Date(found.checkedUnixMs).toISOString(),
    took_ms: Math.round(found.tookMs),
  };
}

function statusOf({ isActive, silentMs }: FleetNode): NodeStatus {
  if (!isActive || silentMs >= OFFLINE_MS) return 'offline';
  return silentMs < HEALTHY_MS ? 'healthy' : 'degraded';
}

function overallOf(
  nodes: readonly NodeStatus[],
  healthyCount: number,
  { isConnected, error }: BackendCheck,
): HealthCheckAnswer['overall'] {
  if (healthyCount === 0 || !isConnected) return 'critical';
  return healthyCount >= 2 && error === null && !nodes.includes('offline') ? 'healthy' : 'degraded';
}

function failoverOf(healthyCount: number): string {
  if (healthyCount >= 2) return `Cluster can survive ${healthyCount - 1} node failure(s)`;
  return healthyCount === 1 ? 'One healthy node: nobody takes over when it fails' : 'No healthy node';
}

const UNITS: readonly (readonly [name: string, seconds: number])[] = [
  ['d', 86_400],
  ['h', 3600],
  ['m', 60],
];

/** In the greatest unit that fits: `2d`, `5h`, `40s`. */
export function uptimeOf(ms: number): string {
  const seconds = Math.max(0, Math.floor(ms / 1000));
  const [name, size] = UNITS.find(([, unit]) => seconds >= unit) ?? ['s', 1];
  return `${Math.floor(seconds / size)}${name}`;
}
