# shellcheck shell=bash disable=SC2154,SC2034 # It shares variables with omnisql-import.
# The connection to the source.

declare -A source_options=()

# pg_dump accepts a connection string only as an argument, which other processes can read, and libpq quotes an invalid one in its errors. So the
# following functions split it, by the rules of the section "Connection Strings" of PostgreSQL's manual. Their messages quote nothing.
invalid_source() { refuse "OMNISQL_IMPORT_SOURCE is not a valid URI or connection string: $1"; }

# set_encoded_option NAME VALUE: an empty part of a URI sets nothing.
set_encoded_option() {
  local value=${2//\\/\\\\}
  [[ $1 =~ ^[a-z_]+$ && $2 =~ ^([^%]|%[0-9A-Fa-f]{2})*$ && $2 != *%00* ]] || invalid_source "percent-encode its special characters"
  printf -v value '%b' "${value//%/\\x}"
  [ -z "$value" ] || source_options[$1]=$value
}

parse_uri() {
  local uri='^[a-z]+://(([^:@/]*)(:([^@/]*))?@)?([^@/?]*)(/([^@?]*))?(\?(.*))?$' address='^(\[([^]]+)\]|([^:]*))(:([0-9]*))?$'
  local parts items item hosts="" ports=""
  [[ $1 =~ $uri && $1 != *$'\n'* ]] || invalid_source "percent-encode its special characters"
  parts=("${BASH_REMATCH[@]}")
  IFS=, read -ra items <<<"${parts[5]}"
  for item in "${items[@]}"; do
    [[ $item =~ $address ]] || invalid_source "expected HOST or HOST:PORT"
    hosts+=,${BASH_REMATCH[2]}${BASH_REMATCH[3]} ports+=,${BASH_REMATCH[5]}
  done
  set_encoded_option user "${parts[2]}"
  set_encoded_option password "${parts[4]}"
  set_encoded_option host "${hosts#,}"
  set_encoded_option port "${ports#,}"
  set_encoded_option dbname "${parts[7]}"
  IFS='&' read -ra items <<<"${parts[9]}"
  for item in "${items[@]}"; do
    [[ $item == *=* ]] || invalid_source "expected NAME=VALUE after the question mark"
    [ "$item" != ssl=true ] || item=sslmode=require
    set_encoded_option "${item%%=*}" "${item#*=}"
  done
}

parse_keywords() {
  local pair="^[[:space:]]*([a-z_]+)[[:space:]]*=[[:space:]]*('(([^'\\]|\\\\.)*)'|(([^'[:space:]\\]|\\\\.)([^[:space:]\\]|\\\\.)*)|$)"
  local rest=$1 name value
  while [[ $rest == *[^[:space:]]* ]]; do
    [[ $rest =~ $pair ]] || invalid_source "expected NAME=VALUE, with single quotes around a value that has spaces"
    name=${BASH_REMATCH[1]} value=${BASH_REMATCH[3]}${BASH_REMATCH[5]} rest=${rest:${#BASH_REMATCH[0]}}
    source_options[$name]=""
    while [[ $value =~ ^([^\\]*)\\(.)(.*)$ ]]; do
      source_options[$name]+=${BASH_REMATCH[1]}${BASH_REMATCH[2]} value=${BASH_REMATCH[3]}
    done
    source_options[$name]+=$value
  done
}

# Sets source_options, source_address and source_database, and writes all options except the password to a service file of libpq.
read_source() {
  local text=${OMNISQL_IMPORT_SOURCE:-} name
  unset OMNISQL_IMPORT_SOURCE
  [ -n "$text" ] || refuse "OMNISQL_IMPORT_SOURCE is not set"
  [ ${#text} -le 16384 ] || invalid_source "it is longer than 16 KiB"
  text=${text%$'\n'} # A Secret that was made from a file often has a line end.
  parse_keywords "${network[*]}"
  case "$text" in
    postgresql://* | postgres://*) parse_uri "$text" ;;
    *) parse_keywords "$text" ;;
  esac
  local host=${source_options[host]:-${source_options[hostaddr]:-}}
  [[ -n $host && -n ${source_options[user]:-} ]] || invalid_source "it must name a host and a user"
  source_address=$host:${source_options[port]:-5432} source_database=${source_options[dbname]:-${source_options[user]}}
  echo '[source]' >"$work/service"
  for name in "${!source_options[@]}"; do
    [ "$name" != password ] || continue
    [[ ${source_options[$name]} != *[[:cntrl:]]* ]] || invalid_source "a value has a control character"
    echo "$name=${source_options[$name]}" >>"$work/service"
  done
}

# at_source PROGRAM ARGUMENT...: runs a client program at source_database, without the target's variables.
at_source() (
  unset "${!PG@}"
  export PGSERVICEFILE=$work/service PGSERVICE=source PGPASSWORD=${source_options[password]:-} PGCLIENTENCODING=UTF8
  exec "$@" --no-password --dbname="$(dbname_option "$source_database")" 2>"$work/source.log"
)

# source_sql ARGUMENT...: runs psql. Its user may be a superuser, so the search path must not find functions of other roles.
source_sql() {
  at_source "${psql[@]}" --command="SET search_path = pg_catalog; SET statement_timeout = 0" "$@"
}

# dump ARGUMENT...: prints an archive.
dump() {
  at_source pg_dump --format=custom --compress=none --encoding=UTF8 --lock-wait-timeout="$lock_wait" \
    --no-publications --no-subscriptions --no-security-labels "$@"
}

# Ends the script with the cause in source.log.
source_failed() {
  local log reason
  log=$(cat "$work/source.log")
  reason=$(sed -nE '/^(pg_dump|psql):(.*:[0-9]+:)? (error|ERROR|FATAL): +/{s///p;q}' <<<"$log")
  [[ $log != *"in service file"* ]] || invalid_source "it has an option that libpq does not know, or a value that is too long"
  echo "$log"
  case "$log" in
    *"server version mismatch"*)
      refuse "the source must have PostgreSQL 10 to $client_version ($(grep -o 'server version: .*' <<<"$log"))"
      ;;
    *"permission denied"* | *"row-level security"*) refuse "the source's user must be able to read everything: $reason" ;;
    *"authentication failed"* | *"no password supplied"* | *"no pg_hba.conf entry"* | *FATAL:*"does not exist"* | *"not permitted to log in"* | \
      *"invalid "*" value"* | *"invalid port number"* | *"certificate file"*"does not exist"* | *"certificate verify failed"* | *"invalid byte sequence"*)
      refuse "the source cannot be read: $reason"
      ;;
    *) fail "reading the source failed: ${reason:-its client was stopped}" ;;
  esac
}
