#!/usr/bin/env bash
# Runs the tests, the fast ones first. --help lists the groups of tests.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
# shellcheck source=scripts/jdk.sh
. "$root/scripts/jdk.sh"
# shellcheck source=scripts/postgresql.sh
. "$root/scripts/postgresql.sh"

usage() {
  cat <<'TEXT'
Usage: ./run-tests.sh [WHAT] [OPTION...] [-Dkey=value...]

WHAT
  standard     the unit and cluster tests without the tag long (default)
  fast         only the unit tests of these
  lint         format, style and static analysis of the Java, TypeScript, shell, Python, Go, Rust and PHP files
  all          lint, java, programs and deployment
  java         all unit and cluster tests
  programs     applications, tour, drivers with three kills, and console
  deployment   terraform and helm
  simulate     random runs of the simulators of the protocol, of replication and of major upgrades
  fuzz         coverage-guided fuzzing of the parsers of client messages, peer messages and WAL
  cluster      tests with three real nodes
  soak         the fault campaign: clusters with random features under random faults; needs root and a C compiler
  sharding     tests with real routers and groups
  random-sharding
               random functions, views, roles and statements through a router; each must give a plain PostgreSQL's answer or 0A000
  upgrade      upgrades from earlier releases, which it builds from the git history, with kills at every step
  random-sql   random SQL on three real nodes; results and databases must be equal to those of a plain PostgreSQL
  console      the web console in headless Chromium, on a local cluster; needs Node.js 26
  tour         the commands in README.md and in the manual
  applications [NAME...]
               real applications and libraries, such as Django and Hibernate, on a local cluster
  drivers [--kills N]
               transactions of six real drivers through a gateway, while the leader is killed N times (default: 20); needs PHP and Rust
  regression FOLDER [NAME...]
               PostgreSQL's own regression tests. FOLDER contains PostgreSQL's sources
  sharded-regression FOLDER [NAME...]
               those for queries, writes, triggers and PL/pgSQL through a router, with sharded tables
  terraform    checks of terraform/ and gcp/; needs no cloud account
  helm         checks of the Helm chart; needs no Kubernetes cluster
  compose      checks of compose.yaml; needs Docker and the images (images/build.sh)
  vm           three machines without Kubernetes, simulated on this one; needs root, systemd-nspawn and debootstrap
  e2e          tests on a Kubernetes cluster: the one of KUBECONFIG, otherwise K3s in a container. Builds the images first.
               docs/design/testing.md describes its environment variables

OPTIONS
  -Dtest=NAME      run one test class; for classes whose name ends with IT use -Dit.test=NAME
  -Dseed=N         simulate, soak, random-*: repeat the run with this seed. fuzz: select other inputs
  -Dseeds=N        simulate: number of runs
  -Dseed.base=HEX  simulate: select other seeds
  --hours N        simulate, soak, random-*: try new seeds for N hours (0.5 is half an hour). simulate ends at the first
                   failure. fuzz: the time for each parser
  -Drelease=COMMIT soak: run the nodes of this commit. random-sharding: its nodes and router
  -Dregression=FOLDER
                   soak: also run the regression scripts in this folder of PostgreSQL's sources
  --no-lint        all: leave out lint, because it has run already
  --all            e2e: also run the tests with the tag long

Some tests need a complete PostgreSQL 17 with pg_rewind, and are skipped without one. This script finds Debian's postgresql-17. For another
installation set OMNISQL_TEST_POSTGRES_PROGRAMS to its bin folder; all users must be able to enter that.
Those of a major upgrade also need a complete 18: Debian's postgresql-18, or the bin folder in OMNISQL_TEST_POSTGRES_NEXT_PROGRAMS.
With OMNISQL_TEST_POSTGRES_VERSION=18 or 19 the node's cluster tests and the groups fast and regression run that version, which this script
installs. The tests with routers follow only to 18.

The seeds of random tests depend on the last commit that changed more than documents, so repeated runs of the same code have the same
result. A failure prints the command that repeats it.
TEXT
}

