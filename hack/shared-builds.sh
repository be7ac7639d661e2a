#!/usr/bin/env bash
# Prints the folder in which the Go tests and the bats tests keep the operators that they build.
# Linking one takes up to ten seconds, so the folder outlasts a test run and a checkout.
#
# The folder is named by a hash of the code that builds and instruments an operator. A change of
# that code is therefore tested with new binaries, even if it leaves their cache keys the same.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

key=$(find sim/tree sim/internal/operator/coverage/block -type f -not -name '*_test.go' | LC_ALL=C sort | xargs cat | git hash-object --stdin)
all=${XDG_CACHE_HOME:-$HOME/.cache}/vmreplay-tests
builds=$all/${key:0:16}
mkdir -p "$builds"
touch "$builds"
find "$all" -mindepth 1 -maxdepth 1 -mtime +0 -exec rm -rf {} + # unused for a day
echo "$builds"
