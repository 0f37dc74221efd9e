---
apiVersion: "v1"
kind: "ServiceAccount"
metadata:
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "notes"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql"
  name: "notes"
  namespace: "demo"
  ownerReferences:
  - apiVersion: "omnisql.io/v1alpha1"
    kind: "OmniSqlCluster"
    blockOwnerDeletion: true
    controller: true
    name: "notes"
    uid: "6f1c2a5e-0000-4000-8000-000000000001"
automountServiceAccountToken: false
---
apiVersion: "v1"
kind: "Secret"
metadata:
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "notes"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql"
  name: "notes-app"
  namespace: "demo"
data:
  ca.crt: "YXV0aG9yaXRpZXM="
  dbname: "b21uaXNxbA=="
  host: "bm90ZXMuZGVtby5zdmM="
  jdbc-uri: "amRiYzpwb3N0Z3Jlc3FsOi8vbm90ZXMuZGVtby5zdmM6NTQzMi9vbW5pc3FsP3VzZXI9YXBwJnBhc3N3b3JkPW93bmVycy1wYXNzd29yZCZzc2xtb2RlPXZlcmlmeS1mdWxsJnNzbHJvb3RjZXJ0PS9ldGMvb21uaXNxbC9jYS5jcnQ="
  password: "b3duZXJzLXBhc3N3b3Jk"
  port: "NTQzMg=="
  ro-jdbc-uri: "amRiYzpwb3N0Z3Jlc3FsOi8vbm90ZXMtcm8uZGVtby5zdmM6NTQzMi9vbW5pc3FsP3VzZXI9YXBwJnBhc3N3b3JkPW93bmVycy1wYXNzd29yZCZzc2xtb2RlPXZlcmlmeS1mdWxsJnNzbHJvb3RjZXJ0PS9ldGMvb21uaXNxbC9jYS5jcnQmb3B0aW9ucz0tYyUyMG9tbmlzcWwucmVhZF9sZXZlbCUzRGxvY2Fs"
  ro-uri: "cG9zdGdyZXNxbDovL2FwcDpvd25lcnMtcGFzc3dvcmRAbm90ZXMtcm8uZGVtby5zdmM6NTQzMi9vbW5pc3FsP3NzbG1vZGU9dmVyaWZ5LWZ1bGwmc3Nscm9vdGNlcnQ9L2V0Yy9vbW5pc3FsL2NhLmNydCZvcHRpb25zPS1jJTIwb21uaXNxbC5yZWFkX2xldmVsJTNEbG9jYWw="
  uri: "cG9zdGdyZXNxbDovL2FwcDpvd25lcnMtcGFzc3dvcmRAbm90ZXMuZGVtby5zdmM6NTQzMi9vbW5pc3FsP3NzbG1vZGU9dmVyaWZ5LWZ1bGwmc3Nscm9vdGNlcnQ9L2V0Yy9vbW5pc3FsL2NhLmNydA=="
  username: "YXBw"
type: "Opaque"
---
apiVersion: "v1"
kind: "Secret"
metadata:
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "notes"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql"
  name: "notes-admin-token"
  namespace: "demo"
  ownerReferences:
  - apiVersion: "omnisql.io/v1alpha1"
    kind: "OmniSqlCluster"
    blockOwnerDeletion: true
    controller: true
    name: "notes"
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
    app.kubernetes.io/instance: "notes"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql"
  name: "notes-ca"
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
    app.kubernetes.io/instance: "notes"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql"
  name: "notes-tls"
  namespace: "demo"
  ownerReferences:
  - apiVersion: "omnisql.io/v1alpha1"
    kind: "OmniSqlCluster"
    blockOwnerDeletion: true
    controller: true
    name: "notes"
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
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "notes"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql"
  name: "notes-settings"
  namespace: "demo"
  ownerReferences:
  - apiVersion: "omnisql.io/v1alpha1"
    kind: "OmniSqlCluster"
    blockOwnerDeletion: true
    controller: true
    name: "notes"
    uid: "6f1c2a5e-0000-4000-8000-000000000001"
data:
  node.properties: |
    omnisql.bootstrap.members=notes-0.notes-peers.demo.svc:7000
    omnisql.bootstrap.nonce=6f1c2a5e-0000-4000-8000-000000000001/1
    omnisql.bootstrap.role=app
    omnisql.peer.tls-configuration-name=cluster
    omnisql.sql.default-read-level=leader
    omnisql.sql.tls-configuration-name=cluster
    omnisql.sql.tls-required=true
    omnisql.timing.election-timeout-ticks=10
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
    app.kubernetes.io/instance: "notes"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql"
  name: "notes-peers"
  namespace: "demo"
  ownerReferences:
  - apiVersion: "omnisql.io/v1alpha1"
    kind: "OmniSqlCluster"
    blockOwnerDeletion: true
    controller: true
    name: "notes"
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
    app.kubernetes.io/instance: "notes"
    app.kubernetes.io/name: "omnisql"
  type: "ClusterIP"
---
apiVersion: "v1"
kind: "Service"
metadata:
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "notes"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql"
  name: "notes"
  namespace: "demo"
  ownerReferences:
  - apiVersion: "omnisql.io/v1alpha1"
    kind: "OmniSqlCluster"
    blockOwnerDeletion: true
    controller: true
    name: "notes"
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
    app.kubernetes.io/instance: "notes"
    app.kubernetes.io/name: "omnisql"
  type: "ClusterIP"
