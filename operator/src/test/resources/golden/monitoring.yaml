---
apiVersion: "monitoring.coreos.com/v1"
kind: "PodMonitor"
metadata:
  labels:
    release: "prometheus"
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "orders"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql"
  name: "orders-nodes"
  namespace: "demo"
  ownerReferences:
  - apiVersion: "omnisql.io/v1alpha1"
    kind: "OmniSqlCluster"
    blockOwnerDeletion: true
    controller: true
    name: "orders"
    uid: "6f1c2a5e-0000-4000-8000-000000000001"
spec:
  jobLabel: "app.kubernetes.io/name"
  podMetricsEndpoints:
  - interval: "15s"
    path: "/q/metrics"
    port: "admin"
    relabelings:
    - action: "replace"
      sourceLabels:
      - "__meta_kubernetes_pod_name"
      targetLabel: "instance"
    scheme: "https"
    tlsConfig:
      ca:
        secret:
          key: "ca.crt"
          name: "orders-app"
      serverName: "orders.demo.svc"
  - basicAuth:
      password:
        key: "scrape-password"
        name: "orders-queries"
      username:
        key: "scrape-username"
        name: "orders-queries"
    interval: "30s"
    path: "/metrics"
    port: "queries"
    relabelings:
    - action: "replace"
      sourceLabels:
      - "__meta_kubernetes_pod_name"
      targetLabel: "instance"
    - action: "replace"
      replacement: "omnisql-queries"
      targetLabel: "job"
    scheme: "https"
    tlsConfig:
      ca:
        secret:
          key: "ca.crt"
          name: "orders-app"
      serverName: "orders.demo.svc"
  podTargetLabels:
  - "app.kubernetes.io/instance"
  selector:
    matchLabels:
      app.kubernetes.io/instance: "orders"
      app.kubernetes.io/name: "omnisql"
---
apiVersion: "monitoring.coreos.com/v1"
kind: "PrometheusRule"
metadata:
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "orders"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql"
  name: "orders-nodes"
  namespace: "demo"
  ownerReferences:
  - apiVersion: "omnisql.io/v1alpha1"
    kind: "OmniSqlCluster"
    blockOwnerDeletion: true
    controller: true
    name: "orders"
    uid: "6f1c2a5e-0000-4000-8000-000000000001"