what=standard
case "${1:-}" in
  -h | --help) usage && exit 0 ;;
  standard | all | fast | lint | java | programs | deployment | simulate | fuzz | soak | cluster | sharding | upgrade | random-sql | e2e | \
    random-sharding | terraform | helm | compose | vm | console | tour | applications | drivers | regression | sharded-regression) what=$1 && shift ;;
  -D* | --no-lint | "") ;;
  *)
    usage >&2
    echo "run-tests.sh: unknown group of tests: '$1'" >&2
    exit 2
    ;;
esac

lint=yes
if [[ $what =~ ^(standard|all|fast)$ ]] && [ "${1:-}" = --no-lint ]; then
  lint=no && shift
fi

simulation=SimulationTest,ReplicationSimulationTest,UpgradeSimulationTest
if [[ $what =~ ^(simulate|fuzz|soak|random-sql|random-sharding)$ ]] && [ "${1:-}" = --hours ]; then
  [[ "${2:-}" =~ ^[0-9]+(\.[0-9]+)?$ ]] || { usage >&2 && exit 2; }
  simulation=CampaignTest
  set -- "-Dhours=$2" "${@:3}"
fi

if [ "$what ${1:-}" = "e2e --all" ]; then
  set -- -De2e.excluded=none "${@:2}"
fi

case "$what" in
  terraform) exec "$root/scripts/check-terraform.sh" ;;
  helm) exec "$root/scripts/check-helm.sh" ;;
  compose) exec "$root/scripts/check-compose.sh" ;;
  console) exec "$root/scripts/check-console.sh" test ;;
  vm) exec "$root/gcp/vm/emulate.sh" check ;;
  regression) exec "$root/scripts/check-regression.sh" "$@" ;;
  sharded-regression) exec "$root/scripts/check-sharded-regression.sh" "$@" ;;
  applications) exec "$root/scripts/check-applications.sh" "$@" ;;
  drivers) exec "$root/scripts/check-drivers.sh" "$@" ;;
esac

find_jdk25
check_maven
cd "$root"
commit=$(git log -1 --format=%H -- . ':!*.md' 2>/dev/null || echo 0)

# Many tests need 17, so select_postgresql passes the version only to the others.
postgresql_version=${OMNISQL_TEST_POSTGRES_VERSION:-17}
postgresql_options=()
unset OMNISQL_TEST_POSTGRES_VERSION

step() { printf '== %s (after %d:%02d)\n' "$1" $((SECONDS / 60)) $((SECONDS % 60)); }

select_postgresql() {
  local programs
  select_postgresql_17
  if [ "$postgresql_version" != 17 ]; then
    programs=$(newer_postgresql "$postgresql_version") || exit 2
    if [ "$what" = fast ]; then
      export OMNISQL_TEST_POSTGRES_VERSION=$postgresql_version OMNISQL_TEST_POSTGRES_PROGRAMS=$programs
    else
      echo "The cluster tests that support it run on $("$programs/postgres" --version)"
      postgresql_options=("-Dtest.postgresVersion=$postgresql_version" "-Dtest.postgresPrograms=$programs")
    fi
  fi
  if programs=${OMNISQL_TEST_POSTGRES_NEXT_PROGRAMS:-$(find_newer_postgresql 18)}; then
    export OMNISQL_TEST_POSTGRES_NEXT_PROGRAMS=$programs
  fi
}

select_postgresql_17() {
  if [ -n "${OMNISQL_TEST_POSTGRES_PROGRAMS:-}" ] && ! is_postgresql_17 "$OMNISQL_TEST_POSTGRES_PROGRAMS"; then
    echo "run-tests.sh: OMNISQL_TEST_POSTGRES_PROGRAMS must be a folder with postgres, pg_rewind, psql and pgbench of PostgreSQL 17" >&2
    exit 2
  fi
  local programs
  if programs=$(find_postgresql_17); then
    export OMNISQL_TEST_POSTGRES_PROGRAMS=$programs
  else
    echo "SKIPPED: the tests that need pg_rewind, psql or pgbench: no complete PostgreSQL 17 is installed (see --help)" >&2
  fi
}

