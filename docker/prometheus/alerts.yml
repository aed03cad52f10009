# What an operator should know without looking. Tested by `promtool test rules docker/prometheus/alerts.test.yml`, which `npm run test:all` runs.
# `unless on () ALERTS{…}` keeps an alert silent while its likely cause fires: see docs/operating/monitoring.md.
groups:
  - name: muster
    rules:
      - alert: MusterBrakeActive
        expr: max by (scope) (cluster_brake_active) > 0
        for: 10s
        labels: { severity: critical }
        annotations:
          summary: 'Many members stopped sending heartbeats at once ({{ $labels.scope }})'
          description: 'That looks like a network fault between them and the coordinators, so none of them is marked down for missing heartbeats alone. `muster status` names them. Check what they share: a network, a rack, power, or a Kafka broker. Put `docker compose exec gateway` or `kubectl -n muster exec sts/muster-coordinator --` before `muster`.'
          runbook: docs/operating/runbooks.md#musterbrakeactive

      - alert: MusterBusAway
        # A coordinator whose own beat comes back through no partition at all.
        expr: count(min by (instance) (coordinator_canary_age_seconds) > 10) > 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: 'Coordinators without Kafka: {{ $value }}'
          description: 'For 40 seconds nothing that they sent has come back through any partition of the heartbeats topic. Members are monitored over their direct connections meanwhile; changes, log records and events wait. If all coordinators are affected, check the brokers, otherwise the network and the load of those whose coordinator_canary_age_seconds grows.'
          runbook: docs/operating/runbooks.md#musterbusaway

      - alert: MusterMemberDown
        # Told for an hour: one that was replaced under another name stays DOWN until it is forgotten.
        # Coordinators that were lost in that hour are subtracted while MusterQuorumAtRisk reports them.
        expr: >-
          max(cluster_members{status="DOWN"}) - min_over_time(max(cluster_members{status="DOWN"})[1h:15s])
          - (max_over_time(sum(raft_has_quorum * raft_is_voter)[1h:15s]) - sum(raft_has_quorum * raft_is_voter)
          and on () ALERTS{alertstate="firing", alertname="MusterQuorumAtRisk"} or vector(0)) > 0
          unless on () ALERTS{alertstate="firing", alertname=~"MusterBrakeActive|MusterNoLeader"}
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'Members that went DOWN and are not back: {{ $value }}'
          description: 'They were lost within the last hour and get no requests. `muster status` names them, `muster why NODE` says what was seen. Start them again, unless others have taken their place. Put `docker compose exec gateway` or `kubectl -n muster exec sts/muster-coordinator --` before `muster`.'
          runbook: docs/operating/runbooks.md#mustermemberdown

      - alert: MusterNobodyJudges
        # While no coordinator has the bus that is told, and not what follows from it.
        expr: >-
          (max(coordinator_judging) or vector(0)) == 0 unless on () (min(coordinator_canary_age_seconds) > 10)
          unless on () ALERTS{alertstate="firing", alertname="MusterNoLeader"}
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'No coordinator can tell whether members are healthy'
          description: 'For a minute each of them has been overloaded, cut off from Kafka, or down. Members that fail now stay listed as they were. /health/ready and the log of a coordinator say what is wrong with it.'
          runbook: docs/operating/runbooks.md#musternobodyjudges

      - alert: MusterCanaryLate
        # Where no partition brings anything the bus is away: MusterBusAway.
        expr: >-
          max by (partition) (coordinator_canary_age_seconds
          unless on (instance) (min by (instance) (coordinator_canary_age_seconds) > 10)) > 10
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: 'Heartbeats through partition {{ $labels.partition }} do not arrive'
          description: "A coordinator's own heartbeat has not come back through this partition of the heartbeats topic for {{ $value | humanizeDuration }}. Members that use it send their heartbeats over the direct connection meanwhile. Check the leader of that partition and the coordinator's lag."
          runbook: docs/operating/runbooks.md#mustercanarylate

      - alert: MusterVerdictsWithheld
        # Only the leader's verdicts would have counted. Damping has an alert of its own.
        expr: >-
          sum by (reason) (increase(cluster_verdicts_withheld_total{reason!~"follower|damped"}[2m]) and on (instance) (coordinator_is_leader == 1)) > 0
          unless on () ALERTS{alertstate="firing", alertname=~"MusterBrakeActive|MusterBusAway|MusterCanaryLate|MusterNobodyJudges"}
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'Members seem to have failed, but are not marked down ({{ $labels.reason }})'
          description: 'That has lasted for five minutes. `muster why NODE` says for each member what is seen, and why there is no decision yet. Put `docker compose exec gateway` or `kubectl -n muster exec sts/muster-coordinator --` before `muster`.'
          runbook: docs/operating/runbooks.md#musterverdictswithheld

      - alert: MusterNodesDamped
        expr: max(cluster_damped_nodes) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} members are flapping and get no requests'
          description: 'They get requests again when they have been steady for a while. `muster why NODE` says when that will be; their own logs say what makes them fail. Put `docker compose exec gateway` or `kubectl -n muster exec sts/muster-coordinator --` before `muster`.'
          runbook: docs/operating/runbooks.md#musternodesdamped

      - alert: MusterNodeIdDoubled
        # Counted once in 10 minutes while it lasts.
        expr: max(increase(cluster_node_ids_doubled_total[15m])) > 0
        labels: { severity: warning }
        for: 0s
        annotations:
          summary: 'Two processes use one node id'
          description: 'Only the newer one gets traffic. The log of a coordinator names the node and both addresses, and so does `muster why NODE`. Give each process its own node.id. Put `docker compose exec gateway` or `kubectl -n muster exec sts/muster-coordinator --` before `muster`.'
          runbook: docs/operating/runbooks.md#musternodeiddoubled

      - alert: MusterLanesMissing
        # Every member has a lane to every coordinator, save that a coordinator needs none to itself. Those that went since the last scrape
        # of one of them are given the time of "for".
        expr: >-
          scalar(max(cluster_total_nodes)) - 1 - coordinator_lanes_open > 0
          unless on () ALERTS{alertstate="firing", alertname=~"MusterNoLeader|MusterBrakeActive"}
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} members have no direct lane to {{ $labels.instance }}'
          description: 'As the leader, it would detect their crashes only by missing heartbeats, and get none while Kafka is down. cluster_agent_lanes_open is less than cluster_agent_lanes_wanted at each of them; check for a firewall or proxy between them and the HTTP port of that coordinator.'
          runbook: docs/operating/runbooks.md#musterlanesmissing

      - alert: MusterCertificateEndsSoon
        # Those that are renewed by themselves, when a third of their time is left, never get so far.
        expr: min by (instance, file) (tls_certificate_days_left and on (instance, file) tls_certificate_renewal_due == 1)
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'The certificate {{ $labels.file }} of {{ $labels.instance }} expires in {{ $value }} days'
          description: 'Once it has expired, connections to that service fail. Replace the certificate file: it is used within seconds, without a restart. See docs/operating/tls.md, "Replace certificates".'
          runbook: docs/operating/runbooks.md#mustercertificateendssoon

  - name: muster-storage
    rules:
      - alert: MusterDatabaseAway
        expr: count(consumer_database_up == 0) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'Consumers without a database: {{ $value }}'
          description: 'For a minute nothing could be stored there. Records wait on the bus, for as long as it keeps them (three days for logs, as shipped). GET /stats of a consumer says why in database.detail: the server is unreachable, out of disk space or read-only.'
          runbook: docs/operating/runbooks.md#musterdatabaseaway

      - alert: MusterConsumerBehind
        # While the database is away that is told, and not what follows from it.
        expr: >-
          sum(clamp_min(consumer_lag_records, 0)) > 100000 unless on () (count(consumer_database_up == 0) > 0)
          unless on () ALERTS{alertstate="firing", alertname="MusterBusAway"}
          unless on () ALERTS{alertstate="firing", alertname="MusterConsumerStuck", group=~".*muster-consumer.*"}
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'Consumers are {{ $value | humanize }} records behind'
          description: 'For five minutes more than 100,000 records have waited to be stored. What is not stored before the bus deletes it is lost. Start more consumers, or check what slows the database: consumer_batch_seconds.'
          runbook: docs/operating/runbooks.md#musterconsumerbehind

      - alert: MusterRecordsLost
        # What was counted before the first look at a process counts as well, which increase() would leave out.
        expr: >-
          sum by (topic, group) (messaging_records_lost_total)
          - (sum by (topic, group) (messaging_records_lost_total offset 1h) or sum by (topic, group) (messaging_records_lost_total) * 0) > 0
        for: 0s
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} records of {{ $labels.topic }} were deleted before {{ $labels.group }} read them'
          description: 'The group, or the database that it writes to, was down for longer than the bus keeps records, or they were too many for it. They are gone unless their source still has them. Raise the retention of the topic if outages may last that long.'
          runbook: docs/operating/runbooks.md#musterrecordslost

      - alert: MusterStorageGrowing
        # Old samples are read without their instance, because a restarted consumer may have another address.
        expr: >-
          max(consumer_table_bytes{table="log_record"}) - min_over_time(max(consumer_table_bytes{table="log_record"})[1d:10m]) > 1e9
          and on () (consumer_logs_kept_seconds + consumer_logs_kept_bytes == 0)
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: 'Log records grew by {{ $value | humanize }}B within a day, without a limit'
          description: 'No retention is set, so the database grows until its disk is full. Then nothing more is stored. Set consumer.logsKeepHours or consumer.logsKeepMegabytes.'
          runbook: docs/operating/runbooks.md#musterstoragegrowing

  - name: muster-consumers
    rules:
      - alert: MusterConsumerStuck
        expr: >-
          max by (kafka, group) (kafka_consumer_stuck_partitions) > 0
          unless on (group) (kafka_consumer_stuck_partitions{group=~".*muster-consumer.*"}
          and on () (consumer_database_up == 0 or ALERTS{alertstate="firing", alertname="MusterBusAway"}))
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'The consumer group {{ $labels.group }} is stuck'
          description: 'A consumer holds a partition and makes no progress, although records are waiting. `muster groups` names the member and the cause. Put `docker compose exec gateway` or `kubectl -n muster exec sts/muster-coordinator --` before `muster`.'
          runbook: docs/operating/runbooks.md#musterconsumerstuck

      - alert: MusterGroupsUnwatched
        expr: >-
          max by (kafka) (kafka_groups_watch_up) == 0
          unless on () ALERTS{alertstate="firing", alertname="MusterBusAway"}
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The Kafka {{ $labels.kafka }} is not reporting its consumer groups'
          description: 'Consumers without an agent can be stuck unnoticed. `muster groups` says what the brokers answer: check the addresses and the log-in in groups.kafka. Put `docker compose exec gateway` or `kubectl -n muster exec sts/muster-coordinator --` before `muster`.'
          runbook: docs/operating/runbooks.md#mustergroupsunwatched

  - name: muster-raft
    rules:
      - alert: MusterNoLeader
        # An election takes about a second; an answer that is as old as a scrape must not ring.
        expr: (max(coordinator_is_leader) or vector(0)) == 0
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: 'The coordinators have no leader'
          description: 'For 15 seconds the membership could not change: members that fail stay in the view, operator actions are refused with NO_QUORUM. Bring back as many coordinators as it takes for a majority; `muster raft status` says whom each of them sees. If most of their disks are lost for good: docs/operating/runbooks.md, "Recover a lost majority". Put `docker compose exec gateway` or `kubectl -n muster exec sts/muster-coordinator --` before `muster`.'
          runbook: docs/operating/runbooks.md#musternoleader

      - alert: MusterTwoLeadersInTerm
        # Cannot happen while the protocol is kept, so there is nothing to wait for. Numbers of one scrape are of one moment.
        expr: count_values("term", raft_term and (coordinator_is_leader == 1)) > 1
        for: 0s
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} coordinators lead in term {{ $labels.term }}'
          description: 'Raft rules this out, and the two may diverge. A data folder that was copied, or two processes on one, is the likely cause. Stop all coordinators but one of them, keep every data folder, compare GET /raft/status and the logs of both, and report it.'
          runbook: docs/operating/runbooks.md#mustertwoleadersinterm

      - alert: MusterSplitBrainSuspected
        # One that is cut off gives up within an election timeout; two scrapes apart both may still be seen.
        expr: >-
          sum(coordinator_is_leader) > 1
          unless on () ALERTS{alertstate="firing", alertname="MusterTwoLeadersInTerm"}
        for: 20s
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} coordinators claim to be the leader'
          description: 'For 20 seconds, in different terms or in different groups. One of two groups was formed by itself when GET /raft/status shows more than one clusterId: compare cluster.coordinators and raft.expect of all of them, and which started on an empty data folder. With one clusterId, one of them does not notice that it was replaced: restart the one in the lower term.'
          runbook: docs/operating/runbooks.md#mustersplitbrainsuspected

      - alert: MusterQuorumAtRisk
        expr: >-
          (sum(raft_counts) or vector(0)) <= floor(max(raft_voters) / 2) + 1
          and max(raft_voters) > 1
          unless on () ALERTS{alertstate="firing", alertname="MusterNoLeader"}
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: 'Only {{ $value }} coordinators are left'
          description: 'If one more is lost there is no majority, and the membership can no longer change. `muster raft status` names the missing one. Start it; if its disk is lost, give it an empty one. Put `docker compose exec gateway` or `kubectl -n muster exec sts/muster-coordinator --` before `muster`.'
          runbook: docs/operating/runbooks.md#musterquorumatrisk

      - alert: MusterFollowerLags
        expr: >-
          max by (peer) (raft_peer_lag_entries) > 1000
          unless on () ALERTS{alertstate="firing", alertname="MusterQuorumAtRisk"}
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.peer }} is {{ $value }} entries behind the leader'
          description: 'It could not take over soon, and what it answers to stale reads is old. Its disk, its processor or the network to it is too slow: raft_peer_rtt_seconds and raft_peer_silent_seconds of the leader, and the log of that coordinator, say which.'
          runbook: docs/operating/runbooks.md#musterfollowerlags
