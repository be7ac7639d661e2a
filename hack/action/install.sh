#!/usr/bin/env bash
# Installs vmreplay into $FOLDER and adds that directory to the PATH of later steps.
#
# The version is $VERSION or, if that is empty, the action's own ref, $ACTION_REF. A release is
# downloaded from $RELEASES. Any other $VERSION is built with go install. Any other ref is built
# from the action's own checkout. A binary that is built is kept in $CACHE/action.
#
# The step's output "id" identifies the source of the binary. "built" is set if the binary is new.
set -euo pipefail
source=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
version=${VERSION:-${ACTION_REF:-}}
build_timeout=${BUILD_TIMEOUT_SECONDS:-1800}

die() { echo "install.sh: $*" >&2; exit 2; }
output() { echo "$1=$2" >>"${GITHUB_OUTPUT:-/dev/null}"; }
sha256() { if command -v sha256sum >/dev/null; then sha256sum "$@"; else shasum -a 256 "$@"; fi; }

# is_release succeeds for a version such as v1.2.3 or v1.2.3-rc.1, but not for a pseudo-version.
is_release() { [[ $1 =~ ^v[0-9]+\.[0-9]+\.[0-9]+(-.+)?$ && ! $1 =~ [0-9]{14}-[0-9a-f]{12}$ ]]; }

download_release() {
  local os arch archive
  os=$(uname -s | tr '[:upper:]' '[:lower:]')
  case $(uname -m) in
    x86_64 | amd64) arch=amd64 ;;
    aarch64 | arm64) arch=arm64 ;;
    *) die "releases are built for amd64 and arm64, not for $(uname -m): use go install instead" ;;
  esac
  archive=vmreplay-$version-$os-$arch.tar.gz
  echo "Downloading $RELEASES/$version/$archive"
  cd "$FOLDER"
  curl --fail --silent --show-error --location --retry 3 --connect-timeout 30 --max-time 300 \
    --remote-name-all "$RELEASES/$version/$archive" "$RELEASES/$version/SHA256SUMS" ||
    die "cannot download release $version: check that it is published, or set the input 'version'"
  grep " $archive\$" SHA256SUMS | sha256 --check
  tar -xzf "$archive" vmreplay 2>/dev/null || tar -xzf "$archive" ./vmreplay
}

need_go() { command -v go >/dev/null || die "'$version' is not a release, so vmreplay must be built, but Go is missing: run actions/setup-go first"; }

# own_go replaces a subshell with go, without the job's settings. The job's Go may be older than vmreplay's go line.
own_go() { GOBIN=$FOLDER GOTOOLCHAIN=auto GOWORK=off GOFLAGS=-modcacherw exec go "$@"; }

# go_install PACKAGE builds into $FOLDER, with a timeout. macOS has no timeout command.
go_install() {
  need_go
  echo "Building $1. This uses the network (GOPROXY) and times out after $build_timeout seconds."
  own_go install -trimpath -buildvcs=false -ldflags='-s -w' -tags=kustomize_disable_go_plugin_support "$1" &
  local pid=$! deadline=$((SECONDS + build_timeout))
  while kill -0 "$pid" 2>/dev/null; do
    if ((SECONDS > deadline)); then
      kill "$pid"
      die "the build timed out after $build_timeout seconds"
    fi
    sleep 0.2
  done
  wait "$pid"
}

# build ID PACKAGE installs the cached binary with that ID, or else builds it.
build() {
  local cached=$CACHE/action/$1
  output id "$1"
  if [[ -x $cached ]]; then
    echo "Using the cached build of this revision."
    cp "$cached" "$FOLDER/vmreplay"
    return
  fi
  go_install "$2"
  rm -rf "$CACHE/action"
  mkdir -p "$CACHE/action"
  cp "$FOLDER/vmreplay" "$cached"
  output built true
}

mkdir -p "$FOLDER"
if is_release "$version"; then
  download_release
  output id "$version"
elif [[ -n ${VERSION:-} ]]; then
  # A branch moves, so the binary is identified by the version that the branch has today.
  need_go
  module=$(sed -n 's/^module //p' "$source/go.mod")
  id=$(cd "$FOLDER" && own_go list -m -f '{{.Version}}' "$module@$VERSION") || die "cannot find version '$VERSION' of $module: check the input 'version'"
  build "$id" "$module/sim/cmd/vmreplay@$VERSION"
else
  cd "$source"
  build "$(find . -name .git -prune -o -type f -print0 | LC_ALL=C sort -z | xargs -0 cksum | sha256 | cut -c1-32)" ./sim/cmd/vmreplay
fi
echo "$FOLDER" >>"$GITHUB_PATH"
