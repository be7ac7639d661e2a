#!/usr/bin/env bash
# Prints a directory for KUBEBUILDER_ASSETS with kube-apiserver, etcd, kube-scheduler and
# kube-controller-manager. They are built once, from the modules pinned in the go.mod next to this
# file. The directory is named by a hash of all build inputs, so a stale build is never used.
#
# The versions match vmreplay's go.mod. Both sides of a comparison then use the same libraries,
# and the build cache is shared.
#
# If KUBEBUILDER_ASSETS is set, the script prints it and builds nothing.
set -euo pipefail
if [[ -n ${KUBEBUILDER_ASSETS:-} ]]; then
  echo "$KUBEBUILDER_ASSETS"
  exit
fi
cd "$(dirname "${BASH_SOURCE[0]}")"
# The caller's flags must not change the result. CGO_ENABLED is inherited, to share the build
# cache.
export GOFLAGS=-mod=readonly GOWORK=off

input=$({ go version && go env CGO_ENABLED && cat go.mod go.sum && grep -v '^ *#' build.sh; } | sha256sum)
cache=${XDG_CACHE_HOME:-$HOME/.cache}/vmreplay/envtest
assets=$cache/${input:0:16}
if [[ ! -d $assets ]]; then
  mkdir -p "$cache"
  # A concurrent caller waits for this build instead of repeating it.
  exec 9>"$cache/lock"
  flock 9
fi
if [[ -d $assets ]]; then
  echo "$assets"
  exit
fi

release=$(go list -m -f '{{.Version}}' k8s.io/kubernetes)
minor=${release#v1.}
minor=${minor%%.*}
# Without these version stamps /version reports no number, and clients that require a
# minimum version refuse the server.
stamps=(gitVersion="$release" gitMajor=1 gitMinor="$minor" gitCommit=unknown gitTreeState=archive)
ldflags="-s -w -X go.etcd.io/etcd/api/v3/version.GitSHA=unknown"
for package in k8s.io/component-base/version k8s.io/client-go/pkg/version; do
  for stamp in "${stamps[@]}"; do
    ldflags+=" -X $package.$stamp"
  done
done

# Build in a temporary directory and rename it, so that the final one is always complete.
unfinished=$(mktemp -d "$cache/unfinished.XXXXXX")
trap 'rm -rf "$unfinished"' EXIT
build() {
  echo "building $1 (once; kept in $cache)" >&2
  go build -buildvcs=false -ldflags "$ldflags" -o "$unfinished/$1" "$2" >&2
}
build etcd go.etcd.io/etcd/server/v3
build kube-apiserver k8s.io/kubernetes/cmd/kube-apiserver
build kube-controller-manager k8s.io/kubernetes/cmd/kube-controller-manager
build kube-scheduler k8s.io/kubernetes/cmd/kube-scheduler
chmod 755 "$unfinished"
mv -T "$unfinished" "$assets"
trap - EXIT
echo "$assets"
