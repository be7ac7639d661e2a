#!/usr/bin/env bash
# Prints the CPU time of "vmreplay try" on copies of fixtures/examples/operator with more and more objects and fields,
# and the ratio of each time to that of a tenth of the size. VMREPLAY names the binary; arguments replace the flags of try.
set -euo pipefail

root=$(cd "$(dirname "$0")/../.." && pwd)
vmreplay=${VMREPLAY:-$root/bin/vmreplay}
flags=("$@")
[[ $# -gt 0 ]] || flags=(--budget 3 --histories 20)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cp -R "$root/fixtures/examples/operator" "$work/operator"

# resize OBJECTS FIELDS makes the sample have that many children, and its schema that many fields. The fixture has nine.
resize() {
  sed "s/size: 1,/size: $1,/" "$root/fixtures/examples/operator/config/samples/widget.yaml" >"$work/operator/config/samples/widget.yaml"
  awk -v objects="$1" -v fields="$2" '
    { sub(/maximum: 5/, "maximum: " objects + 4); print }
    /shop: / { for (i = 10; i <= fields; i++) printf "                option%d: {type: %s}\n", i, i % 2 ? "string" : "boolean" }
  ' "$root/fixtures/examples/operator/config/crd/widgets.yaml" >"$work/operator/config/crd/widgets.yaml"
}

# measure FLAG... prints the CPU seconds of one try, with those of the operator. The operator is correct, so try must pass.
measure() {
  local TIMEFORMAT='%U %S'
  { time "$vmreplay" try "$work/operator" --jobs 1 --upgrade-from none "$@" -- -mistake= >"$work/log" 2>&1; } 2>"$work/time" || {
    cat "$work/log" >&2
    return 1
  }
  awk '{ print $1 + $2 }' "$work/time"
}

# row OBJECTS FIELDS [SECONDS] measures one size, compares it with an earlier time, and sets $seconds.
row() {
  resize "$1" "$2"
  seconds=$(measure "${flags[@]}")
  awk -v objects="$1" -v fields="$2" -v s="$seconds" -v before="${3:-0}" \
    'BEGIN { printf "%7d %7d %7.1f %7s\n", objects, fields, s, before ? sprintf("%.1f", s / before) : "" }'
}

measure --budget 1 --histories 0 >/dev/null # builds the operator
printf '%7s %7s %7s %7s\n' objects fields 'CPU s' ratio
row 3 9
smallest=$seconds
row 30 9 "$smallest"
row 3 90 "$smallest"
row 3 900 "$seconds"
