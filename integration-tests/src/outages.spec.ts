/**
 * One outage, one alert: `promtool` evaluates all rules on the metrics that an outage and its consequences produce.
 *
 * @slow
 */
import { ALERTS_FILE, withPrometheus, promtool } from '../testing/prometheus.js';

/** A series is `instance metric`, optionally followed by labels. Its value is constant, grows (`1+5`) or is `stale`. */
type Metrics = Readonly<Record<string, number | string>>;

const on = (instances: string, metrics: Metrics): Metrics =>
  Object.fromEntries(
    instances.split(' ').flatMap((one) => Object.entries(metrics).map(([name, value]) => [`${one} ${name}`, value])),
  );

const ALL = 'c1 c2 c3';
const DOWN = 'cluster_members status="DOWN"';
const BRAKE = 'cluster_brake_active scope="zone:b"';
const LAG = 'raft_peer_lag_entries peer="c3"';
const canary = (partition: number): string => `coordinator_canary_age_seconds partition="${partition}"`;
const withheld = (reason: string): string => `c1 cluster_verdicts_withheld_total reason="${reason}"`;
const stuck = (group: string): string => `c1 kafka_consumer_stuck_partitions kafka="main",group="${group}"`;

/** Series that are not named here are 0 before the outage. */
const HEALTHY: Metrics = {
  ...on(ALL, {
    coordinator_is_leader: 0,
    coordinator_judging: 1,
    coordinator_lanes_open: 8,
    cluster_total_nodes: 9,
    raft_term: 4,
    raft_voters: 3,
    raft_is_voter: 1,
    raft_has_quorum: 1,
    raft_counts: 1,
    [DOWN]: 0,
    [canary(0)]: 1,
    [canary(1)]: 1,
  }),
  ...on('c1', { coordinator_is_leader: 1, kafka_groups_watch_up: 1 }),
  ...on('s1 s2', { consumer_database_up: 1 }),
};

const killed = (instances: string): Metrics =>
  Object.fromEntries(
    Object.keys(HEALTHY)
      .filter((series) => instances.includes(series.slice(0, 2)))
      .map((series) => [series, 'stale']),
  );
const BACKLOG = { ...on('s1 s2', { consumer_lag_records: '0+50000' }), [stuck('muster-consumer')]: 3 };
const NO_DATABASE = { ...BACKLOG, ...on('s1 s2', { consumer_database_up: 0 }) };
const ONE_COORDINATOR = { ...killed('c3'), ...on('c1', { [DOWN]: 1, [LAG]: '0+100' }) };

withPrometheus('with Prometheus', () => {
  test.each<[outage: string, alerts: string[], metrics: Metrics]>([
    ['nothing', [], {}],
    ['a member', ['MemberDown'], on(ALL, { [DOWN]: 1 })],
    ['a flapping member', ['NodesDamped'], { 'c1 cluster_damped_nodes': 1, [withheld('damped')]: '0+1' }],
    [
      'a zone',
      ['BrakeActive'],
      { ...on(ALL, { [BRAKE]: 1, [DOWN]: 1, coordinator_lanes_open: 5 }), [withheld('brake')]: '0+1' },
    ],
    ['one coordinator', ['QuorumAtRisk'], ONE_COORDINATOR],
    [
      'two coordinators',
      ['NoLeader'],
      { ...killed('c1 c2'), ...on('c3', { raft_has_quorum: 0, raft_counts: 0, [DOWN]: 1, coordinator_lanes_open: 6 }) },
    ],
    ['all coordinators', ['NoLeader'], killed(ALL)],
    ['the election rules', ['TwoLeadersInTerm'], { 'c2 coordinator_is_leader': 1 }],
    ['a partition of Kafka', ['CanaryLate'], { ...on(ALL, { [canary(1)]: '1+5' }), [withheld('blind')]: '0+1' }],
    [
      'Kafka',
      ['BusAway'],
      {
        ...on(ALL, { [canary(0)]: '1+5', [canary(1)]: '1+5', coordinator_judging: 0 }),
        ...BACKLOG,
        'c1 kafka_groups_watch_up': 0,
        [withheld('blind')]: '0+1',
      },
    ],
    ['the database', ['DatabaseAway'], NO_DATABASE],
    ['a consumer that hangs', ['ConsumerStuck'], BACKLOG],
    ['a coordinator and a member', ['QuorumAtRisk', 'MemberDown'], { ...ONE_COORDINATOR, [`c1 ${DOWN}`]: 2 }],
    ['the database and another group', ['DatabaseAway', 'ConsumerStuck'], { ...NO_DATABASE, [stuck('billing')]: 1 }],
  ])('an outage of %s raises %j and nothing else', (_, alerts, metrics) => {
    const series = Object.entries<number | string>({ ...HEALTHY, ...metrics }).map(([name, value]) => {
      const [instance, metric, labels = ''] = name.split(' ');
      return {
        series: `${metric}{instance="${instance}",${labels}}`,
        values: `${HEALTHY[name] ?? 0}x6 ${value === 'stale' ? value : `${value}x90`}`,
      };
    });
    const everFired = {
      expr: 'count by (alertname) (max_over_time(ALERTS{alertstate="firing"}[7m]))',
      eval_time: '7m',
      exp_samples: alerts.map((name) => ({ labels: `{alertname="Muster${name}"}`, value: 1 })),
    };
    const tests = [{ interval: '5s', input_series: series, promql_expr_test: [everFired] }];
    expect(promtool('test', { rule_files: [ALERTS_FILE], evaluation_interval: '5s', tests })).toContain('SUCCESS');
  });
});
