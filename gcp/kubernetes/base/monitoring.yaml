# Google's managed Prometheus collects the metrics of the nodes. The name becomes their label job, by which the alerts and the dashboard select them.
apiVersion: monitoring.googleapis.com/v1
kind: PodMonitoring
metadata:
  name: omnisql
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: omnisql
  endpoints:
    - port: admin
      scheme: https
      # Pods are called by address, which no certificate names; what is read is not secret.
      tls: {insecureSkipVerify: true}
      path: /q/metrics
      interval: 30s
  targetLabels:
    metadata: [pod, container, node]
---
# The same for gateways, whose alerts need a job of their own.
apiVersion: monitoring.googleapis.com/v1
kind: PodMonitoring
metadata:
  name: omnisql-gateway
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: omnisql-gateway
  endpoints:
    - port: admin
      scheme: https
      tls: {insecureSkipVerify: true}
      path: /q/metrics
      interval: 30s
  targetLabels:
    metadata: [pod, container, node]
---
# The same for the routers of a sharded database, whose management port has no TLS.
apiVersion: monitoring.googleapis.com/v1
kind: PodMonitoring
metadata:
  name: omnisql-router
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: omnisql-router
  endpoints:
    - port: admin
      path: /q/metrics
      interval: 30s
  targetLabels:
    metadata: [pod, container, node]
---
# Admits Prometheus to the management port. The operator's own policies do not.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: omnisql-metrics
spec:
  podSelector:
    matchExpressions:
      - {key: app.kubernetes.io/name, operator: In, values: [omnisql, omnisql-gateway, omnisql-router]}
  policyTypes: [Ingress]
  ingress:
    - from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: gmp-system
      ports:
        - port: 9000
          protocol: TCP
