#!/usr/bin/env bash
# Writes the two modules of a release into a directory in the layout of a Go module proxy,
# for use as GOPROXY=file://DIR. With COMMIT it writes what a proxy serves for an untagged
# commit instead: only the root module, under the pseudo-version VERSION.
# usage: hack/release/proxy.sh VERSION DIR [COMMIT]
set -euo pipefail
usage="usage: hack/release/proxy.sh VERSION DIR [COMMIT]"
version=${1:?$usage} proxy=${2:?$usage} commit=${3:-}
mkdir -p "$proxy"
proxy=$(realpath "$proxy")
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
module=$(sed -n 's/^module //p' go.mod)

# publish REVISION PATH writes the module in the directory PATH of a revision, without the
# modules nested in it. An empty PATH is the root module.
publish() {
  local path=$module${2:+/$2} tree=$1:$2
  local dir=$proxy/$path/@v nested=()
  mkdir -p "$dir"
  mapfile -t nested < <(git ls-tree -r --name-only "$tree" | sed -n 's|^\(.*\)/go.mod$|:(exclude)\1|p')
  git show "$1:${2:+$2/}go.mod" >"$dir/$version.mod"
  git archive --format=zip --prefix="$path@$version/" -o "$dir/$version.zip" "$tree" -- . "${nested[@]}"
  printf '{"Version":"%s"}\n' "$version" >"$dir/$version.info"
  if [[ -n $commit ]]; then
    # A pseudo-version is not listed. It ends in the commit ID, which resolves to it.
    cp "$dir/$version.info" "$dir/${version##*-}.info"
    cp "$dir/$version.info" "$dir/../@latest"
    touch "$dir/list"
  else
    echo "$version" >>"$dir/list"
  fi
}

if [[ -n $commit ]]; then
  publish "$commit" ""
else
  publish "$version" ""
  publish "sim/lockstep/$version" sim/lockstep
fi
