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
    - alert: "OmniSqlNodeDown"
      expr: "up{namespace=\"demo\",app_kubernetes_io_instance=\"orders\",job=\"omnisql\"\
        } == 0"
      for: "1m"
      labels:
        severity: "warning"
      annotations:
        summary: "{{ $labels.instance }} does not answer"
    - alert: "OmniSqlNoLeader"
      expr: "sum(omnisql_leader{namespace=\"demo\",app_kubernetes_io_instance=\"orders\"\
        }) != 1 or absent(omnisql_leader{namespace=\"demo\",app_kubernetes_io_instance=\"\
        orders\"})"
      for: "30s"
      labels:
        severity: "critical"
      annotations:
        summary: "Number of leaders: {{ $value }}. Writes wait until exactly one node\
          \ is the leader"
    - alert: "OmniSqlNodeWithoutQuorum"
      expr: "omnisql_happy{namespace=\"demo\",app_kubernetes_io_instance=\"orders\"\
        } == 0"
      for: "30s"
      labels:
        severity: "warning"
      annotations:
        summary: "{{ $labels.instance }} is not connected to a quorum that agrees\
          \ on a leader"
    - alert: "OmniSqlPeerDisconnected"
      expr: "omnisql_peer_connected{namespace=\"demo\",app_kubernetes_io_instance=\"\
        orders\"} == 0"
      for: "5m"
      labels:
        severity: "warning"
      annotations:
        summary: "{{ $labels.instance }} does not reach member {{ $labels.peer }}"
    - alert: "OmniSqlNoPrimary"
      expr: "sum(omnisql_postgres_activity{namespace=\"demo\",app_kubernetes_io_instance=\"\
        orders\",activity=\"primary\"}) == 0"
      for: "30s"
      labels:
        severity: "critical"
      annotations:
        summary: "No node runs the primary, so writes wait. Look at replication.canLead\
          \ and replication.problem in /v1/status of each node"
    - alert: "OmniSqlNodeProblem"
      expr: "omnisql_problem{namespace=\"demo\",app_kubernetes_io_instance=\"orders\"\
        } == 1"
      for: "30s"
      labels:
        severity: "critical"
      annotations:
        summary: "{{ $labels.instance }} cannot do its job: replication.problem in\
          \ /v1/status says why"
    - alert: "OmniSqlNodeCannotLead"
      expr: "omnisql_can_lead{namespace=\"demo\",app_kubernetes_io_instance=\"orders\"\
        } == 0 and omnisql_reader{namespace=\"demo\",app_kubernetes_io_instance=\"\
        orders\"} == 0"
      for: "10m"
      labels:
        severity: "warning"
      annotations:
        summary: "{{ $labels.instance }} has no data with which it could replace the\
          \ leader"
    - alert: "OmniSqlPostgresDown"
      expr: "omnisql_postgres_ready{namespace=\"demo\",app_kubernetes_io_instance=\"\
        orders\"} == 0 or omnisql_applier_running{namespace=\"demo\",app_kubernetes_io_instance=\"\
        orders\"} == 0"
      for: "1m"
      labels:
        severity: "critical"
      annotations:
        summary: "{{ $labels.instance }} has no usable PostgreSQL"
    - alert: "OmniSqlApplyLag"
      expr: "omnisql_lag_entries{namespace=\"demo\",app_kubernetes_io_instance=\"\
        orders\"} > 10000"
      for: "2m"
      labels:
        severity: "warning"
      annotations:
        summary: "{{ $labels.instance }} has not applied {{ $value }} decided log\
          \ entries"
    - alert: "OmniSqlSlowLog"
      expr: "histogram_quantile(0.99, sum by (instance, le) (rate(omnisql_log_sync_seconds_bucket{namespace=\"\
        demo\",app_kubernetes_io_instance=\"orders\"}[5m]))) > 0.05"
      for: "5m"
      labels:
        severity: "warning"
      annotations:
        summary: "{{ $labels.instance }} needs more than 50 ms to write the log to\
          \ disk"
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
