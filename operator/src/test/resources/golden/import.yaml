---
apiVersion: "batch/v1"
kind: "Job"
metadata:
  annotations:
    omnisql.io/import: "095700bcb1ce676d"
  labels:
    app.kubernetes.io/instance: "orders"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql-import"
  name: "orders-import"
  namespace: "demo"
  ownerReferences:
  - apiVersion: "omnisql.io/v1alpha1"
    kind: "OmniSqlCluster"
    blockOwnerDeletion: true
    controller: true
    name: "orders"
    uid: "6f1c2a5e-0000-4000-8000-000000000001"
spec:
  activeDeadlineSeconds: 86400
  backoffLimit: 5
  podFailurePolicy:
    rules:
    - action: "FailJob"
      onExitCodes:
        containerName: "import"
        operator: "In"
        values:
        - 2
  template:
    metadata:
      labels:
        app.kubernetes.io/instance: "orders"
        app.kubernetes.io/managed-by: "omnisql-operator"
        app.kubernetes.io/name: "omnisql-import"
    spec:
      automountServiceAccountToken: false
      containers:
      - args:
        - "--roles"
        - "--require-equal-counts"
        command:
        - "/usr/local/bin/omnisql-import"
        env:
        - name: "OMNISQL_IMPORT_SOURCE"
          valueFrom:
            secretKeyRef:
              key: "uri"
              name: "source"
              optional: false
        - name: "PGHOST"
          value: "orders.demo.svc"
        - name: "PGPORT"
          value: "5432"
        - name: "PGDATABASE"
          value: "omnisql"
        - name: "PGUSER"
          value: "app"
        - name: "PGPASSWORD"
          valueFrom:
            secretKeyRef:
              key: "password"
              name: "orders-app"
              optional: false
        - name: "PGSSLMODE"
          value: "verify-full"
        - name: "PGSSLROOTCERT"
          value: "/etc/omnisql-secrets/authority/ca.crt"
        - name: "PGSSLCERT"
          value: "/etc/omnisql-secrets/client/tls.crt"
        - name: "PGSSLKEY"
          value: "/etc/omnisql-secrets/client/tls.key"
        image: "omnisql/postgres:dev"
        imagePullPolicy: "IfNotPresent"
        name: "import"
        resources:
          limits:
            memory: "512Mi"
          requests:
            cpu: "100m"
            memory: "512Mi"
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - "ALL"
          readOnlyRootFilesystem: true
        terminationMessagePolicy: "FallbackToLogsOnError"
        volumeMounts:
        - mountPath: "/etc/omnisql-secrets/source"
          name: "source"
          readOnly: true
        - mountPath: "/etc/omnisql-secrets/authority"
          name: "authority"
          readOnly: true
        - mountPath: "/etc/omnisql-secrets/client"
          name: "client"
          readOnly: true
        - mountPath: "/tmp"
          name: "tmp"
      enableServiceLinks: false
      restartPolicy: "Never"
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: "OnRootMismatch"
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: "RuntimeDefault"
      volumes:
      - name: "source"
        secret:
          defaultMode: 288
          secretName: "source"
      - name: "authority"
        secret:
          defaultMode: 288
          items:
          - key: "ca.crt"
            path: "ca.crt"
          secretName: "orders-app"
      - name: "client"
        secret:
          defaultMode: 288
          items:
          - key: "tls.crt"
            path: "tls.crt"
          - key: "tls.key"
            path: "tls.key"
          secretName: "importer"
      - emptyDir: {}
        name: "tmp"
---
apiVersion: "networking.k8s.io/v1"
kind: "NetworkPolicy"
metadata:
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "orders"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql"
  name: "orders-import"
  namespace: "demo"
  ownerReferences:
  - apiVersion: "omnisql.io/v1alpha1"
    kind: "OmniSqlCluster"
    blockOwnerDeletion: true
    controller: true
    name: "orders"
    uid: "6f1c2a5e-0000-4000-8000-000000000001"
spec:
  ingress:
  - from:
    - podSelector:
        matchLabels:
          app.kubernetes.io/instance: "orders"
          app.kubernetes.io/managed-by: "omnisql-operator"
          app.kubernetes.io/name: "omnisql-import"
    ports:
    - port: 5432
      protocol: "TCP"
  podSelector:
    matchLabels:
      app.kubernetes.io/instance: "orders"
      app.kubernetes.io/name: "omnisql"
  policyTypes:
  - "Ingress"
