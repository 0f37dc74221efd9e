# shellcheck shell=bash disable=SC2034,SC2154
# To be sourced. The node's cache of parsed and linked classes (class data sharing), which halves the work of a start.
# Java checks that its own runtime and the jars are those that made a cache, and otherwise starts without it. But it also accepts jars that have moved,
# and then gives the classes their former location, which ends the node. So a cache is made where the jars run, and the archive has only a list of classes.

# make_node_cache JAVA JAR CLASSES CACHE: writes the cache for a list of -XX:DumpLoadedClassList, whole or not at all.
make_node_cache() (
  scratch=$(mktemp -d "$4.XXXXXX") || exit
  trap 'rm -rf "$scratch"' EXIT
  unset JDK_JAVA_OPTIONS JAVA_TOOL_OPTIONS
  sed '$d' "$3" >"$scratch/classes" || exit # A node that was killed may have left half a line.
  timeout 1800 "$1" -XX:+UseSerialGC -Xmx512m -Xlog:cds=error -Xshare:dump -XX:+AOTClassLinking \
    "-XX:SharedClassListFile=$scratch/classes" "-XX:SharedArchiveFile=$scratch/cache" -cp "$2" || exit
  sync "$scratch/cache" && mv -f "$scratch/cache" "$4" # Java does not check the contents, so a power loss must not leave a part of them.
)

# find_node_cache [ARGUMENT...]: sets the array node_cache to the Java options for a node with these arguments. If the cache is due, it is made in the
# background, for later starts. Needs find_java of programs.sh.
find_node_cache() {
  local folder list ended=()
  node_cache=()
  # Java refuses a second cache.
  [[ ! "${OMNISQL_JAVA_OPTS:-} ${JDK_JAVA_OPTIONS:-} ${JAVA_TOOL_OPTIONS:-}" =~ AOT|Xshare|SharedArchive|LoadedClassList ]] || return 0
  folder=$(node_cache_folder 2>/dev/null) || return 0
  if [ -e "$folder/node.jsa" ]; then
    # Java would report on the standard output why it cannot use a cache.
    [ ! -s "$folder/node.jsa" ] || node_cache=("-XX:SharedArchiveFile=$folder/node.jsa" '-Xlog:cds*=off,aot*=off')
  elif [ $# -gt 0 ]; then
    return 0 # Such a command ends soon, and loads other classes.
  elif is_archive; then
    (make_node_cache_once "$folder" "$programs_root/node/node.classes" </dev/null &>>"$folder/cache.log" &)
  else
    # The cache costs what it saves in about three starts, and most builds of a checkout see fewer. So their first nodes only list their classes.
    for list in "$folder"/*.classes; do
      [[ ! -f $list || -d /proc/$(basename "$list" .classes) ]] || ended+=("$list")
    done
    if [ ${#ended[@]} -lt 3 ]; then
      node_cache=("-XX:DumpLoadedClassList=$folder/$$.classes")
    else
      (make_node_cache_once "$folder" "${ended[@]}" </dev/null &>>"$folder/cache.log" &)
    fi
  fi
}

# Prints the folder for this build, its location and this Java runtime, and deletes those of others. Fails unless only this user can write there.
node_cache_folder() {
  local parent=$programs_root/node/target caches folder
  if is_archive; then # It may be read-only, or belong to another user.
    [ -O "${HOME:-}" ] || return
    parent=$HOME/.cache/omnisql
    (umask 022 && mkdir -p "$parent")
  fi
  [ -O "$parent" ] || return
  caches=$parent/start-cache
  mkdir -m 700 "$caches"
  [[ $(stat -c '%u %A' "$caches") == "$EUID drwx--"[-S]--- ]] || return
  folder=$caches/$(stat -L -c '%n %y %s' "$(realpath "${jars[node]}")" "${java[0]%/bin/java}/lib/modules" | cksum | tr ' ' -)
  if mkdir "$folder"; then
    find "$caches" -mindepth 1 -maxdepth 1 ! -name "${folder##*/}" -exec rm -rf {} +
  fi
  [ -d "$folder" ] && echo "$folder"
}

# make_node_cache_once FOLDER LIST...: of nodes that start together, only one does it. After a failure an empty cache prevents further attempts.
make_node_cache_once() {
  local longest
  exec 3<"$1"
  flock -n 3 && [ ! -e "$1/node.jsa" ] || return 0
  renice -n 19 -p $BASHPID || true
  longest=$(stat -c '%s %n' "${@:2}" | sort -n | tail -n 1) || true
  make_node_cache "${java[0]}" "$(realpath "${jars[node]}")" "${longest#* }" "$1/node.jsa" || touch "$1/node.jsa"
}
