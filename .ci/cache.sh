# shellcheck shell=bash
# What CI keeps between checkouts, in the user's cache folder. Source it in the root of the checkout.
# Each entry replaces its predecessor, so the folder does not grow. It may be deleted between runs.
#
#   dependencies.tar   the compiled crates of the registry that the latest builds used, never our own
#   tools/             what .ci/install and tests/deploy download
#   releases/          what scripts/previous-release builds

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
