#!/usr/bin/env bash
# Startup script of a Google Compute Engine machine, at every start: takes package, password and settings, and installs the node.
# All it knows comes from the machine's metadata, which terraform/modules/vm-cluster sets:
#   omnisql-package     gs://BUCKET/OBJECT (or file:///PATH) made by gcp/vm/package.sh
#   omnisql-secret      projects/P/secrets/S/versions/V of Secret Manager (or file:///PATH): the first role's password
#   omnisql-peer-secret projects/P/secrets/S of Secret Manager (or file:///PATH): the secret by which the nodes know each other; its first version
#                       is made by the machine that starts first
#   omnisql-authority   the same for the key and the certificate of the cluster's certificate authority
#   omnisql-insecure    true turns TLS off
#   omnisql-backups     gs://BUCKET/PREFIX (or a folder that all machines share): where the backups go
#   omnisql-node        this node's number
#   omnisql-location    label in status and metrics
#   omnisql-cluster     a name that no other cluster has
#   omnisql-members     1=HOST:PORT,2=HOST:PORT,…
#   omnisql-initial-leader, omnisql-quorums (PREPARE,ACCEPT), omnisql-java-options   may be empty
set -euo pipefail
umask 077

# Google's client libraries accept the same variable.
metadata_server=http://${GCE_METADATA_HOST:-169.254.169.254}/computeMetadata/v1
secret_manager=https://secretmanager.googleapis.com/v1
# Named by device_name in Terraform.
device=/dev/disk/by-id/google-omnisql-data
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

say() { echo "omnisql startup: $*"; }

fail() {
  say "$*" >&2
  exit 1
}

metadata() { curl -sSf --retry 10 --retry-delay 2 --retry-connrefused --max-time 60 -H 'Metadata-Flavor: Google' "$metadata_server/instance/$1"; }

# attribute NAME: empty when it is not set; an answer that does not come is an error.
attribute() {
  local status
  status=$(curl -sS --retry 10 --retry-delay 2 --retry-connrefused --max-time 60 -H 'Metadata-Flavor: Google' \
    -o "$work/attribute" -w '%{http_code}' "$metadata_server/instance/attributes/$1") || fail "no answer about $1"
  case "$status" in
    200) cat "$work/attribute" ;;
    404) ;;
    *) fail "the metadata server answers $status about $1" ;;
  esac
}

needed() {
  local value
  value=$(attribute "$1")
  [ -n "$value" ] || fail "the metadata lacks $1"
  echo "$value"
}

token() { metadata service-accounts/default/token | sed -n 's/.*"access_token" *: *"\([^"]*\)".*/\1/p'; }

# google_api STATUSES URL FILE [CURL-OPTION...]: repeats the request until its HTTP status matches the pattern STATUSES, and prints that status.
# It tries for at least ten minutes: a new grant can take seven to become effective, and until then Google answers 403.
google_api() {
  local statuses=$1 url=$2 file=$3 attempt status
  shift 3
  for attempt in {1..61}; do
    [ "$attempt" = 1 ] || sleep 10
    echo "Authorization: Bearer $(token)" >"$work/authorization"
    status=$(curl -sS --connect-timeout 10 --max-time 300 -H "@$work/authorization" -o "$file" -w '%{http_code}' "$@" "$url") || status="no complete answer"
    if [[ $status =~ ^($statuses)$ ]]; then
      echo "$status"
      return
    fi
    say "request failed: url=$url status=$status attempt=$attempt" >&2
  done
  fail "$url still answers $status. Correct the cause, then run: google_metadata_script_runner startup"
}

