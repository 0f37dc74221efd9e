---
apiVersion: "v1"
kind: "ServiceAccount"
metadata:
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "ledger"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql"
  name: "ledger"
  namespace: "demo"
  ownerReferences:
  - apiVersion: "omnisql.io/v1alpha1"
    kind: "OmniSqlCluster"
    blockOwnerDeletion: true
    controller: true
    name: "ledger"
    uid: "6f1c2a5e-0000-4000-8000-000000000001"
automountServiceAccountToken: false
---
apiVersion: "v1"
kind: "Secret"
metadata:
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "ledger"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql"
  name: "ledger-app"
  namespace: "demo"
data:
  ca.crt: "YXV0aG9yaXRpZXM="
  dbname: "b21uaXNxbA=="
  host: "bGVkZ2VyLmRlbW8uc3Zj"
  jdbc-uri: "amRiYzpwb3N0Z3Jlc3FsOi8vbGVkZ2VyLmRlbW8uc3ZjOjU0MzIvb21uaXNxbD91c2VyPWxlZGdlciZwYXNzd29yZD1vd25lcnMtcGFzc3dvcmQmc3NsbW9kZT12ZXJpZnktZnVsbCZzc2xyb290Y2VydD0vZXRjL29tbmlzcWwvY2EuY3J0"
  password: "b3duZXJzLXBhc3N3b3Jk"
  port: "NTQzMg=="
  ro-jdbc-uri: "amRiYzpwb3N0Z3Jlc3FsOi8vbGVkZ2VyLXJvLmRlbW8uc3ZjOjU0MzIvb21uaXNxbD91c2VyPWxlZGdlciZwYXNzd29yZD1vd25lcnMtcGFzc3dvcmQmc3NsbW9kZT12ZXJpZnktZnVsbCZzc2xyb290Y2VydD0vZXRjL29tbmlzcWwvY2EuY3J0Jm9wdGlvbnM9LWMlMjBvbW5pc3FsLnJlYWRfbGV2ZWwlM0Rsb2NhbA=="
  ro-uri: "cG9zdGdyZXNxbDovL2xlZGdlcjpvd25lcnMtcGFzc3dvcmRAbGVkZ2VyLXJvLmRlbW8uc3ZjOjU0MzIvb21uaXNxbD9zc2xtb2RlPXZlcmlmeS1mdWxsJnNzbHJvb3RjZXJ0PS9ldGMvb21uaXNxbC9jYS5jcnQmb3B0aW9ucz0tYyUyMG9tbmlzcWwucmVhZF9sZXZlbCUzRGxvY2Fs"
  uri: "cG9zdGdyZXNxbDovL2xlZGdlcjpvd25lcnMtcGFzc3dvcmRAbGVkZ2VyLmRlbW8uc3ZjOjU0MzIvb21uaXNxbD9zc2xtb2RlPXZlcmlmeS1mdWxsJnNzbHJvb3RjZXJ0PS9ldGMvb21uaXNxbC9jYS5jcnQ="
  username: "bGVkZ2Vy"
type: "Opaque"
---
apiVersion: "v1"
kind: "Secret"
metadata:
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "ledger"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql"
  name: "ledger-admin-token"
  namespace: "demo"
  ownerReferences:
  - apiVersion: "omnisql.io/v1alpha1"
    kind: "OmniSqlCluster"
    blockOwnerDeletion: true
    controller: true
    name: "ledger"
    uid: "6f1c2a5e-0000-4000-8000-000000000001"
data:
  token: "YWRtaW5zLXRva2Vu"
type: "Opaque"
---
apiVersion: "v1"
kind: "Secret"
metadata:
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "ledger"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql"
  name: "ledger-ca"
  namespace: "demo"
data:
  tls.crt: "YXV0aG9yaXR5"
  tls.key: "YXV0aG9yaXR5cy1rZXk="
type: "kubernetes.io/tls"
---
apiVersion: "v1"
kind: "Secret"
metadata:
  annotations:
    omnisql.io/trusted-since: "2026-01-01T00:00:00Z"
    omnisql.io/certificate-since: "2026-01-01T00:00:00Z"
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "ledger"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql"
  name: "ledger-tls"
  namespace: "demo"
  ownerReferences:
  - apiVersion: "omnisql.io/v1alpha1"
    kind: "OmniSqlCluster"
    blockOwnerDeletion: true
    controller: true
    name: "ledger"
    uid: "6f1c2a5e-0000-4000-8000-000000000001"
data:
  ca.crt: "YXV0aG9yaXRpZXM="
  tls.crt: "Y2VydGlmaWNhdGU="
  tls.key: "Y2VydGlmaWNhdGVzLWtleQ=="
