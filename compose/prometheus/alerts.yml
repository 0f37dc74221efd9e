# Alerts for the nodes and gateways of one cluster, and the routers of one sharded database. Each has a section in docs/monitoring.md, which also names their tests.
groups:
  - name: omnisql
    rules:
      # A leader without a majority keeps its role and its primary, so only a node with a quorum counts.
      - alert: OmniSqlNoLeader
        expr: absent(omnisql_leader == 1 and omnisql_happy == 1)
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: No node leads a majority of the members, so writes wait or fail
          runbook: docs/monitoring.md#omnisqlnoleader
      - alert: OmniSqlNoPrimary
        expr: absent(omnisql_postgres_activity{activity="primary"} == 1 and ignoring (activity) omnisql_happy == 1)
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: No node with a quorum runs the primary, so writes wait or fail
          runbook: docs/monitoring.md#omnisqlnoprimary
      - alert: OmniSqlNodeProblem
        expr: omnisql_problem == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} fails its self-check: replication.problem in /v1/status says why"
          runbook: docs/monitoring.md#omnisqlnodeproblem
      - alert: OmniSqlPostgresDown
        expr: omnisql_postgres_ready == 0 or omnisql_applier_running == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has no usable PostgreSQL"
          runbook: docs/monitoring.md#omnisqlpostgresdown
      - alert: OmniSqlNodeDown
        expr: up{job="omnisql"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          runbook: docs/monitoring.md#omnisqlnodedown
      - alert: OmniSqlNodeWarning
        expr: omnisql_warnings > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has the warning {{ $labels.kind }}"
          runbook: docs/monitoring.md#omnisqlnodewarning
      - alert: OmniSqlNodeWithoutQuorum
        expr: omnisql_happy == 0
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is not connected to a quorum that agrees on a leader"
          runbook: docs/monitoring.md#omnisqlnodewithoutquorum
      - alert: OmniSqlPeerDisconnected
        expr: omnisql_peer_connected == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not reach member {{ $labels.peer }}"
          runbook: docs/monitoring.md#omnisqlpeerdisconnected
      - alert: OmniSqlNodeCannotLead
        expr: omnisql_can_lead == 0 and omnisql_reader == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has no data with which it could replace the leader"
          runbook: docs/monitoring.md#omnisqlnodecannotlead
      - alert: OmniSqlApplyLag
        expr: omnisql_lag_entries > 10000
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has not applied {{ $value | humanize }} decided log entries"
          runbook: docs/monitoring.md#omnisqlapplylag
      # It waits longer than its range, because one slow fsync of a quiet cluster determines the quantile for the whole range.
      - alert: OmniSqlSlowLog
        expr: histogram_quantile(0.99, rate(omnisql_log_sync_seconds_bucket[5m])) > 0.05
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} needs {{ $value | humanizeDuration }} to write the log to disk (99th percentile)"
          runbook: docs/monitoring.md#omnisqlslowlog
      - alert: OmniSqlDiskSpaceLow
        expr: omnisql_disk_free_bytes / omnisql_disk_size_bytes < 0.15
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has only {{ $value | humanizePercentage }} of its disk free"
          runbook: docs/monitoring.md#omnisqldiskspacelow
      - alert: OmniSqlTransactionIdsOld
        expr: max(omnisql_transaction_id_age) > 500000000
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "The oldest transaction id is {{ $value | humanize }} transactions old; writes stop at 2.1G"
          runbook: docs/monitoring.md#omnisqltransactionidsold
      - alert: OmniSqlMultixactIdsOld
        expr: max(omnisql_multixact_id_age) > 800000000
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "The oldest multixact id is {{ $value | humanize }} multixacts old; shared row locks fail at 2.1G"
          runbook: docs/monitoring.md#omnisqlmultixactidsold
      - alert: OmniSqlCopyDamaged
        expr: omnisql_copy_damaged == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has a damaged copy of the database and has not replaced it yet"
          runbook: docs/monitoring.md#omnisqlcopydamaged
      - alert: OmniSqlDamageFound
        expr: increase(omnisql_copy_damage_found_total[6h]) > 0
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has found damage in its copy of the database: check its disk"
          runbook: docs/monitoring.md#omnisqldamagefound
      - alert: OmniSqlSlotLag
        expr: max by (slot) (omnisql_slot_lag_bytes) > 2^30
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The consumer of the slot {{ $labels.slot }} is {{ $value | humanize1024 }}B behind, and every member keeps that WAL"
          runbook: docs/monitoring.md#omnisqlslotlag
      - alert: OmniSqlSlotLost
        expr: max by (slot) (omnisql_slot_lost) == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "The slot {{ $labels.slot }} was lost, so its consumer needs a new copy of the data"
          runbook: docs/monitoring.md#omnisqlslotlost
      - alert: OmniSqlSlotsUnprotected
        expr: omnisql_slots_unprotected == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} would lose a replication slot if it became the leader"
          runbook: docs/monitoring.md#omnisqlslotsunprotected
      - alert: OmniSqlGatewayWithoutLeader
        expr: omnisql_gateway_reaches_leader == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} reaches no leader, so the requests of its clients wait or fail"
          runbook: docs/monitoring.md#omnisqlgatewaywithoutleader
      - alert: OmniSqlGatewayDown
        expr: up{job="omnisql-gateway"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The gateway {{ $labels.instance }} does not answer"
          runbook: docs/monitoring.md#omnisqlgatewaydown
      # A member that is down does not count, because it has its own alerts.
      - alert: OmniSqlGatewayLacksMember
        expr: omnisql_gateway_members < scalar(count(omnisql_can_lead == 1 and omnisql_happy == 1))
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not reach every member that could become the leader"
          runbook: docs/monitoring.md#omnisqlgatewaylacksmember
      # Every node reports the cluster's values for backups, and NaN while it knows none. The ranges bridge a change of leader.
      - alert: OmniSqlArchiveLag
        expr: max(max_over_time(omnisql_backup_archive_lag_seconds[1m])) > 15
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The archive lacks the WAL of the last {{ $value | humanizeDuration }}, so a restore would lose those writes"
          runbook: docs/monitoring.md#omnisqlarchivelag
      - alert: OmniSqlBackupOverdue
        expr: (max(max_over_time(omnisql_backup_next_timestamp_seconds[5m])) > 0) < time()
        for: 6h
        labels: {severity: warning}
        annotations:
          summary: "The base backup that was due at {{ $value | humanizeTimestamp }} has not succeeded"
          runbook: docs/monitoring.md#omnisqlbackupoverdue
      - alert: OmniSqlVerificationOverdue
        expr: (max(max_over_time(omnisql_backup_next_verification_timestamp_seconds[5m])) > 0) < time()
        for: 6h
        labels: {severity: warning}
        annotations:
          summary: "The verification of a backup that was due at {{ $value | humanizeTimestamp }} has not succeeded"
          runbook: docs/monitoring.md#omnisqlverificationoverdue
      - alert: OmniSqlBackupProblem
        expr: max by (code) (max_over_time(omnisql_backup_problem[1m])) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Backups have the problem {{ $labels.code }}: /admin/v1/backups says why"
          runbook: docs/monitoring.md#omnisqlbackupproblem
  - name: omnisql-router
    rules:
      - alert: OmniSqlRouterDown
        expr: up{job="omnisql-router"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The router {{ $labels.instance }} does not answer"
          runbook: docs/monitoring.md#omnisqlrouterdown
      # Such a router has no metrics of groups, so no other alert would fire.
      - alert: OmniSqlRouterNotReady
        expr: omnisql_router_ready == 0
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: "The router {{ $labels.instance }} has not completed its start, and takes no clients"
          runbook: docs/monitoring.md#omnisqlrouternotready
      - alert: OmniSqlGroupDown
        expr: omnisql_shard_group_up == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} reaches no leader of group {{ $labels.group }}, so statements that need this group fail"
          runbook: docs/monitoring.md#omnisqlgroupdown
      - alert: OmniSqlPreparedTransactionOld
        expr: max by (group) (omnisql_shard_group_oldest_prepared_seconds) > 60
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A transaction has been prepared in group {{ $labels.group }} for {{ $value | humanizeDuration }}, and keeps its locks"
          runbook: docs/monitoring.md#omnisqlpreparedtransactionold
      - alert: OmniSqlChangeStuck
        expr: max(omnisql_shard_change_lock_seconds) > 1800
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A move or a transaction with DDL has run for {{ $value | humanizeDuration }}, so other moves, DDL and restore points fail"
          runbook: docs/monitoring.md#omnisqlchangestuck
      # A router repeats its own moves after ten minutes at most, so the range covers the pauses.
      - alert: OmniSqlMoveFailed
        expr: sum(increase(omnisql_shard_moves_total{outcome="failed"}[30m])) > 0
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "A move or split of a range has failed: omnisql.moves says why"
          runbook: docs/monitoring.md#omnisqlmovefailed
      - alert: OmniSqlHistoryBroken
        expr: omnisql_shard_history_broken == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot replay the history of the schema, so DDL and statements across groups fail"
          runbook: docs/monitoring.md#omnisqlhistorybroken
