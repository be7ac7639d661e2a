#!/usr/bin/env bash
# Builds the release files from the tagged commit that is checked out: an archive for each
# platform, an OCI image, a Homebrew formula, and their checksums.
# usage: hack/release/build.sh VERSION DIR [OS/ARCH...]
set -euo pipefail
umask 022
usage="usage: hack/release/build.sh VERSION DIR [OS/ARCH...]"
version=${1:?$usage} out=${2:?$usage}
shift 2
systems=("${@:-}")
[[ -n ${systems[0]} ]] || systems=(linux/amd64 linux/arm64 darwin/amd64 darwin/arm64)
mkdir -p "$out"
out=$(realpath "$out")
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
if ! git tag --points-at HEAD | grep -qxF "$version" || [[ -n $(git status --porcelain) ]]; then
  echo "build.sh: expected a clean checkout of $version, found $(git describe --tags --always --dirty): hack/release/tag.sh $version creates the tag" >&2
  exit 2
fi
module=$(sed -n 's/^module //p' go.mod)
date=$(git log -1 --format=%ct)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# reproducible_tar DIR prints a tar archive of DIR that is identical on every machine.
reproducible_tar() { tar --sort=name --owner=0 --group=0 --numeric-owner --mtime="@$date" -C "$1" -c .; }
sum() { sha256sum "$1" | cut -d' ' -f1; }

for system in "${systems[@]}"; do
  dir=$work/$system
  mkdir -p "$dir"
  echo "building $system" >&2
  GOOS=${system%/*} GOARCH=${system#*/} CGO_ENABLED=0 go build -trimpath -buildvcs=true -tags=kustomize_disable_go_plugin_support -ldflags='-s -w' -o "$dir/vmreplay" ./sim/cmd/vmreplay
  cp README.md LICENSE "$dir"
  reproducible_tar "$dir" | gzip -n >"$out/vmreplay-$version-${system/\//-}.tar.gz"
done

# The image contains only the binary: no shell, Go or git. It can run a bundle or built-in controllers,
# or be copied into an image that has Go. See docs/contributing/release-files.md.
image=$work/image
mkdir -p "$image/blobs/sha256"

# blob TYPE stores standard input as a blob of the image. It prints the blob's OCI descriptor
# without the closing brace, so that the caller can add fields.
blob() {
  local digest
  cat >"$work/blob"
  digest=$(sum "$work/blob")
  printf '{"mediaType":"application/vnd.oci.image.%s","digest":"sha256:%s","size":%d' "$1" "$digest" "$(stat -c %s "$work/blob")"
  mv "$work/blob" "$image/blobs/sha256/$digest"
}

manifests=()
for system in "${systems[@]}"; do
  [[ $system == linux/* ]] || continue
  root=$work/root/$system
  mkdir -p "$root/usr/local/bin" "$root/tmp" "$root/work"
  chmod 1777 "$root/tmp"
  cp "$work/$system/vmreplay" "$root/usr/local/bin/"
  reproducible_tar "$root" >"$work/layer"
  layer=$(gzip -n <"$work/layer" | blob layer.v1.tar+gzip)}
  config=$(printf '{"architecture":"%s","os":"linux","config":{"Entrypoint":["/usr/local/bin/vmreplay"],"Env":["PATH=/usr/local/bin","XDG_CACHE_HOME=/tmp/cache"],"WorkingDir":"/work"},"rootfs":{"type":"layers","diff_ids":["sha256:%s"]}}' \
    "${system#*/}" "$(sum "$work/layer")" | blob config.v1+json)}
  manifests+=("$(printf '{"schemaVersion":2,"mediaType":"application/vnd.oci.image.manifest.v1+json","config":%s,"layers":[%s]}' "$config" "$layer" |
    blob manifest.v1+json),\"platform\":{\"os\":\"linux\",\"architecture\":\"${system#*/}\"}}")
done
if [[ ${#manifests[@]} -gt 0 ]]; then
  all=$(IFS=,; printf '{"schemaVersion":2,"mediaType":"application/vnd.oci.image.index.v1+json","manifests":[%s]}' "${manifests[*]}" | blob index.v1+json)
  printf '{"schemaVersion":2,"manifests":[%s,"annotations":{"org.opencontainers.image.ref.name":"%s"}}]}' "$all" "$version" >"$image/index.json"
  printf '{"imageLayoutVersion":"1.0.0"}' >"$image/oci-layout"
  reproducible_tar "$image" >"$out/vmreplay-$version-image.tar"
fi

# source_of OS ARCH prints the formula's url and sha256 lines for a platform.
source_of() {
  local file=vmreplay-$version-$1-$2.tar.gz
  [[ -f $out/$file ]] || return 0
  printf '      url "https://%s/releases/download/%s/%s"\n      sha256 "%s"\n' "$module" "$version" "$file" "$(sum "$out/$file")"
}
{
  printf 'class Vmreplay < Formula\n  desc "Finds and replays the schedules that break a Kubernetes controller"\n'
  printf '  homepage "https://%s"\n  version "%s"\n  license "Apache-2.0"\n  depends_on "go"\n' "$module" "${version#v}"
  for system in macos:darwin linux:linux; do
    printf '  on_%s do\n    on_arm do\n%s\n    end\n    on_intel do\n%s\n    end\n  end\n' \
      "${system%:*}" "$(source_of "${system#*:}" arm64)" "$(source_of "${system#*:}" amd64)"
  done
  printf '  def install = bin.install "vmreplay"\n  test { system bin/"vmreplay", "version" }\nend\n'
} >"$out/vmreplay.rb"

cd "$out"
sha256sum vmreplay-"$version"-* vmreplay.rb >SHA256SUMS
ls -l
