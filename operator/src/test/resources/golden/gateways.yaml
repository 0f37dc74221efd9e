---
apiVersion: "v1"
kind: "Service"
metadata:
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "orders"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql"
  name: "orders"
  namespace: "demo"
  ownerReferences:
  - apiVersion: "omnisql.io/v1alpha1"
    kind: "OmniSqlCluster"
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
  - appProtocol: "tcp"
    name: "http"
    port: 8080
    protocol: "TCP"
    targetPort: "http"
  selector:
    app.kubernetes.io/component: "gateway"
    app.kubernetes.io/instance: "orders"
    app.kubernetes.io/name: "omnisql-gateway"
  type: "ClusterIP"
---
apiVersion: "networking.k8s.io/v1"
kind: "NetworkPolicy"
metadata:
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "orders"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql"
  name: "orders-nodes"
  namespace: "demo"
  ownerReferences:
  - apiVersion: "omnisql.io/v1alpha1"
    kind: "OmniSqlCluster"
    blockOwnerDeletion: true
    controller: true
    name: "orders"
    uid: "6f1c2a5e-0000-4000-8000-000000000001"
spec:
  egress:
  - ports:
    - port: 7000
      protocol: "TCP"
    to:
    - podSelector:
        matchLabels:
          app.kubernetes.io/instance: "orders"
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
          app.kubernetes.io/instance: "orders"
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
  - from:
    - podSelector:
        matchLabels:
          app.kubernetes.io/component: "gateway"
          app.kubernetes.io/instance: "orders"
          app.kubernetes.io/name: "omnisql-gateway"
    ports:
    - port: 7000
      protocol: "TCP"
  podSelector:
    matchLabels:
      app.kubernetes.io/instance: "orders"
      app.kubernetes.io/name: "omnisql"
  policyTypes:
  - "Ingress"
  - "Egress"
---
apiVersion: "v1"
kind: "ConfigMap"
metadata:
  labels:
    app.kubernetes.io/component: "gateway"
    app.kubernetes.io/instance: "orders"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql-gateway"
  name: "orders-gateways"
  namespace: "demo"
  ownerReferences:
  - apiVersion: "omnisql.io/v1alpha1"
    kind: "OmniSqlCluster"
    blockOwnerDeletion: true
    controller: true
    name: "orders"
    uid: "6f1c2a5e-0000-4000-8000-000000000001"
data:
  node.properties: |
    omnisql.gateway.members=orders-0.orders-peers.demo.svc:7000,orders-1.orders-peers.demo.svc:7000,orders-2.orders-peers.demo.svc:7000
    omnisql.peer.tls-configuration-name=cluster
    omnisql.sql.default-read-level=leader
    omnisql.sql.max-clients=500
    omnisql.sql.tls-configuration-name=cluster
    omnisql.sql.tls-required=true
    quarkus.http.insecure-requests=disabled
    quarkus.http.ssl-port=8080
    quarkus.http.tls-configuration-name=cluster
    quarkus.management.tls-configuration-name=cluster
    quarkus.tls.cluster.key-store.pem.0.cert=/etc/omnisql-secrets/tls/tls.crt
    quarkus.tls.cluster.key-store.pem.0.key=/etc/omnisql-secrets/tls/tls.key
    quarkus.tls.cluster.reload-period=30s
    quarkus.tls.cluster.trust-store.pem.certs=/etc/omnisql-secrets/tls/ca.crt
---
apiVersion: "networking.k8s.io/v1"
kind: "NetworkPolicy"
metadata:
  labels:
    app.kubernetes.io/component: "gateway"
    app.kubernetes.io/instance: "orders"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql-gateway"
  name: "orders-gateways"
  namespace: "demo"
  ownerReferences:
  - apiVersion: "omnisql.io/v1alpha1"
    kind: "OmniSqlCluster"
    blockOwnerDeletion: true
    controller: true
    name: "orders"
    uid: "6f1c2a5e-0000-4000-8000-000000000001"
spec:
  egress:
  - ports:
    - port: 7000
      protocol: "TCP"
    to:
    - podSelector:
        matchLabels:
          app.kubernetes.io/instance: "orders"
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
    - podSelector: {}
    ports:
    - port: 5432
      protocol: "TCP"
    - port: 8080
      protocol: "TCP"
  - from:
    - namespaceSelector: {}
      podSelector:
        matchLabels:
          app.kubernetes.io/name: "prometheus"
    ports:
    - port: 9000
      protocol: "TCP"
  podSelector:
    matchLabels:
      app.kubernetes.io/component: "gateway"
      app.kubernetes.io/instance: "orders"
      app.kubernetes.io/name: "omnisql-gateway"
  policyTypes:
  - "Ingress"
  - "Egress"
