#!/usr/bin/env bash
# Runs one part of the nightly bats tests: those in the files night-*.bats, and those with the tag night. The tests are
# dealt to the parts in turn, because the slow tests of a file would otherwise end up in one part.
# usage: hack/night-bats.sh [--list] PART PARTS
# With --list, it prints the file and the title of each test of the part instead.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

list=false
if [[ ${1:-} == --list ]]; then list=true && shift; fi
part=${1:-0} parts=${2:-0}
if ! ((part >= 1 && part <= parts)); then
  echo "usage: hack/night-bats.sh [--list] PART PARTS, with PART from 1 to PARTS" >&2
  exit 2
fi

tests=$(awk -v part="$part" -v parts="$parts" '
  /^@test "/ && (tagged || FILENAME ~ /\/night-/) && n++ % parts == part - 1 {
    sub(/^@test "/, ""); sub(/" \{.*/, ""); print FILENAME "\t" $0
  }
  { tagged = $0 == "# bats test_tags=night" }' hack/bats/*.bats)
if $list; then
  echo "$tests"
  exit
fi

status=0 tap=$(mktemp)
trap 'rm "$tap"' EXIT
for file in $(cut -f1 <<<"$tests" | uniq); do
  titles=$(awk -F '\t' -v file="$file" '$1 == file { print $2 }' <<<"$tests")
  # shellcheck disable=SC2001 # the expression uses &
  filter=$(sed 's/[][\\.*^$+?(){}|]/\\&/g' <<<"$titles" | paste -sd'|' -)
  hack/bats/run.sh --filter "^($filter)\$" "$file" | tee "$tap" || status=1
  if grep -iE '^ok .* # skip' "$tap"; then status=1; fi
  # shellcheck disable=SC2001 # so does this one
  hack/gate/every-test-ran.sh <(sed 's/.*/@test "&" {/' <<<"$titles") <"$tap" || status=1
done
exit "$status"
