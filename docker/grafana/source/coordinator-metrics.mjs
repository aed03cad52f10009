/** Each coordinator by itself: what it hears, what it concludes, what it tells, and what that costs. */
import {
  byNode,
  counted,
  GREEN_ABOVE_ZERO,
  lasting,
  perSecond,
  quantiles,
  rateBy,
  stat,
  third,
  wideStat,
  RED_ABOVE_ZERO,
  withQuorum,
} from '../panels.mjs';

const COORDINATOR = 'service="coordinator", node_id=~"$coordinator"';
const each = (expr) => [byNode(expr, COORDINATOR), '{{node_id}}'];
/** One line for each coordinator and value of the label. */
const eachBy = (label, metric) => [
  byNode(`sum by (instance, ${label}) (rate(${metric}[$__rate_interval]))`, COORDINATOR),
  `{{node_id}} {{${label}}}`,
];

export const dashboard = {
  uid: 'muster-coordinators',
  title: 'Coordinator Metrics',
  description: 'Heartbeats, failure detection, publishing and resource usage of each coordinator.',
  tags: ['muster'],
  variables: [
    {
      name: 'coordinator',
      label: 'Coordinator',
      query: 'label_values(muster_service_info{service="coordinator"}, node_id)',
    },
  ],
  rows: [
    {
      title: 'Now',
      panels: [
        wideStat(
          'Detection ready',
          'Coordinators that pass their self-check, have a quorum, and can detect failures. Only the leader’s verdicts count.',
          {
            unit: 'bool_yes_no',
            thresholds: GREEN_ABOVE_ZERO,
            targets: [{ expr: byNode('coordinator_judging * cluster_has_quorum', COORDINATOR), legend: '{{node_id}}' }],
          },
        ),
        wideStat('Leader', 'The coordinator that is the leader.', {
          unit: 'bool_yes_no',
          targets: [{ expr: byNode('coordinator_is_leader', COORDINATOR), legend: '{{node_id}}' }],
        }),
        stat('Members', 'Members in the live set.', {
          unit: 'short',
          targets: [{ expr: 'max(cluster_total_nodes)', legend: 'members' }],
        }),
        stat('Healthy', 'Members that are HEALTHY.', {
          unit: 'short',
          thresholds: GREEN_ABOVE_ZERO,
          targets: [{ expr: withQuorum('max(cluster_healthy_nodes)'), legend: 'healthy' }],
        }),
        stat('Watchers', 'Open event streams, over all coordinators.', {
          unit: 'short',
          targets: [{ expr: 'sum(coordinator_watchers)', legend: 'streams' }],
        }),
        stat('Never published', 'Changes that were dropped because the bus was unavailable for too long.', {
          unit: 'short',
          thresholds: RED_ABOVE_ZERO,
          targets: [{ expr: withQuorum('max(coordinator_outbox_dropped_changes)'), legend: 'changes' }],
        }),
      ],
    },
    {
      title: 'Heartbeats',
      panels: [
        perSecond(
          'Heartbeats',
          'Heartbeats that each coordinator accepted, by lane.',
          eachBy('lane', 'cluster_heartbeats_received_total'),
        ),
        perSecond(
          'Heartbeats rejected',
          'Rejected heartbeats, by reason.',
          eachBy('reason', 'cluster_heartbeats_rejected_total'),
        ),
        counted(
          'Direct lanes',
          'Members connected to each coordinator. Every other member should be.',
          each('coordinator_lanes_open'),
        ),
        perSecond(
          'Lanes broken or refused',
          'Direct lanes that a coordinator closed or refused.',
          eachBy('reason', 'coordinator_lanes_cut_total'),
          eachBy('code', 'coordinator_lanes_refused_total'),
        ),
        lasting(
          'Canary age',
          'Time since a coordinator’s own heartbeat came back through the slowest partition.',
          each('max by (instance) (coordinator_canary_age_seconds)'),
        ),
        perSecond(
          'Unobserved time',
          'Share of time in which missing heartbeats were ignored, because the coordinator was paused or a partition delivered nothing.',
          eachBy('what', 'coordinator_unobserved_seconds_total'),
        ),
      ],
    },
    {
      title: 'Detection',
      panels: [
        lasting(
          'Time to detect',
          'From the last sign of life of a member to the verdict DOWN, by class of evidence.',
          ...quantiles(0.99, 'cluster_detection_seconds', 'class'),
        ),
        perSecond(
          'Verdicts',
          'Members that became SUSPECT, and those found to have failed, by class of evidence.',
          [rateBy('class', 'cluster_suspicions_total'), 'suspect, {{class}}'],
          [rateBy('class', 'cluster_failures_detected_total'), 'failed, {{class}}'],
        ),
        perSecond(
          'Withheld verdicts',
          'Status changes that were due and were suppressed. A follower leaves all of them to the leader.',
          eachBy('reason', 'cluster_verdicts_withheld_total'),
        ),
        perSecond('Probes', 'Probes of suspected members, by prober and result.', [
          rateBy('by, result', 'coordinator_probes_total'),
          '{{by}}: {{result}}',
        ]),
        perSecond(
          'Refused proposals',
          'Proposals that were refused when they were applied, because something newer was known.',
          eachBy('command', 'coordinator_proposals_rejected_total'),
        ),
        perSecond('Messages on lanes', 'Messages on direct lanes, by kind and direction.', [
          rateBy('kind, direction', 'coordinator_lane_messages_total'),
          '{{kind}} {{direction}}',
        ]),
      ],
    },
    {
      title: 'Publishing',
      panels: [
        perSecond(
          'Published',
          'Changes of membership that the bus acknowledged. Only the leader publishes.',
          each('rate(coordinator_changes_published_total[$__rate_interval])'),
        ),
        perSecond(
          'Failed attempts',
          'Attempts to publish changes that failed; they are repeated.',
          each('rate(coordinator_publish_failures_total[$__rate_interval])'),
        ),
        counted('Waiting', 'Changes of membership that wait to be published.', each('coordinator_outbox_changes')),
      ],
    },
    {
      title: 'Leases',
      panels: [
        counted('Held', 'Leases that are held, as each coordinator knows it.', each('coordinator_leases_held')),
        perSecond(
          'Ended',
          'Leases that ended, by cause. One that expires had a holder that hung or was cut off, or was a tick of a scheduler.',
          eachBy('cause', 'coordinator_leases_ended_total'),
        ),
        counted(
          'Waiting processes',
          'Processes that wait at this coordinator for a lease.',
          each('coordinator_lease_waits'),
        ),
      ],
    },
    {
      title: 'Resources',
      panels: [
        third('percentunit')(
          'CPU',
          'CPU usage of each coordinator; 100% is one core.',
          each('rate(process_cpu_seconds_total[$__rate_interval])'),
        ),
        third('bytes')('Memory', 'Resident memory of each coordinator.', each('process_resident_memory_bytes')),
        third('percentunit')(
          'Event loop',
          'Share of time that the event loop was busy. Near 100%, heartbeats are processed late.',
          each('nodejs_eventloop_utilization_ratio'),
        ),
      ],
    },
  ],
};
