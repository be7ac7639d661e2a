#!/usr/bin/env bash
# Fails if a Go test was skipped for a reason that does not begin with "nightly:".
# usage: hack/ci/unexpected-skips.sh FILE, which holds the output of go test -json
set -euo pipefail

awk '
  !match($0, /"Package":"[^"]*","Test":"([^"\\]|\\.)*"/) { next }
  { test = substr($0, RSTART, RLENGTH) }
  /"Output":" *[^ ]*\.go:[0-9]+: nightly: / { nightly[test] = 1 }
  /"Action":"skip"/ && !(test in nightly) {
    print "expected a test to run, or to skip with \"nightly: REASON\", found another skip: " test
    failed = 1
  }
  END { exit failed }' "$1"
