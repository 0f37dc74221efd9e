# A new sharded database with the data that another one had at a restore point.
apiVersion: omnisql.io/v1alpha1
kind: OmniSqlShardedDatabase
metadata:
  name: orders-restored
spec:
  groups: 2
  bootstrap:
    fromBackup:
      store: {location: s3://backups/orders, region: eu-west-1, credentialsSecretName: backup-store}
      targetName: before-upgrade
  template:
    replicas: 3
    storage:
      size: 10Gi
