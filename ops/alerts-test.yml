# Run: promtool test rules alerts-test.yml
rule_files: [alerts.yml]
evaluation_interval: 15s

tests:
- name: healthy cluster, no alert
  interval: 15s
  input_series:
  - {series: 'up{job="boxoffice",instance="n1"}', values: '1x20'}
  - {series: 'up{job="boxoffice",instance="n2"}', values: '1x20'}
  - {series: 'up{job="boxoffice",instance="n3"}', values: '1x20'}
  - {series: 'boxoffice_peers_reachable{job="boxoffice",instance="n1"}', values: '2x20'}
  - {series: 'boxoffice_peers_reachable{job="boxoffice",instance="n2"}', values: '2x20'}
  - {series: 'boxoffice_peers_reachable{job="boxoffice",instance="n3"}', values: '2x20'}
  - {series: 'boxoffice_group_has_leader{job="boxoffice",instance="n1",group="1"}', values: '1x20'}
  - {series: 'boxoffice_group_has_leader{job="boxoffice",instance="n2",group="1"}', values: '1x20'}
  - {series: 'boxoffice_group_has_leader{job="boxoffice",instance="n3",group="1"}', values: '1x20'}
  alert_rule_test:
  - {alertname: BoxofficePeers, eval_time: 4m}
  - {alertname: BoxofficeGroupWithoutLeader, eval_time: 4m}
  - {alertname: BoxofficeNoQuorum, eval_time: 4m}

- name: e-mails wait and a webhook fails
  interval: 1m
  input_series:
  - {series: 'boxoffice_email_unsent_age_seconds{instance="n1",queue="transactional"}', values: '0+60x20 0x200'}
  - {series: 'boxoffice_email_unsent_age_seconds{instance="n2",queue="transactional"}', values: '0+60x20 0x200'}
  - {series: 'boxoffice_email_unsent_age_seconds{instance="n1",queue="bulk"}', values: '0+60x220'}
  - {series: 'boxoffice_webhooks{instance="n1",state="working"}', values: '3x220'}
  - {series: 'boxoffice_webhooks{instance="n1",state="failing"}', values: '1x40 0x180'}
  alert_rule_test:
  - {alertname: BoxofficeEmailUnsent, eval_time: 9m}
  - alertname: BoxofficeEmailUnsent
    eval_time: 15m
    exp_alerts:
    - exp_labels: {severity: warn, queue: transactional}
      exp_annotations: {summary: the oldest e-mail in the queue transactional has been unsent for 15m 0s}
  - {alertname: BoxofficeEmailUnsent, eval_time: 60m}
  - alertname: BoxofficeEmailUnsent
    eval_time: 190m
    exp_alerts:
    - exp_labels: {severity: warn, queue: bulk}
      exp_annotations: {summary: the oldest e-mail in the queue bulk has been unsent for 3h 10m 0s}
  - {alertname: BoxofficeWebhookFailing, eval_time: 20m}
  - alertname: BoxofficeWebhookFailing
    eval_time: 35m
    exp_alerts:
    - exp_labels: {severity: warn}
      exp_annotations: {summary: webhooks of organisers have been failing for 30 minutes}
  - {alertname: BoxofficeWebhookFailing, eval_time: 60m}
