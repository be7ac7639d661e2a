#!/usr/bin/env bash
# Runs scenarios of both built-in controllers twice with each of many seeds. It fails if the two
# runs of any pair make different decisions.
# usage: hack/seeds.sh [PAIRS]
# The default is 1000 pairs.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

pairs=${1:-1000}
differ=0
for ((i = 0; i < pairs; i++)); do
  if ((i % 2)); then
    scenario=(scenarios/deckhouse/node-selector-edited-after.yaml --variant placement)
  else
    scenario=(scenarios/ovn/live-migration.yaml --variant both)
  fi
  code=0
  bin/vmreplay run "${scenario[@]}" --seed "$((i / 2 + 1))" --repeat 2 --quiet >/dev/null || code=$?
  case $code in
    0 | 1) ;; # the verdict does not matter here
    3)
      differ=$((differ + 1))
      echo "differs: vmreplay run ${scenario[*]} --seed $((i / 2 + 1)) --repeat 2"
      ;;
    *) exit "$code" ;;
  esac
done
echo "$differ of $pairs seed pairs differ"
((differ == 0))
