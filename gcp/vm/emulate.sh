#!/usr/bin/env bash
# Three machines on this one: each a network namespace with a systemd of its own (systemd-nspawn) over a copy-on-write view of a minimal
# Debian 13. They run startup.sh, install.sh and the unit as machines of Google Compute Engine do. Needs root, systemd-container and debootstrap.
# Usage: gcp/vm/emulate.sh check      brings them up, runs a consistency workload through killed, restarted and rebooted nodes, takes them down
#        gcp/vm/emulate.sh up|down|status
#        gcp/vm/emulate.sh on N COMMAND...    in machine N, for example: on 2 journalctl -u omnisql-node
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
# shellcheck source=scripts/jdk.sh
. "$root/scripts/jdk.sh"

state=${OMNISQL_VM_STATE:-/var/tmp/omnisql-vm}
debian=${XDG_CACHE_HOME:-$HOME/.cache}/omnisql/debian-13
package=$root/gcp/vm/target/omnisql-node.tar.gz
client=$root/client/target/omnisql-client.jar
machines=(1 2 3)
net=omnisql-net # the switch, and where clients stand
ready_seconds=240

fail() {
  echo "emulate.sh: $*" >&2
  exit 1
}

# Bounded waiting: await SECONDS WHAT COMMAND...
await() {
  local deadline=$((SECONDS + $1)) what=$2
  shift 2
  until "$@" >/dev/null 2>&1; do
    [ $SECONDS -lt $deadline ] || fail "$what takes too long"
    sleep 0.5
  done
}

machine() { echo "omnisql-vm$1"; }
address() { echo "10.99.0.1$1"; }

need() {
  local program
  [ "$(id -u)" = 0 ] || fail "root is needed for network namespaces"
  for program in systemd-nspawn debootstrap ip curl openssl psql python3 nsenter; do
    command -v "$program" >/dev/null || fail "$program is missing (Debian: systemd-container, debootstrap, iproute2, curl, openssl, postgresql-client, python3, util-linux)"
  done
}

# The machines have no route to a mirror, so the packages that install.sh installs are downloaded into apt's cache here.
make_debian() {
  [ ! -d "$debian" ] || return 0
  echo "Making a minimal Debian 13 in $debian ..."
  local mirror
  # shellcheck disable=SC2016 # apt-get expands it.
  mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sed -n 1p)
  rm -rf "$debian.new"
  mkdir -p "$debian.new"
  debootstrap --variant=minbase --include=systemd,systemd-sysv,dbus,curl,ca-certificates trixie "$debian.new" ${mirror:+"$mirror"} >/dev/null
  chroot "$debian.new" apt-get -qq update
  chroot "$debian.new" apt-get -qq install --download-only --no-install-recommends postgresql-17 tzdata-legacy
  mv "$debian.new" "$debian"
}

make_network() {
  ip netns add "$net"
  ip -n "$net" link set lo up
  ip -n "$net" link add bridge type bridge
  ip -n "$net" addr add 10.99.0.1/24 dev bridge
  ip -n "$net" link set bridge up
  local n
  for n in "${machines[@]}"; do
    ip netns add "$(machine "$n")"
    ip -n "$net" link add "port$n" type veth peer name eth0 netns "$(machine "$n")"
    ip -n "$net" link set "port$n" master bridge up
    ip -n "$(machine "$n")" link set lo up
    ip -n "$(machine "$n")" addr add "$(address "$n")/24" dev eth0
    ip -n "$(machine "$n")" link set eth0 up
  done
}

