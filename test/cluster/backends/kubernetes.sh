# A one-node Kubernetes with real pods. See System in system.ts for how this script is run. There is no DNS, no
# kube-proxy and no registry, so the two images are built from this machine's programs.

# Exits if the test has given up, and otherwise pauses.
pause() { read -rt 1 || [ $? -gt 128 ] || exit 0; }

# Everything that the components write outside $DIR disappears with this mount namespace.
for directory in /run /var/lib /var/log; do mount -t tmpfs none $directory; done
grep ' cgroup2\? ' /proc/mounts >cgroup-mounts
umount -R /sys/fs/cgroup
grep -q ' /sys/fs/cgroup cgroup2 ' cgroup-mounts || mount -t tmpfs none /sys/fs/cgroup
while read -r _ path type options _; do mkdir -p "$path" && mount -t "$type" -o "$options" none "$path"; done <cgroup-mounts
# The kubelet wants these settings for the whole machine. It sees the values that it expects, and may change none.
for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
  kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
  file=$(mktemp /run/setting.XXXXXX)
  echo "${setting#*=}" >"$file"
  mount --bind "$file" "/proc/sys/${setting%=*}"
done
mount --make-rshared /

mkdir cni
cat >cni/10-bridge.conflist <<END
{ "cniVersion": "0.4.0", "name": "pods", "plugins": [{ "type": "bridge", "bridge": "pods", "isDefaultGateway": true,
  "ipam": { "type": "host-local", "subnet": "10.88.0.0/24" } }] }
END
cat >containerd.toml <<END
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.aufs"]
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "docker.io/library/pause:1"
  restrict_oom_score_adj = true
  disable_apparmor = true
  cni = { bin_dir = "/usr/lib/cni", conf_dir = "$DIR/cni" }
END
containerd --config containerd.toml &>containerd.log &
etcd --data-dir /var/lib/etcd &>etcd.log &

openssl genrsa -out accounts.key 2048 2>/dev/null
printf '%s\n' admin-token,admin,1,system:masters driver-token,system:serviceaccount:default:volley-driver,2 \
  stranger-token,stranger,3 >tokens.csv
cat >kubeconfig <<END
current-context: driver
clusters: [{ name: test, cluster: { server: "https://$NODE_ADDRESS:443", certificate-authority: $DIR/apiserver.crt } }]
users:
  - { name: admin, user: { token: admin-token } }
  - { name: driver, user: { token: driver-token } }
  - { name: stranger, user: { token: stranger-token } }
contexts:
  - { name: admin, context: { cluster: test, user: admin } }
  - { name: driver, context: { cluster: test, user: driver } }
  - { name: stranger, context: { cluster: test, user: stranger } }
END
sed 's/current-context: driver/current-context: admin/' kubeconfig >admin.kubeconfig
export KUBECONFIG=$DIR/admin.kubeconfig
kube-apiserver --etcd-servers http://127.0.0.1:2379 --cert-dir "$DIR" --secure-port 443 \
  --advertise-address "$NODE_ADDRESS" --service-cluster-ip-range "${NODE_ADDRESS%.*}.0/24" --watch-cache=false \
  --token-auth-file tokens.csv --authorization-mode RBAC --service-account-issuer volley-test \
  --service-account-key-file accounts.key --service-account-signing-key-file accounts.key &>apiserver.log &

# Usage: import_image NAME COMMAND_AS_JSON PROGRAM
import_image() {
  local image=/var/lib/image
  mkdir -p $image/root/usr/local/bin
  # As in real images. A driver packs the files that it sends to executors there.
  mkdir -m 1777 $image/root/tmp
  cp -L "$3" $image/root/usr/local/bin/
  for library in $(ldd "$3" 2>/dev/null | grep -o '/[^ ]*'); do cp -L --parents "$library" $image/root; done
  # The loader needs this to find libraries outside its default directories, such as those of another GCC.
  cp --parents /etc/ld.so.cache $image/root
  tar -C $image/root -cf $image/layer.tar .
  cat >$image/config.json <<END
{ "architecture": "$(dpkg --print-architecture)", "os": "linux", "config": { "Cmd": $2, "Env": ["PATH=/usr/local/bin"] },
  "rootfs": { "type": "layers", "diff_ids": ["sha256:$(sha256sum $image/layer.tar | cut -c-64)"] } }
END
  echo "[{ \"Config\": \"config.json\", \"RepoTags\": [\"$1\"], \"Layers\": [\"layer.tar\"] }]" >$image/manifest.json
  tar -C $image -cf - manifest.json config.json layer.tar | ctr -n k8s.io images import --no-unpack - &>>images.log
  rm -r $image
}
until ctr version &>/dev/null; do pause; done
import_image pause:1 '["busybox", "sleep", "86400"]' "$(command -v busybox)"
import_image "node:$(node -p 'parseInt(process.versions.node)')" '["node"]' "$(node -p process.execPath)"

until grep -q 'Serving securely' apiserver.log && kubectl get --raw /readyz &>/dev/null; do pause; done
kube-scheduler --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0 &>scheduler.log &
kube-controller-manager --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0 --root-ca-file apiserver.crt \
  --controllers garbagecollector,serviceaccount,job,root-ca-cert-publisher,nodelifecycle,resourcequota,persistentvolume-binder \
  &>controller-manager.log &
cat >kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
protectKernelDefaults: true
cgroupsPerQOS: false
enforceNodeAllocatable: []
failSwapOn: false
oomScoreAdj: 0
makeIPTablesUtilChains: false
evictionHard: { memory.available: 10Mi }
imageGCHighThresholdPercent: 100
volumePluginDir: /var/lib/volume-plugins
authentication: { anonymous: { enabled: true }, webhook: { enabled: false } }
authorization: { mode: AlwaysAllow }
END
kubelet --config kubelet.yaml --kubeconfig "$KUBECONFIG" --node-ip "$NODE_ADDRESS" &>kubelet.log &

until kubectl wait --for condition=Ready node/localhost --timeout 5s &>/dev/null; do pause; done
until kubectl get serviceaccount/default configmap/kube-root-ca.crt &>/dev/null; do pause; done
touch ready
read -r || true
