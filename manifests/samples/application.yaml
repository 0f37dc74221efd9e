# Three nodes with a schema and its owner, connection pooling on port 6432, and a metric from an SQL query.
# The metric needs its table, a grant and monitoring.podMonitor.enabled: see docs/kubernetes-operations.md#your-own-metrics.
apiVersion: omnisql.io/v1alpha1
kind: OmniSqlCluster
metadata:
  name: orders
spec:
  replicas: 3
  storage:
    size: 10Gi
  roles:
  - {name: sales_team, login: false}
  schemas:
  - {name: sales, owner: sales_team}
  pooler:
    enabled: true
    poolSize: 5
  monitoring:
    queries:
    - name: invoices
      sql: SELECT state, count(*) AS value FROM sales.invoice GROUP BY state
      labels: [state]