type: "kubernetes.io/tls"
---
apiVersion: "v1"
kind: "ConfigMap"
metadata:
  annotations:
    omnisql.io/parameters: |
      initial
      work_mem=16MB
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "ledger"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql"
  name: "ledger-settings"
  namespace: "demo"
  ownerReferences:
  - apiVersion: "omnisql.io/v1alpha1"
    kind: "OmniSqlCluster"
    blockOwnerDeletion: true
    controller: true
    name: "ledger"
    uid: "6f1c2a5e-0000-4000-8000-000000000001"
data:
  node.properties: |
    omnisql.bootstrap.members=ledger-0.ledger-peers.demo.svc:7000,ledger-1.ledger-peers.demo.svc:7000,ledger-2.ledger-peers.demo.svc:7000,ledger-3.ledger-peers.demo.svc:7000,ledger-4.ledger-peers.demo.svc:7000
    omnisql.bootstrap.nonce=6f1c2a5e-0000-4000-8000-000000000001/5
    omnisql.bootstrap.role=ledger
    omnisql.peer.tls-configuration-name=cluster
    omnisql.postgres.parameters.max_wal_size=1024MB
    omnisql.postgres.parameters.shared_buffers=416MB
    omnisql.postgres.parameters.work_mem=16MB
    omnisql.sql.default-read-level=linearizable
    omnisql.sql.tls-configuration-name=cluster
    omnisql.sql.tls-required=true
    omnisql.timing.election-timeout-ticks=20
    quarkus.http.insecure-requests=disabled
    quarkus.http.ssl-port=8080
    quarkus.http.tls-configuration-name=cluster
    quarkus.management.tls-configuration-name=cluster
    quarkus.tls.cluster.key-store.pem.0.cert=/etc/omnisql-secrets/tls/tls.crt
    quarkus.tls.cluster.key-store.pem.0.key=/etc/omnisql-secrets/tls/tls.key
    quarkus.tls.cluster.reload-period=30s
    quarkus.tls.cluster.trust-store.pem.certs=/etc/omnisql-secrets/tls/ca.crt
---
apiVersion: "v1"
kind: "Service"
metadata:
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "ledger"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql"
  name: "ledger-peers"
  namespace: "demo"
  ownerReferences:
  - apiVersion: "omnisql.io/v1alpha1"
    kind: "OmniSqlCluster"
    blockOwnerDeletion: true
    controller: true
    name: "ledger"
    uid: "6f1c2a5e-0000-4000-8000-000000000001"
spec:
  clusterIP: "None"
  ports:
  - name: "peer"
    port: 7000
    protocol: "TCP"
    targetPort: "peer"
  - name: "admin"
    port: 9000
    protocol: "TCP"
    targetPort: "admin"
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/instance: "ledger"
    app.kubernetes.io/name: "omnisql"
  type: "ClusterIP"
---
apiVersion: "v1"
kind: "Service"
metadata:
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "ledger"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql"
  name: "ledger"
  namespace: "demo"
  ownerReferences:
  - apiVersion: "omnisql.io/v1alpha1"
    kind: "OmniSqlCluster"
    blockOwnerDeletion: true
    controller: true
    name: "ledger"
    uid: "6f1c2a5e-0000-4000-8000-000000000001"
spec:
  ports:
  - name: "sql"
    port: 5432
    protocol: "TCP"
    targetPort: "sql"
  - appProtocol: "tcp"
    name: "http"
    port: 8080
    protocol: "TCP"
    targetPort: "http"
  selector:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "ledger"
    app.kubernetes.io/name: "omnisql"
  type: "ClusterIP"
---
apiVersion: "v1"
kind: "Service"
metadata:
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "ledger"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql"
  name: "ledger-rw"
  namespace: "demo"
  ownerReferences:
  - apiVersion: "omnisql.io/v1alpha1"
    kind: "OmniSqlCluster"
    blockOwnerDeletion: true
    controller: true
    name: "ledger"
    uid: "6f1c2a5e-0000-4000-8000-000000000001"
spec:
  ports:
  - name: "sql"
    port: 5432
    protocol: "TCP"
    targetPort: "sql"
  selector:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "ledger"
    app.kubernetes.io/name: "omnisql"
  type: "ClusterIP"
---
apiVersion: "v1"
kind: "Service"
metadata:
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "ledger"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql"
  name: "ledger-ro"
  namespace: "demo"
  ownerReferences:
  - apiVersion: "omnisql.io/v1alpha1"
    kind: "OmniSqlCluster"
    blockOwnerDeletion: true
    controller: true
    name: "ledger"
    uid: "6f1c2a5e-0000-4000-8000-000000000001"
spec:
  ports:
  - name: "sql"
    port: 5432
    protocol: "TCP"
    targetPort: "sql"
  selector:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "ledger"
    app.kubernetes.io/name: "omnisql"
  trafficDistribution: "PreferClose"
  type: "ClusterIP"
