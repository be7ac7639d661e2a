#!/usr/bin/env bash
# Runs `vmreplay try` on fixtures/operator once for each planted bug. try must find each bug and
# name the function that contains it by injecting faults. With its histories too, it must find nothing when no bug
# is enabled.
# usage: hack/mistakes.sh [BUDGET]
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

budget=${1:-60}
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
wrong=0
# Each entry is BUG:FUNCTION. No function is reported for stuck, because the last request of
# the operator only restarts a watch, or for travels, whose effect is a write that
# is missing later. "elected" has no bug, but the flags that travels and usurps need.
for planted in forgets:main stale:make hasty:make order:reconcile spins:reconcile stuck: half:reconcile deaf:reconcile travels: usurps:remove none: elected:; do
  mistake=${planted%:*} function=${planted#*:}
  cp -r fixtures/operator "$folder/$mistake"
  manifest=$folder/$mistake/config/manager/manager.yaml want=1 value=$mistake
  [[ $mistake == none || $mistake == elected ]] && want=0 value=
  sed -i "s/value: stale/value: \"$value\"/" "$manifest"
  case $mistake in travels | usurps | elected) sed -i 's/args: \[/&-cached-lists, -leader-elect, /' "$manifest" ;; esac
  code=0
  bin/vmreplay try "$folder/$mistake" --budget "$budget" ${value:+--histories 0} --verbose >"$folder/$mistake.txt" || code=$?
  found=$(grep '^1\. ' "$folder/$mistake.txt" | head -1 || true)
  echo "$mistake: ${found:-nothing found}"
  if [[ $code != "$want" ]]; then
    echo "$mistake: expected exit code $want, found $code" >&2
    cat "$folder/$mistake.txt"
    wrong=1
  elif [[ -n $function ]] && ! tr -s ' \n' ' ' <"$folder/$mistake.txt" | grep -E "\.go:[0-9]+ (in )?(\S+\.)?${function}\b" >/dev/null; then
    echo "$mistake: expected a finding that names $function, found none" >&2
    cat "$folder/$mistake.txt"
    wrong=1
  fi
done
exit "$wrong"
