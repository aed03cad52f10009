/** The work of services, the calls that they make, and open problems. */
import {
  counted,
  figure,
  lasting,
  perSecond,
  RED_ABOVE_ZERO,
  table,
  third,
  asMainStat,
  labelled,
  nodeGraph,
  withQuorum,
} from '../panels.mjs';

const SERVICE = 'member_service';
const ROUTE = `${SERVICE}, route`;
const CALL = `${SERVICE}, target`;
const CHOSEN = `${SERVICE}=~"$service"`;
const LEGENDS = {
  [SERVICE]: '{{member_service}}',
  [ROUTE]: '{{member_service}}: {{route}}',
  [CALL]: '{{member_service}} → {{target}}',
};
const share = third('percentunit');

/**
 * All coordinators count the same work, and one that was away has counted less. The sum comes first, because they may
 * have different routes in their overflow series.
 */
const rate = (labels, metric) =>
  `max by (${labels}) (sum by (instance, ${labels}) (rate(${metric}{${CHOSEN}}[$__rate_interval])))`;
const quantile = (q, labels, metric) => `histogram_quantile(${q}, ${rate(`le, ${labels}`, `${metric}_bucket`)})`;
const top = (labels, expr) => [`topk(20, ${expr})`, LEGENDS[labels]];
const perWork = (labels, metric) =>
  `${rate(labels, metric)} / on (${SERVICE}) group_left () ${rate(SERVICE, `${WORK.duration}_count`)}`;
const orNone = (expr) => `${expr} or label_replace(max(cluster_problems) == 0, "problem", "none", "", "")`;

const WORK = {
  all: 'cluster_work_total',
  failed: 'cluster_work_failures_total',
  duration: 'cluster_work_duration_seconds',
};
const CALLS = {
  all: 'cluster_calls_total',
  failed: 'cluster_call_failures_total',
  duration: 'cluster_call_duration_seconds',
};

const mainPanels = (noun, labels, { all, failed, duration }) => [
  perSecond(`Rate by ${noun}`, 'How many end each second. The highest 20.', top(labels, rate(labels, all))),
  share(
    `Failures by ${noun}`,
    'The share that fails. The highest 20.',
    top(labels, `${rate(labels, failed)} / ${rate(labels, all)}`),
  ),
  lasting(`Duration by ${noun}`, 'The 95th percentile. The highest 20.', top(labels, quantile(0.95, labels, duration))),
];
/** Agents report calls every 30 s. With this step, Grafana takes rates over two minutes or more. */
const row = (title, panels) => ({
  title,
  panels: panels.map((one) => ({ ...one, targets: one.targets.map((target) => ({ ...target, interval: '30s' })) })),
});
const alarming = (title, description, expr) => figure('short', RED_ABOVE_ZERO)(title, description, withQuorum(expr));
const CALL_RATES = asMainStat(CALL, `round(${rate(CALL, CALLS.all)} > 0, 0.1)`);
const FAILING_CALLS = `${rate(CALL, CALLS.failed)} / ${rate(CALL, CALLS.all)} >= 0.1`;
/** Grafana makes the nodes from the ends of the edges. A caller is named as a target is, so that both become one node. */
const CALL_EDGES = labelled(
  `${labelled(`${CALL_RATES} and on (${CALL}) ${FAILING_CALLS}`, { color: 'red' })} or on (${CALL}) ${labelled(CALL_RATES, { color: 'gray' })}`,
  { kind: 'service', source: ['kind', SERVICE], id: [SERVICE, 'target'] },
);
const inState = (state) => `sum(max by (${SERVICE}) (cluster_service_state{state="${state}"}))`;

export const dashboard = {
  uid: 'muster-services',
  title: 'Muster services',
  description: 'Open problems, and the rate, failures and duration of services, routes and dependencies.',
  tags: ['muster'],
  variables: [{ name: 'service', label: 'Service', query: `label_values(cluster_service_state, ${SERVICE})` }],
  rows: [
    {
      title: 'Problems of the whole cluster',
      panels: [
        alarming(
          'Critical',
          'Open critical problems, muted ones included.',
          'max(cluster_problems{severity="critical"})',
        ),
        alarming('Warnings', 'Open warnings, muted ones included.', 'max(cluster_problems{severity="warning"})'),
        alarming(
          'Overdue calls',
          'Calls that have waited for too long, and have not ended.',
          `sum(max by (${CALL}) (cluster_calls_overdue)) or 0 * max(cluster_call_targets_omitted)`,
        ),
        alarming('Services degraded', 'Services that serve, but have faulty members.', inState('impaired')),
        alarming('Services down', 'Services that have failed or were shut down.', inState('down')),
        alarming(
          'Dependencies failing',
          'Dependencies whose callers fail.',
          'sum(max by (target) (cluster_dependency_failing)) or 0 * max(cluster_call_targets_omitted)',
        ),
        table('Open problems', 'Each problem with its cause, and for how long it has been open.', {
          unit: 's',
          targets: [
            { expr: orNone('time() - max by (problem, severity, kind, cause) (cluster_problem_start_time_seconds)') },
          ],
          transformations: [
            { id: 'organize', options: { excludeByName: { Time: true }, renameByName: { Value: 'open for' } } },
          ],
        }),
        {
          ...counted(
            'Extent of problems',
            'One for the problem itself, and one for each service or group that it affects.',
            [orNone('1 + max by (problem) (cluster_problem_affected)'), '{{problem}}'],
          ),
          width: 12,
          stack: true,
        },
      ],
    },
    row('Services: requests, messages and jobs', [
      ...mainPanels('service', SERVICE, WORK),
      lasting(
        'Median duration',
        'Half of the work takes less. The highest 20.',
        top(SERVICE, quantile(0.5, SERVICE, WORK.duration)),
      ),
      lasting('Where the time goes', 'The parts of the mean duration. Needs Node 24 in the service.', [
        `topk(20, ${perWork(`${SERVICE}, part`, 'cluster_work_spent_seconds_total')})`,
        '{{member_service}}: {{part}}',
      ]),
      lasting(
        'Wait by target',
        'The part of the mean duration that goes to a target and its pool.',
        top(CALL, perWork(CALL, 'cluster_work_wait_seconds_total')),
      ),
    ]),
    row('Routes, handlers and jobs', [
      ...mainPanels('route', ROUTE, WORK),
      counted(
        'Work in progress',
        'Rate times duration: the routes that take most of the time.',
        top(ROUTE, rate(ROUTE, `${WORK.duration}_sum`)),
      ),
      ...[
        ['median', 50],
        ['95th percentile', 95],
      ].map(([name, percentile]) =>
        lasting(
          `Above the usual ${name}`,
          'The duration now, less that of the baseline. A difference smaller than the usual duration may come from the width of the buckets.',
          top(
            ROUTE,
            `clamp_min(${quantile(percentile / 100, ROUTE, WORK.duration)} - max by (${ROUTE}) (cluster_work_usual_seconds{percentile="${percentile}"}), 0)`,
          ),
        ),
      ),
    ]),
    row('Calls to dependencies and services', [
      nodeGraph(
        'Who calls whom',
        'An arrow is red if a tenth of its calls fail. Point at it for the calls each second.',
        CALL_EDGES,
      ),
      ...mainPanels('target', CALL, CALLS),
    ]),
    row('Limits', [
      share('Limits used', 'At 100%, further work is not measured, or is counted in an overflow series.', [
        'max by (limit) (coordinator_limit_used_ratio)',
        '{{limit}}',
      ]),
      third('bytes')('History', 'Memory of the charts on the web page.', ['coordinator_history_bytes', '{{instance}}']),
    ]),
  ],
};
