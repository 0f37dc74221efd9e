# Three nodes, each with its own PostgreSQL, and Prometheus and Grafana on one machine. The images are the same as on Kubernetes.
#   docker compose up -d                   builds the images that are missing, and with --build all
#   docker compose exec postgres-1 psql service=node-1
# Ports, on the loopback address only: SQL 15451-15453, HTTP 18091-18093, management (health, metrics) 18191-18193, Prometheus 19090, Grafana 13000.
# The admin API needs the token in /var/lib/omnisql/data/admin-header of each node.

x-restrictions: &restrictions
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  restart: unless-stopped

x-environment: &environment
  OMNISQL_CLUSTER_ID: compose
  OMNISQL_CLUSTER_MEMBERS_1: node-1:7000
  OMNISQL_CLUSTER_MEMBERS_2: node-2:7000
  OMNISQL_CLUSTER_MEMBERS_3: node-3:7000
  OMNISQL_CLUSTER_INITIAL_LEADER: "1"
  # Only these containers are in the network, and the ports below are open on the loopback address only.
  OMNISQL_INSECURE: "true"
  OMNISQL_SQL_HOST: 0.0.0.0
  OMNISQL_HTTP_HOST: 0.0.0.0
  OMNISQL_ADMIN_HOST: 0.0.0.0
  OMNISQL_PEER_HOST: 0.0.0.0
  OMNISQL_PEER_SECRET_FILE: /etc/omnisql-peers/secret
  OMNISQL_BOOTSTRAP_PASSWORD_FILE: /etc/omnisql-secrets/password

# Only one of the services that share an image builds it.
x-build: &build
  context: .
  args: {FROM_SOURCE: "yes", BUILDER: "${OMNISQL_BUILDER:-debian:trixie-slim}"}

x-node: &node
  <<: *restrictions
  image: ${OMNISQL_PREFIX:-localhost/omnisql}/node:${OMNISQL_TAG:-dev}
  mem_limit: 512m
  tmpfs: [/tmp]
  # Before it stops, the node transfers the leadership and completes its work.
  stop_grace_period: 60s
  healthcheck: &healthcheck
    # The image has bash but not curl.
    test: [CMD, bash, -c, "exec 3<>/dev/tcp/127.0.0.1/9000; printf 'GET /q/health/ready HTTP/1.0\\r\\n\\r\\n' >&3; grep -q '^HTTP/1.[01] 200' <&3"]
    interval: 2s
    timeout: 5s
    retries: 90

x-postgres: &postgres
  <<: *restrictions
  image: ${OMNISQL_PREFIX:-localhost/omnisql}/postgres:${OMNISQL_TAG:-dev}
  mem_limit: 512m
  # File with the password for psql. Arguments of commands are visible to all users of the machine.
  environment: {PGSERVICEFILE: /etc/omnisql-secrets/services}
  shm_size: 128m
  tmpfs: [/tmp]
  # Maximum time of a fast shutdown with its checkpoint.
  stop_grace_period: 75s
  depends_on:
    password: {condition: service_completed_successfully}

