/** Prometheus metrics of gossip. */
import { Counter, Gauge, Histogram, type Registry } from 'prom-client';
import type { GossipNode } from '../gossip-node.js';

const CONDITIONS = ['alive', 'suspect', 'dead', 'leaving', 'left'] as const;
/** Limit on the series of round-trip times. */
const ZONES_MAX = 32;

/** `node` is null until the port is open. Returns a function that records a propagation time in milliseconds. */
export function gossipMetrics(registry: Registry, node: () => GossipNode | null): (ms: number) => void {
  const registers = [registry];
  const count = (name: string, help: string, label: string, read: (of: GossipNode) => Record<string, number>) =>
    new Counter({
      name,
      help,
      labelNames: [label],
      registers,
      collect() {
        const open = node();
        this.reset();
        for (const [kind, total] of Object.entries(open === null ? {} : read(open))) this.inc({ [label]: kind }, total);
      },
    });
  count('cluster_gossip_bytes_total', 'UDP payload of gossip', 'direction', ({ traffic }) => ({
    in: traffic.bytesIn,
    out: traffic.bytesOut,
  }));
  count('cluster_gossip_errors_total', 'Refused packets and other errors', 'kind', (open) => open.errorCounts);
  new Gauge({
    name: 'cluster_gossip_members',
    help: 'Members that this one knows by gossip, itself included',
    labelNames: ['condition'],
    registers,
    collect() {
      for (const condition of CONDITIONS) this.set({ condition }, 0);
      for (const { condition } of node()?.members() ?? []) this.inc({ condition });
    },
  });
  topologyMetrics(registry, node);
  const propagation = new Histogram({
    name: 'cluster_gossip_propagation_seconds',
    help: 'From a change at another member until gossip brought it here; includes the difference of the two clocks',
    buckets: [0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 1.5, 3, 10],
    registers,
  });
  return (ms) => propagation.observe(ms / 1000);
}

function topologyMetrics(registry: Registry, node: () => GossipNode | null): void {
  new Gauge({
    name: 'cluster_gossip_role',
    help: '1 for the role of this member: flat (gossips with all), zoned (within its zone) or relay (between zones)',
    labelNames: ['role'],
    registers: [registry],
    collect() {
      for (const role of ['flat', 'zoned', 'relay']) this.set({ role }, Number(node()?.role === role));
    },
  });
  new Gauge({
    name: 'cluster_gossip_rtt_seconds',
    help: 'Median round-trip time to the members of a zone, estimated by network coordinates',
    labelNames: ['to_zone'],
    registers: [registry],
    collect() {
      this.reset();
      const others = (node()?.members() ?? []).slice(1).filter(({ condition }) => condition === 'alive');
      for (const [zone, all] of [...Map.groupBy(others, ({ tags }) => tags['zone'] ?? 'default')].slice(0, ZONES_MAX)) {
        const timesMs = all.flatMap(({ rttMs }) => rttMs ?? []).toSorted((a, b) => a - b);
        const medianMs = timesMs[timesMs.length >> 1];
        if (medianMs !== undefined) this.set({ to_zone: zone }, medianMs / 1000);
      }
    },
  });
}
