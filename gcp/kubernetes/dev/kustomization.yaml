# Three nodes on the three machines of one zone. Further members share these machines, because a free trial has no quota for more.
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
        resources:
          node: {cpu: 250m}
        storage:
          size: 10Gi
          storageClassName: omnisql-balanced
          retention: {whenDeleted: Delete}
        scheduling: {antiAffinity: preferred, topologyKey: kubernetes.io/hostname}
