#!/usr/bin/env bash
# Searches for a schedule that breaks the fixed variants wake and level. Findings are saved in out/night, and make the
# exit code 1 unless baseline.yaml accepts them.
# usage: hack/night/search.sh [BUDGET [SEED]]
# The seed defaults to the date. A budget of 60000 takes hours, and gives each scenario more than 20,000 schedules with
# at most two faults and more than 20,000 random ones.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

budget=${1:-2000}
seed=${2:-$(date -u +%Y%m%d)}
echo "hack/night/search.sh $budget $seed"

failed=0
# The fixed variants must not rely on a late retry of their own, so the search has a fixed bound. KubeVirt backs off during
# a delay, and its next retry can be as far away as the longest delay, 400 s.
search() {
  bin/vmreplay explore "$@" --bound 7m --budget "$budget" --seed "$seed" --baseline hack/night/baseline.yaml --out out/night || failed=1
}

for scenario in live-migration two-migrations network-without-readiness-gate; do
  search "scenarios/ovn/$scenario.yaml" --variant wake
done
search scenarios/deckhouse/node-selector-edited-after.yaml --variant level

exit "$failed"
