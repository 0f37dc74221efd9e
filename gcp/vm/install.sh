#!/usr/bin/env bash
# Installs PostgreSQL 17 and the node from the archive that contains this script, or updates its release or settings. A second run changes nothing.
# Usage: install.sh SETTINGS PASSWORD PEER-SECRET [AUTHORITY]
#        install.sh     (for the node of "omnisql init --service" or "omnisql join --service")
# The arguments are files: the environment variables of the node, the password of the first role, the shared secret of the nodes, and the certificate and
# key of the cluster's certificate authority. With the last one, the node encrypts its ports for SQL, HTTP and peers.
set -euo pipefail

member=/var/lib/omnisql/member
tls=/var/lib/omnisql/tls
tls_file=/etc/omnisql/tls.properties
if [[ $# != [34] ]] && ! [[ $# -eq 0 && -f $member/node.properties ]]; then
  echo "Usage: install.sh SETTINGS PASSWORD PEER-SECRET [AUTHORITY]" >&2
  echo "Without arguments and as root, it updates the service of 'omnisql init' or 'omnisql join'." >&2
  exit 2
fi
umask 022
package=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
release=$(cat "$package/release")
changed=no
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# put MODE OWNER SOURCE TARGET: copies when the content differs, whole or not at all.
put() {
  if ! cmp -s "$3" "$4"; then
    install -D -m "$1" -o root -g "$2" "$3" "$4.new"
    mv "$4.new" "$4"
    changed=yes
  fi
}

# Debian's PostgreSQL has pg_rewind and gets security updates. The node creates and runs the server, so the package must not create one.
install_postgresql() {
  if [ -x /usr/lib/postgresql/17/bin/pg_rewind ] && [ -e /usr/share/zoneinfo/Asia/Calcutta ]; then
    return
  fi
  mkdir -p /etc/postgresql-common/createcluster.d
  echo 'create_main_cluster = false' >/etc/postgresql-common/createcluster.d/omnisql.conf
  local apt=(apt-get -q -y -o DPkg::Lock::Timeout=300 -o Acquire::Retries=3)
  "${apt[@]}" update || echo "install.sh: the package lists could not be updated, so the existing ones are used" >&2
  # Drivers send time zone names such as Asia/Calcutta at login, which are in tzdata-legacy.
  DEBIAN_FRONTEND=noninteractive "${apt[@]}" install --no-install-recommends postgresql-17 tzdata-legacy || {
    echo "install.sh: postgresql-17 cannot be installed. The machine needs Debian 13 and access to its package mirror." >&2
    exit 1
  }
}

# setting NAME FILE: prints its value. A later line takes precedence, as for systemd.
setting() { sed -n "s/^$1=//p" "$2" | tail -n 1; }

# tls_settings SETTINGS: prints them, and those for TLS. The node renews its certificate itself.
tls_settings() {
  local hosts port files
  hosts=$(setting OMNISQL_AUTHORITY_HOSTS "$1")
  port=$(setting OMNISQL_HTTP_PORT "$1")
  files=$(setting SMALLRYE_CONFIG_LOCATIONS "$1")
  cat "$1"
  cat <<TEXT

OMNISQL_AUTHORITY_FOLDER=$tls
OMNISQL_AUTHORITY_HOSTS=${hosts:-$(setting OMNISQL_PEER_HOST "$1"),localhost}
OMNISQL_PEER_TLS_CONFIGURATION_NAME=cluster
OMNISQL_SQL_TLS_CONFIGURATION_NAME=cluster
OMNISQL_SQL_TLS_REQUIRED=true
QUARKUS_HTTP_TLS_CONFIGURATION_NAME=cluster
QUARKUS_HTTP_INSECURE_REQUESTS=disabled
QUARKUS_HTTP_SSL_PORT=$port
SMALLRYE_CONFIG_LOCATIONS=${files:+$files,}$tls_file
TEXT
}

# Quarkus cannot tell the name of a TLS configuration from the rest of an environment variable, so these need a file.
tls_properties() {
  cat <<TEXT
quarkus.tls.cluster.key-store.pem.0.cert=$tls/node.crt
quarkus.tls.cluster.key-store.pem.0.key=$tls/node.key
quarkus.tls.cluster.trust-store.pem.certs=$tls/ca.crt
quarkus.tls.cluster.reload-period=30s
TEXT
}

# put_certificates AUTHORITY HOSTS: gives the node the authority and its first certificate, unless it has this authority.
put_certificates() {
  local new=$work/tls host names=""
  mkdir -m 0700 "$new"
  openssl x509 -in "$1" -out "$new/ca.crt"
  if cmp -s "$new/ca.crt" "$tls/ca.crt"; then return; fi
  for host in ${2//,/ }; do
    if [[ $host =~ ^[0-9.]+$|: ]]; then names+=,IP:$host; else names+=,DNS:$host; fi
  done
  openssl pkey -in "$1" -out "$new/ca.key"
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 -subj /CN=omnisql -CA "$new/ca.crt" -CAkey "$new/ca.key" \
    -addext basicConstraints=critical,CA:FALSE -addext extendedKeyUsage=serverAuth,clientAuth -addext "subjectAltName=${names#,}" \
    -keyout "$new/node.key" -out "$new/node.crt"
  # Root must not follow links in the node's folder. ca.crt comes last, so an interrupted run is repeated.
  tar -C "$work" -c tls/{ca.key,node.key,node.crt,ca.crt} | runuser -u omnisql -- tar -C "${tls%/*}" -x
  changed=yes
}

if ! "$package/lib/runtime/bin/java" -version >/dev/null 2>&1; then
  echo "install.sh: the Java runtime of the archive does not run here. Create the archive on Linux on $(uname -m)." >&2
  exit 1
fi
install_postgresql
id omnisql >/dev/null 2>&1 || useradd --system --user-group --home-dir /var/lib/omnisql --no-create-home --shell /usr/sbin/nologin omnisql
install -d -m 0700 -o omnisql -g omnisql /var/lib/omnisql

if [ ! -d "/opt/omnisql/$release" ]; then
  rm -rf "/opt/omnisql/$release.new"
  mkdir -p "/opt/omnisql/$release.new"
  # Java uses the command line's cache only with jars that have kept their times. The installed command needs the installer to join again.
  cp -r --preserve=timestamps "$package"/{bin,lib,release,install.sh,omnisql-node.service,omnisql-journald.conf} "/opt/omnisql/$release.new/"
  chmod -R a+rX "/opt/omnisql/$release.new"
  mv "/opt/omnisql/$release.new" "/opt/omnisql/$release"
fi
lib=/opt/omnisql/$release/lib
if [[ -f $lib/node/node.classes && ! -e $lib/node/node.jsa ]]; then
  # shellcheck source=scripts/node-cache.sh
  . "$lib/scripts/node-cache.sh"
  make_node_cache "$lib/runtime/bin/java" "$lib/node/quarkus-run.jar" "$lib/node/node.classes" "$lib/node/node.jsa" ||
    echo "install.sh: the cache of classes could not be made, so the node starts more slowly" >&2
fi
if [ "$(readlink /opt/omnisql/current 2>/dev/null)" != "$release" ]; then
  ln -sfn "$release" /opt/omnisql/current.new
  mv -T /opt/omnisql/current.new /opt/omnisql/current
  changed=yes
fi

if [ $# -ge 3 ]; then
  settings=$1
  if [ $# -eq 4 ]; then
    settings=$work/node.env
    tls_settings "$1" >"$settings"
    tls_properties >"$work/tls.properties"
    put 0640 omnisql "$work/tls.properties" "$tls_file"
    put_certificates "$4" "$(setting OMNISQL_AUTHORITY_HOSTS "$settings")"
  fi
  put 0640 omnisql "$settings" /etc/omnisql/node.env
  put 0640 omnisql "$2" /etc/omnisql/password
  put 0640 omnisql "$3" /etc/omnisql/peer-secret
else
  find "$member" -maxdepth 1 -exec chown --no-dereference omnisql: {} +
  [ -e /etc/omnisql/node.env ] || install -D -m 0640 -g omnisql /dev/stdin /etc/omnisql/node.env <<<"SMALLRYE_CONFIG_LOCATIONS=$member/node.properties"
  ln -sfn /opt/omnisql/current/bin/omnisql /usr/local/bin/omnisql
fi
put 0644 root "$package/omnisql-node.service" /etc/systemd/system/omnisql-node.service
if ! cmp -s "$package/omnisql-journald.conf" /etc/systemd/journald.conf.d/omnisql.conf; then
  install -D -m 0644 "$package/omnisql-journald.conf" /etc/systemd/journald.conf.d/omnisql.conf
  systemctl restart systemd-journald
fi

systemctl daemon-reload
systemctl enable --quiet omnisql-node
if [ "$changed" = yes ]; then
  systemctl restart omnisql-node
else
  systemctl start omnisql-node
fi
# The release before stays, for going back; older ones go.
find /opt/omnisql -mindepth 1 -maxdepth 1 -type d ! -name "$release" -printf '%T@ %p\n' | sort -rn | tail -n +2 | cut -d' ' -f2- | xargs -r rm -rf
echo "OmniSQL release $release is installed."
