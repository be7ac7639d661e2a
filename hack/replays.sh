#!/usr/bin/env bash
# Searches scenarios of both built-in controllers under variants with bugs, and replays every
# finding 100 times. Each replay must make the same decisions and give the verdict in its file.
# usage: hack/replays.sh [BUDGET [SEED]]
# The defaults are 1000 and 1.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

budget=${1:-1000}
seed=${2:-1}
found=$(mktemp -d)
trap 'rm -rf "$found"' EXIT

# search SCENARIO VARIANT... saves the findings of each variant in a directory named after it.
search() {
  local scenario=$1 variant code
  for variant in "${@:2}"; do
    code=0
    bin/vmreplay explore "scenarios/$scenario.yaml" --variant "$variant" --budget "$budget" --seed "$seed" \
      --out "$found/$variant" --expect-red --quiet >/dev/null || code=$?
    ((code <= 1)) || exit "$code"
  done
}

search ovn/live-migration none scheduling-retry both
search ovn/two-migrations both
search ovn/network-without-readiness-gate both
search deckhouse/node-selector-edited-after placement placement-ee delete-kvvmi restart-required

findings=0 differ=0
for file in "$found"/*/*.yaml; do
  findings=$((findings + 1))
  variant=$(basename "$(dirname "$file")")
  if ! output=$(bin/vmreplay run "$file" --variant "$variant" --repeat 100 2>&1); then
    differ=$((differ + 1))
    echo "$output"
  fi
done
echo "$differ of $findings findings do not replay 100 times out of 100"
((findings > 0 && differ == 0))
