# shellcheck shell=bash disable=SC2154 # run-local-cluster.sh sets the variables.
# Part of run-local-cluster.sh: a sharded database. Group G is a local cluster in the folder group-G, with ports that are 10 * (G - 1) higher.

group_count() { read_text "$data/groups"; }

# in_group G ARGUMENT...: runs the script for one group. In the node's settings, a dollar sign needs a backslash.
in_group() {
  OMNISQL_SQL_ROUTER_SECRET_FILE=${data//\$/\\\$}/router-secret OMNISQL_BOOTSTRAP_SQL='SELECT 1' \
    "$root/run-local-cluster.sh" --data "$data/group-$1" --port-offset $((offset + 10 * ($1 - 1))) "${@:2}"
}

router_pid() {
  local pid
  pid=$(cat "$data/router.pid" 2>/dev/null) && tr '\0' ' ' 2>/dev/null <"/proc/$pid/cmdline" | grep -q RouterMain && echo "$pid"
}

# write_router_settings COUNT KEPT: groups above KEPT are emptied. A running router reads the groups again.
write_router_settings() {
  local g n folder=${data//\\/\\\\}
  {
    echo "omnisql.router.data-folder=$folder/router"
    echo "omnisql.router.secret-file=$folder/router-secret"
    echo "omnisql.router.sql.port=$(sql_port 0)"
    echo "omnisql.router.admin.port=$(admin_port 0)"
    echo "omnisql.router.retired-groups=$(seq -s, $(($2 + 1)) "$1")"
    [ ! -f "$data/postgres-programs" ] || echo "omnisql.router.postgres.programs-folder=$(read_text "$data/postgres-programs")"
    for ((g = 1; g <= $1; g++)); do
      echo "omnisql.router.groups.$g=$(for ((n = 1; n <= nodes_max; n++)); do echo "127.0.0.1:$(sql_port $((n + 10 * (g - 1))))"; done | paste -sd, -)"
    done
  } >"$data/router.properties.new"
  mv "$data/router.properties.new" "$data/router.properties"
}

# await_router PATH TEXT: waits until the answer of the router's management port has this text.
await_router() {
  local deadline=$((SECONDS + ready_seconds))
  until [[ $(http_get "$(admin_port 0)" "$1" 2>/dev/null || true) == *$2* ]]; do
    if ! kill -0 "$(cat "$data/router.pid")" 2>/dev/null || [ $SECONDS -ge $deadline ]; then
      tail -n 20 "$data/router.log" >&2
      fail "the router has stopped, or is not ready after $ready_seconds s; its log is $data/router.log"
    fi
    sleep 0.3
  done
}

start_router() {
  local port
  if ! router_pid >/dev/null; then
    for port in "$(sql_port 0)" "$(admin_port 0)"; do
      ! port_is_open "$port" || fail "port $port, which the router needs, is in use by another program. Choose other ports with --port-offset 100"
    done
    prepare_program router
    # shellcheck disable=SC2086 # Several options in one variable are several words.
    (umask 077 && cd "$root" && exec setsid "${java[@]}" -XX:+UseSerialGC -Xms64m -Xmx256m -XX:+ExitOnOutOfMemoryError ${OMNISQL_JAVA_OPTS:-} \
      --enable-native-access=ALL-UNNAMED \
      -cp "$jar" io.omnisql.router.RouterMain "$data/router.properties" >>"$data/router.log" 2>&1 </dev/null &
    echo $! >"$data/router.pid")
  fi
  await_router /q/health/ready '"UP"'
}

# stop_router SIGNAL
stop_router() {
  local pid deadline=$((SECONDS + 30))
  pid=$(router_pid) || return 0
  kill "-$1" "$pid"
  while kill -0 "$pid" 2>/dev/null; do
    [ $SECONDS -lt $deadline ] || kill -KILL "$pid"
    sleep 0.1
  done
}

stop_groups() {
  local folder
  stop_router TERM
  for folder in "$data"/group-[1-9]; do
    [ ! -d "$folder" ] || in_group "${folder##*-}" stop
  done
}

delete_groups() {
  stop_groups
  rm -rf "${data:?}"/group-[1-9] "${data:?}"/{groups,router,router-secret,router.properties,router.pid,router.log}
}

start_groups() {
  local g had=0 wanted
  [ -z "$readers$backup_given$restore_from" ] || fail "'--readers', '--backup' and '--restore' cannot be used with groups"
  [ "$fresh" != yes ] || delete_cluster
  [ ! -d "$data/node-1" ] || fail "$data has a cluster without groups. --fresh deletes it"
  [ ! -f "$data/groups" ] || had=$(group_count)
  wanted=${groups_given:-$had}
  prepare_program router
  mkdir -p "$data"
  echo $((wanted > had ? wanted : had)) >"$data/groups"
  [ -z "$offset_given" ] || echo "$offset" >"$data/port-offset"
  [ -z "$programs_given" ] || echo "$programs_given" >"$data/postgres-programs"
  make_password
  make_secret "$data/router-secret"
  for ((g = 1; g <= $(group_count); g++)); do
    echo "Starting group $g ..."
    mkdir -p "$data/group-$g"
    [ -f "$data/group-$g/password" ] || cp -p "$data/password" "$data/group-$g/"
    [ ! -f "$data/postgres-programs" ] || cp "$data/postgres-programs" "$data/group-$g/"
    in_group "$g" start >/dev/null
  done
  write_router_settings "$(group_count)" "$wanted"
  start_router
  for ((g = $(group_count); g > wanted; g--)); do
    echo "Emptying group $g ..."
    await_router /v1/groups "\"number\":$g,\"state\":\"REMOVED\""
    in_group "$g" stop
    echo $((g - 1)) >"$data/groups"
    rm -rf "${data:?}/group-$g"
  done
  write_router_settings "$wanted" "$wanted"
  await_router /v1/groups "\"number\":$wanted,\"state\":\"[AFD]"
  report_groups
  echo "Web console of group 1: http://127.0.0.1:$(http_port 1)/console/"
  echo "Connect with $me psql router, or as role app with the password in $data/password. Stop with $me stop"
}

report_groups() {
  local g
  for ((g = 1; g <= $(group_count); g++)); do
    echo "group $g"
    in_group "$g" status | sed 's/^/  /'
  done
  if router_pid >/dev/null; then
    printf 'router  pid %s\n        %s\n        http://127.0.0.1:%s  (metrics: /q/metrics)\n' "$(router_pid)" "$(address 0)" "$(admin_port 0)"
  else
    echo "router  stopped"
  fi
}

# The commands for a node are those of a cluster, for the group of --group.
run_with_groups() {
  if [ -n "$target" ] && [ "$target" != router ]; then
    [ "${group_given:-1}" -le "$(group_count)" ] || fail "there is no group $group_given"
    in_group "${group_given:-1}" "$command" "$target"
    return
  fi
  case "$command $target" in
    "start ") start_groups ;;
    "stop ") stop_groups ;;
    "status ") report_groups ;;
    "start router") start_router ;;
    "stop router") stop_router TERM ;;
    "kill router") stop_router KILL ;;
    "url router") url 0 ;;
    "psql router") open_psql 0 ;;
    "admin router") echo "http://127.0.0.1:$(admin_port 0)" ;;
    "logs router") exec tail -n 50 -F "$data/router.log" ;;
    *) fail "'$command' needs the number of a node" ;;
  esac
}
