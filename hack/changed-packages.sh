#!/usr/bin/env bash
# Reads paths of files, relative to the module in the working directory, and prints the packages that they belong to.
# A file in a folder without a package, such as testdata or another module, belongs to the nearest package above it.
# usage: hack/changed-packages.sh <PATHS
set -euo pipefail

folders=$(go list -e -find -f '{{.Dir}}' ./...)
while IFS= read -r path; do
  while [[ $path == */* ]]; do
    path=${path%/*}
    if grep -qxF "$PWD/$path" <<<"$folders"; then
      echo "./$path"
      break
    fi
  done
done | sort -u