- name: payments are fine for half an hour, then everything goes wrong
  interval: 1m
  input_series:
  - {series: 'boxoffice_payment_account_has_error{instance="n1"}', values: '0x30 1x120'}
  - {series: 'boxoffice_payment_requests_total{instance="n1",result="responded"}', values: '0+10x30 300x120'}
  - {series: 'boxoffice_payment_requests_total{instance="n1",result="no_response"}', values: '0+1x150'}
  - {series: 'boxoffice_payments_open_age_seconds{instance="n1",kind="capture"}', values: '1x30 0+60x120'}
  - {series: 'boxoffice_payments_open_age_seconds{instance="n1",kind="pending_refund"}', values: '86400+60x150'}
  - {series: 'boxoffice_payment_events_age_seconds{instance="n1"}', values: '600x30 900+60x120'}
  - {series: 'boxoffice_payment_webhooks_total{instance="n1",result="ok"}', values: '0+5x30 150x120'}
  - {series: 'boxoffice_payment_webhooks_total{instance="n1",result="bad_signature"}', values: '0x150'}
  - {series: 'boxoffice_payment_events_total{instance="n1"}', values: '0+5x150'}
  - {series: 'boxoffice_problems{instance="n1",kind="refund_failed"}', values: '0x30 1x120'}
  - {series: 'boxoffice_disputes_open{instance="n1"}', values: '0x30 1x120'}
  alert_rule_test:
  - {alertname: BoxofficePaymentAccount, eval_time: 29m}
  - alertname: BoxofficePaymentAccount
    eval_time: 120m
    exp_alerts:
    - exp_labels: {severity: page}
      exp_annotations: {summary: "the payment provider refuses our key or account: nobody can pay"}
  - {alertname: BoxofficePaymentProvider, eval_time: 29m}
  - alertname: BoxofficePaymentProvider
    eval_time: 120m
    exp_alerts:
    - exp_labels: {severity: page}
      exp_annotations: {summary: "most requests to the payment provider fail"}
  - {alertname: BoxofficePaymentsStuck, eval_time: 29m}
  - alertname: BoxofficePaymentsStuck
    eval_time: 120m
    exp_alerts:
    - exp_labels: {severity: warn, kind: capture}
      exp_annotations: {summary: "a capture has been open for too long"}
  - {alertname: BoxofficePaymentEvents, eval_time: 29m}
  - alertname: BoxofficePaymentEvents
    eval_time: 120m
    exp_alerts:
    - exp_labels: {severity: warn}
      exp_annotations: {summary: "the payment provider's events have not been read for 25 minutes"}
  - {alertname: BoxofficePaymentWebhooks, eval_time: 29m}
  - alertname: BoxofficePaymentWebhooks
    eval_time: 120m
    exp_alerts:
    - exp_labels: {severity: warn}
      exp_annotations: {summary: "the payment provider's webhooks fail or do not arrive"}
  - {alertname: BoxofficeProblem, eval_time: 29m}
  - alertname: BoxofficeProblem
    eval_time: 120m
    exp_alerts:
    - exp_labels: {severity: warn, kind: refund_failed}
      exp_annotations: {summary: "refund_failed: run boxoffice doctor"}
  - {alertname: BoxofficeDispute, eval_time: 29m}
  - alertname: BoxofficeDispute
    eval_time: 120m
    exp_alerts:
    - exp_labels: {severity: warn}
      exp_annotations: {summary: "a payment is disputed"}

- name: n3 is cut off but still scraped, so warn about peers and do not page
  interval: 15s
  input_series:
  - {series: 'up{job="boxoffice",instance="n1"}', values: '1x20'}
  - {series: 'up{job="boxoffice",instance="n2"}', values: '1x20'}
  - {series: 'up{job="boxoffice",instance="n3"}', values: '1x20'}
  - {series: 'boxoffice_peers_reachable{job="boxoffice",instance="n1"}', values: '1x20'}
  - {series: 'boxoffice_peers_reachable{job="boxoffice",instance="n2"}', values: '1x20'}
  - {series: 'boxoffice_peers_reachable{job="boxoffice",instance="n3"}', values: '0x20'}
  - {series: 'boxoffice_group_has_leader{job="boxoffice",instance="n1",group="1"}', values: '1x20'}
  - {series: 'boxoffice_group_has_leader{job="boxoffice",instance="n2",group="1"}', values: '1x20'}
  - {series: 'boxoffice_group_has_leader{job="boxoffice",instance="n3",group="1"}', values: '0x20'}
  alert_rule_test:
  - {alertname: BoxofficeGroupWithoutLeader, eval_time: 4m}
  - {alertname: BoxofficeNoQuorum, eval_time: 4m}
  - {alertname: BoxofficePeers, eval_time: 30s}
  - alertname: BoxofficePeers
    eval_time: 4m
    exp_alerts:
    - exp_labels: {severity: warn, job: boxoffice, instance: n1}
      exp_annotations: {summary: n1 cannot reach every running node}
    - exp_labels: {severity: warn, job: boxoffice, instance: n2}
      exp_annotations: {summary: n2 cannot reach every running node}
    - exp_labels: {severity: warn, job: boxoffice, instance: n3}
      exp_annotations: {summary: n3 cannot reach every running node}

