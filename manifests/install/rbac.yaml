# The operator's permissions in all namespaces, including all Secrets. It has no access to Nodes, PersistentVolumes or RBAC objects.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: omnisql-operator
  namespace: omnisql-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: omnisql-operator
rules:
- apiGroups: [omnisql.io]
  resources: [omnisqlclusters]
  # It creates and deletes only the groups of sharded databases.
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [omnisql.io]
  resources: [omnisqlbackups, omnisqlshardeddatabases]
  verbs: [get, list, watch]
- apiGroups: [omnisql.io]
  resources: [omnisqlclusters/status, omnisqlbackups/status, omnisqlshardeddatabases/status]
  verbs: [patch]
- apiGroups: [omnisql.io]
  # Owner references that block deletion need it where the admission controller asks for it.
  resources: [omnisqlclusters/finalizers, omnisqlshardeddatabases/finalizers]
  verbs: [update]
- apiGroups: [""]
  resources: [services, configmaps, secrets]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [""]
  resources: [serviceaccounts]
  verbs: [get, list, watch, create, patch]
- apiGroups: [""]
  resources: [pods]
  verbs: [get, list, watch, delete]
- apiGroups: [""]
  resources: [persistentvolumeclaims]
  verbs: [get, list, watch, patch, delete]
- apiGroups: [apps]
  resources: [statefulsets, deployments]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [batch]
  resources: [jobs]
  verbs: [get, create, delete]
- apiGroups: [policy]
  resources: [poddisruptionbudgets]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [discovery.k8s.io]
  resources: [endpointslices]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [discovery.k8s.io]
  # OpenShift asks for it if an EndpointSlice has the addresses of pods.
  resources: [endpointslices/restricted]
  verbs: [create]
- apiGroups: [networking.k8s.io]
  resources: [networkpolicies]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [monitoring.coreos.com]
  resources: [podmonitors, prometheusrules]
  verbs: [get, create, patch, delete]
- apiGroups: [events.k8s.io]
  resources: [events]
  verbs: [list, create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: omnisql-operator
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: omnisql-operator
subjects:
- kind: ServiceAccount
  name: omnisql-operator
  namespace: omnisql-system
---
# Of several operators one works: they agree by a lease in their own namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: omnisql-operator-lease
  namespace: omnisql-system
rules:
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [create]
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [omnisql-operator]
  verbs: [get, update, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: omnisql-operator-lease
  namespace: omnisql-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: omnisql-operator-lease
subjects:
- kind: ServiceAccount
  name: omnisql-operator
  namespace: omnisql-system
