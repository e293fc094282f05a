# shellcheck shell=bash disable=SC2154 # cache.sh sets $cache

# restore_dependencies TARGET: starts a new target folder from the cache. Cargo decides what is still
# valid. An existing build is left alone, because libraries from two builds may not link together.
restore_dependencies() {
  [ ! -e "$1/debug" ] && [ -e "$cache/dependencies.tar" ] || return 0
  rm -rf "$1/restored" && mkdir -p "$1/restored"
  if tar -xf "$cache/dependencies.tar" -C "$1/restored"; then
    mv "$1/restored" "$1/debug"
  else
    echo "Cannot read the cached dependencies. Compiling them instead." >&2
    rm -rf "$1/restored"
  fi
}

# build NAME COMMAND ARGUMENTS...: runs a command of cargo, and caches the dependencies that it compiles.
build() {
  local messages=target/$1.json
  restore_dependencies target
  cargo "$2" --locked --message-format json-render-diagnostics "${@:3}" |
    jq -c 'select(.package_id // "" | startswith("registry+"))' >"$messages"
  # All files of a compiled crate are in one folder.
  mkdir -p target/debug/used
  jq -r '.filenames[]?, .out_dir // empty' "$messages" | grep -oE 'build/[^/]+/[0-9a-f]{16}\b' | sort -u >"target/debug/used/$1"
  if [ ! -e "$cache/dependencies.tar" ] || grep -q '"fresh":false' "$messages"; then save_dependencies; fi
}

save_dependencies() (
  cd target/debug || return
  exec 9>"$cache/dependencies.lock" && flock 9
  # The POSIX format keeps fractions of seconds, which cargo compares.
  if find build -mindepth 2 -maxdepth 2 | grep -Ff <(cat used/*) |
    tar --format=posix -cf "$cache/dependencies.new" used -T - && sync "$cache/dependencies.new"; then
    mv "$cache/dependencies.new" "$cache/dependencies.tar"
  else
    echo "Cannot cache the dependencies. Continuing without." >&2
    rm -f "$cache/dependencies.new"
  fi
)
