#!/usr/bin/env bash
# Runs bats files and prints TAP. The command under test is $VMREPLAY, or
# bin/vmreplay of the checkout.
# usage: hack/bats/run.sh [BATS_FLAG...] FILE.bats...
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)

export VMREPLAY=${VMREPLAY:-$here/../../bin/vmreplay}
if [[ ! -x $VMREPLAY ]]; then
  echo "run.sh: no program at $VMREPLAY: run 'make build' first, or set VMREPLAY" >&2
  exit 2
fi
# The operators that the tests build outlast the run. gate.bash and the tests of sim/cmd/vmreplay link to this folder.
export SHARED_BUILDS=${XDG_CACHE_HOME:-$HOME/.cache}/vmreplay-tests/builds
mkdir -p "$SHARED_BUILDS"
# Tests that set HOME or XDG_CACHE_HOME must not compile everything again in an empty cache.
GOCACHE=$(go env GOCACHE)
export GOCACHE
# Colours, the terminal width and the calling make must not affect the output that
# tests compare.
export NO_COLOR=1 LC_ALL=C
# No test uses a server with such certificates, and node starts twice as fast without them.
unset NODE_EXTRA_CA_CERTS
unset COLUMNS GOMAXPROCS MAKEFLAGS MAKELEVEL MFLAGS
exec "$here/node_modules/bats/bin/bats" --tap "$@"