---
apiVersion: "policy/v1"
kind: "PodDisruptionBudget"
metadata:
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "ledger"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql"
  name: "ledger"
  namespace: "demo"
  ownerReferences:
  - apiVersion: "omnisql.io/v1alpha1"
    kind: "OmniSqlCluster"
    blockOwnerDeletion: true
    controller: true
    name: "ledger"
    uid: "6f1c2a5e-0000-4000-8000-000000000001"
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: "node"
      app.kubernetes.io/instance: "ledger"
      app.kubernetes.io/name: "omnisql"
  unhealthyPodEvictionPolicy: "AlwaysAllow"
---
apiVersion: "networking.k8s.io/v1"
kind: "NetworkPolicy"
metadata:
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "ledger"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql"
  name: "ledger-nodes"
  namespace: "demo"
  ownerReferences:
  - apiVersion: "omnisql.io/v1alpha1"
    kind: "OmniSqlCluster"
    blockOwnerDeletion: true
    controller: true
    name: "ledger"
    uid: "6f1c2a5e-0000-4000-8000-000000000001"
spec:
  egress:
  - ports:
    - port: 7000
      protocol: "TCP"
    to:
    - podSelector:
        matchLabels:
          app.kubernetes.io/instance: "ledger"
          app.kubernetes.io/name: "omnisql"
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
    - podSelector:
        matchLabels:
          app.kubernetes.io/instance: "ledger"
          app.kubernetes.io/name: "omnisql"
    ports:
    - port: 7000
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
      app.kubernetes.io/instance: "ledger"
      app.kubernetes.io/name: "omnisql"
  policyTypes:
  - "Ingress"
  - "Egress"
---
apiVersion: "networking.k8s.io/v1"
kind: "NetworkPolicy"
metadata:
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "ledger"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql"
  name: "ledger-clients"
  namespace: "demo"
  ownerReferences:
  - apiVersion: "omnisql.io/v1alpha1"
    kind: "OmniSqlCluster"
    blockOwnerDeletion: true
    controller: true
    name: "ledger"
    uid: "6f1c2a5e-0000-4000-8000-000000000001"
spec:
  ingress:
  - from:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: "shop"
      podSelector:
        matchLabels:
          app: "ledger"
    ports:
    - port: 5432
      protocol: "TCP"
    - port: 8080
      protocol: "TCP"
  podSelector:
    matchLabels:
      app.kubernetes.io/instance: "ledger"
      app.kubernetes.io/name: "omnisql"
  policyTypes:
  - "Ingress"
---
apiVersion: "apps/v1"
kind: "StatefulSet"
metadata:
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "ledger"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql"
  name: "ledger"
  namespace: "demo"
  ownerReferences:
  - apiVersion: "omnisql.io/v1alpha1"
    kind: "OmniSqlCluster"
    blockOwnerDeletion: true
    controller: true
    name: "ledger"
    uid: "6f1c2a5e-0000-4000-8000-000000000001"
