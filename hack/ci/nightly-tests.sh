#!/usr/bin/env bash
# Prints the arguments of go test that select the nightly tests below the working directory: each test function that
# contains t.Skip("nightly: REASON") or night.Enabled(), with all its subtests.
set -euo pipefail

git grep -z -l --untracked -F -e 'Skip("nightly: ' -e 'night.Enabled()' -- '*_test.go' | xargs -0 awk '
  /^func / { name = $2; sub(/\(.*/, "", name) }
  /Skip\("nightly: |night\.Enabled\(\)/ {
    if (name !~ /^Test/) {
      print FILENAME ":" FNR ": expected a nightly skip in a test function, found one in a helper: move it to the test" >"/dev/stderr"
      failed = 1
    }
    folder = "./" FILENAME
    sub(/\/[^\/]*$/, "", folder)
    if (!seen[name]++) names = names "|" name
    if (!seen[folder]++) folders = folders " " folder
  }
  END {
    if (failed) exit 1
    print "-run=^(" substr(names, 2) ")$" folders
  }' || exit 1
