# shellcheck shell=bash
# What CI keeps between checkouts, in the user's cache folder. Source it in the root of the checkout.
# Each entry replaces its predecessor, so the folder does not grow. It may be deleted between runs.
#
#   dependencies.tar   the compiled crates of the registry that the latest builds used, never our own
#   tools/             what .ci/install and tests/deploy download
#   previous-release/  what scripts/previous-release builds

cache=${XDG_CACHE_HOME:-${HOME:-}/.cache}/boxoffice
if ! mkdir -p "$cache" 2>/dev/null || [ ! -w "$cache" ]; then
  echo "Cannot write to $cache. Using target/cache instead." >&2
  cache=$PWD/target/cache
  mkdir -p "$cache"
fi

# cache_folder NAME VERSION COMMAND...: lets the command fill the folder, which is its last argument,
# unless it has done so for this version.
cache_folder() (
  folder=$cache/$1 version=$2
  mkdir -p "${folder%/*}"
  exec 9>"$folder.lock" && flock 9
  [ "$(cat "$folder/.version" 2>/dev/null)" != "$version" ] || return 0
  rm -rf --one-file-system "$folder"
  "${@:3}" "$folder"
  echo "$version" >"$folder/.version"
)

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

  # The names of all files of a compiled crate contain the same hash.
  mkdir -p target/debug/used
  jq -r '.filenames[]?, .out_dir // empty' "$messages" | grep -oE -- '-[0-9a-f]{16}\b' | sort -u >"target/debug/used/$1"
  if [ ! -e "$cache/dependencies.tar" ] || grep -q '"fresh":false' "$messages"; then save_dependencies; fi
}

save_dependencies() (
  cd target/debug || return
  exec 9>"$cache/dependencies.lock" && flock 9
  # The POSIX format keeps fractions of seconds, which cargo compares.
  if find .fingerprint build deps -mindepth 1 -maxdepth 1 | grep -Ff <(cat used/*) |
    tar --format=posix -cf "$cache/dependencies.new" used -T - && sync "$cache/dependencies.new"; then
    mv "$cache/dependencies.new" "$cache/dependencies.tar"
  else
    echo "Cannot cache the dependencies. Continuing without." >&2
    rm -f "$cache/dependencies.new"
  fi
)