spec:
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: "Retain"
    whenScaled: "Retain"
  podManagementPolicy: "Parallel"
  replicas: 5
  selector:
    matchLabels:
      app.kubernetes.io/component: "node"
      app.kubernetes.io/instance: "ledger"
      app.kubernetes.io/name: "omnisql"
  serviceName: "ledger-peers"
  template:
    metadata:
      annotations:
        omnisql.io/settings: "7334bed0ccbaa6f5"
        omnisql.io/founders: "5"
      labels:
        app.kubernetes.io/component: "node"
        app.kubernetes.io/instance: "ledger"
        app.kubernetes.io/managed-by: "omnisql-operator"
        app.kubernetes.io/name: "omnisql"
    spec:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - labelSelector:
              matchLabels:
                app.kubernetes.io/component: "node"
                app.kubernetes.io/instance: "ledger"
                app.kubernetes.io/name: "omnisql"
            topologyKey: "kubernetes.io/hostname"
      automountServiceAccountToken: false
      containers:
      - env:
        - name: "POD_NAME"
          valueFrom:
            fieldRef:
              apiVersion: "v1"
              fieldPath: "metadata.name"
        - name: "SMALLRYE_CONFIG_LOCATIONS"
          value: "/etc/omnisql/node.properties"
        - name: "OMNISQL_PEER_ADDRESS"
          value: "$(POD_NAME).ledger-peers.demo.svc:7000"
        - name: "OMNISQL_INSECURE"
          value: "false"
        - name: "OMNISQL_SQL_HOST"
          value: "0.0.0.0"
        - name: "OMNISQL_HTTP_HOST"
          value: "0.0.0.0"
        - name: "OMNISQL_PEER_HOST"
          value: "0.0.0.0"
        - name: "OMNISQL_ADMIN_HOST"
          value: "0.0.0.0"
        - name: "OMNISQL_ADMIN_PORT"
          value: "9000"
        - name: "OMNISQL_ADMIN_TOKEN_FILE"
          value: "/etc/omnisql-secrets/admin/token"
        - name: "OMNISQL_BOOTSTRAP_PASSWORD_FILE"
          value: "/etc/omnisql-secrets/app/password"
        - name: "PGUSER"
          value: "ledger"
        - name: "OMNISQL_NODE_STOP_DELAY"
          value: "5s"
        - name: "OMNISQL_LOGGING_JSON"
          value: "true"
        - name: "QUARKUS_LOG_LEVEL"
          value: "INFO"
        image: "omnisql/node:dev"
        imagePullPolicy: "IfNotPresent"
        livenessProbe:
          failureThreshold: 6
          httpGet:
            path: "/q/health/live"
            port: "admin"
            scheme: "HTTPS"
          periodSeconds: 10
          timeoutSeconds: 5
        name: "node"
        ports:
        - containerPort: 5432
          name: "sql"
          protocol: "TCP"
        - containerPort: 8080
          name: "http"
          protocol: "TCP"
        - containerPort: 7000
          name: "peer"
          protocol: "TCP"
        - containerPort: 9000
          name: "admin"
          protocol: "TCP"
        readinessProbe:
          failureThreshold: 2
          httpGet:
            path: "/q/health/ready"
            port: "admin"
            scheme: "HTTPS"
          periodSeconds: 2
          timeoutSeconds: 3
        resources:
          limits:
            memory: "1Gi"
          requests:
            cpu: "500m"
            memory: "1Gi"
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
            scheme: "HTTPS"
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
        - mountPath: "/etc/omnisql-secrets/app"
          name: "app-password"
          readOnly: true
        - mountPath: "/etc/omnisql-secrets/admin"
          name: "admin-token"
          readOnly: true
        - mountPath: "/etc/omnisql-secrets/tls"
          name: "certificate"
          readOnly: true
      enableServiceLinks: false
      initContainers:
      - command:
        - "bash"
        - "-c"
        - "trap 'exit 1' TERM; while grep -qsxF \"$HOSTNAME\" /etc/omnisql/fenced-pod;\
          \ do sleep 1; done"
        image: "omnisql/postgres:dev"
        imagePullPolicy: "IfNotPresent"
        name: "fence"
        resources:
          limits:
            memory: "2Gi"
          requests:
            cpu: "1"
            memory: "2Gi"
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - "ALL"
          readOnlyRootFilesystem: true
        volumeMounts:
        - mountPath: "/var/lib/omnisql"
          name: "data"
          readOnly: true
        - mountPath: "/etc/omnisql"
          name: "settings"
          readOnly: true
      - env:
        - name: "PGHOST"
          value: "/run/omnisql/socket"
        - name: "PGUSER"
          value: "omnisql_system"
        - name: "PGDATABASE"
          value: "omnisql"
        - name: "PGOPTIONS"
          value: "-c default_transaction_read_only=on"
        image: "omnisql/postgres:dev"
        imagePullPolicy: "IfNotPresent"
        name: "postgres"
        resources:
          limits:
            memory: "2Gi"
          requests:
            cpu: "1"
            memory: "2Gi"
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
      serviceAccountName: "ledger"
      terminationGracePeriodSeconds: 120
      tolerations:
      - effect: "NoSchedule"
        key: "dedicated"
        operator: "Equal"
        value: "database"
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/component: "node"
            app.kubernetes.io/instance: "ledger"
            app.kubernetes.io/name: "omnisql"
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
          sizeLimit: "416Mi"
        name: "shm"
      - configMap:
          defaultMode: 292
          name: "ledger-settings"
        name: "settings"
      - name: "app-password"
        secret:
          defaultMode: 288
          items:
          - key: "password"
            path: "password"
          secretName: "ledger-app"
      - name: "admin-token"
        secret:
          defaultMode: 288
          items:
          - key: "token"
            path: "token"
          secretName: "ledger-admin-token"
      - name: "certificate"
        secret:
          defaultMode: 288
          items:
          - key: "tls.crt"
            path: "tls.crt"
          - key: "tls.key"
            path: "tls.key"
          - key: "ca.crt"
            path: "ca.crt"
          secretName: "ledger-tls"
  updateStrategy:
    type: "OnDelete"
  volumeClaimTemplates:
  - apiVersion: "v1"
    kind: "PersistentVolumeClaim"
    metadata:
      labels:
        app.kubernetes.io/component: "node"
        app.kubernetes.io/instance: "ledger"
        app.kubernetes.io/managed-by: "omnisql-operator"
        app.kubernetes.io/name: "omnisql"
      name: "data"
    spec:
      accessModes:
      - "ReadWriteOnce"
      resources:
        requests:
          storage: "20Gi"
