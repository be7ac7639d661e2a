#!/usr/bin/env bash
# Checks that a repository's build matrix selects every package that has an image. A package that
# is missing from the matrix is neither built nor tested when one of its patches changes.
# For each Makefile under FOLDER with a target `image`, COMMAND receives the path of a changed
# file of that package on standard input, as from git diff --name-only. Its output must name the
# package.
# usage: hack/gate/build-matrix.sh FOLDER COMMAND [ARGUMENT...]
# Exit codes: 0 all are selected, 1 one is not or none was found, 2 bad usage.
set -euo pipefail

if [[ $# -lt 2 || ! -d $1 ]]; then
  echo "usage: build-matrix.sh FOLDER COMMAND [ARGUMENT...]" >&2
  exit 2
fi
folder=${1%/}
shift
found=0 failed=0
while IFS= read -r -d '' makefile; do
  grep -qE '^image[^=:]*:([^=]|$)' "$makefile" || continue
  found=1
  package=$(dirname "$makefile")
  if ! selected=$("$@" <<<"$package/some.diff"); then
    echo "$package: the matrix command failed: $*"
    failed=1
  elif [[ $selected != *"$package"* ]]; then
    echo "$package: it has a target image, but a change of $package/some.diff selects ${selected:-nothing}"
    failed=1
  fi
done < <(find "$folder" -name Makefile -print0 | sort -z)
if [[ $found -eq 0 ]]; then
  echo "no Makefile below $folder has a target image: expected at least one"
  failed=1
fi
exit "$failed"
