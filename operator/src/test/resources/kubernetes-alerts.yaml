# Cases for `promtool test rules`. AlertRulesTest writes the operator's rules for two clusters beside this file.
rule_files: [orders.yaml, billing.yaml]
evaluation_interval: 15s
tests:
  - name: a pod that cannot be scheduled is no target, so its peers report it
    interval: 1m
    input_series:
      - series: 'up{job="omnisql", namespace="shop", app_kubernetes_io_instance="orders", instance="orders-0"}'
        values: 1x10
      - series: 'up{job="omnisql", namespace="shop", app_kubernetes_io_instance="orders", instance="orders-2"}'
        values: 1 stale
      - series: 'omnisql_peer_connected{job="omnisql", namespace="shop", app_kubernetes_io_instance="orders", instance="orders-0", peer="3"}'
        values: 1 0x9
      - series: 'omnisql_peer_connected{job="omnisql", namespace="shop", app_kubernetes_io_instance="billing", instance="billing-0", peer="3"}'
        values: 1x10
    alert_rule_test:
      - {eval_time: 7m, alertname: OmniSqlNodeDown, exp_alerts: []}
      - {eval_time: 5m, alertname: OmniSqlPeerDisconnected, exp_alerts: []}
      - eval_time: 7m
        alertname: OmniSqlPeerDisconnected
        exp_alerts:
          - exp_labels: {severity: warning, job: omnisql, namespace: shop, app_kubernetes_io_instance: orders, instance: orders-0, peer: "3"}
            exp_annotations:
              summary: orders-0 does not reach member 3
              runbook: docs/monitoring.md#omnisqlpeerdisconnected

  - name: all pods of one cluster are gone, and the leader of another does not hide that
    interval: 1m
    input_series:
      - series: 'omnisql_leader{job="omnisql", namespace="shop", app_kubernetes_io_instance="orders", instance="orders-0"}'
        values: 1 stale
      - series: 'omnisql_happy{job="omnisql", namespace="shop", app_kubernetes_io_instance="orders", instance="orders-0"}'
        values: 1 stale
      - series: 'omnisql_postgres_activity{job="omnisql", namespace="shop", app_kubernetes_io_instance="orders", instance="orders-0", activity="primary"}'
        values: 1 stale
      - series: 'omnisql_leader{job="omnisql", namespace="shop", app_kubernetes_io_instance="billing", instance="billing-0"}'
        values: 1x10
      - series: 'omnisql_happy{job="omnisql", namespace="shop", app_kubernetes_io_instance="billing", instance="billing-0"}'
        values: 1x10
      - series: 'omnisql_postgres_activity{job="omnisql", namespace="shop", app_kubernetes_io_instance="billing", instance="billing-0", activity="primary"}'
        values: 1x10
    alert_rule_test:
      - {eval_time: 1m15s, alertname: OmniSqlNoLeader, exp_alerts: []}
      - eval_time: 2m
        alertname: OmniSqlNoLeader
        exp_alerts:
          - exp_labels: {severity: critical, namespace: shop, app_kubernetes_io_instance: orders}
            exp_annotations:
              summary: No node leads a majority of the members, so writes wait or fail
              runbook: docs/monitoring.md#omnisqlnoleader
      - eval_time: 2m
        alertname: OmniSqlNoPrimary
        exp_alerts:
          - exp_labels: {severity: critical, namespace: shop, app_kubernetes_io_instance: orders}
            exp_annotations:
              summary: No node with a quorum runs the primary, so writes wait or fail
              runbook: docs/monitoring.md#omnisqlnoprimary

  - name: the archive of one cluster lags, and that of another does not hide it
    interval: 15s
    input_series:
      - series: 'omnisql_backup_archive_lag_seconds{job="omnisql", namespace="shop", app_kubernetes_io_instance="orders", instance="orders-0"}'
        values: 60x80
      - series: 'omnisql_backup_problem{job="omnisql", namespace="shop", app_kubernetes_io_instance="orders", instance="orders-0", code="store_denied"}'
        values: 1x80
      - series: 'omnisql_backup_archive_lag_seconds{job="omnisql", namespace="shop", app_kubernetes_io_instance="billing", instance="billing-0"}'
        values: 1x80
    promql_expr_test:
      - expr: count by (alertname, app_kubernetes_io_instance) (ALERTS{alertstate="firing", alertname=~"OmniSql(ArchiveLag|BackupProblem)"})
        eval_time: 18m
        exp_samples:
          - {labels: '{alertname="OmniSqlArchiveLag", app_kubernetes_io_instance="orders"}', value: 1}
          - {labels: '{alertname="OmniSqlBackupProblem", app_kubernetes_io_instance="orders"}', value: 1}

  - name: a gateway that is down is no node, and a failover raises no alert for a gateway
    interval: 15s
    input_series:
      - series: 'up{job="omnisql-gateway", namespace="shop", app_kubernetes_io_instance="orders", instance="orders-gateways-a"}'
        values: 0x20
      - series: 'omnisql_gateway_reaches_leader{job="omnisql-gateway", namespace="shop", app_kubernetes_io_instance="orders", instance="orders-gateways-b"}'
        values: 0x20
      - series: 'omnisql_gateway_reaches_leader{job="omnisql-gateway", namespace="shop", app_kubernetes_io_instance="billing", instance="billing-gateways-a"}'
        values: 1x6 0 0 1x12
    alert_rule_test:
      - {eval_time: 2m, alertname: OmniSqlNodeDown, exp_alerts: []}
      - eval_time: 2m
        alertname: OmniSqlGatewayDown
        exp_alerts:
          - exp_labels: {severity: warning, job: omnisql-gateway, namespace: shop, app_kubernetes_io_instance: orders, instance: orders-gateways-a}
            exp_annotations:
              summary: The gateway orders-gateways-a does not answer
              runbook: docs/monitoring.md#omnisqlgatewaydown
      - eval_time: 2m
        alertname: OmniSqlGatewayWithoutLeader
        exp_alerts:
          - exp_labels: {severity: critical, job: omnisql-gateway, namespace: shop, app_kubernetes_io_instance: orders, instance: orders-gateways-b}
            exp_annotations:
              summary: orders-gateways-b reaches no leader, so the requests of its clients wait or fail
              runbook: docs/monitoring.md#omnisqlgatewaywithoutleader

  - name: a gateway lacks a member only if that member is of its own cluster and could lead
    interval: 1m
    input_series:
      - series: 'omnisql_can_lead{job="omnisql", namespace="shop", app_kubernetes_io_instance="orders", instance="orders-0"}'
        values: 1x10
      - series: 'omnisql_happy{job="omnisql", namespace="shop", app_kubernetes_io_instance="orders", instance="orders-0"}'
        values: 1x10
      - series: 'omnisql_can_lead{job="omnisql", namespace="shop", app_kubernetes_io_instance="orders", instance="orders-1"}'
        values: 1x10
      - series: 'omnisql_happy{job="omnisql", namespace="shop", app_kubernetes_io_instance="orders", instance="orders-1"}'
        values: 1x10
      - series: 'omnisql_can_lead{job="omnisql", namespace="shop", app_kubernetes_io_instance="orders", instance="orders-2"}'
        values: 1x10
      - series: 'omnisql_happy{job="omnisql", namespace="shop", app_kubernetes_io_instance="orders", instance="orders-2"}'
        values: 0x10
      - series: 'omnisql_can_lead{job="omnisql", namespace="shop", app_kubernetes_io_instance="orders", instance="orders-readers-0"}'
        values: 1x10
      - series: 'omnisql_gateway_members{job="omnisql-gateway", namespace="shop", app_kubernetes_io_instance="orders", instance="orders-gateways-a"}'
        values: 2x10
      - series: 'omnisql_gateway_members{job="omnisql-gateway", namespace="shop", app_kubernetes_io_instance="orders", instance="orders-gateways-b"}'
        values: 1x10
      - series: 'omnisql_can_lead{job="omnisql", namespace="shop", app_kubernetes_io_instance="billing", instance="billing-0"}'
        values: 1x10
      - series: 'omnisql_happy{job="omnisql", namespace="shop", app_kubernetes_io_instance="billing", instance="billing-0"}'
        values: 1x10
      - series: 'omnisql_gateway_members{job="omnisql-gateway", namespace="shop", app_kubernetes_io_instance="billing", instance="billing-gateways-a"}'
        values: 1x10
    alert_rule_test:
      - {eval_time: 4m, alertname: OmniSqlGatewayLacksMember, exp_alerts: []}
      - eval_time: 6m
        alertname: OmniSqlGatewayLacksMember
        exp_alerts:
          - exp_labels: {severity: warning, job: omnisql-gateway, namespace: shop, app_kubernetes_io_instance: orders, instance: orders-gateways-b}
            exp_annotations:
              summary: orders-gateways-b does not reach every member that could become the leader
              runbook: docs/monitoring.md#omnisqlgatewaylacksmember

  - name: an old prepared transaction is reported once, and only for its sharded database
    interval: 1m
    input_series:
      - series: 'omnisql_shard_group_oldest_prepared_seconds{namespace="shop", app_kubernetes_io_instance="orders", instance="a", group="2"}'
        values: 0+60x10
      - series: 'omnisql_shard_group_oldest_prepared_seconds{namespace="shop", app_kubernetes_io_instance="orders", instance="b", group="2"}'
        values: 0+60x10
      - series: 'omnisql_shard_group_oldest_prepared_seconds{namespace="shop", app_kubernetes_io_instance="billing", instance="c", group="2"}'
        values: 2x10
    alert_rule_test:
      - {eval_time: 2m, alertname: OmniSqlPreparedTransactionOld, exp_alerts: []}
      - eval_time: 3m
        alertname: OmniSqlPreparedTransactionOld
        exp_alerts:
          - exp_labels: {severity: critical, namespace: shop, app_kubernetes_io_instance: orders, group: "2"}
            exp_annotations:
              summary: A transaction has been prepared in group 2 for 3m 0s, and keeps its locks
              runbook: docs/monitoring.md#omnisqlpreparedtransactionold
