# shellcheck shell=bash disable=SC2154,SC2034 # It shares variables with omnisql-import.
# Copies one database in one transaction: pg_dump | pg_restore | psql. No rows are stored on the way.

# Stores the beginning of the archive on the standard input, in growing steps, until it has the whole table of contents.
read_contents() {
  local size=0
  : >"$work/beginning"
  until pg_restore --list "$work/beginning" >"$work/contents" 2>/dev/null; do
    head -c $((size + 65536)) >>"$work/beginning" || return
    [ "$(stat -c %s "$work/beginning")" -gt "$size" ] || return
    size=$(stat -c %s "$work/beginning")
  done
}

# system_privileges ARCHIVE: prints the entries for privileges on objects that the archive does not create. Those belong to PostgreSQL or to an
# extension, so only a superuser could grant them.
system_privileges() {
  pg_restore --list --verbose "$1" | awk '
    /^[0-9]/ { entry = $0; is_acl = $4 == "ACL"; if (!is_acl) created[$1 + 0] }
    /^;\tdepends on:/ && is_acl && entry !~ /^[0-9; ]+ACL - (SCHEMA public|LARGE OBJECTS?) / { object[entry] = $4 }
    END { for (entry in object) if (!(object[entry] in created)) print entry }'
}

# Writes the file "existing", with patterns for the entries that the connected database needs no more.
find_existing() {
  source_sql --file="$library/identify.sql" >"$work/identities" || source_failed
  target_sql < <(sql begin existing)
  mv "$work/result" "$work/existing"
}

# Divides the entries to restore between the files "large-objects", "objects" and "privileges". A large object is created by its owner, because a
# change of the owner would lock it until the commit. The owner of a materialized view needs its privileges to refresh it.
select_entries() {
  local early='^[0-9; ]+BLOB ' late='^[0-9; ]+(ACL|DEFAULT ACL|MATERIALIZED VIEW DATA) '
  grep -avEf "$work/existing" "$work/contents" >"$work/objects" || return
  system_privileges "$work/beginning" >"$work/skipped" &&
    grep -avxFf "$work/skipped" "$work/objects" | sed -nE "/$late/p" >"$work/privileges" &&
    sed -nE "/$early/p" "$work/objects" >"$work/large-objects" &&
    sed -i -E "/$early|$late/d" "$work/objects"
}

# Prints SQL for the objects and rows of the archive, without COMMIT. Without --single-transaction pg_restore would commit after the large objects.
# A row can also read "COMMIT;", so only the end of the output is edited.
restore_objects() {
  local options=(--file=- --use-list="$work/objects" --single-transaction --no-tablespaces) end end_bytes=256
  end=$(
    {
      { cat "$work/beginning" - || true; } | pg_restore "${options[@]}" | tee --output-error=exit /dev/fd/4 | head -c -$end_bytes >&3
    } 4>&1 | tail -c $end_bytes
  ) || return
  [[ $end == *'COMMIT;'* ]] || { echo "the output of pg_restore does not end with COMMIT" >&2 && return 1; }
  printf '%s\n' "${end%COMMIT;*}${end##*COMMIT;}"
} 3>&1

# restore_as_owners LIST: prints SQL that restores each entry as its owner, and grants each privilege as its grantor. SET SESSION AUTHORIZATION needs a
# superuser, so it becomes SET ROLE. The owner, whose name is in single quotes, continues after the grants of another role.
restore_as_owners() {
  pg_restore --file=- --use-list="$work/$1" --use-set-session-authorization --no-tablespaces "$work/beginning" |
    sed -e 's/^SET SESSION AUTHORIZATION /SET LOCAL role = /' -e "/^SET LOCAL role = '/h" -e '/^RESET SESSION AUTHORIZATION;$/g' &&
    echo 'RESET ROLE;'
}

# Prints SQL for all selected entries. The standard input has the rest of the archive.
restore() { restore_as_owners large-objects && restore_objects && restore_as_owners privileges; }

# Prints SQL that compares the row counts. The source is counted after the dump, so that inserts and deletes since its snapshot show.
compare_counts() {
  if ! source_sql --file="$library/count.sql" >"$work/source-counts" </dev/null; then
    echo 1 >"$work/source.failed"
    return 1
  fi
  sql compare
}

# Translates the archive on the standard input to one transaction. It prints COMMIT only if every step has succeeded.
translate() {
  read_contents && select_entries && sql begin inspect load before-owners mark &&
    restore && compare_counts && sql settings after-owners && echo 'COMMIT;'
}

# is_cause STEP: whether this step of the pipeline has failed, and not only because it lost its reader.
is_cause() { [ -f "$work/$1.failed" ] && [ "$(cat "$work/$1.failed")" != 141 ] && ! grep -q 'Broken pipe' "$work/$1.log"; }

run_pipeline() {
  local written=true
  { dump || echo $? >"$work/source.failed"; } |
    { translate 2>"$work/translate.log" || echo $? >"$work/translate.failed"; } |
    "${target[@]}" --set=in_database=true >/dev/null 2>"$work/target.log" &
  await_target || written=false
  wait
  report "$work/comparison"
  if $written && [ ! -f "$work/translate.failed" ]; then return; fi
  # The order matters: a dump that breaks off also causes errors in the later steps.
  ! is_cause source || source_failed
  ! is_cause translate || fail "the dump cannot be translated to SQL: $(tail -n 1 "$work/translate.log")"
  target_failed
}

# Copies source_database to target_database, which must exist, or ends the script.
copy_database() {
  say "importing $source_address/$source_database"
  connect_to "$target_database"
  find_existing
  rm -f "$work"/*.failed
  : >"$work/comparison"
  run_pipeline
  report <(sed -nE 's/^psql:[^ ]* WARNING: +0100[67]: /warning: /p' "$work/target.log") # A GRANT or REVOKE without effect.
  report <(grep -aEf "$work/existing" "$work/contents" |
    sed -n 's/^[0-9; ]* TABLE DATA /warning: not copied, because only a superuser can write to this table of an extension: /p')
}
