# shellcheck shell=sh
# Creates a primary (0) and two replicas (1 and 2) in $dir, and leaves them stopped. They are deleted when the script ends.
# Debian keeps the server's programs off the PATH.
for folder in /usr/lib/postgresql/*/bin; do PATH="$folder:$PATH"; done
for program in initdb pgbench "$build" "$build-bench"; do
  command -v "$program" >/dev/null || { echo "$program is missing: see docs/benchmarks.md" >&2 && exit 2; }
done
dir=$(mktemp -d)
[ "$(id -u)" != 0 ] || chown postgres "$dir"
# The server refuses to run as root.
server() (
  cd "$dir"
  if [ "$(id -u)" = 0 ]; then set -- setpriv --reuid postgres --regid postgres --clear-groups "$@"; fi
  "$@" >/dev/null
)
start() {
  server pg_ctl -D "$1" -o "-p $((PGPORT + $1))" -l "$1.log" start && return
  tail "$dir/$1.log" >&2
  echo "If the port is in use, set FIRST_PORT to the first of three free ones." >&2
  exit 1
}
stop() { for copy in 0 1 2; do server pg_ctl -D $copy stop 2>/dev/null || true; done; }
sql() { psql -X -q -t -A -v ON_ERROR_STOP=1 "$@"; }
trap 'stop; rm -rf "$dir"' EXIT
trap 'exit 130' HUP INT TERM

server initdb -D 0 -A trust -U "$PGUSER"
cat "$files/postgresql.conf" >>"$dir/0/postgresql.conf"
start 0
for copy in 1 2; do server pg_basebackup -D $copy --write-recovery-conf --checkpoint fast; done
stop