- name: n3 is down, which only BoxofficeNodeDown reports
  interval: 15s
  input_series:
  - {series: 'up{job="boxoffice",instance="n1"}', values: '1x20'}
  - {series: 'up{job="boxoffice",instance="n2"}', values: '1x20'}
  - {series: 'up{job="boxoffice",instance="n3"}', values: '0x20'}
  - {series: 'boxoffice_peers_reachable{job="boxoffice",instance="n1"}', values: '1x20'}
  - {series: 'boxoffice_peers_reachable{job="boxoffice",instance="n2"}', values: '1x20'}
  - {series: 'boxoffice_group_has_leader{job="boxoffice",instance="n1",group="1"}', values: '1x20'}
  - {series: 'boxoffice_group_has_leader{job="boxoffice",instance="n2",group="1"}', values: '1x20'}
  alert_rule_test:
  - {alertname: BoxofficePeers, eval_time: 4m}
  - {alertname: BoxofficeGroupWithoutLeader, eval_time: 4m}
  - {alertname: BoxofficeNoQuorum, eval_time: 4m}
  - alertname: BoxofficeNodeDown
    eval_time: 4m
    exp_alerts:
    - exp_labels: {severity: page, job: boxoffice, instance: n3}
      exp_annotations: {summary: n3 is down}

- name: no node knows a leader of group 2, so page for that group only
  interval: 15s
  input_series:
  - {series: 'boxoffice_group_has_leader{job="boxoffice",instance="n1",group="1"}', values: '1x20'}
  - {series: 'boxoffice_group_has_leader{job="boxoffice",instance="n2",group="1"}', values: '1x20'}
  - {series: 'boxoffice_group_has_leader{job="boxoffice",instance="n3",group="1"}', values: '1x20'}
  - {series: 'boxoffice_group_has_leader{job="boxoffice",instance="n1",group="2"}', values: '1x3 0x17'}
  - {series: 'boxoffice_group_has_leader{job="boxoffice",instance="n2",group="2"}', values: '1x3 0x17'}
  - {series: 'boxoffice_group_has_leader{job="boxoffice",instance="n3",group="2"}', values: '1x3 0x17'}
  alert_rule_test:
  - {alertname: BoxofficeGroupWithoutLeader, eval_time: 45s}
  - alertname: BoxofficeGroupWithoutLeader
    eval_time: 4m
    exp_alerts:
    - exp_labels: {severity: page, group: "2"}
      exp_annotations: {summary: "group 2 has no leader: its events cannot be booked"}

- name: five nodes lose two (still a quorum), then a third
  interval: 15s
  input_series:
  - {series: 'up{job="boxoffice",instance="n1"}', values: '1x40'}
  - {series: 'up{job="boxoffice",instance="n2"}', values: '1x40'}
  - {series: 'up{job="boxoffice",instance="n3"}', values: '1x19 0x20'}
  - {series: 'up{job="boxoffice",instance="n4"}', values: '0x40'}
  - {series: 'up{job="boxoffice",instance="n5"}', values: '0x40'}
  - {series: 'boxoffice_peers_reachable{job="boxoffice",instance="n1"}', values: '2x19 1x20'}
  - {series: 'boxoffice_peers_reachable{job="boxoffice",instance="n2"}', values: '2x19 1x20'}
  - {series: 'boxoffice_peers_reachable{job="boxoffice",instance="n3"}', values: '2x19 stale'}
  alert_rule_test:
  - {alertname: BoxofficeNoQuorum, eval_time: 4m}
  - alertname: BoxofficeNoQuorum
    eval_time: 6m
    exp_alerts:
    - exp_labels: {severity: page}
      exp_annotations: {summary: "no quorum: nothing can be booked"}

