# Recovery after a permanent loss of the quorum: the remaining member with a usable PostgreSQL and the most log entries continues as a new cluster.
# Read docs/kubernetes-troubleshooting.md#a-lost-quorum first. Replace the uid by the value of status.clusterUid; with another uid nothing happens.
apiVersion: omnisql.io/v1alpha1
kind: OmniSqlCluster
metadata:
  name: orders
spec:
  replicas: 3
  storage:
    size: 10Gi
  recovery:
    forceNewCluster:
      acknowledgeDataLoss: 00000000-0000-4000-8000-000000000000
