# promtool test rules docker/prometheus/alerts.test.yml
# Each alert is shown to fire when it should, and not to when something harmless looks like it.
rule_files: [alerts.yml]
evaluation_interval: 5s

tests:
  - name: a quiet cluster raises nothing
    interval: 5s
    input_series:
      - &leader { series: 'coordinator_is_leader{instance="c1"}', values: '1x240' }
      - { series: 'cluster_brake_active{job="coordinator",instance="c1",scope="cluster"}', values: '0x240' }
      - { series: 'coordinator_judging{job="coordinator",instance="c1"}', values: '1x240' }
      - {
          series: 'coordinator_canary_age_seconds{job="coordinator",instance="c1",partition="0"}',
          values: '0.4 1.3 0.2 0.9x240',
        }
      - {
          series: 'cluster_verdicts_withheld_total{job="coordinator",instance="c1",reason="unconfirmed"}',
          values: '7x240',
        }
      - { series: 'cluster_damped_nodes{job="coordinator",instance="c1"}', values: '0x240' }
      - { series: 'cluster_total_nodes{job="coordinator",instance="c1"}', values: '7x240' }
      - { series: 'coordinator_lanes_open{job="coordinator",instance="c1"}', values: '6x240' }
    alert_rule_test:
      - { eval_time: 15m, alertname: MusterBrakeActive, exp_alerts: [] }
      - { eval_time: 15m, alertname: MusterNobodyJudges, exp_alerts: [] }
      - { eval_time: 15m, alertname: MusterCanaryLate, exp_alerts: [] }
      - { eval_time: 15m, alertname: MusterVerdictsWithheld, exp_alerts: [] }
      - { eval_time: 15m, alertname: MusterNodesDamped, exp_alerts: [] }
      - { eval_time: 15m, alertname: MusterLanesMissing, exp_alerts: [] }

  - name: a brake is told within seconds, with its scope, and not when it let go at once
    interval: 5s
    input_series:
      - { series: 'cluster_brake_active{job="coordinator",instance="c1",scope="cluster"}', values: '0 0 1 0x60' }
      - { series: 'cluster_brake_active{job="coordinator",instance="c1",scope="zone:zone-a"}', values: '_x4 1x60' }
    alert_rule_test:
      - { eval_time: 15s, alertname: MusterBrakeActive, exp_alerts: [] }
      - eval_time: 40s
        alertname: MusterBrakeActive
        exp_alerts:
          - exp_labels: { severity: critical, scope: 'zone:zone-a' }
            exp_annotations:
              summary: 'Many members stopped sending heartbeats at once (zone:zone-a)'
              description: 'That looks like a network fault between them and the coordinators, so none of them is marked down for missing heartbeats alone. `muster status` names them. Check what they share: a network, a rack, power, or a Kafka broker. Put `docker compose exec gateway` or `kubectl -n muster exec sts/muster-coordinator --` before `muster`.'
              runbook: docs/operating/runbooks.md#musterbrakeactive

  - name: a coordinator that doubts itself for a while, or alone, is no alarm; all of them for a minute are
    interval: 5s
    input_series:
      - *leader
      - { series: 'coordinator_judging{job="coordinator",instance="c1"}', values: '1x6 0x8 1x10 0x60' }
      - { series: 'coordinator_judging{job="coordinator",instance="c2"}', values: '0x40 0x60' }
    alert_rule_test:
      - { eval_time: 70s, alertname: MusterNobodyJudges, exp_alerts: [] }
      - { eval_time: 170s, alertname: MusterNobodyJudges, exp_alerts: [] }
      - eval_time: 200s
        alertname: MusterNobodyJudges
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: 'No coordinator can tell whether members are healthy'
              description: 'For a minute each of them has been overloaded, cut off from Kafka, or down. Members that fail now stay listed as they were. /health/ready and the log of a coordinator say what is wrong with it.'
              runbook: docs/operating/runbooks.md#musternobodyjudges

  - name: Kafka that is away for two minutes is one alert, which names it; a coordinator that loses it alone is counted
    interval: 5s
    input_series:
      - *leader
      # Both lose it at 1:00 for two minutes, and c2 alone at 5:00.
      - { series: 'coordinator_judging{instance="c1"}', values: '1x12 0x24 1x120' }
      - { series: 'coordinator_judging{instance="c2"}', values: '1x12 0x24 1x22 0x98' }
      - { series: 'coordinator_canary_age_seconds{instance="c1",partition="0"}', values: '1x11 1+5x24 1x120' }
      - { series: 'coordinator_canary_age_seconds{instance="c1",partition="1"}', values: '1x11 1+5x24 1x120' }
      - { series: 'coordinator_canary_age_seconds{instance="c2",partition="0"}', values: '1x11 1+5x24 1x22 1+5x98' }
      - { series: 'coordinator_canary_age_seconds{instance="c2",partition="1"}', values: '1x11 1+5x24 1x22 1+5x98' }
    alert_rule_test:
      - { eval_time: 80s, alertname: MusterBusAway, exp_alerts: [] }
      - eval_time: 170s
        alertname: MusterBusAway
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: 'Coordinators without Kafka: 2'
              description: &bus-away 'For 40 seconds nothing that they sent has come back through any partition of the heartbeats topic. Members are monitored over their direct connections meanwhile; changes, log records and events wait. If all coordinators are affected, check the brokers, otherwise the network and the load of those whose coordinator_canary_age_seconds grows.'
              runbook: docs/operating/runbooks.md#musterbusaway
      - { eval_time: 170s, alertname: MusterCanaryLate, exp_alerts: [] }
      - { eval_time: 170s, alertname: MusterNobodyJudges, exp_alerts: [] }
      - { eval_time: 200s, alertname: MusterBusAway, exp_alerts: [] }
      - eval_time: 380s
        alertname: MusterBusAway
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              {
                summary: 'Coordinators without Kafka: 1',
                description: *bus-away,
                runbook: 'docs/operating/runbooks.md#musterbusaway',
              }
      - { eval_time: 380s, alertname: MusterCanaryLate, exp_alerts: [] }

  - name: one partition that brings nothing back is named, one that was late for a moment is not
    interval: 5s
    input_series:
      - {
          series: 'coordinator_canary_age_seconds{job="coordinator",instance="c1",partition="0"}',
          values: '1x4 12 17 1x60',
        }
      - { series: 'coordinator_canary_age_seconds{job="coordinator",instance="c1",partition="1"}', values: '1x20' }
      - { series: 'coordinator_canary_age_seconds{job="coordinator",instance="c1",partition="3"}', values: '1+5x20' }
    alert_rule_test:
      - eval_time: 60s
        alertname: MusterCanaryLate
        exp_alerts:
          - exp_labels: { severity: warning, partition: '3' }
            exp_annotations:
              summary: 'Heartbeats through partition 3 do not arrive'
              description: "A coordinator's own heartbeat has not come back through this partition of the heartbeats topic for 1m 1s. Members that use it send their heartbeats over the direct connection meanwhile. Check the leader of that partition and the coordinator's lag."
              runbook: docs/operating/runbooks.md#mustercanarylate

  - name: verdicts withheld on and on are told with their reason; a short spell, and what a follower withholds, are not
    interval: 5s
    input_series:
      - { series: 'coordinator_judging{job="coordinator",instance="c1"}', values: '1x240' }
      - { series: 'coordinator_is_leader{job="coordinator",instance="c1"}', values: '1x240' }
      - { series: 'coordinator_is_leader{job="coordinator",instance="c2"}', values: '0x240' }
      - { series: 'cluster_verdicts_withheld_total{job="coordinator",instance="c2",reason="brake"}', values: '0+1x240' }
      - {
          series: 'cluster_verdicts_withheld_total{job="coordinator",instance="c1",reason="unconfirmed"}',
          values: '0x6 1+1x10 11x120',
        }
      - {
          series: 'cluster_verdicts_withheld_total{job="coordinator",instance="c2",reason="follower"}',
          values: '0+1x240',
        }
      - { series: 'cluster_verdicts_withheld_total{job="coordinator",instance="c1",reason="blind"}', values: '0+1x240' }
    alert_rule_test:
      - { eval_time: 4m, alertname: MusterVerdictsWithheld, exp_alerts: [] }
      - eval_time: 8m
        alertname: MusterVerdictsWithheld
        exp_alerts:
          - exp_labels: { severity: warning, reason: blind }
            exp_annotations:
              summary: 'Members seem to have failed, but are not marked down (blind)'
              description: 'That has lasted for five minutes. `muster why NODE` says for each member what is seen, and why there is no decision yet. Put `docker compose exec gateway` or `kubectl -n muster exec sts/muster-coordinator --` before `muster`.'
              runbook: docs/operating/runbooks.md#musterverdictswithheld

  - name: damped members are told after a minute
    interval: 5s
    input_series:
      - { series: 'cluster_damped_nodes{job="coordinator",instance="c1"}', values: '0x6 1x4 0x6 2x60' }
    alert_rule_test:
      - { eval_time: 75s, alertname: MusterNodesDamped, exp_alerts: [] }
      - eval_time: 180s
        alertname: MusterNodesDamped
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: '2 members are flapping and get no requests'
              description: 'They get requests again when they have been steady for a while. `muster why NODE` says when that will be; their own logs say what makes them fail. Put `docker compose exec gateway` or `kubectl -n muster exec sts/muster-coordinator --` before `muster`.'
              runbook: docs/operating/runbooks.md#musternodesdamped

  - name: lanes are counted at each coordinator; members that just joined are given time
    interval: 5s
    input_series:
      - *leader
      - { series: 'coordinator_judging{instance="c1"}', values: '1x240' }
      - { series: 'coordinator_judging{instance="c2"}', values: '1x240' }
      - { series: 'cluster_total_nodes{instance="c1"}', values: '8x240' }
      - { series: 'cluster_total_nodes{instance="c2"}', values: '8x240' }
      - { series: 'coordinator_lanes_open{instance="c1"}', values: '7x12 6x12 7x24 5x200' }
      - { series: 'coordinator_lanes_open{instance="c2"}', values: '7x240' }
    alert_rule_test:
      - { eval_time: 2m, alertname: MusterLanesMissing, exp_alerts: [] }
      - { eval_time: 5m, alertname: MusterLanesMissing, exp_alerts: [] }
      - eval_time: 8m
        alertname: MusterLanesMissing
        exp_alerts:
          - exp_labels: { severity: warning, instance: c1 }
            exp_annotations:
              summary: '2 members have no direct lane to c1'
              description: 'As the leader, it would detect their crashes only by missing heartbeats, and get none while Kafka is down. cluster_agent_lanes_open is less than cluster_agent_lanes_wanted at each of them; check for a firewall or proxy between them and the HTTP port of that coordinator.'
              runbook: docs/operating/runbooks.md#musterlanesmissing

  - name: three coordinators, of which one leads, raise nothing
    interval: 5s
    input_series:
      - { series: 'coordinator_is_leader{instance="c1"}', values: '1x120' }
      - { series: 'coordinator_is_leader{instance="c2"}', values: '0x120' }
      - { series: 'coordinator_is_leader{instance="c3"}', values: '0x120' }
      - { series: 'raft_term{instance="c1"}', values: '4x120' }
      - { series: 'raft_term{instance="c2"}', values: '4x120' }
      - { series: 'raft_term{instance="c3"}', values: '4x120' }
      - { series: 'raft_counts{instance="c1"}', values: '1x120' }
      - { series: 'raft_counts{instance="c2"}', values: '1x120' }
      - { series: 'raft_counts{instance="c3"}', values: '1x120' }
      - { series: 'raft_voters{instance="c1"}', values: '3x120' }
      - { series: 'raft_voters{instance="c2"}', values: '3x120' }
      - { series: 'raft_voters{instance="c3"}', values: '3x120' }
      - { series: 'raft_peer_lag_entries{instance="c1",peer="c2"}', values: '0 1 0 40x120' }
      - { series: 'raft_peer_lag_entries{instance="c1",peer="c3"}', values: '0x120' }
    alert_rule_test:
      - { eval_time: 9m, alertname: MusterNoLeader, exp_alerts: [] }
      - { eval_time: 9m, alertname: MusterTwoLeadersInTerm, exp_alerts: [] }
      - { eval_time: 9m, alertname: MusterSplitBrainSuspected, exp_alerts: [] }
      - { eval_time: 9m, alertname: MusterQuorumAtRisk, exp_alerts: [] }
      - { eval_time: 9m, alertname: MusterFollowerLags, exp_alerts: [] }

  - name: a change of leaders that a scrape falls into is no alarm; 15 seconds without one are
    interval: 5s
    input_series:
      - { series: 'coordinator_is_leader{instance="c1"}', values: '1x10 0x60' }
      - { series: 'coordinator_is_leader{instance="c2"}', values: '0x12 1x20 0x60' }
    alert_rule_test:
      - { eval_time: 60s, alertname: MusterNoLeader, exp_alerts: [] }
      - { eval_time: 120s, alertname: MusterNoLeader, exp_alerts: [] }
      - eval_time: 190s
        alertname: MusterNoLeader
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations: &no-leader
              summary: 'The coordinators have no leader'
              description: 'For 15 seconds the membership could not change: members that fail stay in the view, operator actions are refused with NO_QUORUM. Bring back as many coordinators as it takes for a majority; `muster raft status` says whom each of them sees. If most of their disks are lost for good: docs/operating/runbooks.md, "Recover a lost majority". Put `docker compose exec gateway` or `kubectl -n muster exec sts/muster-coordinator --` before `muster`.'
              runbook: docs/operating/runbooks.md#musternoleader

  - name: coordinators that are all away do not lead either
    interval: 5s
    input_series: []
    alert_rule_test:
      - eval_time: 1m
        alertname: MusterNoLeader
        exp_alerts: [{ exp_labels: { severity: critical }, exp_annotations: *no-leader }]

  - name: two leaders are told at once when it is in one term, and after 20 seconds when it is not
    interval: 5s
    input_series:
      - { series: 'coordinator_is_leader{instance="c1"}', values: '1x80' }
      - { series: 'coordinator_is_leader{instance="c2"}', values: '0x4 1x20 0x10 1 0x10 1x80' }
      - { series: 'raft_term{instance="c1"}', values: '4x80' }
      - { series: 'raft_term{instance="c2"}', values: '4x4 5x20 6x10 4 6x100' }
    alert_rule_test:
      # c2 leads in term 5 from 0:25 on, and c1 still in term 4.
      - { eval_time: 40s, alertname: MusterSplitBrainSuspected, exp_alerts: [] }
      - { eval_time: 60s, alertname: MusterTwoLeadersInTerm, exp_alerts: [] }
      - eval_time: 60s
        alertname: MusterSplitBrainSuspected
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: '2 coordinators claim to be the leader'
              description: 'For 20 seconds, in different terms or in different groups. One of two groups was formed by itself when GET /raft/status shows more than one clusterId: compare cluster.coordinators and raft.expect of all of them, and which started on an empty data folder. With one clusterId, one of them does not notice that it was replaced: restart the one in the lower term.'
              runbook: docs/operating/runbooks.md#mustersplitbrainsuspected
      - { eval_time: 170s, alertname: MusterTwoLeadersInTerm, exp_alerts: [] }
      - { eval_time: 170s, alertname: MusterSplitBrainSuspected, exp_alerts: [] }
      # For one scrape c2 leads in term 4 as well.
      - eval_time: 185s
        alertname: MusterTwoLeadersInTerm
        exp_alerts:
          - exp_labels: { severity: critical, term: '4' }
            exp_annotations:
              summary: '2 coordinators lead in term 4'
              description: 'Raft rules this out, and the two may diverge. A data folder that was copied, or two processes on one, is the likely cause. Stop all coordinators but one of them, keep every data folder, compare GET /raft/status and the logs of both, and report it.'
              runbook: docs/operating/runbooks.md#mustertwoleadersinterm
      - { eval_time: 185s, alertname: MusterSplitBrainSuspected, exp_alerts: [] }

  - name: a restart is no risk, a coordinator that stays away is; learners do not count, and neither does a cluster of one
    interval: 5s
    input_series:
      - *leader
      - { series: 'raft_voters{instance="c1"}', values: '3x120' }
      - { series: 'raft_counts{instance="c1"}', values: '1x120' }
      - { series: 'raft_counts{instance="c2"}', values: '1x120' }
      # Restarts at 1:00, is back at 1:20, and is gone from 3:00 on.
      - { series: 'raft_counts{instance="c3"}', values: '1x11 stale _x3 1x19 stale' }
      - { series: 'raft_counts{instance="c4"}', values: '0x120' }
    alert_rule_test:
      - { eval_time: 100s, alertname: MusterQuorumAtRisk, exp_alerts: [] }
      - { eval_time: 170s, alertname: MusterQuorumAtRisk, exp_alerts: [] }
      - eval_time: 240s
        alertname: MusterQuorumAtRisk
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: 'Only 2 coordinators are left'
              description: 'If one more is lost there is no majority, and the membership can no longer change. `muster raft status` names the missing one. Start it; if its disk is lost, give it an empty one. Put `docker compose exec gateway` or `kubectl -n muster exec sts/muster-coordinator --` before `muster`.'
              runbook: docs/operating/runbooks.md#musterquorumatrisk

  - name: a coordinator alone by intention is at no more risk than it was
    interval: 5s
    input_series:
      - *leader
      - { series: 'raft_voters{instance="c1"}', values: '1x60' }
      - { series: 'raft_counts{instance="c1"}', values: '1x60' }
    alert_rule_test:
      - { eval_time: 3m, alertname: MusterQuorumAtRisk, exp_alerts: [] }

  - name: a follower that stays far behind is named, one that catches up is not
    interval: 5s
    input_series:
      - { series: 'raft_peer_lag_entries{instance="c1",peer="c2"}', values: '0x6 20000 9000 0x60' }
      - { series: 'raft_peer_lag_entries{instance="c1",peer="c3"}', values: '0x6 1500x60' }
    alert_rule_test:
      - { eval_time: 50s, alertname: MusterFollowerLags, exp_alerts: [] }
      - eval_time: 90s
        alertname: MusterFollowerLags
        exp_alerts:
          - exp_labels: { severity: warning, peer: c3 }
            exp_annotations:
              summary: 'c3 is 1500 entries behind the leader'
              description: 'It could not take over soon, and what it answers to stale reads is old. Its disk, its processor or the network to it is too slow: raft_peer_rtt_seconds and raft_peer_silent_seconds of the leader, and the log of that coordinator, say which.'
              runbook: docs/operating/runbooks.md#musterfollowerlags

  - name: a database that is away is told after a minute, once for all consumers, and not what follows from it
    interval: 5s
    input_series:
      # c1 loses it for half a minute at 0:30, and both lose it at 2:00.
      - { series: 'consumer_database_up{instance="c1"}', values: '1x5 0x5 1x11 0x120 1x60' }
      - { series: 'consumer_database_up{instance="c2"}', values: '1x23 0x120 1x60' }
      - { series: 'consumer_lag_records{instance="c1"}', values: '10x23 0+9000x120 0x60' }
      - { series: 'consumer_lag_records{instance="c2"}', values: '10x23 0+9000x120 0x60' }
    alert_rule_test:
      - { eval_time: 100s, alertname: MusterDatabaseAway, exp_alerts: [] }
      - { eval_time: 170s, alertname: MusterDatabaseAway, exp_alerts: [] }
      - eval_time: 190s
        alertname: MusterDatabaseAway
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: 'Consumers without a database: 2'
              description: 'For a minute nothing could be stored there. Records wait on the bus, for as long as it keeps them (three days for logs, as shipped). GET /stats of a consumer says why in database.detail: the server is unreachable, out of disk space or read-only.'
              runbook: docs/operating/runbooks.md#musterdatabaseaway
      - { eval_time: 11m, alertname: MusterConsumerBehind, exp_alerts: [] }
      - { eval_time: 13m, alertname: MusterDatabaseAway, exp_alerts: [] }

  - name: consumers that stay far behind are told, a burst that they work off is not
    interval: 5s
    input_series:
      - { series: 'consumer_database_up{instance="c1"}', values: '1x240' }
      - { series: 'consumer_lag_records{instance="c1"}', values: '-1x2 300000-10000x29 10x30 60000x120' }
      - { series: 'consumer_lag_records{instance="c2"}', values: '0x62 70000x120' }
    alert_rule_test:
      - { eval_time: 5m, alertname: MusterConsumerBehind, exp_alerts: [] }
      - eval_time: 11m
        alertname: MusterConsumerBehind
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: 'Consumers are 130k records behind'
              description: 'For five minutes more than 100,000 records have waited to be stored. What is not stored before the bus deletes it is lost. Start more consumers, or check what slows the database: consumer_batch_seconds.'
              runbook: docs/operating/runbooks.md#musterconsumerbehind
