# shellcheck shell=bash disable=SC2154 # common.sh sets the variables
# A real Kubernetes of one worker, inside the test's namespaces: etcd, API server, controllers, scheduler, kubelet, kube-proxy, CoreDNS
# and containerd. It sees the machine's cgroups and kernel settings read-only, so it enforces no resource limits, and no network policies.
export KUBECONFIG=$work/admin.conf

spawn() { "$@" >"$1.log" 2>&1 & }

start_kubernetes() {
  mkdir -p lib volumes cni
  for group in $(findmnt -rn -o TARGET -t cgroup,cgroup2); do mount -o remount,bind,ro "$group"; done
  for dir in /proc/sys/vm /proc/sys/kernel; do mount -o bind,ro $dir $dir; done
  # The kubelet wants these values. It gets plain files.
  for pair in kernel/panic=10 kernel/panic_on_oops=1 vm/overcommit_memory=1; do echo "${pair#*=}" >"${pair#*/}"; mount --bind "${pair#*/}" "/proc/sys/${pair%=*}"; done
  for dir in /var/log /opt; do mount -t tmpfs tmpfs $dir; done
  mount --bind lib /var/lib; mount --make-shared /var/lib; mount --make-shared /run
  ip link set lo up; ip link add eth0 type veth peer name void; ip address add 10.1.0.1/24 dev eth0; ip link set eth0 up; ip link set void up
  ip route add default via 10.1.0.2
  openssl genrsa -out accounts.key 2048; token=$(openssl rand -hex 16); echo "$token,admin,1,system:masters" >tokens
  cat >admin.conf <<END
{apiVersion: v1, kind: Config, current-context: a, contexts: [{name: a, context: {cluster: a, user: a}}], users: [{name: a, user: {token: "$token"}}],
 clusters: [{name: a, cluster: {server: "https://10.1.0.1:6443", certificate-authority: $PWD/certs/apiserver.crt}}]}
END
  sed -i '1i ---' admin.conf
  echo '{"cniVersion": "0.4.0", "name": "pods", "plugins": [{"type": "bridge", "isDefaultGateway": true, "hairpinMode": true,
    "ipam": {"type": "host-local", "subnet": "10.244.0.0/16"}}]}' >cni/pods.conflist
  printf '#!/bin/sh\nexec runc --rootless=true "$@"\n' | install /dev/stdin runc-without-cgroups
  cat >containerd.toml <<END
version = 2
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "lab.example/pause:1"
disable_cgroup = true
disable_apparmor = true
restrict_oom_score_adj = true
cni = {bin_dir = "/usr/lib/cni", conf_dir = "$PWD/cni"}
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
runtime_type = "io.containerd.runc.v2"
options = {BinaryName = "$PWD/runc-without-cgroups"}
END
  cat >kubelet.yaml <<END
---
{apiVersion: kubelet.config.k8s.io/v1beta1, kind: KubeletConfiguration, cgroupsPerQOS: false, enforceNodeAllocatable: [], failSwapOn: false,
 featureGates: {KubeletInUserNamespace: true}, oomScoreAdj: 1, clusterDNS: [10.1.0.1], clusterDomain: cluster.local, resolvConf: "",
 volumePluginDir: /var/lib/plugins, evictionHard: {nodefs.available: 1Mi}, imageGCHighThresholdPercent: 100,
 authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}, authorization: {mode: AlwaysAllow}}
END
  # The times of kubeadm's Corefile.
  printf '.:53 {\n kubernetes cluster.local {\n kubeconfig %s a\n ttl 30\n }\n cache 30\n}\n' "$KUBECONFIG" >Corefile
  spawn etcd --data-dir etcd --unsafe-no-fsync
  spawn containerd --config containerd.toml
  spawn kube-apiserver --etcd-servers http://127.0.0.1:2379 --cert-dir certs --token-auth-file tokens --service-cluster-ip-range 10.96.0.0/16 \
    --service-account-key-file accounts.key --service-account-signing-key-file accounts.key --service-account-issuer lab \
    --kubelet-preferred-address-types InternalIP
  eventually kubectl get --raw /readyz
  spawn kube-controller-manager --kubeconfig admin.conf --leader-elect=false --flex-volume-plugin-dir /var/lib/plugins
  spawn kube-scheduler --kubeconfig admin.conf --leader-elect=false
  spawn kubelet --kubeconfig admin.conf --config kubelet.yaml --hostname-override worker --node-ip 10.1.0.1
  spawn kube-proxy --kubeconfig admin.conf --hostname-override worker --conntrack-max-per-core 0 --oom-score-adj 1
  spawn coredns
  eventually kubectl label namespace default pod-security.kubernetes.io/enforce=restricted
  for n in 1 2 3 4 5 6; do
    mkdir -p volumes/$n/lost+found; chmod 700 volumes/$n/lost+found
    printf -- '---\n%s\n' "{apiVersion: v1, kind: PersistentVolume, metadata: {name: v$n}, spec: {capacity: {storage: 50Gi}, accessModes: [ReadWriteOnce],
      local: {path: $PWD/volumes/$n}, nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/os, operator: Exists}]}]}}}}"
  done | kubectl apply -f -
  eventually kubectl wait --for condition=Ready node worker
}

# Imports the binary with Debian as an image with this name, and with the user and the variables of the Dockerfile.
import_image() (
  install -D "$binary" image/top/usr/local/bin/boxoffice && cd image || exit
  # A debug build reads its pages and texts from the checkout.
  mkdir -p "top$repo/api" "top$repo/web" && cp -R "$repo/web/src" "top$repo/web" && chmod -R a+rX top
  tar -C "$tools/debian" --exclude ./var/cache --exclude ./var/lib/apt --exclude ./usr/share --exclude ./dev -cf base.tar .
  install -D -m 644 /etc/ssl/certs/ca-certificates.crt top/etc/ssl/certs/ca-certificates.crt
  tar -C top -cf top.tar .
  layers=$(sha256sum base.tar top.tar | sed 's/\(\S*\).*/"sha256:\1"/' | paste -sd ,)
  config() { echo '{"architecture": "amd64", "os": "linux", "config": {'"$1"'}, "rootfs": {"type": "layers", "diff_ids": ['"$layers"']}}'; }
  config '"Entrypoint": ["/bin/sleep", "infinity"]' >pause.json
  config '"User": "10001:10001",
    "Env": ["PATH=/usr/local/bin:/usr/bin:/bin", "BOXOFFICE_CONFIG=/etc/boxoffice/node.toml", "BOXOFFICE_PROBES=0.0.0.0:7490"]' >node.json
  echo '[{"Config": "pause.json", "RepoTags": ["lab.example/pause:1"], "Layers": ["base.tar", "top.tar"]},
    {"Config": "node.json", "RepoTags": ["'"$1"'"], "Layers": ["base.tar", "top.tar"]}]' >manifest.json
  tar -cf - ./*.json ./*.tar | ctr -n k8s.io images import -
)
