#!/usr/bin/env bash
# Reads paths of files, relative to the module in the working directory, and prints the packages that they belong to.
# A file in a folder without a package, such as testdata or another module, belongs to the nearest package above it.
# For a package without tests, it also prints those above it up to one that has tests, because siblings share a test binary.
# usage: hack/ci/changed-packages.sh <PATHS
set -euo pipefail

folders=$(go list -e -find -f '{{.Dir}}' ./...)
while IFS= read -r path; do
  while [[ $path == */* ]]; do
    path=${path%/*}
    if grep -qxF "$PWD/$path" <<<"$folders"; then
      echo "./$path"
      if [[ -n $(compgen -G "$path/*_test.go") ]]; then break; fi
    fi
  done
done | sort -u
