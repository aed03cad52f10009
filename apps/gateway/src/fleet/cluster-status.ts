/** The fleet status for existing clients. Keys, values and formats are a contract. Times are UTC. Pure. */
import type { Fleet, FleetNode } from '../view/fleet.js';

export interface NodeEntry {
  readonly node_id: string;
  readonly hostname: string;
  readonly port: number;
  readonly status: 'active' | 'inactive';
  readonly last_heartbeat: string;
  readonly url: string;
}

export interface ClusterStatusAnswer {
  readonly enabled: boolean;
  readonly node_id: string;
  readonly backend: string;
  readonly total_nodes: number;
  readonly active_nodes: number;
  readonly inactive_nodes: number;
  readonly nodes: readonly NodeEntry[];
}

const HTTP_PORTS: Readonly<Record<string, number>> = { 'http:': 80, 'https:': 443 };

export function clusterStatus(
  fleet: Pick<Fleet, 'isEnabled' | 'type' | 'nodes'>,
  nodeId: string,
  nowUnixMs: number,
): ClusterStatusAnswer {
  const nodes = fleet.nodes().map((node) => nodeEntry(node, nowUnixMs));
  const activeCount = nodes.filter(({ status }) => status === 'active').length;
  return {
    enabled: fleet.isEnabled,
    node_id: nodeId,
    backend: fleet.type,
    total_nodes: nodes.length,
    active_nodes: activeCount,
    inactive_nodes: nodes.length - activeCount,
    nodes,
  };
}

export function nodeEntry({ nodeId, url, isActive, silentMs, staleMs }: FleetNode, nowUnixMs: number): NodeEntry {
  const { protocol, port } = new URL(url);
  return {
    node_id: nodeId,
    hostname: hostOf(url),
    port: port === '' ? (HTTP_PORTS[protocol] ?? 0) : Number(port),
    status: isActive ? 'active' : 'inactive',
    last_heartbeat: secondsOf(nowUnixMs - silentMs - staleMs),
    url: url.replace(/\/$/, ''),
  };
}

/** Name or address, without the brackets of IPv6. */
export const hostOf = (url: string): string => new URL(url).hostname.replaceAll(/^\[|\]$/g, '');

/** `2026-11-26T10:30:00` */
export const secondsOf = (unixMs: number): string => new Date(unixMs).toISOString().slice(0, 19);
