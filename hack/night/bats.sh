#!/usr/bin/env bash
# Runs the bats tests with the tags night and PART, and prints TAP with the time of each. A skipped test is a failure, and so
# is a part without tests.
# usage: hack/night/bats.sh PART [BATS_FLAG...]
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

part=${1:?usage: hack/night/bats.sh PART [BATS_FLAG...]}
if ! files=$(grep -lE "^# bats (file|test)_tags=night,$part\$" hack/bats/*.bats); then
  echo "expected bats tests with the tags night,$part, found none" >&2
  exit 2
fi
# shellcheck disable=SC2086 # the names have no spaces
hack/bats/run.sh --timing --filter-tags "night,$part" "${@:2}" $files |
  {
    # Unlike mawk, read passes each result on at once, so a part that is stopped has shown its results so far.
    skipped=0
    while IFS= read -r line; do
      printf '%s\n' "$line"
      if [[ $line == "ok "*" # skip"* ]]; then skipped=1; fi
    done
    exit "$skipped"
  }
