# Three members and two gateways. The Service "orders" leads to the gateways, so clients keep their connections when a member stops.
apiVersion: omnisql.io/v1alpha1
kind: OmniSqlCluster
metadata:
  name: orders
spec:
  replicas: 3
  storage:
    size: 10Gi
  gateway:
    replicas: 2
