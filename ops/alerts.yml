# Prometheus alert rules. The scrape job is called "boxoffice" and lists every node of the cluster, and nothing else.
# When one fires, search docs/emergencies.md for its name.
# Check:  promtool check rules alerts.yml && promtool test rules alerts-test.yml
groups:
- name: boxoffice
  rules:
  - alert: BoxofficeNodeDown
    expr: up{job="boxoffice"} == 0
    for: 1m
    labels:
      severity: page
    annotations:
      summary: "{{ $labels.instance }} is down"
  - alert: BoxofficeProblem
    expr: max by (kind) (boxoffice_problems) > 0
    labels:
      severity: warn
    annotations:
      summary: "{{ $labels.kind }}: run boxoffice doctor"
  - alert: BoxofficeNotReady
    expr: boxoffice_node_is_ready == 0
    for: 2m
    labels:
      severity: warn
    annotations:
      summary: "{{ $labels.instance }} is not ready: load balancers send it no traffic"
  - alert: BoxofficeNoNodeReady
    expr: max(boxoffice_node_is_ready) == 0
    for: 30s
    labels:
      severity: page
    annotations:
      summary: "no node is ready: load balancers send no traffic to any"
  # max, not min: a single node that is cut off sees no leader, but the others still book. That must not page.
  - alert: BoxofficeGroupWithoutLeader
    expr: max by (group) (boxoffice_group_has_leader) == 0
    for: 15s
    labels:
      severity: page
    annotations:
      summary: "group {{ $labels.group }} has no leader: its events cannot be booked"
  # Independent of what nodes believe about their leader: even the best-connected node, counting itself, has no majority.
  - alert: BoxofficeNoQuorum
    expr: max(boxoffice_peers_reachable) + 1 <= count(up{job="boxoffice"}) / 2
    for: 15s
    labels:
      severity: page
    annotations:
      summary: "no quorum: nothing can be booked"
  - alert: BoxofficeGroupHalted
    expr: boxoffice_group_is_halted > 0
    labels:
      severity: page
    annotations:
      summary: "{{ $labels.instance }}: group {{ $labels.group }} has halted"
  - alert: BoxofficeExpelled
    expr: boxoffice_node_is_expelled == 1
    labels:
      severity: page
    annotations:
      summary: "{{ $labels.instance }} is refused by the cluster: its log says why"
  - alert: BoxofficeReplicasDiffer
    expr: max by (group) (boxoffice_group_digest_mismatches_total) > 0
    labels:
      severity: page
    annotations:
      summary: "replicas of group {{ $labels.group }} differ"
  - alert: BoxofficeDiskFull
    expr: boxoffice_log_is_writable == 0
    labels:
      severity: page
    annotations:
      summary: "{{ $labels.instance }}: less than 256 MiB of disk left, no new log entries"
  - alert: BoxofficeMixedVersions
    expr: count(count by (version) (boxoffice_build_info)) > 1
    for: 1h
    labels:
      severity: warn
    annotations:
      summary: "nodes have run different versions for an hour: upgrade the remaining nodes"
  - alert: BoxofficeSettings
    expr: max by (setting) (boxoffice_setting_mismatches) > 0
    for: 15m
    labels:
      severity: warn
    annotations:
      summary: "`{{ $labels.setting }}` differs between nodes"
  - alert: BoxofficeClock
    expr: abs(boxoffice_clock_offset_seconds) > 0.5
    for: 1m
    labels:
      severity: warn
    annotations:
      summary: "{{ $labels.instance }}: clock is off by more than 0.5 s"
  - alert: BoxofficeClockAhead
    expr: max by (group) (boxoffice_group_clock_ahead_seconds) > 0
    for: 1m
    labels:
      severity: warn
    annotations:
      summary: "group {{ $labels.group }} has timestamps from the future"
  # The scalar makes the comparison ignore labels. sum, not count: BoxofficeNodeDown already reports a node that is down.
  - alert: BoxofficePeers
    expr: boxoffice_peers_reachable < scalar(sum(up{job="boxoffice"})) - 1
    for: 1m
    labels:
      severity: warn
    annotations:
      summary: "{{ $labels.instance }} cannot reach every running node"
  - alert: BoxofficeSlowDisk
    expr: histogram_quantile(0.99, rate(boxoffice_log_fsync_seconds_bucket[5m])) > 0.05
    for: 10m
    labels:
      severity: warn
    annotations:
      summary: "{{ $labels.instance }}: p99 of log syncs is above 50 ms"
  - alert: BoxofficeOutbox
    expr: boxoffice_outbox_age_seconds > 60
    for: 1m
    labels:
      severity: warn
    annotations:
      summary: "group {{ $labels.group }}: sold tickets do not appear in their owners' lists"
  # E-mails to all ticket holders (bulk) are sent at a limited rate, so they may wait longer.
  - alert: BoxofficeEmailUnsent
    expr: max by (queue) (boxoffice_email_unsent_age_seconds{queue!="bulk"} > 600 or boxoffice_email_unsent_age_seconds > 3 * 3600)
    for: 1m
    labels:
      severity: warn
    annotations:
      summary: "the oldest e-mail in the queue {{ $labels.queue }} has been unsent for {{ $value | humanizeDuration }}"
  - alert: BoxofficeWebhookFailing
    expr: max(boxoffice_webhooks{state="failing"}) > 0
    for: 30m
    labels:
      severity: warn
    annotations:
      summary: "webhooks of organisers have been failing for 30 minutes"
  - alert: BoxofficeArchiveFile
    expr: boxoffice_archive_files_missing > 0
    for: 2m
    labels:
      severity: warn
    annotations:
      summary: "{{ $labels.instance }} lacks the files of archived events, and cannot get them from other nodes"
  - alert: BoxofficeArchiveStuck
    expr: sum(increase(boxoffice_archive_failures_total[15m])) > 0
    for: 1h
    labels:
      severity: warn
    annotations:
      summary: "archiving or recalling events has been failing for an hour"
  - alert: BoxofficeSearch
    expr: boxoffice_search_lag_seconds > 5
    for: 1m
    labels:
      severity: warn
    annotations:
      summary: "{{ $labels.instance }}: the search index is behind"
  - alert: BoxofficePaymentAccount
    expr: max(boxoffice_payment_account_has_error) == 1
    labels:
      severity: page
    annotations:
      summary: "the payment provider refuses our key or account: nobody can pay"
  - alert: BoxofficePaymentProvider
    expr: >
      sum(increase(boxoffice_payment_requests_total{result="no_response"}[5m]))
      > sum(increase(boxoffice_payment_requests_total{result="responded"}[5m]))
    for: 5m
    labels:
      severity: page
    annotations:
      summary: "most requests to the payment provider fail"
  - alert: BoxofficePaymentsStuck
    expr: >
      max by (kind) (boxoffice_payments_open_age_seconds{kind=~"capture|cancellation|refund"}) > 3600
      or max by (kind) (boxoffice_payments_open_age_seconds{kind="pending_refund"}) > 14 * 86400
    labels:
      severity: warn
    annotations:
      summary: "a {{ $labels.kind }} has been open for too long"
  - alert: BoxofficePaymentEvents
    expr: max(boxoffice_payment_events_age_seconds) > 1500
    labels:
      severity: warn
    annotations:
      summary: "the payment provider's events have not been read for 25 minutes"
  - alert: BoxofficePaymentWebhooks
    expr: >
      sum(increase(boxoffice_payment_webhooks_total{result!="ok"}[1h]))
      > sum(increase(boxoffice_payment_webhooks_total{result="ok"}[1h]))
      or (sum(increase(boxoffice_payment_webhooks_total{result="ok"}[1h])) == 0
      and sum(increase(boxoffice_payment_events_total[1h])) >= 10)
    for: 10m
    labels:
      severity: warn
    annotations:
      summary: "the payment provider's webhooks fail or do not arrive"
  - alert: BoxofficeDispute
    expr: max(boxoffice_disputes_open) > 0
    labels:
      severity: warn
    annotations:
      summary: "a payment is disputed"
  # The first backup is made soon after the first start. A node that has just joined does not know of it for a moment.
  - alert: BoxofficeNoBackup
    expr: max(boxoffice_backup_exists) == 0
    for: 1h
    labels:
      severity: warn
    annotations:
      summary: "there is no backup yet"