services:
  # Generates the password of the first role and the shared secret of the nodes at the first start.
  password:
    <<: *restrictions
    restart: "no"
    image: ${OMNISQL_PREFIX:-localhost/omnisql}/postgres:${OMNISQL_TAG:-dev}
    build: images/postgres
    # A new volume belongs to root. The user of the nodes only reads it.
    user: "0:10001"
    network_mode: none
    entrypoint:
      - bash
      - -euc
      - |
        cd /etc/omnisql-secrets
        umask 027
        [ -s password ] || { od -An -N16 -tx1 /dev/urandom | tr -d ' \n' >password.new; mv password.new password; }
        for n in 1 2 3; do printf '[node-%s]\nhost=node-%s\nuser=app\ndbname=omnisql\npassword=%s\n' $$n $$n "$$(cat password)"; done >services
        cd /etc/omnisql-peers
        [ -s secret ] || { od -An -N32 -tx1 /dev/urandom | tr -d ' \n' >secret.new; mv secret.new secret; }
    volumes: ["secrets:/etc/omnisql-secrets", "peers:/etc/omnisql-peers"]

  node-1:
    <<: *node
    build: {<<: *build, dockerfile: images/node/Dockerfile}
    environment: {<<: *environment, OMNISQL_NODE_ID: "1", OMNISQL_NODE_LOCATION: compose-1}
    # So the node ends first: it stops its PostgreSQL itself, and would wait a minute for a container that is gone.
    depends_on: [postgres-1]
    ports: ["127.0.0.1:15451:5432", "127.0.0.1:18091:8080", "127.0.0.1:18191:9000"]
    volumes: ["data-1:/var/lib/omnisql", "run-1:/run/omnisql", "secrets:/etc/omnisql-secrets:ro", "peers:/etc/omnisql-peers:ro"]
  postgres-1:
    <<: *postgres
    # PostgreSQL has no TCP port. Its sockets are in a volume that it shares only with its node.
    volumes: ["data-1:/var/lib/omnisql", "run-1:/run/omnisql", "secrets:/etc/omnisql-secrets:ro"]

  node-2:
    <<: *node
    environment: {<<: *environment, OMNISQL_NODE_ID: "2", OMNISQL_NODE_LOCATION: compose-2}
    depends_on: [postgres-2]
    ports: ["127.0.0.1:15452:5432", "127.0.0.1:18092:8080", "127.0.0.1:18192:9000"]
    volumes: ["data-2:/var/lib/omnisql", "run-2:/run/omnisql", "secrets:/etc/omnisql-secrets:ro", "peers:/etc/omnisql-peers:ro"]
  postgres-2:
    <<: *postgres
    volumes: ["data-2:/var/lib/omnisql", "run-2:/run/omnisql", "secrets:/etc/omnisql-secrets:ro"]

  node-3:
    <<: *node
    environment: {<<: *environment, OMNISQL_NODE_ID: "3", OMNISQL_NODE_LOCATION: compose-3}
    depends_on: [postgres-3]
    ports: ["127.0.0.1:15453:5432", "127.0.0.1:18093:8080", "127.0.0.1:18193:9000"]
    volumes: ["data-3:/var/lib/omnisql", "run-3:/run/omnisql", "secrets:/etc/omnisql-secrets:ro", "peers:/etc/omnisql-peers:ro"]
  postgres-3:
    <<: *postgres
    volumes: ["data-3:/var/lib/omnisql", "run-3:/run/omnisql", "secrets:/etc/omnisql-secrets:ro"]

  # Not a part of this cluster: `docker compose --profile kubernetes build` builds all three images for Kubernetes.
  operator:
    profiles: [kubernetes]
    image: ${OMNISQL_PREFIX:-localhost/omnisql}/operator:${OMNISQL_TAG:-dev}
    build: {<<: *build, dockerfile: images/operator/Dockerfile}

  prometheus:
    image: prom/prometheus:v3.17.1
    restart: unless-stopped
    command: [--config.file=/etc/prometheus/prometheus.yml, --storage.tsdb.path=/prometheus, --storage.tsdb.retention.time=7d]
    ports: ["127.0.0.1:19090:9090"]
    volumes: ["./compose/prometheus:/etc/prometheus:ro", "prometheus:/prometheus"]

  grafana:
    image: grafana/grafana:13.3.2
    restart: unless-stopped
    environment:
      # On the loopback address only, and read-only.
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer
      GF_AUTH_DISABLE_LOGIN_FORM: "true"
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_ANALYTICS_CHECK_FOR_UPDATES: "false"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /var/lib/grafana/dashboards/omnisql.json
    ports: ["127.0.0.1:13000:3000"]
    depends_on: [prometheus]
    volumes:
      - ./compose/grafana/datasources:/etc/grafana/provisioning/datasources:ro
      - ./compose/grafana/dashboards.yaml:/etc/grafana/provisioning/dashboards/omnisql.yaml:ro
      - ./compose/grafana/dashboards:/var/lib/grafana/dashboards:ro
      - grafana:/var/lib/grafana

volumes:
  secrets:
  # Only the nodes use this volume. PostgreSQL and its clients cannot read it.
  peers:
  data-1:
  run-1:
  data-2:
  run-2:
  data-3:
  run-3:
  prometheus:
  grafana:
