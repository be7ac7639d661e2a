#!/usr/bin/env bash
# Runs `vmreplay try` on fixtures/operator once for each planted bug. try must find each bug and
# name the function that contains it, and must find nothing when no bug is enabled.
# usage: hack/mistakes.sh [BUDGET]
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

budget=${1:-60}
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
wrong=0
# Each entry is BUG:FUNCTION. No function is reported for stuck, because the last request of
# the operator only restarts a watch.
for planted in forgets:main stale:make hasty:make order:reconcile spins:reconcile stuck: half:reconcile deaf:reconcile none:; do
  mistake=${planted%:*} function=${planted#*:}
  cp -r fixtures/operator "$folder/$mistake"
  sed -i "s/value: stale/value: \"${mistake/none/}\"/" "$folder/$mistake/config/manager/manager.yaml"
  code=0
  bin/vmreplay try "$folder/$mistake" --budget "$budget" --quiet >"$folder/$mistake.txt" || code=$?
  found=$(grep '^FOUND' "$folder/$mistake.txt" | head -1 || true)
  echo "$mistake: ${found:-nothing found}"
  want=1
  [[ $mistake == none ]] && want=0
  if [[ $code != "$want" ]]; then
    echo "$mistake: expected exit code $want, found $code" >&2
    cat "$folder/$mistake.txt"
    wrong=1
  elif [[ -n $function ]] && ! grep -qE "\.go:[0-9]+ (\S+\.)?${function}\b" "$folder/$mistake.txt"; then
    echo "$mistake: expected a finding that names $function, found none" >&2
    cat "$folder/$mistake.txt"
    wrong=1
  fi
done
exit "$wrong"
