---
apiVersion: "v1"
kind: "Secret"
metadata:
  labels:
    app.kubernetes.io/instance: "orders"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql-router"
  name: "orders-app"
  namespace: "demo"
data:
  ca.crt: "YXV0aG9yaXRpZXM="
  dbname: "b21uaXNxbA=="
  host: "b3JkZXJzLmRlbW8uc3Zj"
  jdbc-uri: "amRiYzpwb3N0Z3Jlc3FsOi8vb3JkZXJzLmRlbW8uc3ZjOjU0MzIvb21uaXNxbD91c2VyPWFwcCZwYXNzd29yZD1wYXNzd29yZCZzc2xtb2RlPXZlcmlmeS1mdWxsJnNzbHJvb3RjZXJ0PS9ldGMvb21uaXNxbC9jYS5jcnQ="
  password: "cGFzc3dvcmQ="
  port: "NTQzMg=="
  uri: "cG9zdGdyZXNxbDovL2FwcDpwYXNzd29yZEBvcmRlcnMuZGVtby5zdmM6NTQzMi9vbW5pc3FsP3NzbG1vZGU9dmVyaWZ5LWZ1bGwmc3Nscm9vdGNlcnQ9L2V0Yy9vbW5pc3FsL2NhLmNydA=="
  username: "YXBw"
type: "Opaque"
---
apiVersion: "v1"
kind: "Secret"
metadata:
  labels:
    app.kubernetes.io/instance: "orders"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql-router"
  name: "orders-routers"
  namespace: "demo"
  ownerReferences:
  - apiVersion: "omnisql.io/v1alpha1"
    kind: "OmniSqlShardedDatabase"
    blockOwnerDeletion: true
    controller: true
    name: "orders"
    uid: "6f1c2a5e-0000-4000-8000-000000000001"
data:
  secret: "c2VjcmV0"
type: "Opaque"
---
apiVersion: "v1"
kind: "Secret"
metadata:
  labels:
    app.kubernetes.io/instance: "orders"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql-router"
  name: "orders-ca"
  namespace: "demo"
data:
  tls.crt: "Y2VydGlmaWNhdGU="
  tls.key: "a2V5"
type: "kubernetes.io/tls"
---
apiVersion: "v1"
kind: "Secret"
metadata:
  annotations:
    omnisql.io/trusted-since: "1970-01-01T00:00:00Z"
    omnisql.io/certificate-since: "1970-01-01T00:00:00Z"
  labels:
    app.kubernetes.io/instance: "orders"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql-router"
  name: "orders-tls"
  namespace: "demo"
  ownerReferences:
  - apiVersion: "omnisql.io/v1alpha1"
    kind: "OmniSqlShardedDatabase"
    blockOwnerDeletion: true
    controller: true
    name: "orders"
    uid: "6f1c2a5e-0000-4000-8000-000000000001"
data:
  ca.crt: "YXV0aG9yaXRpZXM="
  tls.crt: "Y2VydGlmaWNhdGU="
  tls.key: "a2V5"
type: "kubernetes.io/tls"
---
apiVersion: "v1"
kind: "ConfigMap"
metadata:
  labels:
    app.kubernetes.io/instance: "orders"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql-router"
  name: "orders-routers"
  namespace: "demo"
  ownerReferences:
  - apiVersion: "omnisql.io/v1alpha1"
    kind: "OmniSqlShardedDatabase"
    blockOwnerDeletion: true
    controller: true
    name: "orders"
    uid: "6f1c2a5e-0000-4000-8000-000000000001"
data:
  groups-ca.crt: "authorities of the groups"
  router.properties: |
    omnisql.router.admin.host=0.0.0.0
    omnisql.router.admin.port=9000
    omnisql.router.data-folder=/var/lib/omnisql/data
    omnisql.router.groups-tls.authority-file=/etc/omnisql/groups-ca.crt
    omnisql.router.groups.1=orders-g1-rw.demo.svc:5432,orders-g1.demo.svc:5432
    omnisql.router.groups.2=orders-g2-rw.demo.svc:5432,orders-g2.demo.svc:5432
    omnisql.router.groups.3=orders-g3-rw.demo.svc:5432,orders-g3.demo.svc:5432
    omnisql.router.postgres.control-folder=/run/omnisql/control
    omnisql.router.postgres.socket-folder=/run/omnisql/socket
    omnisql.router.rebalance.automatic=true
    omnisql.router.rebalance.imbalance-bytes-min=268435456
    omnisql.router.rebalance.range-bytes-max=4294967296
    omnisql.router.retired-groups=3
    omnisql.router.secret-file=/etc/omnisql-secrets/routers/secret
    omnisql.router.sql.host=0.0.0.0
    omnisql.router.sql.port=5432
    omnisql.router.tls.certificate-file=/etc/omnisql-secrets/tls/tls.crt
    omnisql.router.tls.key-file=/etc/omnisql-secrets/tls/tls.key
    omnisql.router.tls.required=true
