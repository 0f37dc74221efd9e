# shellcheck shell=bash disable=SC2154,SC2034 # It shares variables with omnisql-import.
# The connection to the cluster.

# The beginnings of the SQLSTATEs that a repetition would get again.
readonly refusals='0A|2[23BF]|3[89F]|4[24]|54|P0'

# connect_to DATABASE: sets "target" to a psql command that runs its input there.
connect_to() {
  target=(env PGCLIENTENCODING=UTF8 "${psql[@]}" --dbname="${network[*]} ${1:+$(dbname_option "$1")}" --file=-
    --set=VERBOSITY=verbose --set=lock_wait="$lock_wait" --set=work="$work" --set=mark="$(mark)" --set=database="$target_database")
}

# Prints the line of a database's comment by which a later run recognises this import.
mark() { printf 'Imported by omnisql-import from %s with its roles' "$source_address/$source_database"; }

# target_sql ARGUMENT...: runs the input, and writes its output to the file "result". An error ends the script.
target_sql() { "${target[@]}" "$@" >"$work/result" 2>"$work/target.log" || target_failed; }

# Ends the script with the cause in target.log.
target_failed() {
  local error
  grep -v '^LOCATION: ' "$work/target.log" || true
  error=$(sed -nE '/^(psql:.*:[0-9]+: )?(ERROR|FATAL): +([0-9A-Z]{5}: )/{s//\3/p;q}' "$work/target.log")
  case "$error" in
    42501:*"create extension"* | 0A000:*extension*)
      refuse "${error#*: }. Add the extension to the cluster first (spec.databases), or drop it at the source"
      ;;
    42704:\ role*) refuse "${error#*: }, but an object of the source names it. Create the role first (spec.roles)" ;;
    53200:*"shared memory"*) refuse "the source has too many tables for one transaction. Raise the parameter max_locks_per_transaction" ;;
  esac
  [[ ! $error =~ ^($refusals) ]] || refuse "the target refuses the import: $error"
  fail "writing to the target failed: ${error:-$(head -n 1 "$work/target.log")}"
}

# Waits for the psql that was started last. In the background it lets this script react to signals.
await_target() {
  local status=0
  writer=$!
  wait "$writer" || status=$?
  writer=""
  return $status
}
