# Like alerts.test.yml, for cases that last up to hours. Fewer evaluations keep them quick.
rule_files: [alerts.yml]
evaluation_interval: 30s

tests:
  - name: a member that stays DOWN is told for an hour, one that is back within a minute is not
    interval: 15s
    input_series:
      - { series: 'coordinator_is_leader{instance="c1"}', values: '1x440' }
      # One was DOWN before; another is for 45 s at 2:00, and a third from 10:00 on.
      - { series: 'cluster_members{instance="c1",status="DOWN"}', values: '1x7 2x2 1x28 2x400' }
      - { series: 'cluster_members{instance="c2",status="DOWN"}', values: '1x7 2x2 1x28 2x400' }
      - { series: 'cluster_members{instance="c1",status="HEALTHY"}', values: '7x440' }
    alert_rule_test:
      - { eval_time: 150s, alertname: MusterMemberDown, exp_alerts: [] }
      - { eval_time: 5m, alertname: MusterMemberDown, exp_alerts: [] }
      - eval_time: 12m
        alertname: MusterMemberDown
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: 'Members that went DOWN and are not back: 1'
              description: 'They were lost within the last hour and get no requests. `muster status` names them, `muster why NODE` says what was seen. Start them again, unless others have taken their place. Put `docker compose exec gateway` or `kubectl -n muster exec sts/muster-coordinator --` before `muster`.'
              runbook: docs/operating/runbooks.md#mustermemberdown
      - { eval_time: 75m, alertname: MusterMemberDown, exp_alerts: [] }

  - name: two processes with one node id are told at once, and until it is over for a while
    interval: 15s
    input_series:
      - { series: 'cluster_node_ids_doubled_total{job="coordinator",instance="c1"}', values: '0x8 1x120' }
    alert_rule_test:
      - { eval_time: 90s, alertname: MusterNodeIdDoubled, exp_alerts: [] }
      - eval_time: 150s
        alertname: MusterNodeIdDoubled
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: 'Two processes use one node id'
              description: 'Only the newer one gets traffic. The log of a coordinator names the node and both addresses, and so does `muster why NODE`. Give each process its own node.id. Put `docker compose exec gateway` or `kubectl -n muster exec sts/muster-coordinator --` before `muster`.'
              runbook: docs/operating/runbooks.md#musternodeiddoubled
      - { eval_time: 20m, alertname: MusterNodeIdDoubled, exp_alerts: [] }

  - name: records that were deleted unread are told at once and for an hour, also when that was found at the start of a process
    interval: 1m
    input_series:
      - {
          series: 'messaging_records_lost_total{topic="logs.records",group="muster-consumer",instance="c1"}',
          values: '_x10 700x120',
        }
    alert_rule_test:
      - { eval_time: 9m, alertname: MusterRecordsLost, exp_alerts: [] }
      - eval_time: 12m
        alertname: MusterRecordsLost
        exp_alerts:
          - exp_labels: { severity: critical, topic: logs.records, group: muster-consumer }
            exp_annotations:
              summary: '700 records of logs.records were deleted before muster-consumer read them'
              description: 'The group, or the database that it writes to, was down for longer than the bus keeps records, or they were too many for it. They are gone unless their source still has them. Raise the retention of the topic if outages may last that long.'
              runbook: docs/operating/runbooks.md#musterrecordslost
      - { eval_time: 90m, alertname: MusterRecordsLost, exp_alerts: [] }

  - name: a stuck group is told until it moves, and so is a Kafka that cannot be asked
    interval: 1m
    input_series:
      - { series: 'kafka_consumer_stuck_partitions{kafka="main",group="billing"}', values: '0x4 2x4 0x20' }
      - { series: 'kafka_groups_watch_up{kafka="main"}', values: '1x10 0x19' }
    alert_rule_test:
      - { eval_time: 5m, alertname: MusterConsumerStuck, exp_alerts: [] }
      - eval_time: 7m
        alertname: MusterConsumerStuck
        exp_alerts:
          - exp_labels: { severity: critical, kafka: main, group: billing }
            exp_annotations:
              summary: 'The consumer group billing is stuck'
              description: 'A consumer holds a partition and makes no progress, although records are waiting. `muster groups` names the member and the cause. Put `docker compose exec gateway` or `kubectl -n muster exec sts/muster-coordinator --` before `muster`.'
              runbook: docs/operating/runbooks.md#musterconsumerstuck
      - { eval_time: 11m, alertname: MusterConsumerStuck, exp_alerts: [] }
      - { eval_time: 13m, alertname: MusterGroupsUnwatched, exp_alerts: [] }
      - eval_time: 20m
        alertname: MusterGroupsUnwatched
        exp_alerts:
          - exp_labels: { severity: warning, kafka: main }
            exp_annotations:
              summary: 'The Kafka main is not reporting its consumer groups'
              description: 'Consumers without an agent can be stuck unnoticed. `muster groups` says what the brokers answer: check the addresses and the log-in in groups.kafka. Put `docker compose exec gateway` or `kubectl -n muster exec sts/muster-coordinator --` before `muster`.'
              runbook: docs/operating/runbooks.md#mustergroupsunwatched

  - name: a certificate is told when it ends soon for how long it was made, until it is replaced; a short one that is renewed in time is not
    interval: 1m
    input_series:
      - { series: 'tls_certificate_days_left{instance="c1",file="/tls/c1.pem"}', values: '21.5x20 20.75x40 364x60' }
      - { series: 'tls_certificate_renewal_due{instance="c1",file="/tls/c1.pem"}', values: '0x20 1x40 0x60' }
      - { series: 'tls_certificate_days_left{instance="c2",file="/tls/c2.pem"}', values: '0.4x120' }
      - { series: 'tls_certificate_renewal_due{instance="c2",file="/tls/c2.pem"}', values: '0x120' }
    alert_rule_test:
      - { eval_time: 20m, alertname: MusterCertificateEndsSoon, exp_alerts: [] }
      - eval_time: 40m
        alertname: MusterCertificateEndsSoon
        exp_alerts:
          - exp_labels: { severity: warning, instance: c1, file: /tls/c1.pem }
            exp_annotations:
              summary: 'The certificate /tls/c1.pem of c1 expires in 20.75 days'
              description: 'Once it has expired, connections to that service fail. Replace the certificate file: it is used within seconds, without a restart. See docs/operating/tls.md, "Replace certificates".'
              runbook: docs/operating/runbooks.md#mustercertificateendssoon
      - { eval_time: 70m, alertname: MusterCertificateEndsSoon, exp_alerts: [] }

  - name: storage that grows fast without a limit is reported until a limit is set; a large database alone is not
    interval: 1m
    input_series:
      - { series: 'consumer_table_bytes{instance="c1",table="log_record"}', values: '90e9x16 92e9x30' }
      - { series: 'consumer_logs_kept_seconds{instance="c1"}', values: '0x40' }
      - { series: 'consumer_logs_kept_bytes{instance="c1"}', values: '0x33 100e9x6' }
    alert_rule_test:
      - { eval_time: 16m, alertname: MusterStorageGrowing, exp_alerts: [] }
      - eval_time: 33m
        alertname: MusterStorageGrowing
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: 'Log records grew by 2GB within a day, without a limit'
              description: 'No retention is set, so the database grows until its disk is full. Then nothing more is stored. Set consumer.logsKeepHours or consumer.logsKeepMegabytes.'
              runbook: docs/operating/runbooks.md#musterstoragegrowing
      - { eval_time: 35m, alertname: MusterStorageGrowing, exp_alerts: [] }