- name: one node of three is not ready, then none is
  interval: 15s
  input_series:
  - {series: 'boxoffice_node_is_ready{job="boxoffice",instance="n1"}', values: '1x19 0x20'}
  - {series: 'boxoffice_node_is_ready{job="boxoffice",instance="n2"}', values: '1x19 0x20'}
  - {series: 'boxoffice_node_is_ready{job="boxoffice",instance="n3"}', values: '0x40'}
  alert_rule_test:
  - {alertname: BoxofficeNotReady, eval_time: 1m}
  - alertname: BoxofficeNotReady
    eval_time: 4m
    exp_alerts:
    - exp_labels: {severity: warn, job: boxoffice, instance: n3}
      exp_annotations: {summary: "n3 is not ready: load balancers send it no traffic"}
  - {alertname: BoxofficeNoNodeReady, eval_time: 4m}
  - alertname: BoxofficeNoNodeReady
    eval_time: 6m
    exp_alerts:
    - exp_labels: {severity: page}
      exp_annotations: {summary: "no node is ready: load balancers send no traffic to any"}

- name: an upgrade that stops half way, settings that differ, no backup
  interval: 1m
  input_series:
  - {series: 'boxoffice_build_info{job="boxoffice",instance="n1",version="1.0.0"}', values: '1x30 stale'}
  - {series: 'boxoffice_build_info{job="boxoffice",instance="n1",version="1.1.0"}', values: '_x30 1x200'}
  - {series: 'boxoffice_build_info{job="boxoffice",instance="n2",version="1.0.0"}', values: '1x230'}
  - {series: 'boxoffice_group_digest_mismatches_total{job="boxoffice",instance="n1",group="3"}', values: '0x230'}
  - {series: 'boxoffice_group_digest_mismatches_total{job="boxoffice",instance="n1",group="4"}', values: '0x10 2x220'}
  - {series: 'boxoffice_setting_mismatches{job="boxoffice",instance="n1",setting="tickets"}', values: '1x230'}
  - {series: 'boxoffice_setting_mismatches{job="boxoffice",instance="n1",setting="groups"}', values: '0x230'}
  - {series: 'boxoffice_backup_exists{job="boxoffice",instance="n1"}', values: '0x100 1x130'}
  - {series: 'boxoffice_backup_exists{job="boxoffice",instance="n2"}', values: '0x230'}
  alert_rule_test:
  - alertname: BoxofficeReplicasDiffer
    eval_time: 20m
    exp_alerts:
    - exp_labels: {severity: page, group: "4"}
      exp_annotations: {summary: replicas of group 4 differ}
  - {alertname: BoxofficeMixedVersions, eval_time: 80m}
  - alertname: BoxofficeMixedVersions
    eval_time: 100m
    exp_alerts:
    - exp_labels: {severity: warn}
      exp_annotations: {summary: "nodes have run different versions for an hour: upgrade the remaining nodes"}
  - alertname: BoxofficeSettings
    eval_time: 20m
    exp_alerts:
    - exp_labels: {severity: warn, setting: tickets}
      exp_annotations: {summary: "`tickets` differs between nodes"}
  - {alertname: BoxofficeNoBackup, eval_time: 50m}
  - alertname: BoxofficeNoBackup
    eval_time: 90m
    exp_alerts:
    - exp_labels: {severity: warn}
      exp_annotations: {summary: there is no backup yet}
  - {alertname: BoxofficeNoBackup, eval_time: 120m}
- name: the archive
  interval: 1m
  input_series:
  - {series: 'boxoffice_archive_files_missing{job="boxoffice",instance="n1"}', values: '0 1 0x100'}
  - {series: 'boxoffice_archive_files_missing{job="boxoffice",instance="n2"}', values: '0x5 1x100'}
  - {series: 'boxoffice_archive_failures_total{job="boxoffice",instance="n1"}', values: '0+3x100'}
  alert_rule_test:
  - {alertname: BoxofficeArchiveFile, eval_time: 4m}
  - alertname: BoxofficeArchiveFile
    eval_time: 10m
    exp_alerts:
    - exp_labels: {severity: warn, job: boxoffice, instance: n2}
      exp_annotations: {summary: "n2 lacks the files of archived events, and cannot get them from other nodes"}
  - {alertname: BoxofficeArchiveStuck, eval_time: 30m}
  - alertname: BoxofficeArchiveStuck
    eval_time: 70m
    exp_alerts:
    - exp_labels: {severity: warn}
      exp_annotations: {summary: "archiving or recalling events has been failing for an hour"}
