# shellcheck shell=bash disable=SC2154,SC2034 # It shares variables with omnisql-import.
# Restores the schema of one database as the import would, in a transaction that it rolls back. So PostgreSQL says what it refuses.

trial_database=""

# PostgreSQL cannot create a database in a transaction, so an empty one stands in for a missing target. The next run removes a leftover.
create_trial_database() {
  trial_database=omnisql_import_trial_$(cksum <<<"$target_database" | cut -d ' ' -f 1)
  connect_to "$first_database"
  target_sql --set=database="$trial_database" --set=collation="$new_collation" < <(echo 'DROP DATABASE IF EXISTS :"database";' && sql create-database)
}

drop_trial_database() {
  local name=$trial_database
  [ -n "$name" ] || return 0
  trial_database=""
  connect_to "$first_database"
  "${target[@]}" <<<"SET statement_timeout = 0; DROP DATABASE IF EXISTS $name WITH (FORCE)" >/dev/null 2>&1 ||
    warn "the empty database $name of the check could not be dropped. Drop it, or repeat the check"
}

# Prints the trial. While the objects are restored, an error only undoes its statement, so that one run finds several.
trial_script() {
  sql begin inspect || return
  printf '%s\n' '\set AUTOCOMMIT off'
  printf '%s\n' '\set in_database false' && sql load roles settings unload && printf '%s\n' '\set in_database true' && sql load before-owners || return
  sql mark && printf '%s\n' '\set ON_ERROR_STOP off' '\set ON_ERROR_ROLLBACK on' && restore </dev/null &&
    printf '%s\n' '-- End of the objects' '\set ON_ERROR_STOP on' '\set ON_ERROR_ROLLBACK off' && sql check-views || return
  sql settings after-owners || return
  echo 'ROLLBACK;'
}

# Prints a finding for each object that was refused, with the name from pg_restore's comment. Fails after any other error.
trial_errors() {
  database=$target_database awk -v refusals="^($refusals)" '
    FILENAME == ARGV[1] {
      if (/^-- End of the objects$/) object = ""
      if (/^-- Name: .*; Type: .*; Schema: /) {
        split(substr($0, 10), part, /; (Type|Schema|Owner): /)
        object = tolower(part[2]) " " (part[3] == "-" ? "" : part[3] ".") part[1]
      }
      objects[FNR] = object
    }
    FILENAME == ARGV[2] && match($0, /^psql:<stdin>:[0-9]+: (ERROR|FATAL): +/) {
      object = objects[substr($0, 14) + 0]
      code = substr($0, RLENGTH + 1, 5)
      # The query of a materialized view may fail only because the tables are empty.
      if (object ~ /^materialized view data / && code ~ /^(2|P0|55000)/) next
      if (object == "" || code !~ refusals) exit count == 0
      # These follow from an earlier error.
      if (seen[object]++ || (count > 0 && (code ~ /42P01|42883|3F000/ || object ~ /^(acl|comment) /))) next
      printf "error: database %s: the cluster refuses %s: %s. Change or drop it at the source\n", ENVIRON["database"], object, substr($0, RLENGTH + 8)
      if (++count == 50) exit
    }' "$work/trial" "$work/target.log"
}

# Tries the archive in the file "schema" in target_database, or in its substitute.
try_schema() {
  local ended=true
  [ "$state" != missing ] || create_trial_database
  connect_to "${trial_database:-$target_database}"
  find_existing
  : >"$work/view-warnings"
  { read_contents <"$work/schema" && select_entries && trial_script >"$work/trial"; } 2>"$work/translate.log" ||
    fail "the dump cannot be translated to SQL: $(tail -n 1 "$work/translate.log")"
  "${target[@]}" <"$work/trial" >/dev/null 2>"$work/target.log" &
  await_target || ended=false
  trial_errors >"$work/refused" || target_failed
  $ended || [ -s "$work/refused" ] || target_failed
  cat "$work/refused" "$work/view-warnings" >>"$work/findings"
  drop_trial_database
}
