#!/usr/bin/env bash
# Divides bats files among several runs of run.sh, runs those at the same time, and prints their results as one TAP stream.
# One run uses only one core, and would still be busy when the Go tests have ended. The flag --jobs of bats would need
# GNU parallel.
# usage: hack/bats/parallel.sh RUNS [BATS_FLAG...] -- FILE.bats...
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)

runs=$1 flags=()
while shift && [[ $1 != -- ]]; do flags+=("$1"); done
shift
files=("$@")
((runs <= $#)) || runs=$#

outputs=$(mktemp -d)
trap 'rm -r "$outputs"' EXIT

# run_share N runs the Nth part of the list of files, counted from 0.
run_share() {
  local from=$(($1 * ${#files[@]} / runs)) to=$((($1 + 1) * ${#files[@]} / runs))
  "$here/run.sh" ${flags[@]+"${flags[@]}"} "${files[@]:from:to-from}" || touch "$outputs/failed"
}

# run_shares N runs the shares from N on, and prints their output one after the other. It uses a pipeline because tests
# send SIGINT, which a background job and all its children would ignore.
run_shares() {
  if (($1 == runs - 1)); then
    run_share "$1"
  else
    { run_shares $(($1 + 1)) >"$outputs/$1" | run_share "$1" </dev/null; } && cat "$outputs/$1"
  fi
}

run_shares 0 | {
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
[[ ! -e $outputs/failed ]]