---
apiVersion: "policy/v1"
kind: "PodDisruptionBudget"
metadata:
  labels:
    app.kubernetes.io/component: "gateway"
    app.kubernetes.io/instance: "orders"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql-gateway"
  name: "orders-gateways"
  namespace: "demo"
  ownerReferences:
  - apiVersion: "omnisql.io/v1alpha1"
    kind: "OmniSqlCluster"
    blockOwnerDeletion: true
    controller: true
    name: "orders"
    uid: "6f1c2a5e-0000-4000-8000-000000000001"
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: "gateway"
      app.kubernetes.io/instance: "orders"
      app.kubernetes.io/name: "omnisql-gateway"
  unhealthyPodEvictionPolicy: "AlwaysAllow"
---
apiVersion: "apps/v1"
kind: "Deployment"
metadata:
  labels:
    app.kubernetes.io/component: "gateway"
    app.kubernetes.io/instance: "orders"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql-gateway"
  name: "orders-gateways"
  namespace: "demo"
  ownerReferences:
  - apiVersion: "omnisql.io/v1alpha1"
    kind: "OmniSqlCluster"
    blockOwnerDeletion: true
    controller: true
    name: "orders"
    uid: "6f1c2a5e-0000-4000-8000-000000000001"
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/component: "gateway"
      app.kubernetes.io/instance: "orders"
      app.kubernetes.io/name: "omnisql-gateway"
  strategy:
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
    type: "RollingUpdate"
  template:
    metadata:
      annotations:
        omnisql.io/settings: "0bd47083f46f9f30"
      labels:
        app.kubernetes.io/component: "gateway"
        app.kubernetes.io/instance: "orders"
        app.kubernetes.io/managed-by: "omnisql-operator"
        app.kubernetes.io/name: "omnisql-gateway"
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/component: "gateway"
                  app.kubernetes.io/instance: "orders"
                  app.kubernetes.io/name: "omnisql-gateway"
              topologyKey: "kubernetes.io/hostname"
            weight: 100
      automountServiceAccountToken: false
      containers:
      - env:
        - name: "SMALLRYE_CONFIG_LOCATIONS"
          value: "/etc/omnisql/node.properties"
        - name: "OMNISQL_GATEWAY_STOP_TIMEOUT"
          value: "1800s"
        - name: "OMNISQL_NODE_STOP_DELAY"
          value: "5s"
        - name: "OMNISQL_INSECURE"
          value: "false"
        - name: "OMNISQL_SQL_HOST"
          value: "0.0.0.0"
        - name: "OMNISQL_HTTP_HOST"
          value: "0.0.0.0"
        - name: "OMNISQL_ADMIN_HOST"
          value: "0.0.0.0"
        - name: "OMNISQL_ADMIN_PORT"
          value: "9000"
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
        name: "gateway"
        ports:
        - containerPort: 5432
          name: "sql"
          protocol: "TCP"
        - containerPort: 8080
          name: "http"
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
        - mountPath: "/tmp"
          name: "tmp"
        - mountPath: "/etc/omnisql"
          name: "settings"
          readOnly: true
        - mountPath: "/etc/omnisql-secrets/tls"
          name: "certificate"
          readOnly: true
      enableServiceLinks: false
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: "OnRootMismatch"
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: "RuntimeDefault"
      terminationGracePeriodSeconds: 1840
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/component: "gateway"
            app.kubernetes.io/instance: "orders"
            app.kubernetes.io/name: "omnisql-gateway"
        maxSkew: 1
        topologyKey: "topology.kubernetes.io/zone"
        whenUnsatisfiable: "ScheduleAnyway"
      volumes:
      - emptyDir:
          sizeLimit: "64Mi"
        name: "tmp"
      - configMap:
          defaultMode: 292
          name: "orders-gateways"
        name: "settings"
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
          secretName: "orders-tls"
---
apiVersion: "monitoring.coreos.com/v1"
kind: "PodMonitor"
metadata:
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "orders"
    app.kubernetes.io/managed-by: "omnisql-operator"
    app.kubernetes.io/name: "omnisql"
  name: "orders-nodes"
  namespace: "demo"
  ownerReferences:
  - apiVersion: "omnisql.io/v1alpha1"
    kind: "OmniSqlCluster"
    blockOwnerDeletion: true
    controller: true
    name: "orders"
    uid: "6f1c2a5e-0000-4000-8000-000000000001"
spec:
  jobLabel: "app.kubernetes.io/name"
  podMetricsEndpoints:
  - interval: "15s"
    path: "/q/metrics"
    port: "admin"
    relabelings:
    - action: "replace"
      sourceLabels:
      - "__meta_kubernetes_pod_name"
      targetLabel: "instance"
    scheme: "https"
    tlsConfig:
      ca:
        secret:
          key: "ca.crt"
          name: "orders-app"
      serverName: "orders.demo.svc"
  podTargetLabels:
  - "app.kubernetes.io/instance"
  selector:
    matchExpressions:
    - key: "app.kubernetes.io/name"
      operator: "In"
      values:
      - "omnisql"
      - "omnisql-gateway"
    matchLabels:
      app.kubernetes.io/instance: "orders"
