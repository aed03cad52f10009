/**
 * Members as their agents see themselves: do their beats get out, do coordinators hear them directly, are they asked to
 * look at others.
 */
import { byNode, counted, half, lasting, perSecond, RED_ABOVE_ZERO, stat, third } from '../panels.mjs';

/** What a counter has grown by in the time range. It is unknown while no agent answers. */
const inRange = (metric) => `sum(increase(${metric}[$__range])) and on () count(cluster_agent_lanes_open)`;
const each = (expr) => [byNode(expr), '{{node_id}}'];
const eachBy = (label, metric) => [
  byNode(`sum by (instance, ${label}) (rate(${metric}[$__rate_interval]))`),
  `{{node_id}} {{${label}}}`,
];

export const dashboard = {
  uid: 'muster-agents',
  title: 'Agent Metrics',
  description: 'The agents in all members: heartbeats, direct lanes, probes and health.',
  tags: ['muster'],
  variables: [
    { name: 'job', label: 'Service', query: 'label_values(muster_service_info, job)' },
    { name: 'node', label: 'Node', query: 'label_values(muster_service_info{job=~"$job"}, node_id)' },
  ],
  rows: [
    {
      title: 'Now',
      panels: [
        stat('Agents', 'Members that Prometheus reaches.', {
          unit: 'short',
          targets: [{ expr: 'count(cluster_agent_lanes_open)', legend: 'agents' }],
        }),
        stat('Heartbeats sent', 'Heartbeats sent by all members.', {
          unit: 'cps',
          targets: [{ expr: 'sum(rate(cluster_heartbeats_sent_total[$__rate_interval]))', legend: 'beats' }],
        }),
        stat('Lanes missing', 'Direct lanes that should be open and are not, over all members.', {
          unit: 'short',
          thresholds: RED_ABOVE_ZERO,
          targets: [{ expr: 'sum(cluster_agent_lanes_wanted - cluster_agent_lanes_open)', legend: 'lanes' }],
        }),
        stat('Frozen', 'Members whose event loop has been blocked for 0.7 s or longer. They get no traffic.', {
          unit: 'short',
          thresholds: RED_ABOVE_ZERO,
          targets: [{ expr: 'sum(cluster_agent_main_loop_lag_seconds >= bool 0.7)', legend: 'members' }],
        }),
        stat(
          'Heartbeats lost',
          'Heartbeats skipped in this time range, because the process was paused or a newer one was ready.',
          {
            unit: 'short',
            thresholds: RED_ABOVE_ZERO,
            targets: [{ expr: inRange('cluster_heartbeats_missed_total'), legend: 'beats' }],
          },
        ),
        stat('Lowest score', 'The lowest health score of any member, 0 to 100.', {
          unit: 'short',
          targets: [{ expr: 'min(cluster_member_health_score)', legend: 'score' }],
        }),
        stat('Threads replaced', 'Restarts of the heartbeat thread in this time range.', {
          unit: 'short',
          thresholds: RED_ABOVE_ZERO,
          targets: [{ expr: inRange('cluster_agent_worker_deaths_total'), legend: 'threads' }],
        }),
      ],
    },
    {
      title: 'Heartbeats',
      panels: [
        perSecond(
          'Sent',
          'Heartbeats sent, by member and lane. On direct lanes, one goes to each coordinator.',
          eachBy('lane', 'cluster_heartbeats_sent_total'),
        ),
        perSecond(
          'Send failures',
          'Heartbeats that failed on one lane. They are sent on the other.',
          eachBy('lane', 'cluster_heartbeats_send_failures_total'),
        ),
        perSecond(
          'Never sent',
          'Heartbeats skipped because the process was paused or a newer one was ready.',
          each('rate(cluster_heartbeats_missed_total[$__rate_interval])'),
        ),
        counted('Lane in use', 'Members by the lane that carries their heartbeats now.', [
          'sum by (lane) (cluster_heartbeat_lane)',
          '{{lane}}',
        ]),
        counted(
          'Direct lanes',
          'Open and expected connections from each member to the coordinators.',
          each('cluster_agent_lanes_open{job=~"$job"}'),
          ['max(cluster_agent_lanes_wanted)', 'wanted'],
        ),
        perSecond(
          'Lanes opened',
          'New connections to coordinators. If this stays above zero, a proxy or firewall may be closing them.',
          each('rate(cluster_agent_lane_opens_total[$__rate_interval])'),
        ),
      ],
    },
    {
      title: 'Probes',
      panels: [
        perSecond(
          'Probes made',
          'Probes of other members that a coordinator requested.',
          each('rate(cluster_agent_probes_made_total[$__rate_interval])'),
        ),
        perSecond(
          'Probes served',
          'Probes answered at the probe port.',
          each('rate(cluster_agent_probes_served_total[$__rate_interval])'),
        ),
        perSecond(
          'Probes declined',
          'Requested probes that were refused, because too many were running or the address is not allowed.',
          each('rate(cluster_agent_probes_declined_total[$__rate_interval])'),
        ),
      ],
    },
    {
      title: 'Member health',
      panels: [
        half('Health score', 'Score of each member from 0 to 100.', {
          unit: 'short',
          min: 0,
          max: 100,
          targets: [{ expr: 'max by (member) (cluster_member_health_score{member=~"$node"})', legend: '{{member}}' }],
        }),
        half('Suspicion', 'Phi of each member: how unlikely its silence is. The default threshold of SUSPECT is 8.', {
          unit: 'short',
          min: 0,
          targets: [{ expr: 'max by (member) (cluster_member_phi{member=~"$node"})', legend: '{{member}}' }],
        }),
        lasting(
          'Event loop blocked',
          'How long the event loop of each member has been blocked.',
          each('cluster_agent_main_loop_lag_seconds{job=~"$job"}'),
        ),
        third('percentunit')(
          'CPU',
          'CPU usage of each process; 100% is one core.',
          each('rate(process_cpu_seconds_total{job=~"$job"}[$__rate_interval])'),
        ),
        third('bytes')(
          'Memory',
          'Resident memory of each process.',
          each('process_resident_memory_bytes{job=~"$job"}'),
        ),
      ],
    },
  ],
};
