# shellcheck shell=bash
# To be sourced. use_postgresql_17 puts psql, pg_dump, pgbench and a server of PostgreSQL 17 first in PATH. Distributions often have an older
# version; conda-forge has this one. Returns 1, after a message, if there is none.
use_postgresql_17() {
  local programs own=${XDG_CACHE_HOME:-$HOME/.cache}/omnisql/postgresql
  for programs in "$(dirname "$(command -v pg_ctl)")" /usr/lib/postgresql/17/bin "$own/bin"; do
    if [[ $("$programs/postgres" --version 2>/dev/null) == *' 17.'* ]] && [ -x "$programs/pgbench" ]; then
      PATH=$programs:$PATH
      return
    fi
  done
  if ! command -v micromamba >/dev/null; then
    echo "Install your system's package of PostgreSQL 17's server (Debian 13: postgresql-17), or micromamba, which fetches it from conda-forge." >&2
    return 1
  fi
  echo "Installing PostgreSQL 17 ..."
  rm -rf "$own"
  micromamba create -y -q -p "$own" --override-channels -c conda-forge postgresql=17 >&2 || return 1
  PATH=$own/bin:$PATH
}

# start_plain_postgresql FOLDER PORT [OPTIONS]: a server for tests, which listens only on a socket in FOLDER. PostgreSQL refuses to run as root; in a user
# namespace of its own it is not.
as_postgres=()
[ "$(id -u)" != 0 ] || as_postgres=(unshare -U)
start_plain_postgresql() {
  "${as_postgres[@]}" initdb -D "$1/data" -U postgres -A trust --no-sync \
    -E UTF8 --locale=C --locale-provider=builtin --builtin-locale=C.UTF-8 >"$1/initdb.log"
  "${as_postgres[@]}" pg_ctl -s -D "$1/data" -l "$1/postgres.log" -o "-k $1 -p $2 -c listen_addresses= -c fsync=off ${3:-}" start
}

stop_plain_postgresql() {
  "${as_postgres[@]}" pg_ctl -s -D "$1/data" -m immediate stop
}