# Error Prone is part of the compiler, and Maven compiles only what has changed.
run_linters() {
  step "linters and Error Prone"
  rm -rf {.,libs}/*/target/{,test-}classes
  scripts/lint.sh test-compile -Dlint
}

# Maven goes on with the other modules after a failure, so the failed test can be thousands of lines before the end of the output.
print_failed_tests() {
  echo "The build failed. Failed tests, if any:"
  grep -h -A 12 -E '<<< (FAILURE|ERROR)!$' {.,libs}/*/target/{surefire,failsafe}-reports/*.txt 2>/dev/null | cut -c 1-400 | head -n 60
}

print_slowest_classes() {
  echo "The slowest test classes:"
  sed -n 's/^Tests run.*Time elapsed: \([0-9]*\)[.0-9]* s.* in .*\.\([^.]*\)$/\1 s \2/p' {.,libs}/*/target/{surefire,failsafe}-reports/*.txt 2>/dev/null |
    sort -rn | sed -n '1,10s/^/  /p'
}

# The last line of a run. The XML reports have one element for each test.
print_totals() {
  local result=FAILED
  [ "$1" != 0 ] || result=passed
  { cat {.,libs}/*/target/{surefire,failsafe}-reports/TEST-*.xml 2>/dev/null || true; } | awk -v result=$result -v seconds=$SECONDS '
    /^  <testcase / { all++ } /^    <(failure|error)[ >]/ { failed++ } /^    <skipped[ >\/]/ { skipped++ }
    END { printf "== %s: %d tests passed, %d failed, %d skipped (after %d:%02d)\n", result, all - failed - skipped, failed, skipped, seconds / 60, seconds % 60 }'
}

# Fails if a class that -Dtest or -Dit.test names has not run. Maven cannot check this, because most modules lack the class.
check_named_classes() {
  local option name names
  local -A selections
  for option in "$@"; do
    [[ ! $option =~ ^-D(test|it\.test)=(.*) ]] || selections[${BASH_REMATCH[1]}]=${BASH_REMATCH[2]}
  done
  IFS=', ' read -r -a names <<<"${selections[*]}"
  for name in "${names[@]%#*}"; do
    [[ $name =~ ^[[:alnum:]]+$ ]] || continue # A pattern.
    if [ -z "$(find {.,libs}/*/target/{surefire,failsafe}-reports -name "TEST-*.${name}[.$]*" 2>/dev/null)" ]; then
      echo "run-tests.sh: no test of $name has run. Check the name, and that the class belongs to the group '$what'" >&2
      return 1
    fi
  done
}

