# Stands in for what GKE installs. The requests are a model's estimate for one machine: its DaemonSets and a third of its Deployments.
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: gke-system, namespace: kube-system}
spec:
  selector:
    matchLabels: {app: gke-system}
  template:
    metadata:
      labels: {app: gke-system}
    spec:
      tolerations: [{operator: Exists}]
      terminationGracePeriodSeconds: 1
      containers:
        - name: system
          image: THE_IMAGE
          imagePullPolicy: IfNotPresent
          command: [sleep, infinity]
          workingDir: /disks
          securityContext: {runAsUser: 0}
          resources:
            requests: {cpu: 800m, memory: 1280Mi}
          volumeMounts: [{name: disks, mountPath: /disks}]
      volumes:
        - name: disks
          hostPath: {path: THE_FOLDER, type: DirectoryOrCreate}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: podmonitorings.monitoring.googleapis.com}
spec:
  group: monitoring.googleapis.com
  scope: Namespaced
  names: {kind: PodMonitoring, plural: podmonitorings}
  versions:
    - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: rules.monitoring.googleapis.com}
spec:
  group: monitoring.googleapis.com
  scope: Namespaced
  names: {kind: Rules, plural: rules}
  versions:
    - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