---
apiVersion: "v1"
kind: "Service"
metadata:
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "notes"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql"
  name: "notes-rw"
  namespace: "demo"
  ownerReferences:
  - apiVersion: "omnisql.io/v1alpha1"
    kind: "OmniSqlCluster"
    blockOwnerDeletion: true
    controller: true
    name: "notes"
    uid: "6f1c2a5e-0000-4000-8000-000000000001"
spec:
  ports:
  - name: "sql"
    port: 5432
    protocol: "TCP"
    targetPort: "sql"
  selector:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "notes"
    app.kubernetes.io/name: "omnisql"
  type: "ClusterIP"
---
apiVersion: "v1"
kind: "Service"
metadata:
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "notes"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql"
  name: "notes-ro"
  namespace: "demo"
  ownerReferences:
  - apiVersion: "omnisql.io/v1alpha1"
    kind: "OmniSqlCluster"
    blockOwnerDeletion: true
    controller: true
    name: "notes"
    uid: "6f1c2a5e-0000-4000-8000-000000000001"
spec:
  ports:
  - name: "sql"
    port: 5432
    protocol: "TCP"
    targetPort: "sql"
  selector:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "notes"
    app.kubernetes.io/name: "omnisql"
  trafficDistribution: "PreferClose"
  type: "ClusterIP"
---
apiVersion: "networking.k8s.io/v1"
kind: "NetworkPolicy"
metadata:
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "notes"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql"
  name: "notes-nodes"
  namespace: "demo"
  ownerReferences:
  - apiVersion: "omnisql.io/v1alpha1"
    kind: "OmniSqlCluster"
    blockOwnerDeletion: true
    controller: true
    name: "notes"
    uid: "6f1c2a5e-0000-4000-8000-000000000001"
spec:
  egress:
  - ports:
    - port: 7000
      protocol: "TCP"
    to:
    - podSelector:
        matchLabels:
          app.kubernetes.io/instance: "notes"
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
          app.kubernetes.io/instance: "notes"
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
      app.kubernetes.io/instance: "notes"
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
    app.kubernetes.io/instance: "notes"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql"
  name: "notes-clients"
  namespace: "demo"
  ownerReferences:
  - apiVersion: "omnisql.io/v1alpha1"
    kind: "OmniSqlCluster"
    blockOwnerDeletion: true
    controller: true
    name: "notes"
    uid: "6f1c2a5e-0000-4000-8000-000000000001"
spec:
  ingress:
  - from:
    - podSelector: {}
    ports:
    - port: 5432
      protocol: "TCP"
    - port: 8080
      protocol: "TCP"
  podSelector:
    matchLabels:
      app.kubernetes.io/instance: "notes"
      app.kubernetes.io/name: "omnisql"
  policyTypes:
  - "Ingress"
---
apiVersion: "apps/v1"
kind: "StatefulSet"
metadata:
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "notes"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql"
  name: "notes"
  namespace: "demo"
  ownerReferences:
  - apiVersion: "omnisql.io/v1alpha1"
    kind: "OmniSqlCluster"
    blockOwnerDeletion: true
    controller: true
    name: "notes"
    uid: "6f1c2a5e-0000-4000-8000-000000000001"
spec:
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: "Retain"
    whenScaled: "Retain"
  podManagementPolicy: "Parallel"
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: "node"
      app.kubernetes.io/instance: "notes"
      app.kubernetes.io/name: "omnisql"
  serviceName: "notes-peers"
  template:
    metadata:
      annotations:
        omnisql.io/settings: "20ec64f768d9cbdb"
        omnisql.io/founders: "1"
      labels:
        app.kubernetes.io/component: "node"
        app.kubernetes.io/instance: "notes"
        app.kubernetes.io/managed-by: "omnisql-operator"
        app.kubernetes.io/name: "omnisql"
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/component: "node"
                  app.kubernetes.io/instance: "notes"
                  app.kubernetes.io/name: "omnisql"
              topologyKey: "kubernetes.io/hostname"
            weight: 100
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
          value: "$(POD_NAME).notes-peers.demo.svc:7000"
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
          value: "app"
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
      serviceAccountName: "notes"
      terminationGracePeriodSeconds: 120
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/component: "node"
            app.kubernetes.io/instance: "notes"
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
          sizeLimit: "128Mi"
        name: "shm"
      - configMap:
          defaultMode: 292
          name: "notes-settings"
        name: "settings"
      - name: "app-password"
        secret:
          defaultMode: 288
          items:
          - key: "password"
            path: "password"
          secretName: "notes-app"
      - name: "admin-token"
        secret:
          defaultMode: 288
          items:
          - key: "token"
            path: "token"
          secretName: "notes-admin-token"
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
          secretName: "notes-tls"
  updateStrategy:
    type: "OnDelete"
  volumeClaimTemplates:
  - apiVersion: "v1"
    kind: "PersistentVolumeClaim"
    metadata:
      labels:
        app.kubernetes.io/component: "node"
        app.kubernetes.io/instance: "notes"
        app.kubernetes.io/managed-by: "omnisql-operator"
        app.kubernetes.io/name: "omnisql"
      name: "data"
    spec:
      accessModes:
      - "ReadWriteOnce"
      resources:
        requests:
          storage: "10Gi"
