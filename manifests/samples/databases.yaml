# Three nodes with a second database, pgvector and pg_stat_statements. The first role may subscribe to a PostgreSQL in the pods with the label app: publisher.
apiVersion: omnisql.io/v1alpha1
kind: OmniSqlCluster
metadata:
  name: orders
spec:
  replicas: 3
  storage:
    size: 10Gi
  postgresql:
    parameters:
      pg_stat_statements.track: all
  roles:
  - {name: app, memberOf: [pg_monitor, pg_create_subscription]}
  databases:
  - name: shop
    owner: app
    extensions:
    - {name: vector}
    - {name: pg_stat_statements}
  pooler:
    enabled: true
  networkPolicy:
    egress:
    - podLabels: {app: publisher}
