#!/usr/bin/env bash
# Writes the step outputs "key" and "paths" for Go's caches, or nothing if the job has no Go.
#
# The key changes with the dependencies, and not with each commit, so a repository holds few entries. $SCOPE and
# the command in $RUN tell apart the steps that build different programs.
set -euo pipefail
command -v go >/dev/null || exit 0
source "$(dirname "${BASH_SOURCE[0]}")/toolchain.sh"

# The nearest go.mod may be above the working directory, and an operator's own may be below it.
describe() {
  local own command
  read -r command _ <<<"$RUN"
  echo "$SCOPE $command"
  # A saved entry cannot change, so the key has the flags that compile other packages, and a wrapped make target.
  tr '\n' ' ' <<<" $RUN ${ARGS:-}" | grep -Eo -e ' --?(race|trimpath|suites|simulate|(tags|gcflags|vet)[= ][^ ]+)| -- make [^ ]+' || true
  go env GOVERSION GOOS GOARCH GOFLAGS GOEXPERIMENT CGO_ENABLED
  own=$(go env GOMOD)
  [[ ! -f $own ]] || cat "$own"
  find . \( -name .git -o -name node_modules \) -prune -o -name go.mod -type f -exec cksum {} + | LC_ALL=C sort
}

key=$(describe | cksum | tr ' ' -)
modules=$(go env GOMODCACHE)
{
  echo "key=vmreplay-go-$key"
  echo 'paths<<END'
  go env GOCACHE
  # Modules are read-only, so they cannot be restored over those of an earlier step, such as actions/setup-go.
  [[ -d $modules/cache ]] || echo "$modules"
  echo END
} >>"$GITHUB_OUTPUT"