# fetch_package URL FILE
fetch_package() {
  local path object
  case "$1" in
    file://*) cp "${1#file://}" "$2" ;;
    gs://*)
      path=${1#gs://}
      object=${path#*/}
      object=${object//\//%2F}
      google_api 200 "https://storage.googleapis.com/storage/v1/b/${path%%/*}/o/$object?alt=media" "$2" >/dev/null
      ;;
    *) fail "omnisql-package is neither gs:// nor file://: $1" ;;
  esac
}

# read_secret VERSION FILE
read_secret() {
  google_api 200 "$secret_manager/$1:access" "$work/answer" >/dev/null
  sed -n 's/.*"data" *: *"\([^"]*\)".*/\1/p' "$work/answer" | base64 -d >"$2"
}

new_peer_secret() { od -An -N32 -tx1 /dev/urandom | tr -d ' \n'; }

# Prints a certificate and its key. Clients keep a copy of the certificate, which no node can renew for them.
new_authority() {
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 36500 -subj /CN=omnisql-authority \
    -addext keyUsage=critical,keyCertSign -keyout "$work/ca.key"
  cat "$work/ca.key"
}

# fetch_shared ATTRIBUTE GENERATOR FILE. Several machines may each add a version at the first start: the first one counts, for all.
fetch_shared() {
  local name status
  name=$(needed "$1")
  case "$name" in
    file://*) cp "${name#file://}" "$3" ;;
    projects/*)
      status=$(google_api '200|404' "$secret_manager/$name/versions/1:access" /dev/null)
      if [ "$status" = 404 ]; then
        say "$name is empty, so this machine fills it"
        "$2" >"$work/generated"
        printf '{"payload":{"data":"%s"}}' "$(base64 -w 0 <"$work/generated")" >"$work/version"
        google_api 200 "$secret_manager/$name:addVersion" /dev/null -H 'Content-Type: application/json' --data "@$work/version" >/dev/null
      fi
      read_secret "$name/versions/1" "$3"
      ;;
    *) fail "$1 is neither projects/… nor file://" ;;
  esac
  [ -s "$3" ] || fail "the secret of $1 is empty"
}

# fetch_password NAME FILE
fetch_password() {
  case "$1" in
    file://*) cp "${1#file://}" "$2" ;;
    projects/*) read_secret "$1" "$2" ;;
    *) fail "omnisql-secret is neither projects/… nor file://" ;;
  esac
  [ -s "$2" ] || fail "the password is empty"
}

# The data disk is formatted once and mounted by its UUID.
mount_data_disk() {
  mountpoint -q /var/lib/omnisql && return 0
  [ -e "$device" ] || fail "the data disk $device is not there; without it the node would start without data"
  if ! blkid "$device" >/dev/null; then
    say "the data disk is empty and gets a file system"
    mkfs.ext4 -q -m 0 "$device"
  fi
  mkdir -p /var/lib/omnisql
  grep -q ' /var/lib/omnisql ' /etc/fstab ||
    echo "UUID=$(blkid -s UUID -o value "$device") /var/lib/omnisql ext4 noatime,nofail,x-systemd.device-timeout=30 0 2" >>/etc/fstab
  mount /var/lib/omnisql
}

write_settings() {
  local node members member address leader quorums backups
  node=$(needed omnisql-node)
  members=$(needed omnisql-members)
  leader=$(attribute omnisql-initial-leader)
  quorums=$(attribute omnisql-quorums)
  backups=$(needed omnisql-backups)
  address=$(sed -n "s/.*\(^\|,\)$node=\([^,:]*\):.*/\2/p" <<<"$members")
  [ -n "$address" ] || fail "omnisql-members does not name node $node: $members"
  {
    echo "OMNISQL_NODE_ID=$node"
    echo "OMNISQL_NODE_LOCATION=$(attribute omnisql-location)"
    echo "OMNISQL_NODE_DATA_FOLDER=/var/lib/omnisql/data"
    echo "OMNISQL_CLUSTER_ID=$(needed omnisql-cluster)"
    for member in ${members//,/ }; do
      echo "OMNISQL_CLUSTER_MEMBERS_${member%%=*}=${member#*=}"
    done
    [ "$insecure" != true ] || echo "OMNISQL_INSECURE=true"
    echo "OMNISQL_SQL_HOST=$address"
    echo "OMNISQL_SQL_PORT=5432"
    echo "OMNISQL_HTTP_HOST=$address"
    echo "OMNISQL_HTTP_PORT=8080"
    echo "OMNISQL_PEER_HOST=$address"
    echo "OMNISQL_PEER_PORT=$(sed -n "s/.*\(^\|,\)$node=[^,:]*:\([0-9]*\).*/\2/p" <<<"$members")"
    echo "OMNISQL_PEER_SECRET_FILE=/etc/omnisql/peer-secret"
    echo "OMNISQL_POSTGRES_MODE=embedded"
    echo "OMNISQL_POSTGRES_PROGRAMS_FOLDER=/usr/lib/postgresql/17/bin"
    echo "OMNISQL_BOOTSTRAP_PASSWORD_FILE=/etc/omnisql/password"
    echo "OMNISQL_BACKUP_LOCATION=$backups"
    [[ $backups != gs://* ]] || echo "OMNISQL_BACKUP_WORKLOAD_IDENTITY=true"
    [ -z "$leader" ] || echo "OMNISQL_CLUSTER_INITIAL_LEADER=$leader"
    [ -z "$quorums" ] || echo "OMNISQL_CLUSTER_PREPARE_QUORUM=${quorums%,*}"
    [ -z "$quorums" ] || echo "OMNISQL_CLUSTER_ACCEPT_QUORUM=${quorums#*,}"
    echo "JAVA_OPTIONS=$(attribute omnisql-java-options | grep . || echo -XX:MaxRAMPercentage=25)"
  } >"$1"
}

if [ "$(attribute omnisql-data-disk)" != none ]; then
  mount_data_disk
  # Uses the space that a larger data_disk_gb has added.
  resize2fs "$device" || say "the file system of $device could not be enlarged" >&2
fi
fetch_package "$(needed omnisql-package)" "$work/package.tar.gz"
fetch_password "$(needed omnisql-secret)" "$work/password"
fetch_shared omnisql-peer-secret new_peer_secret "$work/peer-secret"
secrets=("$work/password" "$work/peer-secret")
insecure=$(attribute omnisql-insecure)
if [ "$insecure" != true ]; then
  fetch_shared omnisql-authority new_authority "$work/authority"
  secrets+=("$work/authority")
fi
write_settings "$work/node.env"
tar -C "$work" -xzf "$work/package.tar.gz"
"$work/omnisql-node/install.sh" "$work/node.env" "${secrets[@]}"
say "done"
