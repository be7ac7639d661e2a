#!/usr/bin/env bash
# Runs `vmreplay gate` as one line of a Dockerfile or a CI step. It uses $VMREPLAY if set, then
# a vmreplay on the PATH, and otherwise builds one from this checkout.
# usage: hack/gate.sh --tree DIR --package ./PKG --binding FILE --patches GLOB --scenarios PATH ...
# `vmreplay gate --help` lists all flags. Exit codes: 0 passed, 1 failed, 2 bad input,
# 3 a run hung or was nondeterministic.
set -euo pipefail

if [[ -n ${VMREPLAY:-} ]]; then
  exec "$VMREPLAY" gate "$@"
fi
if command -v vmreplay >/dev/null; then
  exec vmreplay gate "$@"
fi
here=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
make --silent --directory "$here" build >&2 || exit 2
exec "$here/bin/vmreplay" gate "$@"
