#!/usr/bin/env bash
# Checks that every @test in the bats files was run. A run that ends early, or a title that
# shadows another, can otherwise pass unnoticed.
# usage: hack/gate/every-test-ran.sh FILE.bats... < TAP
# Exit codes: 0 the counts match and all titles are distinct, 1 otherwise, 2 bad usage.
set -euo pipefail

if [[ $# -eq 0 ]]; then
  echo "usage: every-test-ran.sh FILE.bats... < TAP" >&2
  exit 2
fi
titles=$(sed -nE "s/^[[:space:]]*@test[[:space:]]+[\"'](.*)[\"'][[:space:]]*\{.*/\1/p" -- "$@")
declared=$(grep -c . <<<"$titles" || true)
executed=$(grep -cE '^(not )?ok [0-9]+' || true)
failed=0
if [[ $declared -ne $executed ]]; then
  echo "expected $declared tests, as many as $* declare, found $executed that ran"
  failed=1
fi
# Some runners derive a function name from only the letters and digits of a title.
twice=$(sed -E 's/[^[:alnum:]]+/_/g' <<<"$titles" | sort | uniq -d)
if [[ -n $twice ]]; then
  echo "tests whose titles differ in no letter or digit, so that one may hide the other:"
  sed 's/^/  /' <<<"$twice"
  failed=1
fi
exit "$failed"