# Maven tests independent modules side by side.
maven() {
  local status=0
  rm -rf {.,libs}/*/target/{surefire,failsafe}-reports
  trap 'print_totals $?' EXIT
  mvn -B -T 2 "-Dseed.base=${commit:0:12}" "${postgresql_options[@]}" "$@" || status=$?
  print_slowest_classes || true
  [ "$status" = 0 ] || print_failed_tests >&2 || true
  [ "$status" != 0 ] || check_named_classes "$@" || status=1
  return "$status"
}

# The timeout ends unit tests that hang, and leaves their threads in target/surefire-reports/*.dump.
test_java() {
  step "build and tests"
  select_postgresql
  maven verify -pl '!e2e' -Dsurefire.timeout=1800 "$@"
}

test_programs() {
  step "applications, the commands of the documents, drivers, and the web console"
  scripts/build.sh node router cli client # The checks would build at the same time.
  side_by_side scripts/check-applications.sh scripts/tour.sh "scripts/check-drivers.sh --kills 3" "scripts/check-console.sh test"
}

test_deployment() {
  step "Terraform and Helm"
  side_by_side scripts/check-terraform.sh scripts/check-helm.sh
}

# side_by_side CHECK...: runs two of the scripts at a time. Each uses about one core, and their clusters have different ports. The output of those that
# fail comes last, because continuous integration keeps only the end.
side_by_side() {
  local logs check failed=()
  local -A processes
  logs=$(mktemp -d)
  for check in "$@"; do
    while [ "$(jobs -pr | wc -l)" -ge 2 ]; do sleep 1; done
    # Their nodes end before the optimising compiler pays off.
    # shellcheck disable=SC2086 # A check may have an argument.
    OMNISQL_JAVA_OPTS=${OMNISQL_JAVA_OPTS:--XX:TieredStopAtLevel=1} $check >"$logs/${check##*/}" 2>&1 &
    processes[$check]=$!
  done
  for check in "$@"; do
    if wait "${processes[$check]}"; then cat "$logs/${check##*/}"; else failed+=("$check"); fi
  done
  for check in "${failed[@]}"; do
    cat "$logs/${check##*/}"
    echo "run-tests.sh: $check has failed" >&2
  done
  rm -r "$logs"
  [ ${#failed[@]} = 0 ]
}

# A class that is asked for by its name runs although it has the tag long. Many of the others mostly wait, so four run side by side.
short=(-Dseeds=20)
[[ " $*" == *" -Dtest="* || " $*" == *" -Dit.test="* ]] || short+=(-DexcludedGroups=long -DforkCount=4 -Doperator.skipPackage -Dtest.noAotCache)

case "$what" in
  standard) test_java "${short[@]}" "$@" ;;
  fast) test_java "${short[@]}" -DskipITs "$@" ;;
  lint) run_linters ;;
  all)
    [ "$lint" = no ] || run_linters
    test_java "$@"
    test_programs
    test_deployment
    ;;
  java) test_java "$@" ;;
  programs) test_programs ;;
  deployment) test_deployment ;;
  simulate) maven -pl node -am test -Dtest="$simulation" "$@" ;;
  fuzz) maven -pl node -am package '-Dtest=*FuzzTest' "$@" ;;
  cluster) select_postgresql && maven -pl node -am verify -DskipUnitTests=true "$@" ;;
  soak) select_postgresql && maven -pl node -am verify -DskipUnitTests=true -Dit.test=FaultCampaignIT -Dhours=0 -Dtest.patience=4 "$@" ;;
  sharding) select_postgresql && maven -pl router -am verify -DskipUnitTests=true '-Dit.test=io/omnisql/router/*IT' "$@" ;;
  random-sharding) select_postgresql && maven -pl router -am verify -DskipUnitTests=true -Dit.test=RandomComparisonIT "$@" ;;
  upgrade) select_postgresql && maven -pl node -am verify -DskipUnitTests=true -Dit.test=MigrationIT,UpgradeIT -Dtest.upgrade=true "$@" ;;
  random-sql) select_postgresql && maven -pl node -am verify -DskipUnitTests=true -Dit.test=RandomSqlIT "$@" ;;
  e2e)
    # The program that scripts/check-helm.sh has built.
    [ -n "${HELM:-}" ] || HELM=$(find "${XDG_CACHE_HOME:-$HOME/.cache}/omnisql/helm" -name helm -type f -perm -u+x 2>/dev/null | sort -V | tail -n 1) || HELM=""
    export HELM
    if [ -z "${OMNISQL_E2E_NODE_IMAGE:-}" ] || [ -z "${OMNISQL_E2E_POSTGRES_IMAGE:-}" ] || [ -z "${OMNISQL_E2E_OPERATOR_IMAGE:-}" ]; then
      step "images"
      side_by_side "images/build.sh node operator" "images/build.sh postgres"
    fi
    step "tests on Kubernetes"
    maven -pl e2e verify -De2e.skip=false "$@"
    ;;
  tour) scripts/tour.sh ;;
esac
[ -n "$(trap -p EXIT)" ] || step "passed"
