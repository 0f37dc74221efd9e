#!/usr/bin/env bash
# Runs the tests, the fast ones first. --help lists the groups of tests.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
# shellcheck source=scripts/jdk.sh
. "$root/scripts/jdk.sh"

usage() {
  cat <<'TEXT'
Usage: ./run-tests.sh [WHAT] [OPTION...] [-Dkey=value...]

WHAT
  standard     like all, but without applications and the cluster tests with the tag long (default)
  all          everything except e2e, compose, vm and regression
  fast         unit tests and style checks; takes up to a few minutes
  simulate     random runs of the simulator of the protocol and of transactions
  cluster      tests with three real nodes
  random-sql   random SQL and faults on three real nodes; results and databases must be equal to those of a plain PostgreSQL
  tour         the commands in README.md, docs/retries.md and docs/operations.md
  applications [NAME...]
               real applications and libraries, such as Django and Hibernate, on a local cluster
  regression FOLDER [NAME...]
               PostgreSQL's own regression tests. FOLDER contains PostgreSQL's sources
  terraform    checks of terraform/ and gcp/; needs no cloud account
  helm         checks of the Helm chart; needs no Kubernetes cluster
  compose      checks of compose.yaml; needs Docker and the images (images/build.sh)
  vm           three machines without Kubernetes, simulated on this one; needs root and systemd-nspawn
  e2e          tests on a Kubernetes cluster: the one of KUBECONFIG, otherwise K3s in a container. Builds the images first.
               docs/architecture/e2e.md describes its environment variables

OPTIONS
  -Dtest=NAME      run one test class; for classes whose name ends with IT use -Dit.test=NAME
  -Dseed=N         simulate, random-sql: repeat the run with this seed
  -Dseeds=N        simulate: number of runs
  -Dseed.base=HEX  simulate: select other seeds
  --hours N        simulate, random-sql: try new seeds for N hours (0.5 is half an hour). simulate stops at the first failure,
                   random-sql continues
  --all            e2e: also run the tests that take long

The seeds of random tests depend on the commit, so repeated runs of a commit have the same result. A failure prints the command that
repeats it.
TEXT
}

what=standard
case "${1:-}" in
  -h | --help) usage && exit 0 ;;
  standard | all | fast | simulate | cluster | random-sql | e2e | terraform | helm | compose | vm | tour | applications | regression) what=$1 && shift ;;
  -D* | "") ;;
  *)
    usage >&2
    echo "run-tests.sh: unknown group of tests: '$1'" >&2
    exit 2
    ;;
esac

simulation=SimulationTest,TransactionSimulationTest
if { [ "$what" = simulate ] || [ "$what" = random-sql ]; } && [ "${1:-}" = --hours ]; then
  [[ "${2:-}" =~ ^[0-9]+(\.[0-9]+)?$ ]] || { usage >&2 && exit 2; }
  simulation=CampaignTest
  set -- "-Dhours=$2" "${@:3}"
fi

if [ "$what" = e2e ] && [ "${1:-}" = --all ]; then
  shift
  set -- -De2e.excluded=none "$@"
fi

if [ "$what" = terraform ]; then
  exec "$root/scripts/check-terraform.sh"
fi

if [ "$what" = helm ]; then
  exec "$root/scripts/check-helm.sh"
fi
if [ "$what" = compose ]; then
  exec "$root/scripts/check-compose.sh"
fi
if [ "$what" = vm ]; then
  exec "$root/gcp/vm/emulate.sh" check
fi
if [ "$what" = regression ]; then
  exec "$root/scripts/check-regression.sh" "$@"
fi
if [ "$what" = applications ]; then
  exec "$root/scripts/check-applications.sh" "$@"
fi

find_jdk25
command -v mvn >/dev/null || { echo "run-tests.sh: Maven 3.8 or newer is needed (Debian: apt-get install maven)" >&2; exit 1; }
cd "$root"

commit=$(git rev-parse HEAD 2>/dev/null || echo 0)
# The operator does not depend on the other modules, so Maven tests it beside them.
maven=(mvn -B -T 2 "-Dseed.base=${commit:0:12}")

# Maven goes on with the other modules after a failure, so the failed test can be thousands of lines before the end of the output.
print_failed_tests() {
  echo "The build failed. Failed tests, if any:"
  grep -h -A 12 -E '<<< (FAILURE|ERROR)!$' ./*/target/{surefire,failsafe}-reports/*.txt 2>/dev/null | cut -c 1-400 | head -n 60
}

build_and_test() {
  rm -rf ./*/target/classes # A build with -Dquick may have compiled them without static analysis.
  rm -rf ./*/target/{surefire,failsafe}-reports
  "${maven[@]}" verify "$@" || { print_failed_tests >&2 || true; exit 1; }
}

check_deployment() { scripts/check-terraform.sh && scripts/check-helm.sh; }

# side_by_side FIRST OTHER...: runs the first check beside the others. Each uses about one core, and their clusters have different ports.
side_by_side() {
  export OMNISQL_JAVA_OPTS=${OMNISQL_JAVA_OPTS:--XX:TieredStopAtLevel=1} # Their nodes end before the optimising compiler pays off.
  local check status=0
  "$1" &
  for check in "${@:2}"; do "$check" || status=$?; done
  wait $! && return "$status"
}

case "$what" in
  standard)
    build_and_test -DexcludedGroups=long "$@"
    side_by_side scripts/tour.sh check_deployment
    ;;
  all)
    build_and_test "$@"
    side_by_side scripts/check-applications.sh check_deployment scripts/tour.sh
    ;;
  fast) "${maven[@]}" verify -DskipITs "$@" ;;
  simulate) "${maven[@]}" -pl node -am test -Dtest="$simulation" -Dsurefire.failIfNoSpecifiedTests=false "$@" ;;
  cluster) "${maven[@]}" -pl node -am verify -DskipUnitTests=true "$@" ;;
  random-sql) "${maven[@]}" -pl node -am verify -DskipUnitTests=true -Dit.test=RandomSqlIT "$@" ;;
  e2e)
    # The program that scripts/check-helm.sh has built.
    [ -n "${HELM:-}" ] || HELM=$(find "${XDG_CACHE_HOME:-$HOME/.cache}/omnisql/helm" -name helm -type f -perm -u+x 2>/dev/null | sort -V | tail -n 1) || HELM=""
    export HELM
    if [ -z "${OMNISQL_E2E_NODE_IMAGE:-}" ] || [ -z "${OMNISQL_E2E_POSTGRES_IMAGE:-}" ] || [ -z "${OMNISQL_E2E_OPERATOR_IMAGE:-}" ]; then
      images/build.sh
    fi
    "${maven[@]}" -pl e2e verify -De2e.skip=false "$@"
    ;;
  tour) scripts/tour.sh ;;
esac
