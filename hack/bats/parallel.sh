#!/usr/bin/env bash
# Runs several bats files at the same time, and prints their results as one TAP stream, in the order in which the tests end.
# One run of bats uses at most one core and often waits, so it would still be busy when the Go tests have ended. The flag
# --jobs of bats would need GNU parallel.
# usage: hack/bats/parallel.sh RUNS [BATS_FLAG...] -- FILE.bats...
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)

runs=$1 flags=()
while shift && [[ $1 != -- ]]; do flags+=("$1"); done
shift

# xargs is used in place of background jobs, because tests send SIGINT, which a job and all its children would ignore.
# The largest files start first, so that no long one is left for the end.
# shellcheck disable=SC2012 # the names have no line breaks
ls -S -- "$@" | tr '\n' '\0' | xargs -0 -n 1 -P "$runs" "$here/run.sh" ${flags[@]+"${flags[@]}"} | {
  count=0
  while IFS= read -r line; do
    if [[ $line =~ ^((not )?ok)\ [0-9]+(.*) ]]; then
      echo "${BASH_REMATCH[1]} $((++count))${BASH_REMATCH[3]}"
    elif [[ $line != 1..* ]]; then
      printf '%s\n' "$line"
    fi
  done
  echo "1..$count"
}
