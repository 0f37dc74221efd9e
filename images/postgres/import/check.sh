# shellcheck shell=bash disable=SC2154,SC2034 # It shares variables with omnisql-import.
# Finds out what would not work. It changes nothing, and adds lines that begin with "error: " or "warning: " to the file "findings".

# Sets first_database and client_version, and prefers Debian's client programs of the target's version.
check_target() {
  local version is_superuser program
  command -v psql >/dev/null || refuse "psql is missing. Install the client programs of the cluster's version of PostgreSQL"
  connect_to ""
  target_sql --field-separator=' ' <<<"SELECT current_setting('server_version_num')::int / 10000,
    EXISTS (SELECT FROM pg_roles WHERE rolsuper AND pg_has_role(session_user, oid, 'SET')), current_database()"
  read -r version is_superuser first_database <"$work/result"
  [ "$is_superuser" = f ] || refuse "the source's code must not run as superuser. Import as the first role"
  PATH=/usr/lib/postgresql/$version/bin:$PATH
  for program in pg_restore pg_dump; do
    [[ $("$program" --version 2>/dev/null) =~ \)\ ([0-9]+) && ${BASH_REMATCH[1]} -ge 16 ]] ||
      refuse "$program is missing or too old. Install the client programs of PostgreSQL $version (Debian: postgresql-client-$version)"
    client_version=${BASH_REMATCH[1]}
  done
}

# Sets "state" to missing, empty, imported or occupied. Connects to target_database, or to first_database if it is missing.
inspect_database() {
  local marked object
  connect_to "$first_database"
  target_sql <<<"BEGIN READ WRITE; SELECT 1 FROM pg_database WHERE datname = :'database'; ROLLBACK"
  state=missing
  [ -s "$work/result" ] || return 0
  connect_to "$target_database"
  target_sql < <(sql begin inspect && printf '%s\n' '\echo :marked :object')
  read -r marked object <"$work/result"
  if [ -z "$object" ]; then
    state=empty
  elif [ "$marked" = t ]; then
    state=imported
  else
    state=occupied
    echo "error: database $target_database: the target database is not empty: it has $object" >>"$work/findings"
  fi
}

# Writes the file "facts", which load.sql reads. Sets source_collation, and new_collation for a database that the import creates.
describe_source() {
  source_sql --file="$library/describe.sql" >"$work/facts" || source_failed
  source_collation=$(source_sql --set=database="$source_database" --file="$library/collation.sql") || source_failed
  # ICU brings its locales to every member. Another member may lack a locale of the C library, and could not open the database.
  new_collation=""
  [[ $source_collation != 'LOCALE_PROVIDER icu '* ]] || new_collation=$source_collation
}

# Adds a finding if text would sort in another order than at the source.
check_collation() {
  local collation=$new_collation
  if [ "$state" != missing ]; then
    target_sql < <(sql collation)
    collation=$(cat "$work/result")
  fi
  [ "$collation" != "$source_collation" ] || return 0
  local problem="database $target_database: text would sort in another order. The source has ${source_collation:-the order of the code points}, \
and the target ${collation:-the order of the code points}"
  if $allows_other_collation; then
    echo "warning: $problem"
  else
    echo "error: $problem. Import into a database that you have created like the source, or accept that with --allow-other-collation \
(allowOtherCollation)"
  fi >>"$work/findings"
}

# Checks source_database against the connection and state of inspect_database.
check_database() {
  local version entry
  version=$(source_sql --command="SELECT current_setting('server_version_num')::int / 10000") || source_failed
  [[ $version =~ ^[0-9]+$ && $version -ge 10 && $version -le $client_version ]] ||
    refuse "the source must have PostgreSQL 10 to $client_version (server version: $version)"
  describe_source
  check_collation
  target_sql --set=state="$state" < <(sql begin load check-database check-roles)
  cat "$work/result" >>"$work/findings"
  if grep -q '^unreadable' "$work/facts"; then return; fi
  # Unlike --schema-only, this includes the refreshes of materialized views.
  dump --section=pre-data --section=post-data --no-blobs >"$work/schema" || source_failed
  [ "$state" = imported ] || grep -q '^error: ' "$work/result" || try_schema
  system_privileges "$work/schema" | sort -n | while read -r _ _ _ _ _ entry; do
    echo "warning: database $target_database: privileges on ${entry% *} are not copied, because it belongs to PostgreSQL or to an extension"
  done >>"$work/findings"
}

# Adds the warnings of a database that an earlier run has imported, whose output may be lost. The source may be gone by now.
repeat_warnings() {
  local known
  source_sql >/dev/null || return 0
  known=$(wc -l <"$work/findings")
  check_database
  sed -i "$((known + 1)),\${/^error: /d}" "$work/findings"
}

# Prints each finding once, and ends the script if one is an error.
report_findings() {
  local errors
  report <(awk '!seen[$0]++' "$work/findings")
  mapfile -t errors < <(awk 'sub(/^error: /, "") && !seen[$0]++' "$work/findings")
  [ ${#errors[@]} = 0 ] || refuse "${errors[0]}. Nothing was changed (errors above: ${#errors[@]})"
}
