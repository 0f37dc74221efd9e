# A machine for each member, spread evenly over three zones: the loss of one zone takes a minority.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../base
patches:
  - target: {kind: OmniSqlCluster}
    patch: |
      apiVersion: omnisql.io/v1alpha1
      kind: OmniSqlCluster
      metadata: {name: any}
      spec:
        storage:
          size: 100Gi
          storageClassName: omnisql-ssd
          retention: {whenDeleted: Retain}
        scheduling:
          antiAffinity: required
          topologyKey: kubernetes.io/hostname
          # A zone that is down must not count, or no pod could return to a zone with two members.
          topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone, nodeTaintsPolicy: Honor}]
        # While a zone is down, a new volume would give another zone a majority. GKE replaces a lost machine by itself.
        recovery: {replaceAfterSeconds: 21600}
        # Requests, not limits. GKE's own pods request a part of the machine's 4 CPUs.
        resources:
          node: {cpu: 500m, memory: 1Gi}
          postgres: {cpu: "2", memory: 8Gi}
