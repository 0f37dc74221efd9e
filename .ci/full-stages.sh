# shellcheck shell=bash disable=SC2154 # run defines the variables.
# To be sourced by run: the stages that only full.py needs.

# The stage java has the classes that always run on 17.
stage_cluster() {
  install_postgresql
  install_newer_postgresql 18 "major upgrades"
  install_minio
  OMNISQL_TEST_POSTGRES_VERSION=$version ./run-tests.sh cluster -DexcludedGroups=postgres17 "-Dfailsafe.excludes=$(excluded)"
}

# Maven ignores failsafe.excludes when it.test selects the classes.
stage_sharding() {
  install_postgresql
  OMNISQL_TEST_POSTGRES_VERSION=$version ./run-tests.sh sharding "-Dit.test=io/omnisql/router/*IT${passed:+,!${passed//,/,!}}"
}

stage_upgrade() {
  install_postgresql
  ./run-tests.sh upgrade
}

# with_sources GROUP: a group of run-tests.sh that needs PostgreSQL's sources.
with_sources() {
  if [ -z "${OMNISQL_TEST_POSTGRES_SOURCES:-}" ]; then
    skip "$1: OMNISQL_TEST_POSTGRES_SOURCES is not set"
  else
    ./run-tests.sh "$1" "$OMNISQL_TEST_POSTGRES_SOURCES"
  fi
}

stage_regression() { with_sources regression; }

stage_sharded_regression() { with_sources sharded-regression; }

stage_simulate() { ./run-tests.sh simulate --hours 0.25; }

# full.py runs it six times, so that an interruption loses little.
stage_campaign() {
  install_postgresql
  install_minio
  ./run-tests.sh soak --hours 0.5 "-Dregression=${OMNISQL_TEST_POSTGRES_SOURCES:-}"
}

stage_operator_soak() {
  install_api_server
  ./run-tests.sh java -DskipUnitTests=true -Dit.test=OperatorSoakIT -Dsoak.minutes=30
}

# Five members of prod take five machines, and an upgrade of the machines adds one.
stage_rehearsal() {
  install_api_server # For kubectl.
  if [ -z "${OMNISQL_E2E_MACHINE:-}" ] && [ -x "$lab" ]; then
    OMNISQL_E2E_SHARED_FOLDER=$lab_shared_folder on_lab 6 timeout 1h ./run-tests.sh e2e --all -Dit.test=RehearsalIT
  else
    ./run-tests.sh e2e --all -Dit.test=RehearsalIT
  fi
}

# As on a machine that has only Docker: Testcontainers starts the Kubernetes.
in_container() {
  # Of Testcontainers' own two images neither can be pulled: one is done without, the other may be any that has a shell.
  env -u KUBECONFIG TESTCONTAINERS_RYUK_DISABLED=true TESTCONTAINERS_TINYIMAGE_CONTAINER_IMAGE=debian:trixie-slim \
    OMNISQL_E2E_K3S_IMAGE="$lab_image" \
    OMNISQL_E2E_NODE_IMAGE=localhost/omnisql/node:dev OMNISQL_E2E_POSTGRES_IMAGE=localhost/omnisql/postgres:dev \
    OMNISQL_E2E_OPERATOR_IMAGE=localhost/omnisql/operator:dev \
    timeout 900 ./run-tests.sh e2e -Dit.test=InstallIT
}

stage_testcontainers() {
  if [ -x "$lab" ]; then
    timeout 1800 "$lab" image
    images/build.sh
    in_container
  else
    env -u KUBECONFIG ./run-tests.sh e2e -Dit.test=InstallIT
  fi
}

start_docker() { docker info >/dev/null 2>&1 || [ ! -x "$lab" ] || timeout 900 "$lab" docker; }

stage_compose() {
  start_docker
  docker compose version >/dev/null 2>&1 || command -v docker-compose >/dev/null || install_from_debian docker-compose
  images/build.sh node postgres
  ./run-tests.sh compose
}

stage_vm() {
  type systemd-nspawn debootstrap >/dev/null 2>&1 || install_from_debian systemd-container debootstrap
  ./run-tests.sh vm
}

stage_release() {
  start_docker
  install_helm
  rm -rf target/trial-release
  scripts/release.sh --output target/trial-release
  (cd target/trial-release && sha256sum --check SHA256SUMS)
}
