#!/usr/bin/env bash
# Prints the value of `go test -run` for one part of the Go tests. The tests of all packages are dealt to the parts in
# turn by name, because the tests of the command alone would take more than an hour with the race detector.
# usage: hack/night-go.sh PART PARTS
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

part=${1:-0} parts=${2:-0}
if ! ((part >= 1 && part <= parts)); then
  echo "usage: hack/night-go.sh PART PARTS, with PART from 1 to PARTS" >&2
  exit 2
fi

names=$(find . -name '*_test.go' -not -path '*/node_modules/*' -exec sed -nE 's/^func ((Test|Example|Fuzz)[[:alnum:]_]*)\(.*/\1/p' {} + |
  LC_ALL=C sort -u | awk -v part="$part" -v parts="$parts" '(NR - 1) % parts == part - 1' | paste -sd'|' -)
echo "^($names)\$"
