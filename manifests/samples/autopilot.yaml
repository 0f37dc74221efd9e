# For GKE Autopilot: a zone for each of three members.
apiVersion: omnisql.io/v1alpha1
kind: OmniSqlCluster
metadata:
  name: separated
spec:
  replicas: 3
  storage:
    size: 10Gi
  scheduling:
    antiAffinity: required
    topologyKey: topology.kubernetes.io/zone
  # With a required anti-affinity, Autopilot refuses a pod that requests less than 500m.
  resources:
    node: {cpu: 500m}
    postgres: {cpu: 250m}