---
apiVersion: "v1"
kind: "Service"
metadata:
  labels:
    app.kubernetes.io/instance: "orders"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql-router"
  name: "orders"
  namespace: "demo"
  ownerReferences:
  - apiVersion: "omnisql.io/v1alpha1"
    kind: "OmniSqlShardedDatabase"
    blockOwnerDeletion: true
    controller: true
    name: "orders"
    uid: "6f1c2a5e-0000-4000-8000-000000000001"
spec:
  ports:
  - name: "sql"
    port: 5432
    protocol: "TCP"
    targetPort: "sql"
  selector:
    app.kubernetes.io/instance: "orders"
    app.kubernetes.io/name: "omnisql-router"
  type: "ClusterIP"
---
apiVersion: "policy/v1"
kind: "PodDisruptionBudget"
metadata:
  labels:
    app.kubernetes.io/instance: "orders"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql-router"
  name: "orders-routers"
  namespace: "demo"
  ownerReferences:
  - apiVersion: "omnisql.io/v1alpha1"
    kind: "OmniSqlShardedDatabase"
    blockOwnerDeletion: true
    controller: true
    name: "orders"
    uid: "6f1c2a5e-0000-4000-8000-000000000001"
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/instance: "orders"
      app.kubernetes.io/name: "omnisql-router"
  unhealthyPodEvictionPolicy: "AlwaysAllow"
---
apiVersion: "networking.k8s.io/v1"
kind: "NetworkPolicy"
metadata:
  labels:
    app.kubernetes.io/instance: "orders"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql-router"
  name: "orders-routers"
  namespace: "demo"
  ownerReferences:
  - apiVersion: "omnisql.io/v1alpha1"
    kind: "OmniSqlShardedDatabase"
    blockOwnerDeletion: true
    controller: true
    name: "orders"
    uid: "6f1c2a5e-0000-4000-8000-000000000001"
spec:
  egress:
  - ports:
    - port: 5432
      protocol: "TCP"
    to:
    - podSelector:
        matchLabels:
          omnisql.io/sharded-database: "orders"
  - ports:
    - port: 53
      protocol: "UDP"
    - port: 53
      protocol: "TCP"
  - ports:
    - port: 5353
      protocol: "UDP"
    - port: 5353
      protocol: "TCP"
    to:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: "openshift-dns"
      podSelector: {}
  ingress:
  - from:
    - podSelector: {}
    ports:
    - port: 5432
      protocol: "TCP"
  - from:
    - namespaceSelector: {}
      podSelector:
        matchLabels:
          app.kubernetes.io/name: "omnisql-operator"
    ports:
    - port: 9000
      protocol: "TCP"
  podSelector:
    matchLabels:
      app.kubernetes.io/instance: "orders"
      app.kubernetes.io/name: "omnisql-router"
  policyTypes:
  - "Ingress"
  - "Egress"
