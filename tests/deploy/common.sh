# shellcheck shell=bash
# What the tests in this folder share. Each takes the binary or archive to test, and needs the tools from .ci/install, but no registry. `main` needs root.
set -euo pipefail
umask 022
self=$(realpath "$0")
repo=${self%/tests/deploy/*}
binary=$(realpath -e "${1:?usage: $0 FILE}")
cd "$repo"
source .ci/cache.sh
tools=$cache/tools
work=$repo/target/deploy/${self##*/}
PATH=$tools/conda/bin:$tools/servers/bin:$PATH:/usr/sbin:$tools/python/bin

skip() {
  echo "*** SKIPPED $0: $1 ***" >&2
  [[ ,${BOXOFFICE_REQUIRE:-}, != *,containers,* ]] || { echo "containers are required" >&2; exit 1; }
  exit 0
}

step() { echo "[${SECONDS} s] $*"; }

# Repeats a command until it succeeds, for up to three minutes.
eventually() {
  local deadline=$((SECONDS + 180))
  until "$@" >"$work/attempt" 2>&1; do
    ((SECONDS < deadline)) || { echo "timed out: $*"; cat "$work/attempt"; return 1; } >&2
    sleep 1
  done
}

# cached NAME FUNCTION: lets the function fill $tools/NAME, unless the same code did so in an earlier run.
cached() {
  step "Preparing $tools/$1"
  cache_folder "tools/$1" "$(declare -f debian "$2")" "$2" >"$work/$1.log" 2>&1
}

debian() {
  debootstrap --variant=minbase bookworm "$1" http://deb.debian.org/debian
  rm "$1"/var/cache/apt/archives/*.deb
  # This machine's way to the mirror, such as a proxy.
  apt-config dump | sed -n '/^Acquire::\(http\|Check-\)/p' >"$1/etc/apt/apt.conf.d/mirror"
  echo force-unsafe-io >"$1/etc/dpkg/dpkg.cfg.d/fast"
  # The checkout may be mounted below it.
  chmod 755 "$1/root"
}

# Runs `prepare` with this machine's network, and then `check` with an empty one. No process or mount outlives its part.
main() {
  if [ -n "${PART:-}" ]; then
    mount -t tmpfs -o mode=755 tmpfs /run
    # The resolver's file may be a link into /run.
    [ -e /etc/resolv.conf ] || install -D "$work/resolv.conf" "$(realpath -m /etc/resolv.conf)"
    cd "$work"
    "$PART"
    exit
  fi
  local isolated=(unshare --mount-proc --pid --kill-child) status=0
  "${isolated[@]}" --net ip link add probe type veth 2>/dev/null || skip "it needs root, and Linux namespaces"
  rm -rf --one-file-system "$work" && mkdir -p "$work" "$tools" && cp /etc/resolv.conf "$work"
  PART=prepare timeout --foreground -s KILL 1800 "${isolated[@]}" "$self" "$binary" </dev/null &&
    PART=check timeout --foreground -s KILL 1200 "${isolated[@]}" --net "$self" "$binary" </dev/null || status=$?
  [ ! -e "$work/unsupported" ] || skip "containers cannot run here: $(cat "$work/unsupported")"
  [ "$status" = 0 ] || { tail -n 30 "$work"/*.log | cut -c -400; echo "$0 failed: its files are in $work"; exit 1; } >&2
  rm -rf --one-file-system "$work"
  step "$0 passed"
}

# Skips the test if this command fails. It must use nothing that we ship.
probe() { "$@" >"$work/probe" 2>&1 || { mv "$work/probe" "$work/unsupported"; exit 1; }; }

# block DOCUMENT NUMBER: prints one of the `sh` blocks of a document.
block() { awk -v wanted="$2" '/^ *```/ { inside = /sh$/ && ++block == wanted; next } inside' "$repo/docs/$1" | grep .; }

# admit URL TOKEN CODE: fails unless the ticket admits. It is safe to repeat.
admit() {
  curl -sS --max-time 30 "$1/scan" -H "Authorization: Bearer $2" --json '{"code": "'"$3"'", "gate": "Door", "nonce": "5f2c7c1e"}' |
    jq -en 'input | debug | .result == "admitted"'
}
