/** The members as the coordinators see them: who is there, who is worst off, and who failed. */
import {
  counted,
  figure,
  GREEN_ABOVE_ZERO,
  half,
  lasting,
  perSecond,
  quantiles,
  rateBy,
  RED_ABOVE_ZERO,
  stat,
  table,
  asMainStat,
  labelled,
  nodeGraph,
  withQuorum,
} from '../panels.mjs';

const SCORE = 'max by (member) (cluster_member_health_score{member=~"$member"})';
const SCORE_COLOURS = [
  { color: 'red', value: null },
  { color: 'orange', value: 50 },
  { color: 'green', value: 80 },
];
const MEMBER = 'member, member_service';
const SCORES = `(${withQuorum(`max by (${MEMBER}) (cluster_member_health_score{member=~"$member"})`)})`;
const SERVICES = `(${withQuorum('max by (member_service, state) (cluster_service_state) == 1')})`;
/** The worst colour comes first, because `or` keeps the first series that it has for a member or service. */
const MEMBER_NODES = labelled(
  [
    ['< 50', 'red'],
    ['< 80', 'orange'],
    ['>= 80', 'green'],
  ]
    .map(([bound, color]) => labelled(asMainStat(MEMBER, `round(${SCORES} ${bound})`), { color }))
    .join(` or on (${MEMBER}) `),
  { id: ['member_service', 'member'], title: ['member'] },
);
const SERVICE_NODES = labelled(
  Object.entries({ down: 'red', impaired: 'orange', serving: 'green' })
    .map(([state, color]) =>
      labelled(`max by (member_service, state) (cluster_service_state{state="${state}"}) == 1`, { color }),
    )
    .join(' or on (member_service) '),
  { id: ['member_service'], title: ['member_service'], mainstat: ['state'] },
);
/** Grafana draws nothing if an edge lacks one of its nodes. */
const EDGES = labelled(`${SCORES} and on (member_service) ${SERVICES}`, {
  id: ['member_service', 'member'],
  source: ['member_service'],
  target: ['member_service', 'member'],
});
const inStatus = (title, status, thresholds) =>
  figure('short', thresholds)(
    title,
    `Members whose status is ${status}.`,
    withQuorum(`max(cluster_members{status="${status}"})`),
  );

export const dashboard = {
  uid: 'muster-members',
  title: 'Muster members',
  description: 'Who is in the cluster, how healthy each member is, and how failures were detected.',
  tags: ['muster'],
  variables: [{ name: 'member', label: 'Member', query: 'label_values(cluster_member_health_score, member)' }],
  rows: [
    {
      title: 'Now',
      panels: [
        inStatus('Healthy', 'HEALTHY', GREEN_ABOVE_ZERO),
        inStatus('Joining', 'JOINING'),
        inStatus('Degraded', 'DEGRADED', RED_ABOVE_ZERO),
        inStatus('Suspected', 'SUSPECT', RED_ABOVE_ZERO),
        inStatus('Down', 'DOWN', RED_ABOVE_ZERO),
        figure('short', RED_ABOVE_ZERO)(
          'Damped',
          'Members that get no requests after repeated failures.',
          withQuorum('max(cluster_damped_nodes)'),
        ),
      ],
    },
    {
      title: 'Topology',
      panels: [
        nodeGraph(
          'Services and their members',
          'Each service with its state, and each live member with its health score. Empty while there is no quorum.',
          `${MEMBER_NODES} or (${withQuorum(SERVICE_NODES)})`,
          EDGES,
        ),
        stat('Live members', 'The health score of each live member; the 60 lowest if there are more.', {
          width: 12,
          height: 8,
          unit: 'short',
          textMode: 'value_and_name',
          thresholds: SCORE_COLOURS,
          targets: [{ expr: withQuorum(`sort(bottomk(60, ${SCORE}))`), legend: '{{member}}' }],
        }),
        table('Processes', 'The services of Muster that Prometheus reaches, with their address and release.', {
          unit: 'short',
          targets: [{ expr: 'max by (service, node_id, instance, version) (muster_service_info{node_id=~"$member"})' }],
          transformations: [
            {
              id: 'organize',
              options: {
                excludeByName: { Time: true, Value: true },
                indexByName: { service: 0, node_id: 1, instance: 2, version: 3 },
              },
            },
          ],
        }),
      ],
    },
    {
      title: 'Health',
      panels: [
        half('Lowest scores', 'The 20 members with the lowest health score at each moment.', {
          unit: 'short',
          min: 0,
          max: 100,
          targets: [{ expr: `bottomk(20, ${SCORE})`, legend: '{{member}}' }],
        }),
        half('Highest suspicion', 'The 20 members with the highest phi. By default a member is suspected at 8.', {
          unit: 'short',
          min: 0,
          targets: [
            { expr: 'topk(20, max by (member) (cluster_member_phi{member=~"$member"}))', legend: '{{member}}' },
          ],
        }),
      ],
    },
    {
      title: 'Failures',
      panels: [
        counted('Not healthy', 'Members in any status other than HEALTHY and LEFT.', [
          'max by (status) (cluster_members{status!~"HEALTHY|LEFT"})',
          '{{status}}',
        ]),
        perSecond('Failures', 'Detected failures by class of evidence. `muster history` names the members.', [
          rateBy('class', 'cluster_failures_detected_total'),
          '{{class}}',
        ]),
        lasting(
          'Time to detect',
          'From the last sign of life of a member to the verdict DOWN.',
          ...quantiles(0.99, 'cluster_detection_seconds', 'class'),
        ),
      ],
    },
  ],
};
