# Alerts that need the attention of an administrator.
groups:
  - name: omnisql
    rules:
      - alert: OmniSqlNodeDown
        expr: up{job="omnisql"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
      - alert: OmniSqlNoLeader
        expr: sum(omnisql_leader) != 1 or absent(omnisql_leader)
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "Number of leaders: {{ $value }}. Writes wait until exactly one node is the leader"
      - alert: OmniSqlNodeWithoutQuorum
        expr: omnisql_happy == 0
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is not connected to a quorum that agrees on a leader"
      - alert: OmniSqlPeerDisconnected
        expr: omnisql_peer_connected == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not reach member {{ $labels.peer }}"
      - alert: OmniSqlNoPrimary
        expr: sum(omnisql_postgres_activity{activity="primary"}) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "No node runs the primary, so writes wait. Look at replication.canLead and replication.problem in /v1/status of each node"
      - alert: OmniSqlNodeProblem
        expr: omnisql_problem == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot do its job: replication.problem in /v1/status says why"
      - alert: OmniSqlNodeCannotLead
        expr: omnisql_can_lead == 0 and omnisql_reader == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has no data with which it could replace the leader"
      - alert: OmniSqlPostgresDown
        expr: omnisql_postgres_ready == 0 or omnisql_applier_running == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has no usable PostgreSQL"
      - alert: OmniSqlApplyLag
        expr: omnisql_lag_entries > 10000
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has not applied {{ $value }} decided log entries"
      - alert: OmniSqlSlowLog
        expr: histogram_quantile(0.99, sum by (instance, le) (rate(omnisql_log_sync_seconds_bucket[5m]))) > 0.05
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} needs more than 50 ms to write the log to disk"
