#!/usr/bin/env bash
# Prints the folder in which the Go tests and the bats tests keep the operators that they build.
# Linking one takes up to ten seconds, so the folder outlasts a test run and a checkout.
#
# vmreplay's own cache key covers the operator's source, the injected packages and the patched runtime. It does not
# cover the code that instruments the source and calls the compiler, so the folder is named by a hash of that code. A
# change of that code is then tested with new binaries, while any other edit under sim/tree keeps the old ones.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

builders=(sim/tree/{build,build_flags,debug,dependencies,fakes,gocommand,handlers,inject,instrument*,ordinary,patch_apply}.go sim/internal/operator/coverage/block/*.go)
key=$(printf '%s\n' "${builders[@]}" | grep -v _test.go | LC_ALL=C sort | xargs cat | git hash-object --stdin)
all=${XDG_CACHE_HOME:-$HOME/.cache}/vmreplay-tests
builds=$all/${key:0:16}
mkdir -p "$builds"
touch "$builds"
find "$all" -mindepth 1 -maxdepth 1 -mtime +0 -exec rm -rf {} + # unused for a day
echo "$builds"