write_metadata() { # N FILE: what terraform/modules/vm-cluster would set
  local m members=""
  for m in "${machines[@]}"; do members+=,$m=$(address "$m"):17000; done
  cat >"$2" <<TEXT
omnisql-package=file:///omnisql/package.tar.gz
omnisql-secret=file:///omnisql/password
omnisql-peer-secret=file:///omnisql/peer-secret
omnisql-authority=file:///omnisql/authority
omnisql-backups=/var/lib/omnisql/backups
omnisql-node=$1
omnisql-location=zone-$1
omnisql-cluster=emulated
omnisql-members=${members#,}
omnisql-initial-leader=1
omnisql-quorums=
omnisql-data-disk=none
omnisql-java-options=-Xms64m -Xmx180m -XX:MaxMetaspaceSize=128m
TEXT
}

make_machine() {
  local n=$1 folder=$state/$1 top=$state/$1/root
  mkdir -p "$folder"/{upper,work,root}
  mount -t overlay overlay -o "lowerdir=$debian,upperdir=$folder/upper,workdir=$folder/work" "$top"
  : >"$top/etc/machine-id"
  mkdir -p "$top/omnisql" "$top/etc/systemd/system/multi-user.target.wants"
  cp "$package" "$top/omnisql/package.tar.gz"
  cp "$state/password" "$top/omnisql/password"
  cp "$state/peer-secret" "$top/omnisql/peer-secret"
  cat "$state"/ca.{crt,key} >"$top/omnisql/authority"
  cp "$root/gcp/vm/startup.sh" "$top/omnisql/startup.sh"
  # Google's guest agent runs the startup script at every start, by such a unit.
  cat >"$top/etc/systemd/system/startup-script.service" <<'TEXT'
[Unit]
Description=Startup script
[Service]
Type=oneshot
Environment=GCE_METADATA_HOST=127.0.0.1:8169
ExecStart=/omnisql/startup.sh
TimeoutStartSec=300
TEXT
  ln -s ../startup-script.service "$top/etc/systemd/system/multi-user.target.wants/"
  write_metadata "$n" "$folder/metadata"
  ip netns exec "$(machine "$n")" python3 "$root/gcp/vm/metadata-server.py" "$folder/metadata" >"$folder/metadata.log" 2>&1 &
  echo $! >"$folder/metadata.pid"
}

# Where the kernel shows control groups of version 2; beside those of version 1 they have a folder of their own.
control_groups() { findmnt -n -t cgroup2 -o TARGET | head -n 1; }

# In a control group of its own, so that its systemd sees and ends only what is its. nspawn ends with 133 when the machine reboots.
boot() {
  local n=$1 group status
  group=$(control_groups)/$(machine "$n")
  mkdir -p "$group"
  while :; do
    status=0
    # shellcheck disable=SC2016 # Expanded by the inner shell.
    SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1 sh -c 'echo $$ >"$0/cgroup.procs" && echo $$ >"$1" && shift && exec systemd-nspawn "$@"' \
      "$group" "$state/$n/nspawn.pid" -q -D "$state/$n/root" --machine="$(machine "$n")" --register=no --keep-unit \
      --bind="$state/backups:/var/lib/omnisql/backups" \
      --network-namespace-path="/run/netns/$(machine "$n")" --boot systemd.unit=multi-user.target || status=$?
    [ "$status" = 133 ] || return 0
  done </dev/null >"$state/$n/console.log" 2>&1
}

init_pid() { pgrep -P "$(cat "$state/$1/nspawn.pid")" -f systemd.unit=multi-user.target | head -n 1; }

on() {
  local n=$1 pid
  shift
  pid=$(init_pid "$n")
  [ -n "$pid" ] || fail "machine $n does not run"
  nsenter -t "$pid" -m -u -i -n -p -C -- "$@"
}

node_status() { ip netns exec "$net" curl -sSf -m 10 --cacert "$state/ca.crt" "https://$(address "$1"):8080/v1/status"; }
node_leader() { node_status "$1" | grep -oE '"leader" ?: ?[0-9]+'; }
sql_answers() { sql "$1" 'SELECT 1'; }
url() { echo "postgresql://app@$(address "$1"):5432/omnisql?sslmode=verify-full&sslrootcert=$state/ca.crt"; }
sql() { PGPASSWORD=$(cat "$state/password") ip netns exec "$net" psql -XAtq -v ON_ERROR_STOP=1 "$(url "$1")" -c "$2"; }

await_node() {
  await "$ready_seconds" "the start of node $1" node_leader "$1"
  await "$ready_seconds" "node $1's answer to SQL" sql_answers "$1"
}

up() {
  need
  [ ! -e "$state" ] || fail "$state is there: gcp/vm/emulate.sh down"
  "$root/gcp/vm/package.sh"
  make_debian
  mkdir -p "$state"
  (umask 077 && od -An -N16 -tx1 /dev/urandom | tr -d ' \n' >"$state/password")
  (umask 077 && od -An -N32 -tx1 /dev/urandom | tr -d ' \n' >"$state/peer-secret")
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=omnisql-authority -addext keyUsage=critical,keyCertSign \
    -keyout "$state/ca.key" -out "$state/ca.crt" 2>/dev/null
  mkdir -m 0777 "$state/backups" # In place of the bucket.
  make_network
  local n
  for n in "${machines[@]}"; do make_machine "$n"; done
  for n in "${machines[@]}"; do boot "$n" & done
  for n in "${machines[@]}"; do await_node "$n"; done
  status
}

status() {
  local n
  for n in "${machines[@]}"; do
    echo "machine $n: systemd $(on "$n" systemctl is-system-running || true), omnisql-node $(on "$n" systemctl is-active omnisql-node || true), $(node_leader "$n" || echo 'no leader known')"
  done
}

down() {
  local n pid
  for n in "${machines[@]}"; do
    for pid in "$state/$n/nspawn.pid" "$state/$n/metadata.pid"; do
      [ ! -f "$pid" ] || kill "$(cat "$pid")" 2>/dev/null || true
    done
  done
  for n in "${machines[@]}"; do
    [ ! -f "$state/$n/nspawn.pid" ] || await 60 "the end of machine $n" ended "$(cat "$state/$n/nspawn.pid")"
    ! mountpoint -q "$state/$n/root" || umount "$state/$n/root"
    ip netns del "$(machine "$n")" 2>/dev/null || true
    find "$(control_groups)/$(machine "$n")" -depth -type d -exec rmdir {} \; 2>/dev/null || true
  done
  ip netns del "$net" 2>/dev/null || true
  rm -rf "$state"
}

ended() { ! kill -0 "$1" 2>/dev/null; }

main_pid() { on "$1" systemctl show -p MainPID --value omnisql-node; }
restarts() { on "$1" systemctl show -p NRestarts --value omnisql-node; }

# A killed node is started again by systemd; a restarted and a rebooted one come back; the workload finds nothing wrong meanwhile.
check() {
  trap down EXIT
  find_jdk25
  "$root/scripts/build.sh" client
  up
  local results=$state/results workload n before
  echo "== the bank workload, while nodes go and come"
  PGPASSWORD=$(cat "$state/password") ip netns exec "$net" "$JAVA_HOME/bin/java" -XX:+UseSerialGC -Xmx256m -jar "$client" check bank --url "$(url 1)" --url "$(url 2)" --url "$(url 3)" \
    --seconds 60 --output "$results" >"$state/bank.log" 2>&1 &
  workload=$!
  sleep 5

  before=$(restarts 1)
  echo "machine 1: SIGKILL to the node ($(main_pid 1))"
  on 1 systemctl kill --signal=KILL --kill-whom=main omnisql-node
  await 30 "systemd's restart of node 1" restarted_since 1 "$before"
  await_node 1
  echo "machine 1: systemd has restarted it ($(main_pid 1))"

  echo "machine 2: systemctl restart"
  on 2 systemctl restart omnisql-node
  await_node 2

  echo "machine 3: reboot"
  before=$(init_pid 3)
  on 3 systemctl --no-block reboot
  await 60 "machine 3's reboot" rebooted_since 3 "$before"
  await_node 3

  wait "$workload" || { cat "$state/bank.log"; fail "the workload failed"; }
  tail -n 5 "$state/bank.log"

  echo "== the journal of the machine that was rebooted has both lives"
  [ "$(on 3 journalctl --no-pager -q --list-boots | wc -l)" = 2 ] || fail "the journal did not outlive the reboot"
  echo "== the ports need TLS, and a backup is taken"
  ! PGPASSWORD=$(cat "$state/password") ip netns exec "$net" psql -X "host=$(address 1) user=app dbname=omnisql sslmode=disable" -c '' ||
    fail "SQL works without TLS"
  ! ip netns exec "$net" curl -sf -m 10 "http://$(address 1):8080/v1/status" || fail "HTTP works without TLS"
  ! on 1 grep -q OMNISQL_INSECURE /etc/omnisql/node.env || fail "the node may run without TLS"
  on 1 /opt/omnisql/current/bin/omnisql backup || fail "no backup can be taken"
  echo "== startup.sh again changes nothing"
  before=$(main_pid 2)
  on 2 systemctl start startup-script
  [ "$(main_pid 2)" = "$before" ] || fail "installing the same release again has restarted the node"
  for n in "${machines[@]}"; do
    [ "$(on "$n" systemctl is-active omnisql-node)" = active ] || fail "the node of machine $n does not run"
  done
  status
  echo "The machines behave."
}

restarted_since() { [ "$(restarts "$1")" -gt "$2" ]; }
rebooted_since() {
  local pid
  pid=$(init_pid "$1") && [ -n "$pid" ] && [ "$pid" != "$2" ]
}

case "${1:-}" in
  check) check ;;
  up) up ;;
  down) down ;;
  status) status ;;
  on) shift && on "$@" ;;
  *)
    sed -n '2,7s/^# \{0,1\}//p' "${BASH_SOURCE[0]}" >&2
    exit 2
    ;;
esac
