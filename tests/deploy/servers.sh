# shellcheck shell=bash disable=SC2154 # common.sh sets $tools, $work and $repo
# Debian servers with systemd and SSH, the operator's computer, and the services of the internet, all in one network.
host=tickets.example.net
services=(acme-v02.api.letsencrypt.org api.stripe.com s3.example.net s3.eu-central-1.amazonaws.com mail.example.net)
declare -A machines

# A server as a hosting company delivers it. The proxies are only downloaded, so that the guides can install them without a network.
debian_server() {
  cp -a "$tools/debian" "$1"
  DEBIAN_FRONTEND=noninteractive chroot "$1" sh -ec 'apt-get update
    apt-get install -y --no-install-recommends systemd-sysv dbus openssh-server ca-certificates
    apt-get install -y --download-only caddy curl haproxy'
  echo 'Acquire::Retries "0";' >"$1/etc/apt/apt.conf.d/offline"
}

nspawn() { systemd-nspawn --quiet --register=no --keep-unit --resolv-conf=off --link-journal=no "$@"; }

prepare() {
  cached debian debian
  cached debian-server debian_server
  probe nspawn --private-network --directory "$tools/debian-server" true
}

certificate() { openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout "$1.key" -out "$1.pem" -subj "/CN=$1" "${@:2}"; }

# certify NAME HOST...: writes NAME.pem and NAME.key, signed by the CA that everybody trusts.
certify() {
  certificate "$1" -CA ca.pem -CAkey ca.key -addext basicConstraints=CA:FALSE \
    -addext "subjectAltName=$(printf 'DNS:%s\n' "${@:2}" | paste -sd ,)" 2>>openssl.log
}

# Programs in the folder `bin` come first.
prepare_computer() {
  export HOME=$work XDG_DATA_HOME=$work XDG_CONFIG_HOME=$work
  mkdir bin && PATH=$work/bin:$PATH
  ssh-keygen -q -t ed25519 -N '' -f ssh-key
  echo "* $(cat "$tools/debian-server/etc/ssh/ssh_host_ed25519_key.pub")" >known-hosts
  for program in ssh scp; do
    printf '#!/bin/sh\nexec /usr/bin/%s -F none -i ~/ssh-key -o BatchMode=yes -o UserKnownHostsFile="%s" "$@"\n' $program "$work/known-hosts" |
      install /dev/stdin bin/$program
  done
  for file in s3-access-key s3-secret-key smtp-password; do openssl rand -hex 32 >$file; done
  echo pk_live_sandbox >stripe-publishable-key
  echo "sk_live_$(openssl rand -hex 16)" >stripe-key
  echo "whsec_$(openssl rand -hex 16)" >stripe-webhook-secret
}

# start_internet OWN_ADDRESS SHOP_ADDRESS
start_internet() {
  printf '127.0.0.1 localhost\n%s %s\n%s %s\n' "$1" "${services[*]}" "$2" "$host" >hosts && mount --bind hosts /etc/hosts
  ip link set lo up && ip link add wan address 02:00:00:00:00:01 type bridge
  ip address add "$1/24" dev wan && ip link set wan up
  certificate ca 2>openssl.log
  certify internet "${services[@]}"
  export SSL_CERT_FILE=$work/ca.pem CURL_CA_BUNDLE=$work/ca.pem
  dpkg-deb --extract "$tools"/debian-server/var/cache/apt/archives/caddy_*.deb caddy
  caddy/usr/bin/caddy run --config "$repo/tests/deploy/Caddyfile" --adapter caddyfile >internet.log 2>&1 &
  boxoffice sandbox-provider --data-dir stripe --listen 127.0.0.1:7000 --webhook "https://$host/payment/webhook" \
    --key-file stripe-key --webhook-secret-file stripe-webhook-secret >stripe.log 2>&1 &
  mkdir s3 && AWS_ACCESS_KEY_ID=$(cat s3-access-key) AWS_SECRET_ACCESS_KEY=$(cat s3-secret-key) \
    weed server -dir s3 -ip 127.0.0.1 -s3 -s3.port 7001 -master.volumeSizeLimitMB 64 -volume.max 30 >s3.log 2>&1 &
  "$tools/python/bin/python" "$repo/tests/deploy/mail.py" >mail.log 2>&1 &
  eventually curl -fsS -X PUT https://s3.example.net/tickets --aws-sigv4 aws:amz:eu-central-1:s3 \
    --user "$(cat s3-access-key):$(cat s3-secret-key)" -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD'
}

# boot_empty_server ADDRESS
boot_empty_server() {
  local name=server${1##*.}
  if [ ! -e "/run/netns/$name" ]; then
    ip netns add "$name" && ip link add "$name" master wan up type veth peer name eth0 netns "$name"
    ip -n "$name" address add "$1/24" dev eth0 && ip -n "$name" link set eth0 up && ip -n "$name" link set lo up
  fi
  cp -a "$tools/debian-server" "$name" && cp hosts "$name/etc/hosts"
  install -D -m 600 ssh-key.pub "$name/root/.ssh/authorized_keys"
  cat ca.pem >>"$name/etc/ssl/certs/ca-certificates.crt"
  # These would compete for apt's lock.
  rm "$name"/etc/systemd/system/timers.target.wants/apt-*
  # A debug build reads its pages and texts from the checkout, which the service hides if it is in a home or temporary directory.
  printf '[Service]\nProtectHome=tmpfs\nBindReadOnlyPaths="%s" "%s"\n' "$repo/api" "$repo/web/src" |
    install -D -m 644 /dev/stdin "$name/etc/systemd/system/boxoffice.service.d/checkout.conf"
  nspawn --boot --directory "$name" --network-namespace-path "/run/netns/$name" \
    --bind-ro "$repo/api" --bind-ro "$repo/web/src" >"boot-$name.log" 2>&1 &
  machines[$name]=$!
  eventually ssh -n "root@$1" true
}

# destroy_server ADDRESS: its node gets no chance to finish its backup.
destroy_server() {
  local name=server${1##*.}
  ip netns pids "$name" | xargs kill -KILL 2>/dev/null || true
  wait "${machines[$name]}" || true
  rm -rf "$name"
}