spec:
  groups:
  - name: "omnisql"
    rules:
    - alert: "OmniSqlNoLeader"
      expr: "absent(omnisql_leader{namespace=\"demo\",app_kubernetes_io_instance=\"\
        orders\"} == 1 and omnisql_happy{namespace=\"demo\",app_kubernetes_io_instance=\"\
        orders\"} == 1)"
      for: "30s"
      labels:
        severity: "critical"
        namespace: "demo"
        app_kubernetes_io_instance: "orders"
      annotations:
        summary: "No node leads a majority of the members, so writes wait or fail"
        runbook: "docs/monitoring.md#omnisqlnoleader"
    - alert: "OmniSqlNoPrimary"
      expr: "absent(omnisql_postgres_activity{namespace=\"demo\",app_kubernetes_io_instance=\"\
        orders\",activity=\"primary\"} == 1 and ignoring (activity) omnisql_happy{namespace=\"\
        demo\",app_kubernetes_io_instance=\"orders\"} == 1)"
      for: "30s"
      labels:
        severity: "critical"
        namespace: "demo"
        app_kubernetes_io_instance: "orders"
      annotations:
        summary: "No node with a quorum runs the primary, so writes wait or fail"
        runbook: "docs/monitoring.md#omnisqlnoprimary"
    - alert: "OmniSqlNodeProblem"
      expr: "omnisql_problem{namespace=\"demo\",app_kubernetes_io_instance=\"orders\"\
        } == 1"
      for: "30s"
      labels:
        severity: "critical"
        namespace: "demo"
        app_kubernetes_io_instance: "orders"
      annotations:
        summary: "{{ $labels.instance }} fails its self-check: replication.problem\
          \ in /v1/status says why"
        runbook: "docs/monitoring.md#omnisqlnodeproblem"
    - alert: "OmniSqlPostgresDown"
      expr: "omnisql_postgres_ready{namespace=\"demo\",app_kubernetes_io_instance=\"\
        orders\"} == 0 or omnisql_applier_running{namespace=\"demo\",app_kubernetes_io_instance=\"\
        orders\"} == 0"
      for: "1m"
      labels:
        severity: "critical"
        namespace: "demo"
        app_kubernetes_io_instance: "orders"
      annotations:
        summary: "{{ $labels.instance }} has no usable PostgreSQL"
        runbook: "docs/monitoring.md#omnisqlpostgresdown"
    - alert: "OmniSqlNodeDown"
      expr: "up{namespace=\"demo\",app_kubernetes_io_instance=\"orders\",job=\"omnisql\"\
        } == 0"
      for: "1m"
      labels:
        severity: "warning"
        namespace: "demo"
        app_kubernetes_io_instance: "orders"
      annotations:
        summary: "{{ $labels.instance }} does not answer"
        runbook: "docs/monitoring.md#omnisqlnodedown"
    - alert: "OmniSqlNodeWarning"
      expr: "omnisql_warnings{namespace=\"demo\",app_kubernetes_io_instance=\"orders\"\
        } > 0"
      for: "15m"
      labels:
        severity: "warning"
        namespace: "demo"
        app_kubernetes_io_instance: "orders"
      annotations:
        summary: "{{ $labels.instance }} has the warning {{ $labels.kind }}"
        runbook: "docs/monitoring.md#omnisqlnodewarning"
    - alert: "OmniSqlNodeWithoutQuorum"
      expr: "omnisql_happy{namespace=\"demo\",app_kubernetes_io_instance=\"orders\"\
        } == 0"
      for: "30s"
      labels:
        severity: "warning"
        namespace: "demo"
        app_kubernetes_io_instance: "orders"
      annotations:
        summary: "{{ $labels.instance }} is not connected to a quorum that agrees\
          \ on a leader"
        runbook: "docs/monitoring.md#omnisqlnodewithoutquorum"
    - alert: "OmniSqlPeerDisconnected"
      expr: "omnisql_peer_connected{namespace=\"demo\",app_kubernetes_io_instance=\"\
        orders\"} == 0"
      for: "5m"
      labels:
        severity: "warning"
        namespace: "demo"
        app_kubernetes_io_instance: "orders"
      annotations:
        summary: "{{ $labels.instance }} does not reach member {{ $labels.peer }}"
        runbook: "docs/monitoring.md#omnisqlpeerdisconnected"
    - alert: "OmniSqlNodeCannotLead"
      expr: "omnisql_can_lead{namespace=\"demo\",app_kubernetes_io_instance=\"orders\"\
        } == 0 and omnisql_reader{namespace=\"demo\",app_kubernetes_io_instance=\"\
        orders\"} == 0"
      for: "10m"
      labels:
        severity: "warning"
        namespace: "demo"
        app_kubernetes_io_instance: "orders"
      annotations:
        summary: "{{ $labels.instance }} has no data with which it could replace the\
          \ leader"
        runbook: "docs/monitoring.md#omnisqlnodecannotlead"
    - alert: "OmniSqlApplyLag"
      expr: "omnisql_lag_entries{namespace=\"demo\",app_kubernetes_io_instance=\"\
        orders\"} > 10000"
      for: "2m"
      labels:
        severity: "warning"
        namespace: "demo"
        app_kubernetes_io_instance: "orders"
      annotations:
        summary: "{{ $labels.instance }} has not applied {{ $value | humanize }} decided\
          \ log entries"
        runbook: "docs/monitoring.md#omnisqlapplylag"
    - alert: "OmniSqlSlowLog"
      expr: "histogram_quantile(0.99, rate(omnisql_log_sync_seconds_bucket{namespace=\"\
        demo\",app_kubernetes_io_instance=\"orders\"}[5m])) > 0.05"
      for: "10m"
      labels:
        severity: "warning"
        namespace: "demo"
        app_kubernetes_io_instance: "orders"
      annotations:
        summary: "{{ $labels.instance }} needs {{ $value | humanizeDuration }} to\
          \ write the log to disk (99th percentile)"
        runbook: "docs/monitoring.md#omnisqlslowlog"
    - alert: "OmniSqlDiskSpaceLow"
      expr: "omnisql_disk_free_bytes{namespace=\"demo\",app_kubernetes_io_instance=\"\
        orders\"} / omnisql_disk_size_bytes{namespace=\"demo\",app_kubernetes_io_instance=\"\
        orders\"} < 0.15"
      for: "5m"
      labels:
        severity: "warning"
        namespace: "demo"
        app_kubernetes_io_instance: "orders"
      annotations:
        summary: "{{ $labels.instance }} has only {{ $value | humanizePercentage }}\
          \ of its disk free"
        runbook: "docs/monitoring.md#omnisqldiskspacelow"
    - alert: "OmniSqlTransactionIdsOld"
      expr: "max(omnisql_transaction_id_age{namespace=\"demo\",app_kubernetes_io_instance=\"\
        orders\"}) > 500000000"
      for: "15m"
      labels:
        severity: "critical"
        namespace: "demo"
        app_kubernetes_io_instance: "orders"
      annotations:
        summary: "The oldest transaction id is {{ $value | humanize }} transactions\
          \ old; writes stop at 2.1G"
        runbook: "docs/monitoring.md#omnisqltransactionidsold"
    - alert: "OmniSqlMultixactIdsOld"
      expr: "max(omnisql_multixact_id_age{namespace=\"demo\",app_kubernetes_io_instance=\"\
        orders\"}) > 800000000"
      for: "15m"
      labels:
        severity: "critical"
        namespace: "demo"
        app_kubernetes_io_instance: "orders"
      annotations:
        summary: "The oldest multixact id is {{ $value | humanize }} multixacts old;\
          \ shared row locks fail at 2.1G"
        runbook: "docs/monitoring.md#omnisqlmultixactidsold"
    - alert: "OmniSqlCopyDamaged"
      expr: "omnisql_copy_damaged{namespace=\"demo\",app_kubernetes_io_instance=\"\
        orders\"} == 1"
      for: "5m"
      labels:
        severity: "critical"
        namespace: "demo"
        app_kubernetes_io_instance: "orders"
      annotations:
        summary: "{{ $labels.instance }} has a damaged copy of the database and has\
          \ not replaced it yet"
        runbook: "docs/monitoring.md#omnisqlcopydamaged"
    - alert: "OmniSqlDamageFound"
      expr: "increase(omnisql_copy_damage_found_total{namespace=\"demo\",app_kubernetes_io_instance=\"\
        orders\"}[6h]) > 0"
      for: "30s"
      labels:
        severity: "warning"
        namespace: "demo"
        app_kubernetes_io_instance: "orders"
      annotations:
        summary: "{{ $labels.instance }} has found damage in its copy of the database:\
          \ check its disk"
        runbook: "docs/monitoring.md#omnisqldamagefound"
    - alert: "OmniSqlSlotLag"
      expr: "max by (slot) (omnisql_slot_lag_bytes{namespace=\"demo\",app_kubernetes_io_instance=\"\
        orders\"}) > 2^30"
      for: "10m"
      labels:
        severity: "warning"
        namespace: "demo"
        app_kubernetes_io_instance: "orders"
      annotations:
        summary: "The consumer of the slot {{ $labels.slot }} is {{ $value | humanize1024\
          \ }}B behind, and every member keeps that WAL"
        runbook: "docs/monitoring.md#omnisqlslotlag"
    - alert: "OmniSqlSlotLost"
      expr: "max by (slot) (omnisql_slot_lost{namespace=\"demo\",app_kubernetes_io_instance=\"\
        orders\"}) == 1"
      for: "30s"
      labels:
        severity: "critical"
        namespace: "demo"
        app_kubernetes_io_instance: "orders"
      annotations:
        summary: "The slot {{ $labels.slot }} was lost, so its consumer needs a new\
          \ copy of the data"
        runbook: "docs/monitoring.md#omnisqlslotlost"
    - alert: "OmniSqlSlotsUnprotected"
      expr: "omnisql_slots_unprotected{namespace=\"demo\",app_kubernetes_io_instance=\"\
        orders\"} == 1"
      for: "15m"
      labels:
        severity: "warning"
        namespace: "demo"
        app_kubernetes_io_instance: "orders"
      annotations:
        summary: "{{ $labels.instance }} would lose a replication slot if it became\
          \ the leader"
        runbook: "docs/monitoring.md#omnisqlslotsunprotected"
    - alert: "OmniSqlGatewayWithoutLeader"
      expr: "omnisql_gateway_reaches_leader{namespace=\"demo\",app_kubernetes_io_instance=\"\
        orders\"} == 0"
      for: "30s"
      labels:
        severity: "critical"
        namespace: "demo"
        app_kubernetes_io_instance: "orders"
      annotations:
        summary: "{{ $labels.instance }} reaches no leader, so the requests of its\
          \ clients wait or fail"
        runbook: "docs/monitoring.md#omnisqlgatewaywithoutleader"
    - alert: "OmniSqlGatewayDown"
      expr: "up{namespace=\"demo\",app_kubernetes_io_instance=\"orders\",job=\"omnisql-gateway\"\
        } == 0"
      for: "1m"
      labels:
        severity: "warning"
        namespace: "demo"
        app_kubernetes_io_instance: "orders"
      annotations:
        summary: "The gateway {{ $labels.instance }} does not answer"
        runbook: "docs/monitoring.md#omnisqlgatewaydown"
    - alert: "OmniSqlGatewayLacksMember"
      expr: "omnisql_gateway_members{namespace=\"demo\",app_kubernetes_io_instance=\"\
        orders\"} < scalar(count(omnisql_can_lead{namespace=\"demo\",app_kubernetes_io_instance=\"\
        orders\"} == 1 and omnisql_happy{namespace=\"demo\",app_kubernetes_io_instance=\"\
        orders\"} == 1))"
      for: "5m"
      labels:
        severity: "warning"
        namespace: "demo"
        app_kubernetes_io_instance: "orders"
      annotations:
        summary: "{{ $labels.instance }} does not reach every member that could become\
          \ the leader"
        runbook: "docs/monitoring.md#omnisqlgatewaylacksmember"
    - alert: "OmniSqlArchiveLag"
      expr: "max(max_over_time(omnisql_backup_archive_lag_seconds{namespace=\"demo\"\
        ,app_kubernetes_io_instance=\"orders\"}[1m])) > 15"
      for: "5m"
      labels:
        severity: "critical"
        namespace: "demo"
        app_kubernetes_io_instance: "orders"
      annotations:
        summary: "The archive lacks the WAL of the last {{ $value | humanizeDuration\
          \ }}, so a restore would lose those writes"
        runbook: "docs/monitoring.md#omnisqlarchivelag"
    - alert: "OmniSqlBackupOverdue"
      expr: "(max(max_over_time(omnisql_backup_next_timestamp_seconds{namespace=\"\
        demo\",app_kubernetes_io_instance=\"orders\"}[5m])) > 0) < time()"
      for: "6h"
      labels:
        severity: "warning"
        namespace: "demo"
        app_kubernetes_io_instance: "orders"
      annotations:
        summary: "The base backup that was due at {{ $value | humanizeTimestamp }}\
          \ has not succeeded"
        runbook: "docs/monitoring.md#omnisqlbackupoverdue"
    - alert: "OmniSqlVerificationOverdue"
      expr: "(max(max_over_time(omnisql_backup_next_verification_timestamp_seconds{namespace=\"\
        demo\",app_kubernetes_io_instance=\"orders\"}[5m])) > 0) < time()"
      for: "6h"
      labels:
        severity: "warning"
        namespace: "demo"
        app_kubernetes_io_instance: "orders"
      annotations:
        summary: "The verification of a backup that was due at {{ $value | humanizeTimestamp\
          \ }} has not succeeded"
        runbook: "docs/monitoring.md#omnisqlverificationoverdue"
    - alert: "OmniSqlBackupProblem"
      expr: "max by (code) (max_over_time(omnisql_backup_problem{namespace=\"demo\"\
        ,app_kubernetes_io_instance=\"orders\"}[1m])) == 1"
      for: "15m"
      labels:
        severity: "warning"
        namespace: "demo"
        app_kubernetes_io_instance: "orders"
      annotations:
        summary: "Backups have the problem {{ $labels.code }}: /admin/v1/backups says\
          \ why"
        runbook: "docs/monitoring.md#omnisqlbackupproblem"
---
apiVersion: "networking.k8s.io/v1"
kind: "NetworkPolicy"
metadata:
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "orders"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql"
  name: "orders-metrics"
  namespace: "demo"
  ownerReferences:
  - apiVersion: "omnisql.io/v1alpha1"
    kind: "OmniSqlCluster"
    blockOwnerDeletion: true
    controller: true
    name: "orders"
    uid: "6f1c2a5e-0000-4000-8000-000000000001"
spec:
  ingress:
  - from:
    - namespaceSelector: {}
      podSelector:
        matchLabels:
          app.kubernetes.io/name: "prometheus"
    ports:
    - port: 9000
      protocol: "TCP"
    - port: 9187
      protocol: "TCP"
  podSelector:
    matchLabels:
      app.kubernetes.io/instance: "orders"
      app.kubernetes.io/name: "omnisql"
  policyTypes:
  - "Ingress"