---
apiVersion: "apps/v1"
kind: "Deployment"
metadata:
  labels:
    app.kubernetes.io/instance: "orders"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql-router"
  name: "orders-routers"
  namespace: "demo"
  ownerReferences:
  - apiVersion: "omnisql.io/v1alpha1"
    kind: "OmniSqlShardedDatabase"
    blockOwnerDeletion: true
    controller: true
    name: "orders"
    uid: "6f1c2a5e-0000-4000-8000-000000000001"
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/instance: "orders"
      app.kubernetes.io/name: "omnisql-router"
  strategy:
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
    type: "RollingUpdate"
  template:
    metadata:
      annotations:
        omnisql.io/settings: "7a7ba50b1c20429d"
        omnisql.io/router-secret: "95e65e7812ac8ca2"
      labels:
        app.kubernetes.io/instance: "orders"
        app.kubernetes.io/managed-by: "omnisql-operator"
        app.kubernetes.io/name: "omnisql-router"
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/instance: "orders"
                  app.kubernetes.io/name: "omnisql-router"
              topologyKey: "kubernetes.io/hostname"
            weight: 100
      automountServiceAccountToken: false
      containers:
      - command:
        - "/usr/local/bin/omnisql-router"
        - "/etc/omnisql/router.properties"
        image: "omnisql/node:test"
        imagePullPolicy: "IfNotPresent"
        lifecycle:
          preStop:
            sleep:
              seconds: 5
        livenessProbe:
          failureThreshold: 6
          httpGet:
            path: "/q/health/live"
            port: "admin"
          periodSeconds: 10
          timeoutSeconds: 5
        name: "router"
        ports:
        - containerPort: 5432
          name: "sql"
          protocol: "TCP"
        - containerPort: 9000
          name: "admin"
          protocol: "TCP"
        readinessProbe:
          failureThreshold: 2
          httpGet:
            path: "/q/health/ready"
            port: "admin"
          periodSeconds: 2
          timeoutSeconds: 3
        resources:
          limits:
            memory: "640Mi"
          requests:
            cpu: "100m"
            memory: "640Mi"
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - "ALL"
          readOnlyRootFilesystem: true
        startupProbe:
          failureThreshold: 150
          httpGet:
            path: "/q/health/live"
            port: "admin"
          periodSeconds: 2
          timeoutSeconds: 3
        volumeMounts:
        - mountPath: "/var/lib/omnisql"
          name: "data"
        - mountPath: "/run/omnisql"
          name: "run"
        - mountPath: "/tmp"
          name: "tmp"
        - mountPath: "/etc/omnisql"
          name: "settings"
          readOnly: true
        - mountPath: "/etc/omnisql-secrets/tls"
          name: "certificate"
          readOnly: true
        - mountPath: "/etc/omnisql-secrets/routers"
          name: "router-secret"
          readOnly: true
      enableServiceLinks: false
      initContainers:
      - env:
        - name: "PGHOST"
          value: "/run/omnisql/socket"
        - name: "PGUSER"
          value: "omnisql_system"
        - name: "PGDATABASE"
          value: "omnisql"
        - name: "PGOPTIONS"
          value: "-c default_transaction_read_only=on"
        - name: "OMNISQL_POSTGRES_FOLDER"
          value: "/var/lib/omnisql/data/router-postgresql"
        image: "omnisql/postgres:test"
        imagePullPolicy: "IfNotPresent"
        name: "postgres"
        resources:
          limits:
            memory: "640Mi"
          requests:
            cpu: "100m"
            memory: "640Mi"
        restartPolicy: "Always"
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - "ALL"
          readOnlyRootFilesystem: true
        startupProbe:
          exec:
            command:
            - "test"
            - "-s"
            - "/run/omnisql/control/state"
          failureThreshold: 300
          periodSeconds: 1
        volumeMounts:
        - mountPath: "/var/lib/omnisql"
          name: "data"
        - mountPath: "/run/omnisql"
          name: "run"
        - mountPath: "/tmp"
          name: "tmp"
        - mountPath: "/dev/shm"
          name: "shm"
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: "OnRootMismatch"
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: "RuntimeDefault"
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/instance: "orders"
            app.kubernetes.io/name: "omnisql-router"
        maxSkew: 1
        topologyKey: "topology.kubernetes.io/zone"
        whenUnsatisfiable: "ScheduleAnyway"
      volumes:
      - emptyDir:
          sizeLimit: "16Mi"
        name: "run"
      - emptyDir:
          sizeLimit: "64Mi"
        name: "tmp"
      - emptyDir:
          medium: "Memory"
          sizeLimit: "128Mi"
        name: "shm"
      - configMap:
          defaultMode: 292
          name: "orders-routers"
        name: "settings"
      - emptyDir:
          sizeLimit: "16Gi"
        name: "data"
      - name: "router-secret"
        secret:
          defaultMode: 288
          items:
          - key: "secret"
            path: "secret"
          secretName: "orders-routers"
      - name: "certificate"
        secret:
          defaultMode: 288
          items:
          - key: "tls.crt"
            path: "tls.crt"
          - key: "tls.key"
            path: "tls.key"
          secretName: "orders-tls"
---
apiVersion: "omnisql.io/v1alpha1"
kind: "OmniSqlCluster"
metadata:
  annotations:
    omnisql.io/group-stage: "Member"
    omnisql.io/router-secret: "95e65e7812ac8ca2"
  labels:
    app.kubernetes.io/instance: "orders"
    app.kubernetes.io/managed-by: "omnisql-operator"
    omnisql.io/sharded-database: "orders"
  name: "orders-g2"
  namespace: "demo"
  ownerReferences:
  - apiVersion: "omnisql.io/v1alpha1"
    kind: "OmniSqlShardedDatabase"
    blockOwnerDeletion: true
    controller: true
    name: "orders"
    uid: "6f1c2a5e-0000-4000-8000-000000000001"
spec:
  replicas: 3
  images:
    pullPolicy: "IfNotPresent"
  storage:
    size: "10Gi"
    retention:
      whenDeleted: "Retain"
      whenScaled: "Delete"
  postgresql:
    owner: "app"
    parameters: {}
  consensus:
    electionTimeoutMs: 500
    defaultReadLevel: "leader"
  resources:
    node:
      cpu: "100m"
      memory: "640Mi"
    postgres:
      cpu: "100m"
      memory: "640Mi"
  scheduling:
    nodeSelector: {}
    tolerations: []
    antiAffinity: "preferred"
    topologyKey: "kubernetes.io/hostname"
    spread: true
    topologySpreadConstraints: []
  podUser:
    id: 10001
    assignedByPlatform: false
  monitoring:
    podMonitor:
      enabled: false
      labels: {}
    prometheusRule:
      enabled: false
      labels: {}
    queries: []
  logging:
    format: "json"
    level: "INFO"
    clientData: true
  networkPolicy:
    enabled: true
    clients:
    - podLabels:
        app.kubernetes.io/instance: "orders"
        app.kubernetes.io/name: "omnisql-router"
  services:
    readOnly:
      enabled: false
