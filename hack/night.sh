#!/usr/bin/env bash
# Searches for a schedule that breaks the fixed variants wake and level. With the default budget,
# each scenario runs under more than 20,000 schedules with at most two faults and more than
# 20,000 random ones. Findings are saved in out/night, and make the exit code 1 unless
# hack/night-baseline.yaml accepts them.
# usage: hack/night.sh [BUDGET [SEED]]
# The seed defaults to the date. With PART=2/4 in the environment, only the second of every four searches runs.
set -euo pipefail
cd "$(dirname "$0")/.."

budget=${1:-60000}
seed=${2:-$(date -u +%Y%m%d)}
echo "hack/night.sh $budget $seed"

IFS=/ read -r part parts <<<"${PART:-1/1}"
if ! ((part >= 1 && part <= parts)); then
  echo "PART: expected i/n with i from 1 to n, found $PART" >&2
  exit 2
fi

failed=0 searches=0
# KubeVirt backs off during a delay, so its next retry can be as far away as the longest delay,
# 400 s. --bound gives the cluster that much time to converge.
search() {
  ((searches++ % parts == part - 1)) || return 0
  bin/vmreplay explore "$@" --bound 7m --budget "$budget" --seed "$seed" --baseline hack/night-baseline.yaml --out out/night || failed=1
}

for scenario in live-migration two-migrations network-without-readiness-gate; do
  search "scenarios/ovn/$scenario.yaml" --variant wake
done
search scenarios/deckhouse/node-selector-edited-after.yaml --variant level

exit "$failed"
